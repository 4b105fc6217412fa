package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.record.BatchFault;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records and gaps of one assignment of a partition that wait for the handler of a {@link
 * GroupRunner}. It decodes them and calls the handler.
 *
 * <p>Threading: a handler's thread during a turn, and the loop between the turns; {@link #handled}
 * and {@link #unfinishedOffset} on any.
 */
final class PartitionBacklog {
  private static final Logger LOG = LoggerFactory.getLogger(LoggerNames.GROUP_WORKER);

  /** Uncommitted batches beyond this number are handled again after a lost connection. */
  private static final int MAX_CHECKSUMS = 10_000;

  private final GroupHandling handling;
  private final ClientMetrics metrics;
  private final Map<Long, Long> checksums;
  private final PendingResults.@Nullable Assignment results;
  private final ArrayDeque<ConsumerEvent> events = new ArrayDeque<>();
  private RecordChunk.@Nullable Records reading; // Of the first event.
  private @Nullable ConsumerGap damage; // In the first event.
  private @Nullable ConsumerRecord ahead; // Decoded, but too large for the last batch.
  private List<ConsumerRecord> batch = List.of();
  private boolean isSplit;
  private int failures;
  private long sizeBytes;
  private CommittedOffset repeatedUntil;
  private long notedBatchEnd;
  private long decodedOffset;
  private int decodedEpoch;
  private volatile CommittedOffset handled;
  private volatile long unfinishedOffset;

  /**
   * @param handled the position up to which an earlier assignment has handled the partition
   * @param checksums those of the uncommitted batches of all assignments, by their end offsets;
   *     safe from any thread
   * @param results null unless the handler returns a {@link TransformOutput}
   */
  PartitionBacklog(
      GroupHandling handling,
      ClientMetrics metrics,
      CommittedOffset handled,
      Map<Long, Long> checksums,
      PendingResults.@Nullable Assignment results) {
    this.results = results;
    this.checksums = checksums;
    this.handling = handling;
    this.metrics = metrics;
    this.repeatedUntil = handled;
    this.handled = handled;
  }

  void add(ConsumerEvent event) {
    if (isEmpty() && event instanceof RecordChunk first) {
      unfinishedOffset = first.firstOffset();
    }
    events.add(event);
    sizeBytes += event instanceof RecordChunk chunk ? chunk.sizeBytes() : 0;
  }

  boolean isEmpty() {
    return events.isEmpty() && batch.isEmpty() && ahead == null;
  }

  long decodedOffset() {
    return decodedOffset;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  /** The number of calls in a row that have failed. */
  int failures() {
    return failures;
  }

  CommittedOffset handled() {
    return handled;
  }

  /** No record below this offset waits here, or is in the handler. */
  long unfinishedOffset() {
    return unfinishedOffset;
  }

  void moveTo(CommittedOffset position) {
    handled = position;
  }

  /**
   * Makes the next call of the handler or the gap listener.
   *
   * @return false if nothing was left, or the call has failed
   * @throws StreamException if this client cannot read a batch
   */
  Future<Boolean> callNext() {
    if (results != null && results.hasRefusal()) {
      unfinishedOffset = results.committed().offset();
      return goBack(results.takeRefusal());
    }
    if (batch.isEmpty()) {
      batch = nextBatch();
      isSplit = false;
    }
    if (!batch.isEmpty()) {
      return handle(isSplit ? batch.subList(0, 1) : batch);
    }
    ConsumerEvent next = damage == null ? events.peek() : damage;
    return Future.succeededFuture(next instanceof ConsumerGap gap && tell(gap));
  }

  /** Returns to a record whose output was refused, which counts as its first failure. */
  private Future<Boolean> goBack(PendingResults.Refusal refusal) {
    batch = Stream.concat(refusal.inputs().stream(), batch.stream()).toList();
    batch.forEach(ConsumerRecord::rewind);
    isSplit = true;
    failures = 0;
    tellRewound(batch.get(0));
    return onFailed(batch.subList(0, 1), refusal.cause());
  }

  /** The application hears of a partition that was lost meanwhile from its group. */
  private void tellRewound(ConsumerRecord refused) {
    if (results != null && !results.isDropped()) {
      handling.rewindListener().accept(refused);
    }
  }

  private Future<Boolean> handle(List<ConsumerRecord> records) {
    unfinishedOffset = records.get(0).offset();
    if (failures > 0) {
      metrics.retries.incrementAndGet();
      records.forEach(ConsumerRecord::rewind);
    }
    Future<?> work = keepOutput(records, handling.handler().apply(records));
    return work.succeeded()
        ? onHandled(records)
        : work.compose(done -> onHandled(records), failure -> onFailed(records, failure));
  }

  private Future<?> keepOutput(List<ConsumerRecord> records, Future<?> work) {
    PendingResults.Assignment kept = results;
    if (kept == null) {
      return work;
    }
    // There is no output if an interceptor has left the handler out.
    return work.compose(
        made ->
            made instanceof TransformOutput output
                ? kept.add(records.get(0), output, after(records))
                    .onFailure(refusal -> tellRewound(records.get(0)))
                : Future.succeededFuture());
  }

  private CommittedOffset after(List<ConsumerRecord> records) {
    return new CommittedOffset(records.get(records.size() - 1).offset() + 1, decodedEpoch, "");
  }

  private Future<Boolean> onFailed(List<ConsumerRecord> records, Throwable failure) {
    return isSkipped(records, failure).map(skips -> skips && pass(records));
  }

  private Future<Boolean> onHandled(List<ConsumerRecord> records) {
    metrics.handled.addAndGet(records.size());
    return Future.succeededFuture(pass(records));
  }

  private boolean pass(List<ConsumerRecord> records) {
    failures = 0;
    handled = after(records);
    if (results != null) {
      results.moveTo(handled);
    }
    unfinishedOffset = handled.offset();
    batch = records.size() == batch.size() ? List.of() : batch.subList(1, batch.size());
    return true;
  }

  private Future<Boolean> isSkipped(List<ConsumerRecord> records, Throwable failure) {
    metrics.errors.incrementAndGet();
    failures++;
    records.forEach(ConsumerRecord::rewind);
    ConsumerRecord first = records.get(0);
    LOG.warn("The handler has failed at {} in attempt {}", first.location(), failures, failure);
    ProcessOptions.SkipPolicy policy = handling.skipPolicy();
    if (policy == null) {
      return Future.succeededFuture(false);
    }
    if (records.size() > 1) {
      isSplit = true;
      failures = 0;
      return Future.succeededFuture(false);
    }
    return Callbacks.outcome(
            () -> policy.shouldSkip(first, RecordOrigin.forSkipPolicy(failure, first), failures))
        .map(
            skips -> {
              if (skips) {
                LOG.warn("{} is skipped, as the application has decided", first.location());
                metrics.skipped.incrementAndGet();
              }
              return skips;
            })
        .otherwise(
            cause -> {
              LOG.warn("The skip policy has failed, so {} is retried", first.location(), cause);
              return false;
            });
  }

  private boolean tell(ConsumerGap gap) {
    try {
      handling.gapListener().accept(gap);
    } catch (Throwable e) {
      metrics.errors.incrementAndGet();
      failures++;
      LOG.warn("The gap listener has failed for {} in attempt {}", gap, failures, e);
      return false;
    }
    failures = 0;
    if (damage == null) {
      events.remove();
    }
    damage = null;
    if (gap.toOffset() < gap.fromOffset() || gap.toOffset() > handled.offset()) {
      moveTo(CommittedOffset.at(gap.toOffset()));
      repeatedUntil = CommittedOffset.NONE;
    }
    return true;
  }

  private List<ConsumerRecord> nextBatch() {
    ConsumerRecord first = ahead == null ? nextRecord() : ahead;
    ahead = null;
    if (first == null || handling.maxRecords() == 1) {
      return first == null ? List.of() : List.of(first);
    }
    List<ConsumerRecord> records = new ArrayList<>(List.of(first));
    long bytes = first.sizeBytes();
    while (records.size() < handling.maxRecords()) {
      ConsumerRecord next = nextRecord();
      bytes += next == null ? 0 : next.sizeBytes();
      if (next == null || bytes > handling.maxBytes()) {
        ahead = next;
        break;
      }
      records.add(next);
    }
    return List.copyOf(records);
  }

  /** The next record that was not handled before; null at a gap, or at the end. */
  private @Nullable ConsumerRecord nextRecord() {
    while (damage == null && events.peek() instanceof RecordChunk chunk) {
      RecordChunk.Records records = reading;
      if (records == null) {
        records = chunk.records();
        reading = records;
        decodedOffset = chunk.firstOffset();
        decodedEpoch = chunk.leaderEpoch();
      }
      if (hasNext(chunk, records)) {
        ConsumerRecord record = records.next();
        decodedOffset = record.offset() + 1;
        if (!isRepeated(record, records)) {
          return record;
        }
      } else if (damage == null) {
        events.remove();
        reading = null;
        sizeBytes -= chunk.sizeBytes();
      }
    }
    return null;
  }

  /**
   * True if an earlier assignment has handled this record. Its offset does not prove that: after a
   * power cut, the log may have other records there.
   */
  private boolean isRepeated(ConsumerRecord record, RecordChunk.Records records) {
    if (record.offset() < repeatedUntil.offset()) {
      Long seen = checksums.get(records.batchNextOffset());
      return seen != null && seen == records.batchCrc();
    }
    if (records.batchNextOffset() != notedBatchEnd && checksums.size() < MAX_CHECKSUMS) {
      notedBatchEnd = records.batchNextOffset();
      checksums.put(notedBatchEnd, records.batchCrc());
    }
    return false;
  }

  /** A corrupt batch becomes a gap, as for every consumer. */
  private boolean hasNext(RecordChunk chunk, RecordChunk.Records records) {
    try {
      return records.hasNext();
    } catch (StreamException e) {
      if (BatchFault.of(e) != BatchFault.DAMAGED) {
        throw e;
      }
      ConsumerGap gap =
          new ConsumerGap(
              chunk.topic(), chunk.partition(), decodedOffset, records.skipBatch(), "damaged");
      gap.count(metrics);
      gap.log();
      decodedOffset = gap.toOffset();
      damage = gap;
      return false;
    }
  }

  /** Frees the native memory of a batch that is decoded in part. */
  void close() {
    if (reading != null) {
      reading.skipBatch();
    }
  }
}
