package io.millrace.endpoint.kafka.share;

import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The acknowledgements of one partition in a request, converted from Kafka's batches. */
final class AcknowledgementBatches {
  /** By Kafka's numbers. A gap is an offset without a record, which is done as well. */
  private static final List<AcknowledgeType> TYPES =
      List.of(
          AcknowledgeType.ACCEPT,
          AcknowledgeType.ACCEPT,
          AcknowledgeType.RELEASE,
          AcknowledgeType.REJECT,
          AcknowledgeType.RENEW);

  private final boolean mayRenew;
  private final List<Acknowledgement> converted = new ArrayList<>(1);
  private long nextOffset;
  private @Nullable String fault;

  /**
   * @param mayRenew whether the request says that it has renewals (KIP-1222)
   */
  AcknowledgementBatches(boolean mayRenew) {
    this.mayRenew = mayRenew;
  }

  /**
   * @param types one for all offsets, or one for each
   */
  void add(long first, long last, List<Byte> types) {
    if (fault == null) {
      fault = check(first, last, types);
    }
    if (fault != null) {
      return;
    }
    nextOffset = last + 1;
    int from = 0;
    for (int next = 1; next <= types.size(); next++) {
      if (next == types.size() || !types.get(next).equals(types.get(from))) {
        converted.add(
            new Acknowledgement(
                first + from,
                next == types.size() ? last : first + next - 1,
                TYPES.get(types.get(from)),
                Acknowledgement.BY_OWNER,
                Acknowledgement.BACKOFF));
        from = next;
      }
    }
  }

  private @Nullable String check(long first, long last, List<Byte> types) {
    if (first < nextOffset || last < first || last == Long.MAX_VALUE) {
      return "an acknowledgement is for offsets %s to %s, expected a range from %s on"
          .formatted(first, last, nextOffset);
    } else if (types.size() != 1 && types.size() - 1L != last - first) {
      return "an acknowledgement for offsets %s to %s has %s types, expected one, or one for each"
          .formatted(first, last, types.size());
    }
    int known = mayRenew ? TYPES.size() : TYPES.size() - 1;
    for (byte type : types) {
      if (type < 0 || type >= known) {
        return "an acknowledgement has type %s, expected 0 to %s".formatted(type, known - 1);
      }
    }
    return null;
  }

  /** What is wrong with the batches; null if nothing is. */
  @Nullable String fault() {
    return fault;
  }

  /** Whether the request has any for the partition. */
  boolean isPresent() {
    return fault != null || !converted.isEmpty();
  }

  /** None if one batch is wrong. */
  List<Acknowledgement> valid() {
    return fault == null ? converted : List.of();
  }
}
