package io.millrace.model;

import io.millrace.model.collection.JsonMap;
import java.util.List;
import java.util.Map;

/**
 * The progress of an erasure.
 *
 * @param waiting the reasons why it is not complete; at most 100
 * @param copies the places that may have its records, and that it does not change
 */
public record ErasureStatus(List<Waiting> waiting, List<Copy> copies) {
  /** The time of a copy that stays until somebody deletes it. */
  public static final long UNTIL_DELETED = -1;

  /**
   * A reason why an erasure is not complete.
   *
   * @param node -1 if the partition has no leader
   * @param partition -1 for the whole node
   */
  public record Waiting(int node, int partition, String reason) {}

  /**
   * A place that may have erased records.
   *
   * @param kind {@code trash}, {@code stray}, {@code backup}, {@code dead-letters} or {@code
   *     mirrors}
   * @param untilMs the time at which it expires, since 1970, or {@link #UNTIL_DELETED}
   */
  public record Copy(String kind, String description, long untilMs) {}

  /** Whether every replica and the object store have confirmed that the records are gone. */
  public boolean isComplete() {
    return waiting.isEmpty();
  }

  /** As JSON, with times as strings. */
  public Map<String, Object> toJson() {
    return JsonMap.of(
        "complete",
        isComplete(),
        "waiting",
        waiting.stream().map(ErasureStatus::toJson).toList(),
        "copies",
        copies.stream().map(ErasureStatus::toJson).toList());
  }

  private static Map<String, Object> toJson(Waiting one) {
    return JsonMap.of("node", one.node(), "partition", one.partition(), "reason", one.reason());
  }

  private static Map<String, Object> toJson(Copy copy) {
    return JsonMap.of(
        "kind",
        copy.kind(),
        "description",
        copy.description(),
        "untilMs",
        Long.toString(copy.untilMs()));
  }
}
