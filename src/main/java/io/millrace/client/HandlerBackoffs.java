package io.millrace.client;

import io.millrace.model.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partitions of a consumer whose plain handler has thrown, and that wait for its next attempt.
 *
 * <p>Threading: the loop.
 */
final class HandlerBackoffs {
  private static final Logger LOG = LoggerFactory.getLogger(LoggerNames.CONSUMER);

  private final EventLoop loop;
  private final JitteredBackoff backoff;
  private final ClientMetrics metrics;
  private final Consumer<Set<TopicPartition>> hold;
  private final Runnable proceed;
  private final Map<TopicPartition, Failure> lastFailures = new HashMap<>();
  private final Map<TopicPartition, EventLoop.Timer> waiting = new HashMap<>();

  private record Failure(long offset, int attempts) {}

  /**
   * @param hold holds back exactly these partitions
   * @param proceed delivers the records of a partition whose wait is over
   */
  HandlerBackoffs(
      EventLoop loop,
      JitteredBackoff backoff,
      ClientMetrics metrics,
      Consumer<Set<TopicPartition>> hold,
      Runnable proceed) {
    this.loop = loop;
    this.backoff = backoff;
    this.metrics = metrics;
    this.hold = hold;
    this.proceed = proceed;
  }

  /** Holds a partition back, for longer with each failure at the same offset. */
  void begin(TopicPartition partition, long offset) {
    Failure last = lastFailures.get(partition);
    int attempts = last != null && last.offset() == offset ? last.attempts() + 1 : 1;
    lastFailures.put(partition, new Failure(offset, attempts));
    LOG.warn(
        "The handler has failed at {}@{} in attempt {}. The partition waits until the record is handled.",
        partition,
        offset,
        attempts);
    waiting.put(partition, loop.schedule(backoff.delayMs(attempts), () -> end(partition)));
    hold.accept(Set.copyOf(waiting.keySet()));
  }

  boolean isWaiting() {
    return !waiting.isEmpty();
  }

  private void end(TopicPartition partition) {
    waiting.remove(partition);
    metrics.retries.incrementAndGet();
    hold.accept(Set.copyOf(waiting.keySet()));
    proceed.run();
  }

  /** Ends the wait of partitions whose records were dropped. */
  void forget(Predicate<TopicPartition> partitions) {
    lastFailures.keySet().removeIf(partitions);
    if (!waiting.isEmpty()) {
      waiting.entrySet().stream()
          .filter(each -> partitions.test(each.getKey()))
          .forEach(each -> each.getValue().cancel());
      waiting.keySet().removeIf(partitions);
      hold.accept(Set.copyOf(waiting.keySet()));
    }
  }
}
