package io.millrace.filter;

import io.millrace.filter.Condition.Truth;
import java.util.List;

/**
 * The test of an erasure marker against a condition. The marker has only the key of the records
 * that it erases, so any other field is unknown.
 */
final class KeyVerdict {
  private KeyVerdict() {}

  /** TRUE if all erased records passed, FALSE if none did, and otherwise UNKNOWN. */
  static Truth of(Condition condition, RecordFields marker) {
    if (condition.fields().allMatch(marker::isKnownOfErased)) {
      return Truth.of(condition.test(marker) == Truth.TRUE);
    }
    return ofPart(condition, marker);
  }

  private static Truth ofPart(Condition condition, RecordFields marker) {
    return switch (condition) {
      case Condition.And all -> until(Truth.FALSE, Truth.TRUE, all.parts(), marker);
      case Condition.Or any -> until(Truth.TRUE, Truth.FALSE, any.parts(), marker);
      case Condition.Not not -> {
        Truth truth = ofPart(not.negated(), marker);
        yield truth == Truth.UNKNOWN ? truth : Truth.of(truth == Truth.FALSE);
      }
      default ->
          condition.fields().allMatch(marker::isKnownOfErased)
              ? condition.test(marker)
              : Truth.UNKNOWN;
    };
  }

  private static Truth until(
      Truth decisive, Truth otherwise, List<Condition> parts, RecordFields marker) {
    List<Truth> truths = parts.stream().map(part -> ofPart(part, marker)).toList();
    return truths.contains(decisive)
        ? decisive
        : truths.contains(Truth.UNKNOWN) ? Truth.UNKNOWN : otherwise;
  }
}
