package io.millrace.process;

import io.millrace.testing.Http;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.json.JsonObject;
import java.io.PrintStream;
import java.net.URI;

/** A reader of the topic gates with the defaults of Vert.x's WebSocket client. */
final class VertxUrlReader {
  private static final PrintStream RECORDS = System.out;

  private final Vertx vertx = Vertx.vertx();
  private final WebSocketClient client = vertx.createWebSocketClient();
  private final String[] nodes;
  private String from = "earliest";

  private VertxUrlReader(String[] nodes) {
    this.nodes = nodes;
  }

  /** Takes the nodes' URLs, separated by commas. */
  public static void main(String[] arguments) {
    // The tests log to standard output, and Vert.x warns when a full pipe blocks its loop.
    System.setOut(System.err);
    VertxUrlReader reader = new VertxUrlReader(arguments[0].split(","));
    reader.vertx.runOnContext(start -> reader.connect(0));
  }

  private void connect(int attempt) {
    URI node = URI.create(nodes[attempt % nodes.length]);
    Promise<Void> ended = Promise.promise();
    client
        .webSocket()
        .textMessageHandler(
            text -> {
              if (!ended.future().isComplete()) {
                print(new JsonObject(text));
              }
            })
        .exceptionHandler(ended::tryFail)
        .closeHandler(ended::tryComplete)
        .connect(node.getPort(), node.getHost(), "/v1/topics/gates?tokens=true&from=" + from)
        .onFailure(ended::tryFail);
    ended
        .future()
        .onComplete(
            end -> {
              System.err.println("reconnecting: " + end.cause());
              vertx.setTimer(500, later -> connect(attempt + 1));
            });
  }

  private void print(JsonObject message) {
    StringBuilder lines = new StringBuilder();
    for (JsonObject record : Http.objects(message, "records")) {
      lines.append(record.getString("key") + " " + record.getString("value") + "\n");
    }
    RECORDS.print(lines);
    if (message.containsKey("resumeToken")) {
      from = "resume:" + message.getString("resumeToken");
    }
  }
}
