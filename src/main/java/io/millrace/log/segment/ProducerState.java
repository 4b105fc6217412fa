package io.millrace.log.segment;

import io.millrace.log.AppendOutcome;
import io.millrace.log.segment.UndecidedTransactions.Ended;
import io.millrace.model.TicketProducerIds;
import io.millrace.model.status.LogDescription.ActiveProducer;
import io.millrace.record.BatchHeader;
import io.millrace.record.PromotionMarker;
import io.millrace.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of all idempotent producers of one partition (KIP-98). A batch is accepted only if its
 * first sequence number follows the producer's last one, or is 0 for a new producer id or epoch; a
 * batch that equals one of the last five is a duplicate, unless its transaction has ended.
 *
 * <p>An unknown producer must begin at 0, so after a producer was removed, by age or for lack of
 * memory, a resend may be refused but is never appended twice. The exceptions are a transaction of
 * the old protocol ({@link FirstSequences}), and Kafka's clients ({@link
 * io.millrace.model.AppendOrigin#RESUMING_CLIENT}). Ages are measured on the monotonic clock.
 *
 * <p>A producer with an open transaction is never removed: the last stable offset would pass the
 * transaction while its outcome is unknown.
 *
 * <p>Threading: the log's owner thread.
 */
final class ProducerState {
  private final int maxProducers;
  private final long expirationNanos;
  private final ProducerMemory memory;
  private final LogLimits limits;

  /** The listener of the state within {@link TicketProducers}; null in a partition's own state. */
  private final @Nullable LongConsumer onEvicted;

  private @Nullable TicketProducers ofTickets; // Null before the first.
  private boolean isCounted;
  private @Nullable UndecidedTransactions undecided; // Null before the first transaction.
  private @Nullable FirstSequences firstSequences; // Null while there are none.

  /** Longest inactive first. */
  private final LinkedHashMap<Long, ProducerEntry> producers = new LinkedHashMap<>(4, 0.75f, true);

  ProducerState(LogLimits limits) {
    this(limits, limits.producers(), null);
  }

  ProducerState(LogLimits limits, ProducerMemory memory, @Nullable LongConsumer onEvicted) {
    this.limits = limits;
    this.onEvicted = onEvicted;
    this.maxProducers = limits.maxProducerIds();
    this.expirationNanos = TimeUnit.MILLISECONDS.toNanos(limits.producerIdExpirationMs());
    this.memory = memory;
  }

  private boolean isOfTicket(long id) {
    return TicketProducerIds.contains(id) && onEvicted == null;
  }

  private TicketProducers ofTickets() {
    if (ofTickets == null) {
      ofTickets = new TicketProducers(limits);
      ofTickets.state().setCounted(isCounted);
    }
    return ofTickets;
  }

  /**
   * Sets whether this state belongs to an open log: only those count towards the node's memory
   * limit.
   */
  void setCounted(boolean isOfOpenLog) {
    if (ofTickets != null) {
      ofTickets.state().setCounted(isOfOpenLog);
    }
    if (isCounted != isOfOpenLog) {
      isCounted = isOfOpenLog;
      producers.values().forEach(entry -> count(entry, isOfOpenLog ? 1 : -1));
    }
  }

  private void count(ProducerEntry entry, int sign) {
    memory.add(ProducerMemory.stepOf(entry.seenNanos()), sign * entry.memoryBytes());
  }

  /** The known producers, longest inactive first. */
  List<ActiveProducer> active() {
    List<ActiveProducer> active = new ArrayList<>(producers.size());
    producers.forEach((id, entry) -> active.add(active(id, entry)));
    if (ofTickets != null) {
      active.addAll(ofTickets.state().active());
    }
    return active;
  }

  private static ActiveProducer active(long id, ProducerEntry entry) {
    ProducerEntry.Batch last = entry.count() == 0 ? null : entry.batch(entry.count() - 1);
    return new ActiveProducer(
        id,
        entry.epoch(),
        last == null ? -1 : last.lastSequence(),
        entry.lastTimestampMs(),
        entry.coordinatorEpoch(),
        entry.transactionStart());
  }

  /** Checks the sequence of a batch; null if it may be appended. */
  @Nullable AppendOutcome check(ByteBuffer batch, int at, long nowNanos) {
    if (isOfTicket(BatchHeader.producerId(batch, at))) {
      return ofTickets().check(batch, at, nowNanos);
    }
    return SequenceCheck.check(known(BatchHeader.producerId(batch, at), nowNanos), batch, at);
  }

  @Nullable ProducerEntry evenIfExpired(long id) {
    return producers.get(id);
  }

