package io.millrace.endpoint.session.write;

import io.millrace.bus.request.ProduceRequest;
import io.millrace.endpoint.session.Pump;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.MessageIdProducers;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.limit.Backoff;
import io.millrace.record.BatchHeader;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * An idempotent producer that writes the plain records of all clients to one partition: one batch
 * is in flight, and records that arrive meanwhile are collected for the next. So records keep the
 * order in which they arrived, and a batch whose result is unknown can be resent without being
 * written twice. Records with a condition are a batch of their own; while the leader cannot decide
 * it, they step aside and others pass them. Writes with message ids have a producer of their own,
 * so that a leader which throttles them holds up no others. Conditions on different keys go through
 * {@link ConditionalLanes}, whose producers send one part each.
 *
 * <pre>
 *   IDLE -- records --> NEEDS_ID -- allocated --> SENDING -- answered --> IDLE or SENDING
 * </pre>
 *
 * <p>Invariant: {@code nextSequence} is the sequence after the last batch that is known to be
 * written under {@code producerId}; after an outcome that stays unknown the id is never used again.
 *
 * <p>Threading: its loop's event loop.
 */
final class EndpointProducer {
  private static final int RESEND_MS = 50;
  private static final long BACKLOG_NANOS = 250_000_000;
  private static final Backoff DEFERRAL = new Backoff(1, RESEND_MS);

  /** Temporary errors that mean that nothing was written. */
  private static final Set<ErrorCode> RESENT =
      EnumSet.of(
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          ErrorCode.LEADER_NOT_AVAILABLE,
          ErrorCode.NOT_ENOUGH_REPLICAS,
          ErrorCode.KEY_INDEX_BEHIND,
          ErrorCode.SPLIT_IN_PROGRESS,
          ErrorCode.THROTTLED);

  /**
   * Errors that mean that the partition does not know the producer id, or not with this epoch or
   * sequence.
   */
  static final Set<ErrorCode> ID_LOST =
      EnumSet.of(
          ErrorCode.UNKNOWN_PRODUCER_ID,
          ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
          ErrorCode.INVALID_PRODUCER_EPOCH,
          ErrorCode.DUPLICATE_SEQUENCE_NUMBER);

  /** Errors in the records themselves, perhaps in those of one request only. */
  private static final Set<ErrorCode> RECORDS_REFUSED =
      EnumSet.of(
          ErrorCode.INVALID_RECORD, ErrorCode.INVALID_TIMESTAMP, ErrorCode.MESSAGE_TOO_LARGE);

  private final SessionLoop loop;
  private final EndpointProducers producers;
  private final PartitionId partition;
  private final boolean hasMessageIds;
  private final Pump pump = new Pump(this::step);
  private final ArrayDeque<PlainPart> queue = new ArrayDeque<>();
  private final Set<PlainPart> deferred = new HashSet<>();
  private final ConditionalLanes lanes = new ConditionalLanes(this::newLane);

  /** The producer of which this one is a lane; null if it is none. */
  private @Nullable EndpointProducer owner;

  private long producerId = BatchHeader.NO_PRODUCER_ID;
  private int nextSequence;
  private long queuedBytes;
  private int batchesOfOneRequest;
  private boolean busy;
  private boolean lingering;
  private boolean closed;
  private @Nullable PlainBatch sending;

  EndpointProducer(
      SessionLoop loop, EndpointProducers producers, PartitionId partition, boolean hasMessageIds) {
    this.hasMessageIds = hasMessageIds;
    this.loop = loop;
    this.producers = producers;
    this.partition = partition;
  }

  void add(PlainPart part) {
    part.queuedNanos = loop.nowNanos();
    queue.add(part);
    producers.opened(part);
    int lingerMs = loop.limits().batchLingerMs();
    queuedBytes += part.sizeBytes();
    if (lingerMs == 0 || part.condition() != null || queuedBytes >= loop.limits().batchBytes()) {
      pump.run();
    } else if (!lingering) {
      lingering = true;
      loop.after(lingerMs, this::onLingered);
    }
  }

  private EndpointProducer newLane() {
    EndpointProducer lane = new EndpointProducer(loop, producers, partition, hasMessageIds);
    lane.owner = this;
    return lane;
  }

