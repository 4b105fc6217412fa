package io.millrace.link.kafka;

import io.millrace.link.SourceException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/**
 * The partitions of one broker whose next batch is too large for this node. Such a reply is refused
 * unread, so each partition of its fetch is then fetched alone. One that fails again is left out
 * for a while.
 *
 * <p>Threading: the link's thread.
 */
final class OversizedBatches {
  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Set<TopicPartition> suspects = new HashSet<>();
  private final Map<TopicPartition, Refusal> refusals = new HashMap<>();

  private record Refusal(SourceException failure, long sinceNanos) {}

  /** The failure to repeat in place of a fetch. */
  Optional<SourceException> refusal(TopicPartition partition, long nowNanos) {
    return Optional.ofNullable(refusals.get(partition))
        .filter(known -> nowNanos - known.sinceNanos() < RETRY_NANOS)
        .map(Refusal::failure);
  }

  /** One of these partitions that must be fetched alone. */
  Optional<TopicPartition> suspectAmong(Set<TopicPartition> partitions) {
    return suspects.stream().filter(partitions::contains).findAny();
  }

  void onFetched(TopicPartition suspect) {
    suspects.remove(suspect);
    refusals.remove(suspect);
  }

  void onTooLarge(Set<TopicPartition> fetched, SourceException failure, long nowNanos) {
    // A first failure may have been that of another connection.
    if (!suspects.addAll(fetched)) {
      fetched.forEach(alone -> refusals.put(alone, new Refusal(failure, nowNanos)));
    }
  }
}
