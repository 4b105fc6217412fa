package io.millrace.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.pairs.Message.Stored;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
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

  /** Writes a presence row, which lasts until this client is closed. */
  void enter(String room, String value) throws Exception {
    writing()
        .ask(
            "setPresence",
            JsonObject.of("topic", topic, "room", room, "instance", "1", "value", value),
            "presenceSet");
  }

  private Session writing() throws Exception {
    writing = writing == null ? new Session(true) : writing;
    return writing;
  }

  @Override
  List<Stored> read(Read read) throws Exception {
    try (Session session = new Session(read.committed())) {
      return session.toEnd(subscription(read), new HashMap<>());
    }
  }

  /** Reads to the end, lets a step write, and reads on to the last record, which must pass. */
  List<Stored> follow(Read read, Step write) throws Exception {
    try (Session session = new Session(read.committed())) {
      Map<Integer, Long> next = new HashMap<>();
      List<Stored> records = session.toEnd(subscription(read), next);
      write.run();
      while (next.getOrDefault(read.partition(), -1L) < trial.model(read.partition()).end()) {
        records.addAll(session.take(session.next(), next));
      }
      return records;
    }
  }

  private JsonObject subscription(Read read) {
    JsonObject subscription =
        subscription(read.filter()).put("partitions", JsonArray.of(read.partition()));
    if (read.last() > 0) {
      subscription.put("start", "last").put("lastRecords", read.last());
    } else if (read.fromMs() > 0) {
      subscription.put("start", "timestamp").put("timestampMs", Long.toString(read.fromMs()));
    } else if (read.offset() == Read.TABLE) {
      subscription.put("start", "table");
    } else if (read.offset() >= 0) {
      subscription
          .put("start", "offsets")
          .put("offsets", JsonArray.of(position(read.partition(), read.offset())));
    }
    return subscription;
  }

  @Override
  List<Stored> readAsMember(String group, Filter filter, Step beforeLeaving) throws Exception {
    try (Session session = new Session(true)) {
      Map<Integer, Long> next = new HashMap<>();
      List<Stored> records =
          session.toEnd(
              subscription(filter).put("group", group).put("autoCommitIntervalMs", 0), next);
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
  private JsonObject subscription(Filter filter) {
    return filter
        .addTo(JsonObject.of("streamId", 1, "topics", JsonArray.of(topic), "start", "earliest"))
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
      boolean isFiltered =
          subscription.containsKey("where")
              || subscription.containsKey("select")
              || subscription.getString("start").equals("table");
      send(isFiltered ? "subscribeFiltered" : "subscribe", subscription);
      List<Stored> records = new ArrayList<>();
      for (JsonObject each = next(); !each.getString("type").equals("caughtUp"); each = next()) {
        records.addAll(take(each, next));
      }
      return records;
    }

    /** The records of a message, whose offsets are noted and whose credit is granted again. */
    List<Stored> take(JsonObject message, Map<Integer, Long> next) throws Exception {
      if (message.getString("type").equals("progress")) {
        Http.objects(message, "positions")
            .forEach(
                each -> next.put(each.getInteger("partition"), Http.number(each, "nextOffset")));
      }
      if (!message.getString("type").equals("records")) {
        return List.of();
      }
      next.put(message.getInteger("partition"), Http.number(message, "nextOffset"));
      send(
          "credit",
          JsonObject.of("streamId", 1)
              .put("records", message.getValue("creditRecords"))
              .put("bytes", message.getValue("creditBytes")));
      return Stored.all(message.getInteger("partition"), message);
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