  /** Sends the one part of a lane. */
  void sendAlone(PlainPart part) {
    queue.add(part);
    pump.run();
  }

  /** Whether its batch has left, rather than waiting for a producer id. */
  boolean isSending() {
    return sending != null;
  }

  /** True if it has records whose placement a split has outdated. */
  boolean hasStale(IntPredicate isStale) {
    return (sending != null && isStale.test(sending.partitionCount()))
        || queue.stream().anyMatch(part -> isStale.test(part.partitionCount));
  }

  boolean hasBacklog() {
    return !queue.isEmpty() && loop.nowNanos() - queue.element().queuedNanos > BACKLOG_NANOS;
  }

  private void onLingered() {
    lingering = false;
    pump.run();
  }

  /** Ends a producer that has nothing to write and nothing in flight. */
  private void retire() {
    releaseId();
    if (owner == null) {
      producers.forget(partition, this);
    } else {
      owner.lanes.onEnded(this);
      owner.pump.run();
    }
  }

  private void releaseId() {
    if (producerId != BatchHeader.NO_PRODUCER_ID) {
      producers.releaseId(partition, new NodeProducers.IdleId(producerId, nextSequence));
      producerId = BatchHeader.NO_PRODUCER_ID;
    }
  }

  private boolean takeIdleId() {
    NodeProducers.IdleId idle = producers.takeId(partition, hasMessageIds);
    if (idle != null) {
      producerId = idle.producerId();
      nextSequence = idle.nextSequence();
    }
    return idle != null;
  }

  private void step() {
    if (busy || closed) {
      return;
    }
    queue.removeIf(part -> !part.hasNext());
    queuedBytes = 0;
    if (owner == null && !queue.isEmpty() && ConditionalLanes.isFor(queue.element())) {
      releaseId();
      lanes.takeFrom(queue);
      if (lanes.isEmpty()) {
        pump.run(); // They have ended at once.
        return;
      }
    }
    if (!lanes.isEmpty()) {
      return;
    }
    if (queue.isEmpty()) {
      if (deferred.isEmpty()) {
        retire();
      }
      return;
    }
    busy = true;
    if (producerId == BatchHeader.NO_PRODUCER_ID && !takeIdleId()) {
      allocateId();
    } else {
      boolean alone = batchesOfOneRequest > 0;
      batchesOfOneRequest -= alone ? 1 : 0;
      PlainBatch batch =
          PlainBatch.of(
              queue, PlainBatch.maxBytes(loop, partition), loop.time().wallClockMs(), alone);
      batch.stamp(producerId, nextSequence);
      sending = batch;
      send(batch);
      if (owner != null) {
        owner.pump.run();
      }
    }
  }

  private void allocateId() {
    loop.metadata()
        .allocateProducerId()
        .onComplete(
            allocated -> {
              busy = false;
              if (allocated.succeeded()) {
                producerId =
                    hasMessageIds ? MessageIdProducers.of(allocated.result()) : allocated.result();
                nextSequence = 0;
              } else {
                failQueued(allocated.cause());
              }
              PlainBatch waiting = sending;
              if (waiting == null || closed) {
                pump.run();
              } else if (allocated.succeeded()) {
                busy = true;
                waiting.stamp(producerId, nextSequence);
                send(waiting);
              }
            });
  }

  private void failQueued(Throwable cause) {
    ErrorCode code = StreamException.of(cause).code();
    String reason = "cannot get a producer id: " + code.sentence();
    List<PlainPart> failed = List.copyOf(queue);
    queue.clear();
    PlainBatch batch = sending;
    sending = null;
    if (batch != null) {
      batch.failed(code, reason);
    }
    failed.forEach(part -> part.failed(code, reason));
  }

  private void send(PlainBatch batch) {
    ProduceRequest request =
        new ProduceRequest(
            List.of(batch.entry(partition).placedBy(batch.partitionCount())),
            batch.acks(),
            loop.image().version(),
            batch.deadlineNanos());
    loop.partitions().produce(request, reply -> onReply(batch, reply.results().get(0)));
  }

