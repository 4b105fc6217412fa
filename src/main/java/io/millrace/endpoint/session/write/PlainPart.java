package io.millrace.endpoint.session.write;

import io.millrace.endpoint.session.KeyPartitions;
import io.millrace.model.Acks;
import io.millrace.model.BatchResult;
import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.image.TopicSplits;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.ProducedRange;
import io.millrace.record.BatchHeader;
import io.millrace.record.KeyHash;
import io.millrace.record.MessageStamp;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordHeader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The records of one produceRecords request for one partition. It gets one result: when all records
 * are appended, when the first of them fails, or at the deadline.
 *
 * <p>Invariant: {@code settled <= taken <= records}.
 *
 * <p>Threading: its session's.
 */
final class PlainPart {
  final int partition;
  final Acks acks;
  private long sizeBytes;
  final long deadlineNanos;
  long queuedNanos;

  /** Its place in the order in which the loop has taken parts. */
  long number;

  /** The partition count by which its keys were placed, if a split is to move them. */
  int partitionCount = TopicSplits.NO_COUNT;

  private final List<PlainRecord> records = new ArrayList<>();
  private final List<Integer> indexes = new ArrayList<>();
  private final List<ProducedRange> ranges = new ArrayList<>();
  private @Nullable Consumer<PlainPart> whenDone;
  private int taken;
  private int settled;
  private boolean done;
  private boolean isKeptTogether;
  private @Nullable ClientCondition condition;
  private @Nullable MessageId messageId;
  private long content;
  private int repeated;
  private boolean hasNewPieces;
  private boolean isInDoubt;
  private int deferrals;
  private long actualOffset = -1;
  private ErrorCode error = ErrorCode.NONE;
  private String reason = "";

  /**
   * @param whenDone called once, when the result is known
   */
  PlainPart(int partition, Acks acks, long deadlineNanos, Consumer<PlainPart> whenDone) {
    this.partition = partition;
    this.acks = acks;
    this.deadlineNanos = deadlineNanos;
    this.whenDone = whenDone;
  }

  void add(PlainRecord record, int index) {
    records.add(record);
    sizeBytes += sizeBytes(record);
    indexes.add(index);
  }

  /** The approximate memory that a record uses while it waits. */
  private static long sizeBytes(PlainRecord record) {
    return RecordBatchBuilder.recordSizeUpperBoundBytes(
        record.getKey(), record.getValue(), PlainBatch.headers(record));
  }

