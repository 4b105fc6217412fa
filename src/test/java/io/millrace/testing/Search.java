package io.millrace.testing;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A search for records over HTTP. A node ends each request after a second, so a slow machine needs
 * more requests for the same result.
 *
 * @param responses in order
 */
public record Search(List<JsonObject> responses) {
  private static final int MAX_REQUESTS = 100;

  /** Searches to the end. The path has a query, whose last parameter may be {@code next}. */
  public static Search all(Http http, String path) {
    return until(http, path, Integer.MAX_VALUE);
  }

  /** Searches until it has at least this many records, or has reached the end. */
  public static Search until(Http http, String path, int records) {
    Search search = new Search(new ArrayList<>());
    String next = path;
    while (search.responses.size() < MAX_REQUESTS) {
      JsonObject response = ofAllPartitions(http, next);
      search.responses.add(response);
      if (response.getBoolean("done") || search.records().size() >= records) {
        return search;
      }
      next = path.replaceFirst("&next=.*", "") + "&next=" + response.getString("next");
    }
    throw new AssertionError(path + " does not end");
  }

  /** Repeats a request while partitions do not answer within its time. */
  private static JsonObject ofAllPartitions(Http http, String path) {
    return Await.until(
        () -> {
          try {
            JsonObject response = http.get(path);
            Await.require(response.getJsonArray("missing").isEmpty(), response.encode());
            return response;
          } catch (IOException e) {
            throw new AssertionError(path + " has failed", e);
          }
        });
  }

  public List<JsonObject> records() {
    return responses.stream().flatMap(each -> Http.objects(each, "records").stream()).toList();
  }

  public List<String> values() {
    return records().stream().map(record -> record.getString("value")).toList();
  }

  /** The position at which the search began. */
  public String previous() {
    return responses.get(0).getString("previous");
  }

  public long scannedRecords() {
    return responses.stream().mapToLong(each -> Http.number(each, "scannedRecords")).sum();
  }
}
