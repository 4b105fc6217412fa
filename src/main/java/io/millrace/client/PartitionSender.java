package io.millrace.client;

import io.millrace.client.PartitionQueue.Haste;
import io.millrace.model.Acks;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends the batches of one partition: in order, several at a time, and again after errors that may
 * pass.
 *
 * <p>An idempotent producer's batches are numbered ({@link BatchSequences}) when they are first
 * sent, and keep their numbers at every further attempt. Invariants:
 *
 * <ul>
 *   <li>the sequences in flight follow each other without a gap, oldest first
 *   <li>all unanswered batches are on one connection
 *   <li>without idempotence, nothing is sent behind a batch that may have to be divided
 *   <li>a batch that waits to be sent again is sent before any that was never sent
 *   <li>a batch whose outcome is unknown is never numbered anew: it is sent again as it was, or
 *       failed with UNKNOWN_OUTCOME, and with it those behind it
 *   <li>a batch is numbered under a later epoch only when nothing is in flight; from its append on
 *       the log refuses what an old connection may still hold of the epochs before
 * </ul>
 *
 * <p>Threading: the loop.
 */
final class PartitionSender implements SendWindow.Sender {
  /** The interval of attempts during a split, which takes about a tenth of a second. */
  private static final long SPLIT_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  /** The resolution of the loop's timers. */
  private static final long MIN_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final PartitionQueue queue;
  private final TopicSenders family;
  private final SendSettings settings;
  private final RecordSender sender;
  private final BufferMemory memory;
  private final EventLoop loop;
  private final JitteredBackoff backoff;

  private final BatchSequences sequences;
  private final ArrayDeque<ProduceBatch> inFlight = new ArrayDeque<>();
  private @Nullable StreamException lastRefusal; // Since the last batch that was written.
  private Connection route;
  private int leader = LeaderRoutes.NO_LEADER;
  private boolean isGone;
  private long notBeforeNanos;
  private long pumpRequestedNanos;
  private long lastSentNanos;
  private boolean hasSent;
  private boolean wasLate; // The last acknowledgement.

  PartitionSender(
      PartitionQueue queue,
      TopicSenders family,
      SendSettings settings,
      RecordSender sender,
      BufferMemory memory,
      EventLoop loop,
      JitteredBackoff backoff) {
    this.queue = queue;
    this.family = family;
    this.settings = settings;
    this.sender = sender;
    this.route = sender.connection();
    this.memory = memory;
    this.loop = loop;
    this.backoff = backoff;
    this.sequences = new BatchSequences(sender);
    this.notBeforeNanos = loop.nanoTime();
    this.pumpRequestedNanos = notBeforeNanos;
  }

  PartitionQueue queue() {
    return queue;
  }

  /** A new leader ends the backoff. */
  void onLeader(int nodeId) {
    if (leader != nodeId && leader != LeaderRoutes.NO_LEADER) {
      notBeforeNanos = loop.nanoTime();
      sender.pumpAt(this, notBeforeNanos);
    }
    leader = nodeId;
  }

  /** Changes to the best connection; false while batches on the last one are unanswered. */
  private boolean takeRoute() {
    Connection best = sender.routes().to(leader);
    if (best != route && inFlight.stream().anyMatch(ProduceBatch::isSent)) {
      return false;
    }
    route = best;
    return true;
  }

  /** Ignores the reply to a batch, if it was sent and one comes. */
  private void forget(ProduceBatch batch) {
    if (batch.isSent()) {
      route.forget(batch.requestId());
    }
  }

  @Override
  public void pump() {
    while (takeRoute()) {
      if (!route.isWritable()) {
        sender.awaitWritable(this);
        return;
      }
      ProduceBatch batch = next(loop.nanoTime());
      if (batch == null) {
        return;
      }
      send(batch);
    }
  }

