package io.millrace.bus.report;

import io.millrace.model.memory.MemoryPlan;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.IntStream;

/** The use of a node's memory budgets. Their names are text, since a later release may add some. */
public record MemoryUse(long heapBytes, List<Part> budgets) {
  /** The report of a node whose release has no such figures. */
  public static final MemoryUse UNKNOWN = new MemoryUse(0, List.of());

  /** One budget. */
  public record Part(String name, String kind, long usedBytes, long limitBytes) {}

  public MemoryUse {
    budgets = List.copyOf(budgets);
  }

  public static MemoryUse of(MemoryPlan plan) {
    return new MemoryUse(plan.heapBytes(), plan.usages().stream().map(MemoryUse::partOf).toList());
  }

  private static Part partOf(MemoryPlan.Usage usage) {
    return new Part(
        usage.budget().toString(),
        usage.budget().kind().toString(),
        usage.usedBytes(),
        usage.limitBytes());
  }

  private static Part partOf(JsonObject json) {
    return new Part(
        json.getString("name", ""),
        json.getString("kind", ""),
        json.getLong("usedBytes", 0L),
        json.getLong("limitBytes", 0L));
  }

  JsonObject toJson() {
    JsonArray parts = new JsonArray();
    for (Part part : budgets) {
      parts.add(
          new JsonObject()
              .put("name", part.name())
              .put("kind", part.kind())
              .put("usedBytes", part.usedBytes())
              .put("limitBytes", part.limitBytes()));
    }
    return new JsonObject().put("heapBytes", heapBytes).put("budgets", parts);
  }

  static MemoryUse fromJson(JsonObject json) {
    JsonArray parts = json.getJsonArray("budgets", new JsonArray());
    return new MemoryUse(
        json.getLong("heapBytes", 0L),
        IntStream.range(0, parts.size()).mapToObj(at -> partOf(parts.getJsonObject(at))).toList());
  }
}
