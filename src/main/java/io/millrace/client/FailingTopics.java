package io.millrace.client;

import io.millrace.model.StreamException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topics of a producer that take no records: missing ones, and those with a partition whose
 * batches are refused or not answered. They leave a part of {@code buffer.memory} to the others,
 * and are logged.
 *
 * <p>Threading: the loop, but for {@link #heldBytes}.
 */
final class FailingTopics {
  private static final Logger LOG = LoggerFactory.getLogger(LoggerNames.PRODUCER);

  /** Longer than the creation of a topic or the election of a leader takes. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final EventLoop loop;
  private final BufferMemory memory;
  private final Function<String, List<PartitionSender>> partitionsOf;
  private final Map<String, StreamException> missing = new HashMap<>();
  private final Map<String, Episode> episodes = new HashMap<>();
  private volatile long heldBytes;

  /** An unbroken time in which a topic fails. */
  private static final class Episode {
    private final long sinceNanos;
    private boolean isLogged;

    Episode(long sinceNanos) {
      this.sinceNanos = sinceNanos;
    }
  }

  FailingTopics(
      EventLoop loop, BufferMemory memory, Function<String, List<PartitionSender>> partitionsOf) {
    this.loop = loop;
    this.memory = memory;
    this.partitionsOf = partitionsOf;
  }

  /** A broker has said that it does not have this topic. */
  void onMissing(TopicQueues topic, StreamException answer) {
    missing.put(topic.topic(), answer);
    topic.setFailing(true);
  }

  /** A topic was found, or given up. */
  void forget(TopicQueues topic) {
    if (missing.remove(topic.topic()) != null) {
      episodes.remove(topic.topic());
      topic.setFailing(false);
    }
  }

  /** The memory that the failing topics had at the last check. Any thread. */
  long heldBytes() {
    return heldBytes;
  }

  /**
   * Looks at all topics of the producer.
   *
   * @param isConnected false if no broker is reached, which is no single topic's fault
   */
  void check(Collection<TopicQueues> topics, boolean isConnected) {
    long bytes = 0;
    for (TopicQueues topic : topics) {
      String reason = isConnected ? reasonOf(topic) : null;
      // Without another topic, the records may use the whole buffer during a failover.
      boolean isLimited =
          missing.containsKey(topic.topic()) || (reason != null && topics.size() > 1);
      topic.setFailing(isLimited);
      if (reason == null) {
        episodes.remove(topic.topic());
      } else {
        logOnce(topic.topic(), reason);
      }
      bytes += isLimited ? bytesOf(topic) : 0;
    }
    if (bytes > memory.failingLimitBytes() && topics.size() > missing.size()) {
      bytes -= takeBack(topics, bytes - memory.failingLimitBytes());
    }
    if (bytes != heldBytes) {
      heldBytes = bytes;
      memory.tellListeners();
    }
  }

  private void logOnce(String topic, String reason) {
    Episode episode = episodes.computeIfAbsent(topic, name -> new Episode(loop.nanoTime()));
    if (!episode.isLogged && loop.nanoTime() - episode.sinceNanos >= PATIENCE_NANOS) {
      episode.isLogged = true;
      LOG.warn("Records for topic {} cannot be sent, and wait: {}", topic, reason);
    }
  }

  /**
   * Fails records that long-missing topics took in before a broker had answered, and returns their
   * size.
   */
  private long takeBack(Collection<TopicQueues> topics, long excessBytes) {
    long freedBytes = 0;
    for (TopicQueues topic : topics) {
      StreamException answer = missing.get(topic.topic());
      Episode episode = episodes.get(topic.topic());
      if (answer != null && episode != null && episode.isLogged) {
        freedBytes += topic.failNewest(excessBytes - freedBytes, answer);
      }
    }
    return freedBytes;
  }

  private @Nullable String reasonOf(TopicQueues topic) {
    KeyLocator locator = topic.locator();
    StreamException failure = missing.get(topic.topic());
    if (failure == null && locator != null && topic.hasParked()) {
      failure = locator.lastFailure();
    }
    if (failure != null) {
      return ClientExceptions.reason(failure);
    }
    for (PartitionSender partition : partitionsOf.apply(topic.topic())) {
      String obstacle = partition.obstacle(PATIENCE_NANOS);
      if (obstacle != null) {
        return "partition " + partition.queue().partition() + ": " + obstacle;
      }
    }
    return null;
  }

  private long bytesOf(TopicQueues topic) {
    return topic.parkedBytes()
        + partitionsOf.apply(topic.topic()).stream()
            .flatMap(partition -> partition.batches().stream())
            .mapToLong(ProduceBatch::reservedBytes)
            .sum();
  }
}