  private @Nullable ProduceBatch next(long nowNanos) {
    if (isStale(inFlight.peek()) && !placeAgain(nowNanos)) {
      return null;
    } else if (isLeftBehind(inFlight.peek())) {
      leaveGonePartition();
      return null;
    }
    int room = settings.maxInFlight();
    for (ProduceBatch batch : inFlight) {
      if (!batch.isSent()) {
        if (nowNanos - notBeforeNanos < 0) {
          pumpWhenRetryIsDue();
          return null;
        }
        return batch;
      } else if (--room == 0 || (batch.isTentative() && !settings.idempotent())) {
        return null;
      }
    }
    if (sequences.isRenumbering() && !inFlight.isEmpty()) {
      return null;
    }
    if (settings.idempotent() && !sequences.claim()) {
      return null;
    }
    ProduceBatch first = queue.peek();
    if (first == null
        || (!inFlight.isEmpty() && inFlight.getLast().partitionCount() != first.partitionCount())) {
      return null;
    } else if (!isGone && (family.awaitsParent(queue.partition()) || family.awaitsGone())) {
      checkAgainSoon(nowNanos);
      return null;
    }
    ProduceBatch batch = takeDue(nowNanos);
    if (batch != null) {
      hasSent = true;
      lastSentNanos = nowNanos;
      sequences.number(batch);
      inFlight.add(batch);
    }
    return batch;
  }

  /** Takes the batch that may leave now. One that is full or awaited needs no turn. */
  private @Nullable ProduceBatch takeDue(long nowNanos) {
    Haste needed = neededHaste(nowNanos);
    boolean needsTurn =
        needed != Haste.AWAITED
            && queue.isAdaptive()
            && !sender.isHurried()
            && route.window().holdsBack(this, nowNanos);
    ProduceBatch batch = queue.take(nowNanos, needsTurn ? Haste.AWAITED : needed);
    if (batch == null && needsTurn) {
      sender.awaitTurn(route.window(), this);
    }
    return batch;
  }

  /**
   * The haste that lets the open batch leave now. While the broker is behind, another small batch
   * would only add to its work, so the batch collects records until those before it are answered.
   */
  private Haste neededHaste(long nowNanos) {
    ProduceBatch oldest = inFlight.peek();
    if (sender.isHurried() || (oldest == null && queue.sendsWhenIdle())) {
      return Haste.LINGERS;
    }
    if (oldest == null || !queue.isAdaptive()) {
      return Haste.READY;
    }
    boolean isBehind = wasLate || route.roundTrips().isLate(nowNanos - oldest.sentNanos());
    return isBehind || awaitsGap(nowNanos) ? Haste.AWAITED : Haste.READY;
  }

  /**
   * Whether a batch waits so that those to a distant broker are spread evenly. Otherwise a few
   * records would use up the batches in flight, and the next would wait for most of a round trip.
   */
  private boolean awaitsGap(long nowNanos) {
    long gapNanos = route.roundTrips().gapNanos(settings.maxInFlight());
    long dueNanos = lastSentNanos + gapNanos;
    if (inFlight.size() < 2 || gapNanos < MIN_GAP_NANOS || nowNanos - dueNanos >= 0) {
      return false;
    }
    pumpOnceAt(dueNanos);
    return true;
  }

  private static boolean isStale(@Nullable ProduceBatch batch) {
    StreamException refusal = batch == null ? null : batch.lastFailure();
    return refusal != null && refusal.code() == ErrorCode.STALE_PARTITION_COUNT;
  }

  /** Moves the records of a refused batch and of those behind it; false if that has to wait. */
  private boolean placeAgain(long nowNanos) {
    Integer count = family.countAfter(inFlight.element().partitionCount());
    if (count == null) {
      sender.onTopicInDoubt(queue.topic());
      checkAgainSoon(nowNanos);
      return false;
    } else if (inFlight.stream().anyMatch(ProduceBatch::isSent)) {
      return false;
    }
    startOver(List.copyOf(inFlight));
    family.putBack(
        divide(
            queue.takePlacedBelow(count),
            count,
            record -> record.key() == null ? queue.partition() : Partitioner.byKey(record, count)));
    return true;
  }

  private List<ProduceBatch> divide(
      List<ProduceBatch> batches, int count, ToIntFunction<ProducerRecord> placement) {
    List<ProduceBatch> pieces = new ArrayList<>();
    for (ProduceBatch refused : batches) {
      for (ProduceBatch piece : refused.divide(count, placement)) {
        memory.reserveAnyway(piece.reservedBytes());
        pieces.add(piece);
      }
      releaseMemory(refused);
    }
    return pieces;
  }

