package io.millrace.client;

import io.millrace.client.CreditWindow.Grant;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * The target whose decoded records wait for a {@link BlockingConsumer}'s polls. They count against
 * the consumer's window. Several polls are decoded ahead, so that few have to wake the loop.
 *
 * <p>Threading: {@link #onPolled} on the thread that polls; the rest on the loop, unless a method
 * says otherwise.
 */
final class PollBuffer implements RecordTarget {
  private static final int MIN_RECORDS = 4_096;

  private final PollQueue<ConsumerRecord> queue;
  private final EventLoop loop;
  private final PausedPartitions pauses;
  private final PolledProgress progress;
  private final ConsumerDelivery delivery;
  private final long twoPolls;
  private final long maxRecords;
  private final long maxBytes;
  private final AtomicBoolean isRefillAsked = new AtomicBoolean();
  private boolean isSignalDue;
  private volatile HeldPartitions holds = HeldPartitions.NONE;

  PollBuffer(
      PollQueue<ConsumerRecord> queue,
      PolledProgress progress,
      SettingValues settings,
      EventLoop loop,
      ConsumerStream stream) {
    this.progress = progress;
    this.delivery = stream.delivery();
    this.queue = queue;
    this.loop = loop;
    this.pauses = stream.pauses();
    this.twoPolls = 2L * settings.get(ConsumerSettings.MAX_POLL_RECORDS);
    this.maxRecords = Math.max(twoPolls, MIN_RECORDS);
    this.maxBytes = settings.get(ConsumerSettings.FETCH_MAX_BYTES);
  }

  private boolean hasRoom() {
    Grant waiting = queue.waiting();
    return waiting.records() < (delivery.prefetches() ? maxRecords : twoPolls)
        && waiting.bytes() < maxBytes;
  }

  @Override
  public void offer(RecordChunk chunk) {
    delivery.decode(
        chunk,
        this::hasRoom,
        cursor -> {
          List<ConsumerRecord> records = delivery.nextRun(cursor);
          delivery.pass(chunk, records);
          queue.addQuietly(records);
          signalSoon();
        });
  }

  /** Wakes a waiting poll once for all that the loop has read, or when the buffer is half full. */
  private void signalSoon() {
    if (queue.waiting().records() >= maxRecords / 2) {
      queue.signal();
    } else if (!isSignalDue) {
      isSignalDue = true;
      loop.execute(
          () -> {
            isSignalDue = false;
            queue.signal();
          });
    }
  }

  @Override
  public Grant moreCredit() {
    Grant held = queue.held();
    Grant paused = delivery.queue().pausedAmount().plus(held.records(), held.bytes());
    return delivery
        .credit()
        .next(delivery.prefetches() ? Long.MAX_VALUE : twoPolls, queue.waiting(), paused);
  }

  @Override
  public CommittedOffset finishedOffset(
      TopicPartition partition, ConsumerPositions.Place delivered) {
    return progress.finishedOffset(partition, delivered);
  }

  /** The blocking consumer asks for the delivered positions, from which its polls continue. */
  @Override
  public FinishedOffsets seenByCaller() {
    return (partition, delivered) -> delivered.upTo(Long.MAX_VALUE);
  }

  /** The blocking consumer's rebalance listener waits for the next poll. */
  @Override
  public void whenIdle(Set<TopicPartition> revoked, Runnable task) {
    task.run();
  }

  @Override
  public boolean isAlive() {
    return progress.isAlive();
  }

  @Override
  public void pause(boolean isOn) {
    delivery.plain().pause(isOn);
  }

  /** Pauses exactly these partitions. Any thread. */
  void setPaused(Set<TopicPartition> paused) {
    holdDecoded(paused);
    delivery.submit(this::holdPrefetched);
  }

  private synchronized void holdDecoded(Set<TopicPartition> paused) {
    HeldPartitions next = new HeldPartitions(paused, delivery.ancestry());
    queue.hold(next::tryHold, delivery.ancestry()::sort);
    holds = next;
  }

  private void holdPrefetched() {
    delivery.queue().pause(holds, pauses::set);
    delivery.proceed();
  }

  /** Drops records that were not polled, and asks for as many again. Any thread. */
  synchronized void discard(Predicate<TopicPartition> partitions) {
    queue.drop(each -> partitions.test(TopicPartition.of(each.topic(), each.partition())));
    if (!holds.paused().isEmpty()) {
      holdDecoded(holds.paused()); // No child waits for the dropped records.
      loop.execute(this::holdPrefetched);
    }
    refill();
  }

  @Override
  public long dropWaiting(TopicPartition partition) {
    List<ConsumerRecord> dropped = new ArrayList<>();
    queue.drop(
        each ->
            partition.equals(TopicPartition.of(each.topic(), each.partition()))
                && dropped.add(each));
    return dropped.isEmpty() ? SplitAncestry.NO_RECORD : dropped.get(0).offset();
  }

  /** Has the loop decode and fetch more, once half of the buffer is free. */
  void onPolled() {
    if (queue.waiting().records() <= maxRecords / 2) {
      refill();
    }
  }

  /** Has the loop decode and fetch more, after its present task. Any thread. */
  private void refill() {
    if (isRefillAsked.compareAndSet(false, true)) {
      loop.execute(
          () -> {
            isRefillAsked.set(false);
            delivery.proceed();
          });
    }
  }
}
