package io.millrace.verticle.shard;

import io.millrace.model.Metrics;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * The metrics of this node's topics, each kept as long as a partition of the topic is on this node.
 * The number of topics with metrics of their own is limited by {@link Metrics}.
 *
 * <p>Threading: any thread; a partition looks up its topic once and keeps the meters.
 */
public final class TopicMeters {
  private static final String TOPIC = "topic";

  private final Metrics metrics;
  private final Map<TopicName, OfTopic> byTopic = new HashMap<>();
  private final Map<PartitionId, Meters> used = new ConcurrentHashMap<>();

  public TopicMeters(Metrics metrics) {
    this.metrics = metrics;
  }

  /** The meters of a partition; the caller must {@link Meters#release()} them. */
  synchronized Meters acquire(PartitionId id, TopicName topic) {
    OfTopic meters = byTopic.computeIfAbsent(topic, name -> new OfTopic(this, name));
    meters.users++;
    return new Meters(id, meters);
  }

  /** What was counted of each open partition that has had traffic. */
  public PartitionCounts partitions(long nowNanos) {
    Map<PartitionId, PartitionCounts.Bytes> counts = new HashMap<>();
    used.forEach(
        (id, meters) ->
            counts.put(id, new PartitionCounts.Bytes(meters.bytesIn.get(), meters.bytesOut.get())));
    return new PartitionCounts(nowNanos, counts);
  }

  /** What was counted of each topic with a partition on this node. */
  public synchronized Map<TopicName, Totals> totals() {
    Map<TopicName, Totals> totals = new HashMap<>();
    byTopic.forEach((topic, meters) -> totals.put(topic, meters.totals()));
    return totals;
  }

  /**
   * The traffic of a topic since its first partition was opened here, and its size now. Unlike the
   * metrics, each topic has its own.
   */
  public record Totals(
      long sizeBytes,
      long recordsIn,
      long bytesIn,
      long recordsOut,
      long bytesOut,
      long keyHistoryBytes,
      long indexedBytes) {
    static final Totals NOTHING = new Totals(0, 0, 0, 0, 0, 0, 0);
  }

  /** The bytes that reads by key have lately scanned again and again, by topic. */
  public synchronized Map<TopicName, Long> repeatedKeyScans(long nowNanos) {
    Map<TopicName, Long> scanned = new HashMap<>();
    byTopic.forEach((topic, meters) -> scanned.put(topic, meters.keyScans.repeatedBytes(nowNanos)));
    return scanned;
  }

  private synchronized void release(OfTopic meters) {
    meters.users--;
    if (meters.users == 0) {
      byTopic.remove(meters.topic);
      meters.size.close();
      meters.ofKeyHistory.forEach(Metrics.Registration::close);
      metrics.forgetTopic(meters.topic.value());
    }
  }

  /** The meters of one partition, which count for its topic too; for its shard's thread. */
  final class Meters {
    private final PartitionId id;
    private final OfTopic topic;
    private final AtomicLong bytesIn = new AtomicLong();
    private final AtomicLong bytesOut = new AtomicLong();
    private boolean isUnused = true;

    private Meters(PartitionId id, OfTopic topic) {
      this.id = id;
      this.topic = topic;
    }

    /**
     * Called when a partition is closed; the metrics are removed with the topic's last partition.
     */
    void release() {
      isUnused = false; // A read may still end.
      used.remove(id, this);
      TopicMeters.this.release(topic);
    }

    void appended(long bytes, long records) {
      count(bytesIn, bytes);
      topic.bytesIn.add(bytes);
      topic.messagesIn.add(records);
    }

    void read(long bytes, long records) {
      count(bytesOut, bytes);
      topic.bytesOut.add(bytes);
      topic.messagesOut.add(records);
    }

    private void count(AtomicLong total, long bytes) {
      total.setRelease(total.getPlain() + bytes);
      if (isUnused) {
        isUnused = false;
        used.put(id, this);
      }
    }

    KeyScans keyScans() {
      return topic.keyScans;
    }

    void onKeyHistoryResized(long deltaBytes, long deltaIndexedBytes) {
      topic.onKeyHistoryResized(deltaBytes, deltaIndexedBytes);
    }

    void resized(long deltaBytes) {
      topic.sizeBytes.addAndGet(deltaBytes);
    }
  }

  /** The meters of one topic. */
  private static final class OfTopic {
    private final TopicMeters owner;
    private final TopicName topic;
    private final Total bytesIn;
    private final Total messagesIn;
    private final Total bytesOut;
    private final Total messagesOut;
    private final Metrics.Registration size;
    private final AtomicLong sizeBytes = new AtomicLong();
    private final AtomicLong keyHistoryBytes = new AtomicLong();
    private final AtomicLong indexedBytes = new AtomicLong();
    private final KeyScans keyScans = new KeyScans();
    private List<Metrics.Registration> ofKeyHistory = List.of(); // Guarded by the owner.
    private int users; // Guarded by the owner.

    private OfTopic(TopicMeters owner, TopicName topic) {
      this.owner = owner;
      this.topic = topic;
      Metrics metrics = owner.metrics;
      String name = topic.value();
      bytesIn = counter(metrics, "millrace.topic.bytes.in", "Bytes appended.", name);
      messagesIn = counter(metrics, "millrace.topic.messages.in", "Records appended.", name);
      bytesOut = counter(metrics, "millrace.topic.bytes.out", "Bytes read by consumers.", name);
      messagesOut =
          counter(metrics, "millrace.topic.messages.out", "Records read by consumers.", name);
      size =
          metrics.gauge(
              "millrace.topic.log.size.bytes",
              "Bytes of the topic's logs on this node.",
              sizeBytes::get,
              TOPIC,
              name);
    }

    private static Total counter(Metrics metrics, String name, String description, String topic) {
      return new Total(metrics.counter(name, description, TOPIC, topic), new LongAdder());
    }

    private Totals totals() {
      return new Totals(
          sizeBytes.get(),
          messagesIn.sum(),
          bytesIn.sum(),
          messagesOut.sum(),
          bytesOut.sum(),
          keyHistoryBytes.get(),
          indexedBytes.get());
    }

    /** Only a topic that has had an index gets its gauges. */
    void onKeyHistoryResized(long deltaBytes, long deltaIndexedBytes) {
      keyHistoryBytes.addAndGet(deltaBytes);
      indexedBytes.addAndGet(deltaIndexedBytes);
      synchronized (owner) {
        if (ofKeyHistory.isEmpty() && users > 0) {
          ofKeyHistory =
              List.of(
                  owner.metrics.gauge(
                      "millrace.topic.key.history.size.bytes",
                      "Bytes of the topic's key history index on this node.",
                      keyHistoryBytes::get,
                      TOPIC,
                      topic.value()),
                  owner.metrics.gauge(
                      "millrace.topic.key.history.indexed.bytes",
                      "Bytes of the topic's logs on this node that the index covers.",
                      indexedBytes::get,
                      TOPIC,
                      topic.value()));
        }
      }
    }
  }

  /** A metric that may be shared with other topics, and what this one has added to it. */
  private record Total(Metrics.Counter metric, LongAdder own) {
    void add(long amount) {
      metric.add(amount);
      own.add(amount);
    }

    long sum() {
      return own.sum();
    }
  }
}
