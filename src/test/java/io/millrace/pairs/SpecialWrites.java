package io.millrace.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.config.Setting;
import io.millrace.model.config.TopicSettings;
import io.millrace.record.ErasureMarker;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * The writes of a {@link Trial} that no {@link Way} has: erasures, message ids and presence rows.
 */
record SpecialWrites(Trial trial) {
  private String path(String rest) {
    return "/v1/topics/" + trial.topic() + rest;
  }

  /**
   * Erases a key that shares batches with others. It is in all partitions, so each gets a
   * tombstone.
   */
  void erase() throws Exception {
    Message doomed = trial.messages().filler(8);
    for (Model model : trial.models()) {
      List<Message> some = new ArrayList<>(trial.messages().some());
      some.add(doomed.at(some.get(0).timestampMs()));
      if (trial.has(Row.TRANSACTIONS)) {
        trial.commit(model, some);
      } else {
        trial.write(model, some);
      }
    }
    Http http =
        trial
            .admin()
            .http()
            .as(
                new Login("admin", trial.admin().password(), "", trial.admin().node())
                    .authorization());
    String key = Base64.getEncoder().encodeToString(doomed.key().getBytes());
    String id = http.post(path("/erasures"), JsonObject.of("keyBase64", key)).getString("id");
    for (Model model : trial.models()) {
      long timestampMs = storedAtEnd(model).timestampMs();
      model.erase(
          new Message(
              doomed.key(),
              null,
              List.of(new Message.Header(ErasureMarker.HEADER, Buffer.buffer("key"))),
              timestampMs));
    }
    JsonObject question = JsonObject.of("id", id, "rewriteNow", true);
    Trial.eventually(
        () ->
            assertThat(http.post(path("/erasures/status"), question).encode())
                .contains("\"complete\":true"));
  }

  /** The record that the model lacks, for the parts that the broker chooses. */
  private Message storedAtEnd(Model model) {
    Client.Read read = new Client.Read(model.partition(), model.end(), 0, false);
    return Await.until(() -> new RequestClient(trial, trial.admin()).read(read).get(0).message());
  }

  /** Sends a write twice, with new leaders in between. A short window then lets segments go. */
  void repeatWithId() throws Exception {
    trial.alter(TopicSettings.MESSAGE_ID_WINDOW_MS, 600_000);
    Model model = trial.someModel();
    List<Message> some = trial.messages().some();
    long offset = model.end();
    HttpRequest.Builder request =
        trial
            .writer()
            .login
            .http()
            .request("POST", path("/records"), Message.json(model.partition(), some))
            .header("Idempotency-Key", "at-" + some.get(0).timestampMs());
    Client.Step write =
        () -> {
          HttpResponse<String> response = Http.send(request);
          assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
          assertThat(RequestClient.firstOffset(new JsonObject(response.body()))).isEqualTo(offset);
        };
    Trial.eventually(write);
    Message first = some.get(0);
    List<Message.Header> stamped = storedAtEnd(model).headers();
    assertThat(stamped)
        .filteredOn(header -> !header.name().equals("millrace.message.id"))
        .isEqualTo(first.headers());
    some.set(0, new Message(first.key(), first.value(), stamped, first.timestampMs()));
    model.append(some, Model.Outcome.PLAIN);
    if (trial.has(Row.REPLICAS)) {
      Row.REPLICAS.finish(trial);
    }
    Trial.eventually(write);
    trial.awaitOffsets(trial.admin());
    trial.alter(TopicSettings.MESSAGE_ID_WINDOW_MS, 1);
  }

  /**
   * The reader sees the writer enter and leave, in a topic with the case's settings and
   * permissions.
   */
  void enterAndLeave() throws Exception {
    String topic = trial.topic() + "-presence";
    Map<String, String> settings =
        new HashMap<>(Map.of(TopicSettings.PRESENCE_ENABLE.name(), "true"));
    for (Setting<?> shared :
        List.of(
            TopicSettings.COMPRESSION_TYPE,
            TopicSettings.MAX_MESSAGE_BYTES,
            TopicSettings.VALIDATE_RECORDS,
            TopicSettings.MIN_INSYNC_REPLICAS,
            TopicSettings.KEY_HISTORY_ENABLE,
            TopicSettings.ERASURE_ENABLE,
            TopicSettings.REMOTE_STORAGE_ENABLE)) {
      trial.given(shared).ifPresent(value -> settings.put(shared.name(), value));
    }
    short replicas = (short) (trial.has(Row.REPLICAS) ? Cluster.SIZE : 1);
    trial
        .cluster()
        .kafka()
        .createTopics(List.of(new NewTopic(topic, 1, replicas).configs(settings)))
        .all()
        .get();
    for (int node = 1; node <= Cluster.SIZE; node++) {
      Http http = trial.cluster().admin(node).http();
      Trial.eventually(() -> http.get("/v1/topics/" + topic + "/rows"));
    }
    try (Client reader = trial.drawn().reader().open(trial, trial.reader().login)) {
      reader.topic = topic;
      try (WebSocketClient writer = new WebSocketClient(trial, trial.writer().login)) {
        writer.topic = topic;
        writer.enter("lobby", "{}");
        assertThat(values(reader)).startsWith("{}");
      }
      Trial.eventually(() -> assertThat(values(reader)).containsExactly("{}", "null"));
    }
  }

  private static List<String> values(Client reader) throws Exception {
    return reader.read(new Client.Read(0, -1, 0, true)).stream()
        .map(each -> String.valueOf(each.message().value()))
        .toList();
  }
}
