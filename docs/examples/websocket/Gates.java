import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Prints the records of the topic gates, or writes one: Gates.java URL[,URL...] [KEY VALUE] */
public class Gates {
  static final ObjectMapper JSON = new ObjectMapper();
  static final HttpClient HTTP = HttpClient.newHttpClient();

  public static void main(String[] args) throws Exception {
    String[] nodes = args[0].split(",");
    if (args.length > 1) {
      produce(nodes[0], args[1], args[2]);
    } else {
      consume(nodes);
    }
  }

  static void consume(String[] nodes) throws Exception {
    String from = "earliest";
    for (int attempt = 0; ; attempt++) {
      try (var socket =
          new Socket(
              nodes[attempt % nodes.length]
                  + "/v1/topics/gates?tokens=true&heartbeatMs=2000&from="
                  + from)) {
        while (true) {
          JsonNode message = socket.next(6);
          String type = message.get("type").asText();
          if (type.equals("error") && !message.get("retriable").asBoolean()) {
            throw new IllegalStateException(message.get("message").asText());
          } else if (type.equals("error") || type.equals("gap")) {
            System.err.println(message);
          }
          for (JsonNode record : message.path("records")) {
            System.out.println(record.path("key").asText() + " " + record.path("value").asText());
          }
          if (message.has("resumeToken")) {
            from = "resume:" + message.get("resumeToken").asText();
          }
        }
      } catch (ExecutionException | TimeoutException e) {
        System.err.println("reconnecting: " + e);
        TimeUnit.SECONDS.sleep(1);
      }
    }
  }

  static void produce(String node, String key, String value) throws Exception {
    try (var socket = new Socket(node + "/v1/stream")) {
      socket.send(
          Map.of(
              "type",
              "hello",
              "minVersion",
              1,
              "maxVersion",
              1,
              "clientId",
              "gates",
              "features",
              List.of()));
      var records = List.of(Map.of("key", key, "value", value));
      socket.send(
          Map.of("type", "produceRecords", "requestId", 1, "topic", "gates", "records", records));
      JsonNode reply = socket.next(15);
      for (; !reply.get("type").asText().equals("produced"); reply = socket.next(15)) {
        if (reply.get("type").asText().equals("error")) {
          throw new IllegalStateException(reply.get("message").asText());
        }
      }
      System.out.println("stored at offset " + reply.at("/results/0/baseOffset").asText());
    }
  }

  /** A WebSocket that reads only while the application waits for a message. */
  static class Socket implements WebSocket.Listener, AutoCloseable {
    final WebSocket socket;
    final StringBuilder text = new StringBuilder();
    volatile CompletableFuture<Boolean> isWhole = new CompletableFuture<>();

    Socket(String url) throws Exception {
      WebSocket.Builder builder = HTTP.newWebSocketBuilder().connectTimeout(Duration.ofSeconds(10));
      String ticket = System.getenv("MILLRACE_TICKET");
      if (ticket != null) {
        builder.subprotocols("millrace.json.v1", "millrace.auth." + ticket);
      }
      socket = builder.buildAsync(URI.create(url), this).get();
    }

    void send(Object message) throws Exception {
      socket.sendText(JSON.writeValueAsString(message), true).get();
    }

    /**
     * A reader gets a heartbeat every two seconds, so a long silence means that the connection is
     * lost.
     */
    JsonNode next(int seconds) throws Exception {
      text.setLength(0);
      do {
        isWhole = new CompletableFuture<>();
        socket.request(1);
      } while (!isWhole.get(seconds, TimeUnit.SECONDS));
      return JSON.readTree(text.toString());
    }

    @Override
    public void onOpen(WebSocket opened) {} // The default would request a message.

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
      text.append(part);
      isWhole.complete(last);
      return null;
    }

    @Override
    public CompletionStage<?> onPing(WebSocket from, ByteBuffer payload) {
      isWhole.complete(false);
      return null;
    }

    @Override
    public CompletionStage<?> onClose(WebSocket from, int code, String reason) {
      onError(from, new IllegalStateException("closed with " + code + " " + reason));
      return null;
    }

    @Override
    public void onError(WebSocket from, Throwable error) {
      isWhole.completeExceptionally(error);
    }

    @Override
    public void close() {
      socket.abort();
    }
  }
}
