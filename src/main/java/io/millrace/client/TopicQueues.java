package io.millrace.client;

import io.millrace.client.PartitionQueue.Appended;
import io.millrace.client.PartitionQueue.Begin;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Completable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The partition queues of one topic: chooses the partition of each record, and holds the records
 * that come before the number of partitions is known, in their order. In a topic with a key index,
 * all records wait like that for a {@link KeyLocator}.
 *
 * <p>Threading: any thread appends; the loop does the rest.
 */
final class TopicQueues {
  static final int UNHINDERED_RECORDS = 1_000;
  private static final long FIRST_LOOKUP_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final String topic;
  private final Partitioner partitioner;
  private final BufferMemory memory;
  private final EventLoop loop;
  private final ClientMetrics metrics;
  private final Runnable refresh;
  private final CountDownLatch firstLookup = new CountDownLatch(1);

  private volatile @Nullable List<PartitionQueue> queues; // Null until the topic is known.
  private volatile int resolvedCount; // A record for a later partition waits for a new count.
  private volatile int filling = -1; // Where batches without a chosen partition go now.

  private volatile @Nullable KeyLocator locator;
  private volatile boolean isFailing;

  // Guarded by parked.
  private final ArrayDeque<ParkedRecord> parked = new ArrayDeque<>();
  private @Nullable StreamException refusal; // Why no more records may wait.
  private long everParked;

  TopicQueues(
      String topic,
      Partitioner partitioner,
      BufferMemory memory,
      EventLoop loop,
      ClientMetrics metrics,
      Runnable refresh) {
    this.refresh = refresh;
    this.metrics = metrics;
    this.topic = topic;
    this.partitioner = partitioner;
    this.memory = memory;
    this.loop = loop;
  }

  String topic() {
    return topic;
  }

  boolean isKnown() {
    return queues != null;
  }

  /**
   * Lets a thread that has sent many records to a new topic wait for the first lookup. It would
   * otherwise fill its buffer, and take the processor from the loop that is connecting.
   */
  void awaitFirstLookup(long maxNanos) throws InterruptedException {
    if (firstLookup.getCount() > 0 && parkedCount() >= UNHINDERED_RECORDS) {
      var _ = firstLookup.await(Math.min(maxNanos, FIRST_LOOKUP_NANOS), TimeUnit.NANOSECONDS);
      endFirstLookup();
    }
  }

  private int parkedCount() {
    synchronized (parked) {
      return parked.size();
    }
  }

  /** Called when the topic's lookup has an answer, or no broker can be reached. */
  void endFirstLookup() {
    firstLookup.countDown();
  }

  /** See {@link FailingTopics}. */
  void setFailing(boolean fails) {
    isFailing = fails;
  }

  boolean isFailing() {
    return isFailing;
  }

  /** True if the topic fails, and these bytes would be taken from the part of the others. */
  boolean exceedsItsPart(long bytes) {
    return isFailing && !memory.hasRoom(memory.roomForFailing(bytes));
  }

  /**
   * Takes a record in.
   *
   * @return whether there was room
   * @throws StreamException if it can never be sent
   */
  boolean append(
      ProducerRecord record, long sizeBound, @Nullable Completable<RecordMetadata> whoWaits) {
    if (exceedsItsPart(sizeBound)) {
      return false;
    }
    List<PartitionQueue> known = queues;
    if (known == null || locator != null || record.partition() >= resolvedCount) {
      synchronized (parked) {
        known = queues;
        if (known == null || locator != null || record.partition() >= resolvedCount) {
          return park(record, whoWaits);
        }
      }
    }
    return append(known, record, sizeBound, whoWaits, Begin.IF_THERE_IS_MEMORY);
  }

  private boolean park(ProducerRecord record, @Nullable Completable<RecordMetadata> whoWaits) {
    if (refusal != null) {
      throw refusal;
    }
    KeyLocator locating = locator;
    long reservedBytes = ParkedRecord.memoryFor(record, memory);
    if (!memory.tryReserve(reservedBytes)) {
      return false;
    }
    parked.add(new ParkedRecord(everParked, record, reservedBytes, loop.nanoTime(), whoWaits));
    everParked++;
    if (locating != null && parked.size() == 1) {
      loop.execute(locating::proceed);
    } else if (locating == null && isKnown() && parked.size() == 1) {
      loop.execute(refresh);
    }
    return true;
  }

