package io.millrace.server;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Random;

/** A ticket for Ann, and random records for two topics that differ only in what it hides. */
final class TwinTopics {
  static final int PARTITIONS = 2;

  private final Random random;
  private final boolean limitsKeys;
  private final boolean limitsValues;
  private final boolean limitsFields;

  /**
   * @param kind chooses the ticket's limits; six in a row have all combinations
   */
  TwinTopics(int kind, Random random) {
    this.random = random;
    this.limitsKeys = kind % 3 != 0;
    this.limitsValues = kind % 3 != 1;
    this.limitsFields = kind % 2 == 1;
  }

  /** The members of the ticket that limit it. */
  JsonObject limits() {
    JsonObject limits = JsonObject.of("writeKeyPrefixes", List.of("ann/"));
    if (limitsKeys) {
      limits.put("keyPrefixes", List.of("ann/"));
    }
    if (limitsValues) {
      limits.put("where", "value.owner = 'ann'");
    }
    return limitsFields ? limits.put("select", "n") : limits;
  }

  /** The next records of both topics. */
  List<JsonArray> records(long timestampMs) {
    List<JsonArray> both = List.of(new JsonArray(), new JsonArray());
    for (int i = 0; i < 30; i++) {
      int kind = random.nextInt(3);
      int partition = random.nextInt(PARTITIONS);
      String ownKey = "ann/" + random.nextInt(4);
      JsonObject shown = order("ann");
      String fieldless = pick("text", null);
      for (JsonArray records : both) {
        JsonObject record;
        if (kind == 0) {
          JsonObject value = limitsFields ? shown.copy().put("pay", random.nextInt(3)) : shown;
          record = JsonObject.of("key", ownKey, "value", value.encode());
        } else if (kind == 1) {
          record =
              limitsValues
                  ? hidden(ownKey, "bob")
                  : JsonObject.of("key", ownKey, "value", fieldless);
        } else {
          record = hidden(pick("bob/0", "bob/1", "{\"x\":1}", null), limitsKeys ? "ann" : "bob");
        }
        records.add(record.put("partition", partition).put("timestampMs", timestampMs));
      }
    }
    return both;
  }

  private JsonObject hidden(String key, String owner) {
    String value =
        pick(order(owner).encode(), order(null).encode(), order(7).encode(), "text", null);
    JsonObject header = JsonObject.of("name", "h", "value", pick("1", "22"));
    return JsonObject.of("key", key, "value", value, "headers", JsonArray.of(header));
  }

  private JsonObject order(Object owner) {
    return JsonObject.of("owner", owner, "n", random.nextInt(3), "pay", random.nextInt(3));
  }

  /** A condition of the page, which may name hidden fields. */
  String condition() {
    return pick(
            "value.n = 1",
            "value.n > 0",
            "value.pay > 0",
            "header.h = 1",
            "key IN ('ann/1', 'bob/1')")
        + pick("", " AND key.x = 1", " OR key.x = 1", " OR value.n IS NULL");
  }

  String key() {
    return pick("ann/0", "ann/1", "ann/2", "bob/0", "bob/1");
  }

  String selection() {
    return pick("", "", "", "n", "n,pay");
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
