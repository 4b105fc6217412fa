package io.millrace.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.pairs.Message.Stored;
import io.millrace.testing.Await;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.WebSocket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The stream protocol in JSON, over the JDK's WebSocket. */
final class WebSocketClient extends Client {
  private Session writing;

  WebSocketClient(Trial trial, Login login) {
    super(trial, login);
  }

  @Override
  OptionalLong write(int partition, List<Message> messages) throws Exception {
    JsonObject request = RequestClient.ofTopic(topic, partition, messages);
    return OptionalLong.of(
        RequestClient.firstOffset(writing().ask("produceRecords", request, "produced")));
  }

  @Override
  long commit(int partition, List<Message> messages) throws Exception {
    JsonObject request = RequestClient.transaction(this, partition, messages);
    JsonObject reply = writing().ask("produceTransaction", request, "transactionProduced");
    return RequestClient.firstOffset(Http.objects(reply, "topics").get(0));
  }

  private Session writing() throws Exception {
    writing = writing == null ? new Session(true) : writing;
    return writing;
  }

  @Override
  List<Stored> read(Read read) throws Exception {
    JsonObject subscription = subscription().put("partitions", JsonArray.of(read.partition()));
    if (read.last() > 0) {
      subscription.put("start", "last").put("lastRecords", read.last());
    } else if (read.offset() >= 0) {
      subscription
          .put("start", "offsets")
          .put("offsets", JsonArray.of(position(read.partition(), read.offset())));
    }
    try (Session session = new Session(read.committed())) {
      return session.toEnd(subscription, new HashMap<>());
    }
  }

  @Override
  List<Stored> readAsMember(String group, Step beforeLeaving) throws Exception {
    try (Session session = new Session(true)) {
      Map<Integer, Long> next = new HashMap<>();
      List<Stored> records =
          session.toEnd(subscription().put("group", group).put("autoCommitIntervalMs", 0), next);
      // Without offsets, the server would commit what it never told the client.
      assertThat(next).as("the offsets that a member was told").isNotEmpty();
      JsonArray offsets = new JsonArray();
      next.forEach((partition, offset) -> offsets.add(position(partition, offset)));
      session.ask("commit", JsonObject.of("streamId", 1, "offsets", offsets), "committed");
      beforeLeaving.run();
      return records;
    }
  }

  /** The credit is so small that it runs out within batches. */
  private JsonObject subscription() {
    return JsonObject.of("streamId", 1, "topics", JsonArray.of(topic), "start", "earliest")
        .put("creditRecords", 2)
        .put("creditBytes", 1 << 20);
  }

  private JsonObject position(int partition, long offset) {
    return JsonObject.of("topic", topic, "partition", partition, "offset", offset);
  }

  @Override
  public void close() {
    if (writing != null) {
      writing.close();
    }
  }

  private final class Session implements WebSocket.Listener, AutoCloseable {
    private final BlockingQueue<JsonObject> received = new LinkedBlockingQueue<>();
    private final StringBuilder partial = new StringBuilder();
    private final WebSocket socket;
    private long requests;

    Session(boolean committed) throws Exception {
      URI uri = URI.create("ws://" + login.address(Listener.HTTP) + "/v1/stream");
      socket =
          Http.CLIENT
              .newWebSocketBuilder()
              .header("Authorization", login.authorization())
              .buildAsync(uri, this)
              .get();
      send(
          "hello",
          JsonObject.of("minVersion", 1, "maxVersion", 1, "clientId", login.user() + "-client")
              .put("features", committed ? JsonArray.of() : JsonArray.of("uncommitted")));
    }

    private void send(String type, JsonObject fields) throws Exception {
      socket.sendText(JsonObject.of("type", type).mergeIn(fields).encode(), true).get();
    }

    private JsonObject next() throws Exception {
      JsonObject message = received.poll(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
      if (message == null || message.getString("type").equals("error")) {
        throw new IOException("the WebSocket has " + message);
      }
      return message;
    }

    JsonObject ask(String type, JsonObject fields, String replyType) throws Exception {
      send(type, fields.put("requestId", ++requests));
      JsonObject reply = next();
      while (!reply.getString("type").equals(replyType)) {
        reply = next();
      }
      return reply;
    }

    /** Reads until the stream has caught up, and notes the next offset of each partition. */
    List<Stored> toEnd(JsonObject subscription, Map<Integer, Long> next) throws Exception {
      send("subscribe", subscription);
      List<Stored> records = new ArrayList<>();
      for (JsonObject each = next(); !each.getString("type").equals("caughtUp"); each = next()) {
        if (each.getString("type").equals("records")) {
          records.addAll(Stored.all(each.getInteger("partition"), each));
          next.put(each.getInteger("partition"), Http.number(each, "nextOffset"));
          send(
              "credit",
              JsonObject.of("streamId", 1)
                  .put("records", each.getValue("creditRecords"))
                  .put("bytes", each.getValue("creditBytes")));
        }
      }
      return records;
    }

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
      partial.append(data);
      if (last) {
        received.add(new JsonObject(partial.toString()));
        partial.setLength(0);
      }
      from.request(1);
      return null;
    }

    @Override
    public void close() {
      socket.abort();
    }
  }
}
