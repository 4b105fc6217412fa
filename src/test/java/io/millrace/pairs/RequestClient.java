package io.millrace.pairs;

import io.millrace.pairs.Message.Stored;
import io.millrace.testing.Http;
import io.millrace.testing.Search;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Single HTTP requests. */
final class RequestClient extends Client {
  RequestClient(Trial trial, Login login) {
    super(trial, login);
  }

  static JsonObject ofTopic(String topic, int partition, List<Message> messages) {
    return JsonObject.of("topic", topic, "records", Message.json(partition, messages));
  }

  /** Without a commit id, the server would write one batch and need no transaction. */
  static JsonObject transaction(Client client, int partition, List<Message> messages) {
    return JsonObject.of("topics", JsonArray.of(ofTopic(client.topic, partition, messages)))
        .put("transactionalId", client.login.transactionalId())
        .put("commitId", "at-" + messages.get(0).timestampMs());
  }

  static long firstOffset(JsonObject written) {
    return Http.number(Http.objects(written, "results").get(0), "baseOffset");
  }

  @Override
  OptionalLong write(int partition, List<Message> messages) throws IOException {
    String path = "/v1/topics/" + topic + "/records";
    return OptionalLong.of(firstOffset(login.http().post(path, Message.json(partition, messages))));
  }

  @Override
  long commit(int partition, List<Message> messages) throws IOException {
    JsonObject answer =
        login.http().post("/v1/transactions", transaction(this, partition, messages));
    return firstOffset(Http.objects(answer, "topics").get(0));
  }

  /** Only a search begins at a time; it finds committed records. */
  private String offsetAt(Read read) {
    String path =
        "/v1/topics/%s/find?partition=%s&from=%s&limit=1"
            .formatted(topic, read.partition(), read.from());
    return Search.until(login.http(), path, 1).records().get(0).getString("offset");
  }

  /** Reads in pages that end within batches. */
  @Override
  List<Stored> read(Read read) throws IOException {
    List<Stored> records = new ArrayList<>();
    String next = read.fromMs() > 0 ? offsetAt(read) : read.from();
    String asked = "";
    while (!next.equals(asked)) {
      asked = next;
      JsonObject page =
          login
              .http()
              .get(
                  "/v1/topics/%s/records?partition=%s&offset=%s&isolation=%s&max=7%s"
                      .formatted(
                          topic,
                          read.partition(),
                          asked,
                          read.isolation(),
                          read.filter().parameters()));
      records.addAll(Stored.all(read.partition(), page));
      next = page.getString("nextOffset");
    }
    return records;
  }
}