  /** True if the broker has refused a batch because the topic no longer has this partition. */
  private boolean isLeftBehind(@Nullable ProduceBatch batch) {
    StreamException refusal = batch == null ? null : batch.lastFailure();
    return refusal != null && mayLeave(refusal.code());
  }

  private boolean mayLeave(ErrorCode refusal) {
    return isGone
        && refusal == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        && inFlight.stream().noneMatch(ProduceBatch::isOutcomeUnknown);
  }

  /** Places all records again, once no answer is awaited. Those that name this partition fail. */
  private void leaveGonePartition() {
    if (inFlight.stream().anyMatch(ProduceBatch::isSent)) {
      return;
    }
    StreamException refusal = Objects.requireNonNull(inFlight.element().lastFailure());
    startOver(List.copyOf(inFlight));
    Map<Boolean, List<ProduceBatch>> byStaying =
        divide(queue.takeBegunBefore(loop.nanoTime() + 1), family.count(), this::partitionNow)
            .stream()
            .collect(Collectors.partitioningBy(piece -> piece.partition() == queue.partition()));
    family.putBack(byStaying.getOrDefault(false, List.of()));
    byStaying.getOrDefault(true, List.of()).forEach(piece -> fail(piece, refusal));
  }

  /** The partitioner's new choice. If it fails, the record stays, and fails with this partition. */
  private int partitionNow(ProducerRecord record) {
    try {
      int chosen = family.choose(record);
      return chosen == ProducerRecord.ANY_PARTITION ? queue.partition() % family.count() : chosen;
    } catch (RuntimeException e) {
      loop.report(e);
      return queue.partition();
    }
  }

  /** The reason why the oldest batch is not written; null unless it has failed, or is this late. */
  @Nullable String obstacle(long lateNanos) {
    ProduceBatch oldest = inFlight.peek();
    StreamException failure = oldest == null ? null : oldest.lastFailure();
    if (failure != null) {
      return ClientExceptions.reason(failure);
    }
    return oldest != null && oldest.isSent() && loop.nanoTime() - oldest.sentNanos() >= lateNanos
        ? "its leader does not answer, or a quota delays it"
        : null;
  }

  boolean hasBatches() {
    return !inFlight.isEmpty() || queue.peek() != null;
  }

  /** See {@link TopicSenders#putBack}. */
  void adopt(List<ProduceBatch> pieces) {
    List<ProduceBatch> first = queue.takePlacedBelow(pieces.get(0).partitionCount());
    first.addAll(pieces);
    queue.putBack(first);
    sender.pumpAt(this, loop.nanoTime());
  }

  /** True if its oldest unfinished batch was placed by this count, or a lower one. */
  boolean hasPlacedBy(int count) {
    ProduceBatch oldest = inFlight.isEmpty() ? queue.peek() : inFlight.peek();
    return oldest != null && oldest.partitionCount() <= count;
  }

  private void checkAgainSoon(long nowNanos) {
    if (nowNanos - notBeforeNanos >= 0) {
      notBeforeNanos = nowNanos + SPLIT_RETRY_NANOS;
    }
    pumpWhenRetryIsDue();
  }

  /** Whether a batch left after that time and is not acknowledged; with acks=0 none ever is. */
  boolean hasUnacknowledgedSince(long nanos) {
    return (settings.acks() == Acks.NONE ? hasSent : !inFlight.isEmpty())
        && lastSentNanos - nanos > 0;
  }

  private void pumpWhenRetryIsDue() {
    pumpOnceAt(notBeforeNanos);
  }

  private void pumpOnceAt(long nanos) {
    if (pumpRequestedNanos != nanos) {
      pumpRequestedNanos = nanos;
      sender.pumpAt(this, nanos);
    }
  }

  private void send(ProduceBatch batch) {
    int sizeBytes = batch.bytes().remaining();
    if (sizeBytes > RecordSender.maxBatchBytes(route)) {
      onFailure(
          batch,
          new StreamException(
              ErrorCode.MESSAGE_TOO_LARGE,
              "a batch has "
                  + sizeBytes
                  + " bytes, the broker accepts "
                  + RecordSender.maxBatchBytes(route)
                  + (batch.recordCount() > 1
                      ? ": lower batch.size"
                      : ": send a smaller record, or raise the broker's socket.request.max.bytes")));
      return;
    }
    if (batch.attempts() > 0) {
      sender.connection().metrics().retries.incrementAndGet();
    }
    batch.onSent(sender.send(route, this, batch), inFlight.peek() != batch, loop.nanoTime());
    sender.routes().onUsed(leader);
    if (settings.acks() == Acks.NONE) {
      onWritten(batch, RecordMetadata.UNKNOWN_OFFSET, -1);
    }
  }

