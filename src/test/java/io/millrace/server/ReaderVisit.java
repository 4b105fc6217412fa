package io.millrace.server;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.model.ErrorCode;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One run of a queue's worker: it takes all that it is given, and stops. */
final class ReaderVisit {
  final List<String> values = new CopyOnWriteArrayList<>();

  /** The number of records that a queue reports as removed before it could deliver them. */
  long removed;

  ErrorCode refusal;

  /** Takes the jobs of a queue over HTTP until it has begun in all partitions, and is empty. */
  static ReaderVisit work(Http http, String queue, List<String> topics, boolean fromEarliest)
      throws IOException {
    ReaderVisit visit = new ReaderVisit();
    String path = "/v1/queues/" + queue;
    JsonObject wish = JsonObject.of("topics", topics, "maxRecords", 100, "waitMs", 0);
    if (fromEarliest) {
      wish.put("fromEarliest", true); // False would mean the end, and not the default.
    }
    HttpResponse<String> first = http.send("POST", path + "/take", wish);
    if (first.statusCode() == 404) {
      visit.refusal = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      return visit;
    }
    visit.finish(http, path, new JsonObject(first.body()));
    int partitions = 0;
    for (String topic : topics) {
      partitions += http.tree("/v1/topics/" + topic).get("partitions").size();
    }
    int expected = partitions;
    Await.until(
        queue + " is empty",
        () -> {
          visit.finish(http, path, http.post(path + "/take", wish));
          JsonNode described = http.tree(path);
          Matcher loss =
              Pattern.compile("has removed (\\d+) unfinished").matcher(described.toString());
          visit.removed = loss.results().mapToLong(each -> Long.parseLong(each.group(1))).sum();
          return described.get("partitions").size() == expected
              && described.findValues("lag").stream().allMatch(lag -> lag.asLong() == 0);
        });
    return visit;
  }

  private void finish(Http http, String path, JsonObject taken) throws IOException {
    JsonArray items = new JsonArray();
    for (JsonObject job : Http.objects(taken, "records")) {
      values.add(job.getString("value"));
      items.add(
          JsonObject.of("topic", job.getValue("topic"), "partition", job.getValue("partition"))
              .put("first", job.getValue("offset"))
              .put("deliveryCount", job.getValue("deliveryCount"))
              .put("type", "accept"));
    }
    if (!items.isEmpty()) {
      http.post(path + "/acknowledge", JsonObject.of("items", items));
    }
  }
}
