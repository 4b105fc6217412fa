package io.millrace.bus.report;

import io.vertx.core.json.JsonObject;

/**
 * The size of topics, and the rates at which they were written and read in the last seconds.
 *
 * @param sizeBytes of all replicas that are counted
 * @param keyHistoryBytes the size of their key history indexes
 * @param indexedBytes the part of their size that those cover
 */
public record Traffic(
    long sizeBytes,
    double recordsInPerSecond,
    double bytesInPerSecond,
    double recordsOutPerSecond,
    double bytesOutPerSecond,
    long keyHistoryBytes,
    long indexedBytes) {
  static final Traffic NONE = new Traffic(0, 0, 0, 0, 0, 0, 0);

  Traffic plus(Traffic other) {
    return new Traffic(
        sizeBytes + other.sizeBytes,
        recordsInPerSecond + other.recordsInPerSecond,
        bytesInPerSecond + other.bytesInPerSecond,
        recordsOutPerSecond + other.recordsOutPerSecond,
        bytesOutPerSecond + other.bytesOutPerSecond,
        keyHistoryBytes + other.keyHistoryBytes,
        indexedBytes + other.indexedBytes);
  }

  /** Zeros are left out, since many topics are idle. */
  JsonObject toJson() {
    JsonObject json = new JsonObject();
    putUnlessZero(json, "sizeBytes", sizeBytes);
    putUnlessZero(json, "recordsInPerSecond", recordsInPerSecond);
    putUnlessZero(json, "bytesInPerSecond", bytesInPerSecond);
    putUnlessZero(json, "recordsOutPerSecond", recordsOutPerSecond);
    putUnlessZero(json, "bytesOutPerSecond", bytesOutPerSecond);
    putUnlessZero(json, "keyHistoryBytes", keyHistoryBytes);
    putUnlessZero(json, "indexedBytes", indexedBytes);
    return json;
  }

  private static void putUnlessZero(JsonObject json, String name, Number value) {
    if (value.doubleValue() > 0) {
      json.put(name, value);
    }
  }

  static Traffic of(JsonObject json) {
    return new Traffic(
        json.getLong("sizeBytes", 0L),
        json.getDouble("recordsInPerSecond", 0.0),
        json.getDouble("bytesInPerSecond", 0.0),
        json.getDouble("recordsOutPerSecond", 0.0),
        json.getDouble("bytesOutPerSecond", 0.0),
        json.getLong("keyHistoryBytes", 0L),
        json.getLong("indexedBytes", 0L));
  }
}