  /** The broker has the batch. */
  void onWritten(ProduceBatch batch, long baseOffset, long logAppendTimeMs) {
    if (inFlight.remove(batch)) {
      long nowNanos = loop.nanoTime();
      wasLate = route.roundTrips().isLate(nowNanos - batch.sentNanos());
      queue.growth().onWritten(batch.uncompressedBytes(), nowNanos);
      releaseMemory(batch);
      lastRefusal = null;
      sender.connection().metrics().sent.addAndGet(batch.recordCount());
      batch.succeed(baseOffset, logAppendTimeMs, loop);
      sender.pumpAt(this, loop.nanoTime());
    }
  }

  /** The broker refused the batch, or did not answer. */
  void onFailure(ProduceBatch batch, StreamException failure) {
    if (!inFlight.contains(batch)) {
      return;
    }
    ErrorCode code = failure.code();
    if (code == ErrorCode.DUPLICATE_SEQUENCE_NUMBER) {
      onWritten(batch, RecordMetadata.UNKNOWN_OFFSET, -1);
      return;
    }
    if (!SendFailures.leavesOutcomeOpen(code)) {
      lastRefusal = failure;
    }
    boolean unknown = batch.isSent() && SendFailures.leavesOutcomeOpen(code);
    if (settings.idempotent() && SendFailures.isSequenceError(code) && batch.wasSentBehind()) {
      // A batch before it was missing. That one may be stored by now, since answers can overtake.
      batch.onRetry(failure, false);
    } else if (code == ErrorCode.SPLIT_IN_PROGRESS || code == ErrorCode.STALE_PARTITION_COUNT) {
      batch.onSplit(failure);
      checkAgainSoon(loop.nanoTime());
    } else if (code == ErrorCode.UNKNOWN_PRODUCER_ID && !batch.isOutcomeUnknown()) {
      startOver(List.copyOf(inFlight));
    } else if (mayLeave(code)) {
      batch.onRetry(failure, false);
    } else if (mayHalve(batch, code)) {
      halve(batch, code);
    } else if (mayRetry(batch, code)) {
      batch.onRetry(failure, unknown);
      waitBeforeRetry(batch, code);
    } else {
      giveUp(batch, failure, unknown);
    }
    sender.pumpAt(this, loop.nanoTime());
  }

  /** A bad record fails its whole batch, but no more records than {@code batch.size} holds. */
  private boolean mayHalve(ProduceBatch batch, ErrorCode code) {
    return batch.recordCount() > 1
        && switch (code) {
          case MESSAGE_TOO_LARGE -> settings.idempotent() || batch.isTentative();
          case INVALID_RECORD, INVALID_TIMESTAMP -> batch.isGrown();
          default -> false;
        };
  }

  /** Replaces a refused batch with its halves. */
  private void halve(ProduceBatch batch, ErrorCode code) {
    if (code == ErrorCode.MESSAGE_TOO_LARGE) {
      queue.growth().onTooLarge(batch.uncompressedBytes());
    }
    List<ProduceBatch> halves = batch.halve(queue.limits().batchBytes());
    halves.forEach(half -> memory.reserveAnyway(half.reservedBytes()));
    releaseMemory(batch);
    List<ProduceBatch> before = List.copyOf(inFlight);
    inFlight.clear();
    before.forEach(each -> inFlight.addAll(each == batch ? halves : List.of(each)));
  }