  private void onReply(PlainBatch batch, BatchResult result) {
    ErrorCode error = result.error();
    boolean timeLeft = batch.deadlineNanos() - loop.inMs(RESEND_MS) > 0 && !closed;
    // After an unclear attempt nothing but success is certain: that one may still be appended.
    PlainPart conditional = batch.mayBeWritten() ? null : batch.conditionalPart();
    if (error == ErrorCode.NONE) {
      nextSequence = BatchHeader.sequenceAfter(nextSequence, batch.recordCount());
      settle(() -> batch.appended(result));
    } else if (error == ErrorCode.UNKNOWN_OUTCOME) {
      batch.noteUnclearAttempt();
      if (timeLeft) {
        resendLater(batch);
      } else {
        giveUp(batch, result);
      }
    } else if (error == ErrorCode.MESSAGE_ID_REUSED && !closed) {
      producerId = batch.mayBeWritten() ? BatchHeader.NO_PRODUCER_ID : producerId;
      settle(() -> batch.repeated(result, queue));
    } else if (error == ErrorCode.STALE_PARTITION_COUNT && !closed) {
      batch.putBack(queue);
      List<PlainPart> refused = List.copyOf(queue);
      queue.clear();
      settle(
          () -> producers.splits.onRefused(partition.topicId(), batch.partitionCount(), refused));
    } else if (error == ErrorCode.APPEND_CONDITION_FAILED && conditional != null) {
      settle(() -> conditional.conflicted(result));
    } else if (error == ErrorCode.KEY_INDEX_BEHIND && conditional != null && timeLeft) {
      conditional.putBack(batch.recordCount());
      settle(() -> (owner == null ? this : owner).defer(conditional));
    } else if (RESENT.contains(error) && timeLeft) {
      resendLater(batch);
    } else if (ID_LOST.contains(error) && !batch.mayBeWritten() && timeLeft) {
      producerId = BatchHeader.NO_PRODUCER_ID;
      allocateId();
    } else if (RECORDS_REFUSED.contains(error)
        && batch.requestCount() > 1
        && !batch.mayBeWritten()
        && !closed) {
      // Each request gets its own result: valid records are not refused because of another
      // request's.
      batchesOfOneRequest = batch.requestCount();
      batch.putBack(queue);
      settle(() -> {});
    } else {
      giveUp(batch, result);
    }
  }

  /** The index is mostly behind by one round of replication, so the pauses begin at 1 ms. */
  private void defer(PlainPart part) {
    deferred.add(part);
    long pauseMs = DEFERRAL.delayMs(part.onDeferred() + 1);
    loop.services()
        .later()
        .apply(pauseMs)
        .onComplete(
            over -> {
              if (deferred.remove(part)) {
                queue.add(part);
                pump.run();
              }
            });
  }

  private void resendLater(PlainBatch batch) {
    loop.after(RESEND_MS, () -> send(batch));
  }

  private void giveUp(PlainBatch batch, BatchResult result) {
    if (batch.mayBeWritten() || ID_LOST.contains(result.error())) {
      producerId = BatchHeader.NO_PRODUCER_ID;
    }
    ErrorCode error = batch.mayBeWritten() ? ErrorCode.UNKNOWN_OUTCOME : result.error();
    String reason =
        error != result.error() || result.reason().isEmpty() ? error.sentence() : result.reason();
    settle(() -> batch.failed(error, reason));
  }

  private void settle(Runnable answer) {
    sending = null;
    busy = false;
    answer.run();
    pump.run();
  }

  /** Answers all waiting requests. */
  void close() {
    closed = true;
    lanes.close();
    queue.addAll(deferred);
    deferred.clear();
    List<PlainPart> waiting = List.copyOf(queue);
    queue.clear();
    waiting.forEach(
        part -> {
          if (part.inFlight() == 0) {
            part.failed(ErrorCode.SHUTTING_DOWN, ErrorCode.SHUTTING_DOWN.sentence());
          }
        });
    PlainBatch batch = sending;
    if (batch != null) {
      batch.failed(ErrorCode.UNKNOWN_OUTCOME, ErrorCode.UNKNOWN_OUTCOME.sentence());
    }
  }
}