  /** The state of a producer that has not expired. */
  @Nullable ProducerEntry known(long id, long nowNanos) {
    ProducerEntry entry = producers.get(id);
    return entry == null || isExpired(entry, nowNanos) ? null : entry;
  }

  /** Notes a batch that would begin a transaction of a producer whose sequence is not known. */
  void awaitsVerification(ByteBuffer batch, int at) {
    if (firstSequences == null) {
      firstSequences = new FirstSequences();
    }
    firstSequences.arrived(batch, at);
  }

  /**
   * True for the lowest of the batches that {@link #awaitsVerification} has seen of its producer.
   */
  boolean isFirstToArrive(ByteBuffer batch, int at) {
    return firstSequences != null && firstSequences.isFirst(batch, at);
  }

  /** Records a batch that is in the log, whatever its sequence. */
  void appended(ByteBuffer batch, int at, long nowNanos) {
    long id = BatchHeader.producerId(batch, at);
    if (id < 0) {
      if (PromotionMarker.isAt(batch, at)) {
        forgetAllBesideTransactions();
      }
      return;
    }
    if (isOfTicket(id) && !BatchHeader.isTransactional(batch, at)) {
      ofTickets().state().appended(batch, at, nowNanos);
      return;
    }
    if (firstSequences != null) {
      firstSequences.remove(id);
      firstSequences = firstSequences.isEmpty() ? null : firstSequences;
    }
    short epoch = BatchHeader.producerEpoch(batch, at);
    ProducerEntry entry = producers.get(id);
    boolean isNew = entry == null;
    if (entry == null) {
      makeRoom(nowNanos);
      entry = new ProducerEntry(epoch, nowNanos);
      producers.put(id, entry);
    }
    long step = ProducerMemory.stepOf(entry.seenNanos());
    long bytes = isNew ? 0 : entry.memoryBytes();
    if (BatchHeader.isTransactional(batch, at)) {
      changeTransaction(entry, batch, at);
    }
    if (BatchHeader.baseSequence(batch, at) == BatchHeader.NO_SEQUENCE) {
      entry.appendedUnsequenced(epoch, nowNanos);
    } else {
      entry.appended(epoch, batchOf(batch, at), nowNanos);
    }
    entry.setLastTimestamp(BatchHeader.maxTimestampMs(batch, at));
    if (isCounted && (bytes != entry.memoryBytes() || step != ProducerMemory.stepOf(nowNanos))) {
      if (!isNew) {
        memory.add(step, -bytes);
      }
      count(entry, 1);
    }
    if (entry.coordinatorEpoch() == PromotionMarker.NO_COORDINATOR && !entry.isInTransaction()) {
      forget(entry);
      producers.remove(id);
    }
  }

  /** Forgets the batches and markers below an offset, and the producers that have no others. */
  void forgetBefore(long offset) {
    if (ofTickets != null) {
      ofTickets.state().forgetBefore(offset);
    }
    boolean wasCounted = isCounted;
    setCounted(false);
    producers.values().forEach(entry -> entry.forgetBefore(offset));
    producers
        .values()
        .removeIf(
            entry ->
                entry.count() == 0 && entry.lastMarkerOffset() < 0 && !entry.isInTransaction());
    setCounted(wasCounted);
  }

  /** The producers of open transactions are forgotten with the markers that follow. */
  private void forgetAllBesideTransactions() {
    if (ofTickets != null) {
      ofTickets.state().setCounted(false);
      ofTickets = null;
    }
    Iterator<ProducerEntry> entries = producers.values().iterator();
    while (entries.hasNext()) {
      ProducerEntry entry = entries.next();
      if (!entry.isInTransaction()) {
        forget(entry);
        entries.remove();
      }
    }
  }

  private static ProducerEntry.Batch batchOf(ByteBuffer batch, int at) {
    return new ProducerEntry.Batch(
        BatchHeader.baseSequence(batch, at),
        BatchHeader.lastSequence(batch, at),
        BatchHeader.baseOffset(batch, at),
        BatchHeader.lastOffset(batch, at),
        BatchHeader.isLogAppendTime(batch, at) ? BatchHeader.maxTimestampMs(batch, at) : -1);
  }

  private void changeTransaction(ProducerEntry entry, ByteBuffer batch, int at) {
    long offset = BatchHeader.baseOffset(batch, at);
    if (!BatchHeader.isControl(batch, at)) {
      if (!entry.isInTransaction()) {
        entry.beginTransaction(offset);
        undecided().begin(offset);
      }
      return;
    }
    TransactionMarker marker = TransactionMarker.of(batch, at);
    if (marker != null) {
      if (entry.isInTransaction()) {
        undecided().end(new Ended(entry.transactionStart(), offset));
      }
      entry.endTransaction(marker.coordinatorEpoch(), offset);
    }
  }

