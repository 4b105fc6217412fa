package io.millrace.client;

import java.util.concurrent.TimeUnit;

/**
 * The size up to which a partition's batch keeps taking records while it cannot be sent.
 *
 * <p>It is a fifth of what the broker has acknowledged in about the last second. So the batches in
 * flight are a second's work, however low a quota or a network keeps the rate.
 *
 * <p>Threading: the loop, but for {@link #limitBytes}.
 */
final class BatchGrowth {
  private static final double WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final int maxBytes;
  private int topicBytes = Integer.MAX_VALUE;
  private int unrefusedBytes = Integer.MAX_VALUE;
  private double recentBytes;
  private long lastWrittenNanos;
  private volatile int limitBytes;

  BatchGrowth(BatchLimits limits, long nowNanos) {
    this.maxBytes = limits.grownBytes();
    this.lastWrittenNanos = nowNanos;
  }

  /** The limit before compression. It has no effect below {@code batch.size}. */
  int limitBytes() {
    return limitBytes;
  }

  void onWritten(int sizeBytes, long nowNanos) {
    double kept = Math.max(0, 1 - (nowNanos - lastWrittenNanos) / WINDOW_NANOS);
    recentBytes = kept * recentBytes + sizeBytes;
    lastWrittenNanos = nowNanos;
    update();
  }

  /** Notes the topic's {@code max.message.bytes}, which only some users may see. */
  void onTopicLimit(int maxMessageBytes) {
    topicBytes = maxMessageBytes;
    update();
  }

  /** Notes that the broker has refused a batch of this size as too large. */
  void onTooLarge(int sizeBytes) {
    unrefusedBytes = Math.min(unrefusedBytes, sizeBytes / 2);
    update();
  }

  private void update() {
    int allowedBytes = Math.min(maxBytes, Math.min(topicBytes, unrefusedBytes));
    limitBytes =
        (int) Math.min(allowedBytes, recentBytes / ProducerSettings.MAX_IDEMPOTENT_IN_FLIGHT);
  }
}