  private boolean append(
      List<PartitionQueue> known,
      ProducerRecord record,
      long sizeBound,
      @Nullable Completable<RecordMetadata> whoWaits,
      Begin mayBegin) {
    int chosen = choose(record, known.size());
    Appended appended =
        chosen == ProducerRecord.ANY_PARTITION
            ? appendAnywhere(known, record, sizeBound, whoWaits, mayBegin)
            : known.get(chosen).append(known.size(), record, sizeBound, whoWaits, mayBegin);
    if (appended != Appended.RECOUNTED) {
      return outcome(appended);
    }
    synchronized (parked) {
      return append(Objects.requireNonNull(queues), record, sizeBound, whoWaits, mayBegin);
    }
  }

  /** The partition of a record of this topic, which must be known; may be ANY_PARTITION. */
  int choose(ProducerRecord record) {
    return choose(record, count());
  }

  /** The number of partitions of this topic, which must be known. */
  int count() {
    return Objects.requireNonNull(queues).size();
  }

  @SuppressWarnings("ReferenceEquality") // The built-in partitioner itself.
  private int choose(ProducerRecord record, int partitionCount) {
    int chosen = record.partition();
    if (chosen == ProducerRecord.ANY_PARTITION) {
      ProducerRecord shown =
          partitioner == Partitioners.BY_KEY ? record : new RecordView(record).record();
      chosen = partitioner.partition(shown, partitionCount);
    }
    if (chosen < ProducerRecord.ANY_PARTITION || chosen >= partitionCount) {
      throw new StreamException(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          "a record is for partition "
              + chosen
              + " of topic "
              + topic
              + ", which has the partitions 0 to "
              + (partitionCount - 1));
    }
    return chosen;
  }

  /**
   * Batches without a chosen partition go around: one is filled until it is full or has left, then
   * the next partition's turn begins. So they are as large as can be, and even.
   */
  private Appended appendAnywhere(
      List<PartitionQueue> known,
      ProducerRecord record,
      long sizeBound,
      @Nullable Completable<RecordMetadata> whoWaits,
      Begin mayBegin) {
    int at = filling;
    if (at >= 0 && at < known.size()) {
      Appended appended = known.get(at).append(known.size(), record, sizeBound, whoWaits, Begin.NO);
      if (appended == Appended.NO_MEMORY && mayBegin == Begin.ALWAYS) {
        return known.get(at).append(known.size(), record, sizeBound, whoWaits, mayBegin);
      } else if (appended != Appended.NO_BATCH) {
        return appended;
      }
    }
    int first = at < 0 ? ThreadLocalRandom.current().nextInt(known.size()) : at + 1;
    int next = first % known.size();
    filling = next;
    return known.get(next).append(known.size(), record, sizeBound, whoWaits, mayBegin);
  }

  private static boolean outcome(Appended appended) {
    if (appended == Appended.CLOSED) {
      throw ClientExceptions.closed("producer");
    }
    return appended == Appended.YES;
  }

  /**
   * Sets the partitions of the topic, and appends the parked records to them.
   *
   * @param known one queue for each partition
   */
  void resolve(List<PartitionQueue> known) {
    KeyLocator locating = locator;
    if (locating != null) {
      queues = List.copyOf(known);
      locating.proceed();
      return;
    }
    List<Runnable> failures = new ArrayList<>();
    synchronized (parked) {
      while (!parked.isEmpty()) {
        ParkedRecord waiting = parked.remove();
        ProducerRecord record = waiting.recordFor(topic);
        memory.release(waiting.reservedBytes);
        try {
          append(known, record, ProduceBatch.sizeBound(record), waiting.whoWaits, Begin.ALWAYS);
        } catch (RuntimeException e) {
          failures.add(() -> tell(waiting, ClientExceptions.of(e)));
        }
      }
      queues = List.copyOf(known);
      resolvedCount = known.size();
    }
    failures.forEach(Runnable::run);
  }

  /** Has all further batches name the partition count; {@link #resolve} follows. */
  void recount(List<PartitionQueue> known) {
    synchronized (parked) {
      known.forEach(queue -> queue.recount(known.size()));
      if (queues != null) {
        queues = List.copyOf(known);
      }
    }
  }