  private void waitBeforeRetry(ProduceBatch batch, ErrorCode code) {
    // A lost connection comes back with a back-off of its own.
    long delayMs = code == ErrorCode.CONNECTION_LOST ? 0 : backoff.delayMs(batch.attempts());
    notBeforeNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs);
    if (code == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        || code == ErrorCode.NOT_LEADER_OR_FOLLOWER
        || code == ErrorCode.LEADER_NOT_AVAILABLE) {
      sender.onTopicInDoubt(queue.topic());
    }
  }

  private boolean mayRetry(ProduceBatch batch, ErrorCode code) {
    if (isGone && code == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      return false;
    }
    // A batch of this client was whole when it left: what was damaged on its way is sent again.
    boolean mayPass =
        code.retriable() || code == ErrorCode.UNKNOWN_OUTCOME || code == ErrorCode.CORRUPT_MESSAGE;
    return mayPass && batch.attempts() <= settings.retries();
  }

  /** Gives up a batch that is not known to be written. */
  private void giveUp(ProduceBatch batch, StreamException failure, boolean unknown) {
    boolean mayBeWritten = unknown || batch.isOutcomeUnknown();
    List<ProduceBatch> later = inFlight.stream().dropWhile(each -> each != batch).skip(1).toList();
    inFlight.remove(batch);
    if (settings.idempotent()) {
      if (!mayBeWritten && later.isEmpty()) {
        // Nobody has seen its numbers: the next batch takes them.
        sequences.rewind(batch);
      } else if (!mayBeWritten) {
        // Without it, the broker takes none of those behind it under their numbers, ever.
        startOver(later);
      } else {
        sequences.renumber();
      }
    }
    fail(batch, mayBeWritten ? SendFailures.outcomeUnknown(failure) : failure);
    if (settings.idempotent() && mayBeWritten) {
      for (ProduceBatch behind : later) {
        abandon(behind, failure);
      }
    }
  }

  /** Takes batches back, to be numbered anew under a later epoch. */
  private void startOver(List<ProduceBatch> batches) {
    for (ProduceBatch batch : batches) {
      if (batch.isSent()) {
        forget(batch);
        batch.onRetry(new StreamException(ErrorCode.UNKNOWN_PRODUCER_ID), false);
      }
      inFlight.remove(batch);
    }
    queue.putBack(batches);
    sequences.renumber();
  }

  /** The topic was created again: its log knows nothing of the numbers before. */
  void onTopicRecreated() {
    sequences.renumber();
    isGone = true;
  }

  /** The topic has this partition. Otherwise no retry would help after it was created again. */
  void onPartitionFound() {
    isGone = false;
  }

  private void abandon(ProduceBatch batch, StreamException cause) {
    forget(batch);
    inFlight.remove(batch);
    fail(batch, batch.mayBeWritten() ? SendFailures.outcomeUnknown(cause) : cause);
  }

  /** Fails what is older than delivery.timeout.ms. */
  void expire() {
    long now = loop.nanoTime();
    ProduceBatch oldest = inFlight.peek();
    while (oldest != null && now - oldest.createdNanos() >= settings.deliveryTimeoutNanos()) {
      boolean unanswered = oldest.isSent();
      forget(oldest);
      giveUp(oldest, SendFailures.timedOut(settings, oldest, lastRefusal), unanswered);
      sender.pumpAt(this, now);
      oldest = inFlight.peek();
    }
    for (ProduceBatch batch : queue.takeBegunBefore(now - settings.deliveryTimeoutNanos() + 1)) {
      fail(batch, SendFailures.timedOut(settings, batch, lastRefusal));
    }
  }

  /** Fails everything. */
  void abort(StreamException cause) {
    queue.close();
    for (ProduceBatch batch : List.copyOf(inFlight)) {
      abandon(batch, cause);
    }
    failWaiting(cause);
  }

  /** Fails the batches that are not in flight. */
  void failWaiting(StreamException cause) {
    for (ProduceBatch batch : queue.takeBegunBefore(loop.nanoTime() + 1)) {
      fail(batch, cause);
    }
  }

  private void fail(ProduceBatch batch, StreamException failure) {
    releaseMemory(batch);
    sender.connection().metrics().errors.addAndGet(batch.recordCount());
    batch.fail(failure, loop);
  }

  private void releaseMemory(ProduceBatch batch) {
    memory.giveArray(batch.memory());
    memory.release(batch.reservedBytes());
  }

  /** All batches that are not done, oldest first. */
  List<ProduceBatch> batches() {
    List<ProduceBatch> all = new ArrayList<>(inFlight);
    all.addAll(queue.batches());
    return all;
  }
}