  private UndecidedTransactions undecided() {
    UndecidedTransactions known = undecided;
    if (known == null) {
      known = new UndecidedTransactions();
      undecided = known;
    }
    return known;
  }

  /**
   * What the aborted index must have before a batch is appended: the transaction that the batch
   * aborts, if it does.
   */
  @Nullable AbortedEntry abortedBy(ByteBuffer batch, int at) {
    TransactionMarker marker = TransactionMarker.of(batch, at);
    ProducerEntry entry = marker == null ? null : producers.get(marker.producerId());
    if (marker == null || marker.isCommit() || entry == null || !entry.isInTransaction()) {
      return null;
    }
    long first = entry.transactionStart();
    long last = BatchHeader.baseOffset(batch, at);
    return new AbortedEntry(
        marker.producerId(), first, last, undecided().firstOffsetBeside(first, last + 1));
  }

  /**
   * The lowest of the high watermark and the first offset of each transaction that is open, or
   * whose marker is not below the high watermark.
   */
  long lastStableOffset(long highWatermark) {
    UndecidedTransactions known = undecided;
    return known == null ? highWatermark : known.lastStableOffset(highWatermark);
  }

  /** Treats all transactions as ended. */
  void forgetTransactions() {
    undecided = null;
    producers.values().forEach(entry -> entry.endTransaction(entry.coordinatorEpoch(), -1));
  }

  /** The number of open transactions. */
  int openTransactions() {
    UndecidedTransactions known = undecided;
    return known == null ? 0 : known.open();
  }

  /** The transactions that ended with a marker that is not known to be committed. */
  Collection<Ended> endedUncommitted() {
    UndecidedTransactions known = undecided;
    return known == null ? List.of() : known.ended();
  }

  /** Adds an ended transaction of a snapshot. */
  void restore(Ended transaction) {
    undecided().end(transaction);
  }

  /** Adds an entry of a snapshot; its age is measured from now. */
  void restore(long id, ProducerEntry entry) {
    if (isOfTicket(id) && !entry.isInTransaction() && entry.lastMarkerOffset() < 0) {
      ofTickets().restore(id, entry);
      return;
    }
    makeRoom(entry.seenNanos());
    producers.put(id, entry);
    if (entry.isInTransaction()) {
      undecided().begin(entry.transactionStart());
    }
  }

  private void makeRoom(long nowNanos) {
    if (isCounted && memory.isFull()) {
      expire(nowNanos);
    }
    boolean isFull = producers.size() >= maxProducers || (isCounted && memory.isFull());
    Iterator<Map.Entry<Long, ProducerEntry>> entries = producers.entrySet().iterator();
    while (isFull && entries.hasNext()) {
      Map.Entry<Long, ProducerEntry> longestSilent = entries.next();
      if (!longestSilent.getValue().isInTransaction()) {
        evict(longestSilent);
        entries.remove();
        return;
      }
    }
  }

  private void evict(Map.Entry<Long, ProducerEntry> producer) {
    forget(producer.getValue());
    if (onEvicted != null) {
      onEvicted.accept(producer.getKey());
    }
  }

  private void forget(ProducerEntry entry) {
    if (isCounted) {
      count(entry, -1);
    }
  }

  private boolean isExpired(ProducerEntry entry, long nowNanos) {
    return isTooOld(entry, nowNanos) && !entry.isInTransaction();
  }

  private boolean isTooOld(ProducerEntry entry, long nowNanos) {
    return nowNanos - entry.seenNanos() > expirationNanos
        || memory.isForgotten(ProducerMemory.stepOf(entry.seenNanos()));
  }

  /** Removes producers that have been inactive for too long. */
  void expire(long nowNanos) {
    if (ofTickets != null) {
      ofTickets.state().expire(nowNanos);
    }
    Iterator<Map.Entry<Long, ProducerEntry>> entries = producers.entrySet().iterator();
    while (entries.hasNext()) {
      Map.Entry<Long, ProducerEntry> longestSilent = entries.next();
      if (!isTooOld(longestSilent.getValue(), nowNanos)) {
        return;
      }
      if (!longestSilent.getValue().isInTransaction()) {
        evict(longestSilent);
        entries.remove();
      }
    }
  }

  int size() {
    return producers.size() + (ofTickets == null ? 0 : ofTickets.size());
  }

  /** The producers, longest inactive first. */
  Iterable<Map.Entry<Long, ProducerEntry>> entries() {
    if (ofTickets == null) {
      return producers.entrySet();
    }
    List<Map.Entry<Long, ProducerEntry>> all = new ArrayList<>(producers.entrySet());
    ofTickets.addTo(all);
    return all;
  }
}