  /** Makes all further records wait for a locator; {@link #resolve} follows. */
  void locateWith(KeyLocator keys) {
    locator = keys;
  }

  @Nullable KeyLocator locator() {
    return locator;
  }

  List<ParkedRecord> firstParked(int most) {
    synchronized (parked) {
      return parked.stream().limit(most).toList();
    }
  }

  /**
   * Appends the first parked record, unless it has expired.
   *
   * @param partition that holds its key; ANY_PARTITION to choose as usual
   * @param whenSettled called once the record has its outcome
   */
  void release(ParkedRecord waiting, int partition, Runnable whenSettled) {
    if (!takeFirst(waiting)) {
      whenSettled.run();
      return;
    }
    memory.release(waiting.reservedBytes);
    Completable<RecordMetadata> who = waiting.whoWaits;
    ProducerRecord record = waiting.recordFor(topic);
    try {
      append(
          Objects.requireNonNull(queues),
          partition < 0 ? record : record.withPartition(partition),
          ProduceBatch.sizeBound(record),
          AwaitedSend.around(
              who,
              (metadata, failure) -> {
                whenSettled.run();
                if (who != null) {
                  who.complete(metadata, failure);
                }
              }),
          Begin.ALWAYS);
    } catch (RuntimeException e) {
      whenSettled.run();
      tell(waiting, ClientExceptions.of(e));
    }
  }

  /** Fails the first parked record, unless it has expired. */
  void fail(ParkedRecord waiting, StreamException cause) {
    if (takeFirst(waiting)) {
      drop(List.of(waiting), cause);
    }
  }

  private boolean takeFirst(ParkedRecord waiting) {
    synchronized (parked) {
      ParkedRecord first = parked.peek();
      return first != null && first.number == waiting.number && parked.poll() != null;
    }
  }

  /** A test that holds once none of the records that are parked now waits any more. */
  BooleanSupplier whenPassed() {
    synchronized (parked) {
      long end = everParked;
      return () -> firstParked(1).stream().noneMatch(first -> first.number < end);
    }
  }

  /** Fails the records that wait for longer than {@code nanos} for their topic. */
  void expireParked(long nanos, StreamException cause) {
    List<ParkedRecord> expired = new ArrayList<>();
    long now = loop.nanoTime();
    synchronized (parked) {
      while (!parked.isEmpty() && now - parked.element().sinceNanos >= nanos) {
        expired.add(parked.remove());
      }
    }
    drop(expired, cause);
  }

  /** Fails the last parked records until so many bytes are free, and returns how many are. */
  long failNewest(long bytes, StreamException cause) {
    ArrayDeque<ParkedRecord> newest = new ArrayDeque<>();
    long freedBytes = 0;
    synchronized (parked) {
      while (freedBytes < bytes && parked.size() > 1) {
        newest.addFirst(parked.removeLast());
        freedBytes += newest.element().reservedBytes;
      }
    }
    drop(List.copyOf(newest), cause);
    return freedBytes;
  }

  long parkedBytes() {
    synchronized (parked) {
      return parked.stream().mapToLong(waiting -> waiting.reservedBytes).sum();
    }
  }

  /** Fails all the records that wait for their topic, and those that come to wait. */
  void refuse(StreamException cause) {
    List<ParkedRecord> all;
    synchronized (parked) {
      refusal = cause;
      all = List.copyOf(parked);
      parked.clear();
    }
    drop(all, cause);
  }

  /** The reason why the topic takes no more records; null while it does. */
  @Nullable StreamException refusal() {
    synchronized (parked) {
      return refusal;
    }
  }

  boolean hasParked() {
    synchronized (parked) {
      return !parked.isEmpty();
    }
  }

  private void drop(List<ParkedRecord> dropped, StreamException cause) {
    dropped.forEach(waiting -> memory.release(waiting.reservedBytes));
    dropped.forEach(waiting -> tell(waiting, cause));
  }

  private void tell(ParkedRecord waiting, StreamException failure) {
    metrics.errors.incrementAndGet();
    Completable<RecordMetadata> who = waiting.whoWaits;
    if (who == null) {
      return;
    }
    loop.runReporting(() -> who.complete(null, failure));
  }
}
