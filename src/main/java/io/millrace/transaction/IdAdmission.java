package io.millrace.transaction;

import io.millrace.model.ErrorCode;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ClusterRetention;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.limit.StateMemory.Kind;
import io.millrace.model.limit.StateMemory.Refusal;
import io.millrace.model.transaction.TransactionState;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The rules that keep room for others while a client takes ever new transactional ids.
 *
 * <p>Ids that differ only in the numbers at their end are a series. A series with a tenth of the
 * budget, or of the coordinator's ids, gets nothing of the last fifth: a new id can only replace
 * unused ones of the same series. All ids together get nothing of the budget's last tenth. Ids are
 * spread by their hashes, so one coordinator's ids are a sample of the cluster's.
 */
final class IdAdmission {
  private static final long CENSUS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int MIN_SERIES = 3;
  private static final int MAX_UNUSED = 1_000;
  private static final int MAX_SHOWN_PREFIX = 100;
  private static final String SEPARATORS = "-_.:";
  private static final String NUMBER_PARTS = "0123456789abcdefABCDEF" + SEPARATORS;
  private static final String REMEDY =
      "; use the same ids again (in Flink: the naming strategy POOLING), or lower"
          + " transactional.id.expiration.ms";

  private final Map<String, TransactionValue> values;
  private final StateMemory budget;
  private final int maxIds;
  private ClusterImage image = ClusterImage.empty();
  private @Nullable Map<String, Series> census;
  private long censusNanos;

  /**
   * @param share its part of this coordinator's ids, at least 0.1
   * @param unused the ids that may be replaced, the oldest first
   */
  private record Series(double share, Queue<String> unused) {}

  /**
   * @param values the coordinator's state, which is only read
   */
  IdAdmission(Map<String, TransactionValue> values, StateMemory budget, int maxIds) {
    this.values = values;
    this.budget = budget;
    this.maxIds = maxIds;
  }

  void onImage(ClusterImage newImage) {
    image = newImage;
  }

  /** Makes room for a new id if it needs that; returns why there is none, or null. */
  @Nullable Refusal admit(TransactionBatch batch, String id) {
    boolean hasManyIds = values.size() > maxIds - maxIds / 5;
    if (!hasManyIds && !budget.isNearLimit()) {
      census = null;
      return null;
    }
    long tenthBytes = budget.limitBytes() / 10;
    String prefix = prefixOf(id);
    Series series = census(batch).get(prefix);
    if (series != null && (hasManyIds || series.share() * clusterBytes() >= tenthBytes)) {
      return replaceUnused(batch, series)
          ? null
          : refusal(
              "the transactional ids that begin with '%s' have used up their share of %s"
                  .formatted(
                      prefix.substring(0, Math.min(prefix.length(), MAX_SHOWN_PREFIX)),
                      hasManyIds ? "transaction.coordinator.max.ids" : "state.memory.bytes"));
    }
    return clusterBytes() >= tenthBytes && budget.usedBytes() > budget.limitBytes() - tenthBytes
        ? refusal("transactional ids have used up their share of state.memory.bytes")
        : null;
  }

  private static Refusal refusal(String cause) {
    return new Refusal(ErrorCode.POLICY_VIOLATION, cause + REMEDY);
  }

  /** An estimate for the ids of all nodes, which tell each other only the sum of their state. */
  private long clusterBytes() {
    long ownBytes = budget.bytes(Kind.TRANSACTIONS);
    long nodes = Math.max(1, image.brokers().size());
    return Math.min(ownBytes * nodes, ownBytes + budget.otherBytes());
  }

  /** Deletes up to two, so that a series above its share shrinks; false if there is none. */
  private boolean replaceUnused(TransactionBatch batch, Series series) {
    if (!new ClusterRetention(image).clocksAhead().isEmpty()) {
      return false;
    }
    int deleted = 0;
    while (deleted < 2 && !series.unused().isEmpty()) {
      String id = series.unused().remove();
      if (isUnused(batch, id)) {
        batch.put(id, null);
        deleted++;
      }
    }
    return deleted > 0;
  }

  /**
   * Whether an id can be forgotten early: it has no outcome that a client may ask for again, has
   * fenced no producer, and its only producer has been idle for longer than its timeout.
   */
  private static boolean isUnused(TransactionBatch batch, String id) {
    TransactionValue value = batch.find(id);
    return value != null
        && value.state() == TransactionState.EMPTY
        && value.producer().epoch() == 0
        && value.lastCommitId().isEmpty()
        && batch.judgeMs() - value.changedMs() > value.timeoutMs();
  }

  /** The large series by their prefixes; counted only near a limit, and once a second at most. */
  private Map<String, Series> census(TransactionBatch batch) {
    if (census != null && batch.nowNanos() - censusNanos < CENSUS_INTERVAL_NANOS) {
      return census;
    }
    Map<String, Series> large = new HashMap<>();
    values.keySet().stream()
        .collect(Collectors.groupingBy(IdAdmission::prefixOf))
        .forEach(
            (prefix, ids) -> {
              if (ids.size() >= MIN_SERIES && ids.size() * 10L >= values.size()) {
                large.put(
                    prefix, new Series((double) ids.size() / values.size(), unused(batch, ids)));
              }
            });
    census = large;
    censusNanos = batch.nowNanos();
    return large;
  }

  private Queue<String> unused(TransactionBatch batch, List<String> ids) {
    return ids.stream()
        .filter(id -> isUnused(batch, id))
        .sorted(Comparator.comparingLong(id -> Objects.requireNonNull(values.get(id)).changedMs()))
        .limit(MAX_UNUSED)
        .collect(Collectors.toCollection(ArrayDeque::new));
  }

  /** The id without the numbers and UUIDs at its end: {@code job1-} of {@code job1-0-17}. */
  static String prefixOf(String id) {
    int start = id.length();
    while (start > 0 && NUMBER_PARTS.indexOf(id.charAt(start - 1)) >= 0) {
      start--;
    }
    for (int at = start; start > 0 && at < id.length(); at++) {
      if (SEPARATORS.indexOf(id.charAt(at)) >= 0) {
        return id.substring(0, at + 1);
      }
    }
    return id.substring(0, start);
  }
}
