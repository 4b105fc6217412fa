package io.millrace.client;

import io.millrace.client.CreditWindow.Grant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The flow control of the decoded records that wait for a {@link BlockingConsumer}'s polls. They
 * count against the consumer's window. Several polls are decoded ahead, so that few have to wake
 * the loop.
 *
 * <p>Threading: {@link #onPolled} on the thread that polls; the rest on the loop.
 */
final class PollBuffer {
  private static final int MIN_RECORDS = 4_096;

  private final PollQueue<ConsumerRecord> queue;
  private final Consumer consumer;
  private final long twoPolls;
  private final long maxRecords;
  private final long maxBytes;
  private final AtomicBoolean isRefillAsked = new AtomicBoolean();

  PollBuffer(PollQueue<ConsumerRecord> queue, Consumer consumer) {
    this.queue = queue;
    this.consumer = consumer;
    this.twoPolls = 2L * consumer.settings().get(ConsumerSettings.MAX_POLL_RECORDS);
    this.maxRecords = Math.max(twoPolls, MIN_RECORDS);
    this.maxBytes = consumer.settings().get(ConsumerSettings.FETCH_MAX_BYTES);
  }

  boolean isFull(boolean prefetches) {
    Grant waiting = queue.waiting();
    return waiting.records() >= (prefetches ? maxRecords : twoPolls) || waiting.bytes() >= maxBytes;
  }

  void add(List<ConsumerRecord> records) {
    queue.addAll(records);
  }

  /**
   * The credit to grant now.
   *
   * @param paused the chunks of paused partitions
   */
  Grant moreCredit(CreditWindow credit, boolean prefetches, Grant paused) {
    Grant held = queue.held();
    return credit.next(
        prefetches ? Long.MAX_VALUE : twoPolls,
        queue.waiting(),
        paused.plus(held.records(), held.bytes()));
  }

  /** Has the loop decode and fetch more, once half of the buffer is free. */
  void onPolled() {
    if (queue.waiting().records() <= maxRecords / 2) {
      refill();
    }
  }

  /** Has the loop decode and fetch more, after its present task. Any thread. */
  void refill() {
    if (isRefillAsked.compareAndSet(false, true)) {
      consumer
          .loop()
          .execute(
              () -> {
                isRefillAsked.set(false);
                consumer.stream().delivery().proceed();
              });
    }
  }
}