  /** The positions of the records in their request. */
  List<Integer> indexes() {
    return indexes;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  /** Puts all records into the same batch, if they fit into one of this size. */
  boolean keepTogether(int maxBatchBytes) {
    isKeptTogether = BatchHeader.SIZE_BYTES + sizeBytes <= maxBatchBytes;
    return isKeptTogether;
  }

  boolean isKeptTogether() {
    return isKeptTogether;
  }

  /** Makes the records a batch of their own, which is appended only under this condition. */
  void require(ClientCondition required) {
    condition = required;
  }

  @Nullable ClientCondition condition() {
    return condition;
  }

  /** Gives the records an id, once all are added. */
  void identify(@Nullable MessageId id) {
    messageId = id;
    content = id == null ? 0 : id.contentOf(records);
  }

  @Nullable MessageId messageId() {
    return messageId;
  }

  /**
   * The records of a message for its next batch. They do not depend on the batch's other records,
   * so a retry is divided in the same way.
   */
  List<PlainRecord> nextOfMessage(int maxBatchBytes) {
    long left = (long) maxBatchBytes - BatchHeader.SIZE_BYTES - MessageStamp.HEADER_BYTES;
    int end = sizeBytes <= left ? records.size() : taken;
    for (; end < records.size(); end++) {
      left -= sizeBytes(records.get(end));
      if (left < 0 && end > taken) {
        break;
      }
    }
    return records.subList(taken, end);
  }

  /** The stamp for so many of the next records. */
  RecordHeader stamp(int count) {
    return Objects.requireNonNull(messageId).stamp(content, taken, count);
  }

  /** An earlier request has written the next {@code count} records, or others under their id. */
  void repeated(int count, BatchResult first) {
    if (first.isSameMessage()) {
      taken += count;
      repeated += count;
      appended(count, first.baseOffset(), first.logAppendTimeMs());
    } else {
      failed(first.error(), first.reason());
    }
  }

  /** Whether earlier requests had written all records. */
  boolean isDuplicate() {
    return repeated == settled && !hasNewPieces;
  }

  /** Records that were put back may have been written by an attempt without a result. */
  void noteUnclearAttempt() {
    isInDoubt = true;
  }

  /** The leader cannot decide the condition yet; returns how often that was so before. */
  int onDeferred() {
    return deferrals++;
  }

  /** The condition does not hold. */
  void conflicted(BatchResult result) {
    actualOffset = result.actualOffset();
    failed(result.error(), result.reason());
  }

  /** The offset that the leader found in place of the condition's. */
  long actualOffset() {
    return actualOffset;
  }

  /** Whether there are records that are not in a batch yet. */
  boolean hasNext() {
    return !done && taken < records.size();
  }

  PlainRecord peek() {
    return records.get(taken);
  }

  void take() {
    taken++;
  }

  /** Returns the last {@code count} records that were taken, so that they go into another batch. */
  void putBack(int count) {
    taken -= count;
  }

  /** The number of records in batches without a result. */
  int inFlight() {
    return taken - settled;
  }

  /** The next {@code count} records in flight were appended. */
  void appended(int count, long baseOffset, long logAppendTimeMs) {
    if (done) {
      return;
    }
    List<Integer> which = List.copyOf(indexes.subList(settled, settled + count));
    settled += count;
    ranges.add(new ProducedRange(partition, baseOffset, count, logAppendTimeMs, which));
    if (settled == records.size()) {
      finish();
    }
  }

  /** Records failed, or their result is unknown. */
  void failed(ErrorCode code, String why) {
    if (!done) {
      error = isInDoubt && code != ErrorCode.MESSAGE_ID_REUSED ? ErrorCode.UNKNOWN_OUTCOME : code;
      reason = why;
      finish();
    }
  }

  /**
   * Hands the unwritten records to new parts, by another partition count. This part ends with the
   * last of them. It fails at once if its records must stay in one batch, and cannot.
   */
  List<PlainPart> divide(int count, Consumer<PlainPart> whenPieceDone) {
    Map<Integer, PlainPart> pieces = new LinkedHashMap<>();
    Consumer<PlainPart> join = whenPieceDone.andThen(piece -> join(pieces.values()));
    for (int at = taken; at < records.size(); at++) {
      PlainRecord record = records.get(at);
      int target =
          KeyPartitions.goesByKey(record)
              ? KeyHash.partitionFor(record.getKey(), count)
              : partition;
      pieces
          .computeIfAbsent(target, first -> new PlainPart(first, acks, deadlineNanos, join))
          .add(record, indexes.get(at));
    }
    // The rest of a message would begin again with the stamp of its first batch.
    if ((isKeptTogether && pieces.size() > 1) || (messageId != null && taken > 0)) {
      failed(ErrorCode.STALE_PARTITION_COUNT, ErrorCode.STALE_PARTITION_COUNT.sentence());
      return List.of();
    }
    for (PlainPart piece : pieces.values()) {
      piece.number = number;
      piece.identify(messageId);
      piece.partitionCount = count;
      piece.isKeptTogether = isKeptTogether;
    }
    return List.copyOf(pieces.values());
  }

  private void join(Collection<PlainPart> pieces) {
    if (!pieces.stream().allMatch(piece -> piece.done)) {
      return;
    }
    for (PlainPart piece : pieces) {
      ranges.addAll(piece.ranges);
      hasNewPieces |= !piece.isDuplicate();
      if (error == ErrorCode.NONE || piece.error == ErrorCode.UNKNOWN_OUTCOME) {
        error = piece.error;
        reason = piece.reason;
      }
    }
    finish();
  }

  /** The deadline has passed. */
  void expire() {
    if (inFlight() > 0) {
      failed(ErrorCode.UNKNOWN_OUTCOME, ErrorCode.UNKNOWN_OUTCOME.sentence());
    } else {
      failed(
          ErrorCode.REQUEST_TIMED_OUT, "timed out while waiting for earlier records to be written");
    }
  }

  /** Releases the records: a batch in flight may reference this part for a long time. */
  private void finish() {
    done = true;
    records.clear();
    indexes.clear();
    Consumer<PlainPart> told = whenDone;
    whenDone = null;
    if (told != null) {
      told.accept(this);
    }
  }

  /** The error; NONE if all records were appended. */
  ErrorCode error() {
    return error;
  }

  String reason() {
    return reason;
  }

  int appendedCount() {
    return ranges.stream().mapToInt(ProducedRange::getCount).sum();
  }

  List<ProducedRange> ranges() {
    return ranges;
  }
}
