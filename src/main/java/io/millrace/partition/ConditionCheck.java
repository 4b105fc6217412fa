package io.millrace.partition;

import io.millrace.log.AppendOutcome;
import io.millrace.log.PartitionLog;
import io.millrace.log.keys.KeyVersion;
import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyOffsets;
import io.millrace.model.StreamException;
import io.millrace.model.config.TopicSettings;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordReader;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The check of a client's condition. The log makes it after that of the producer's sequence, so a
 * batch that is sent again is answered as a duplicate, not as a conflict with itself.
 *
 * <p>Threading: the partition's owner thread.
 */
record ConditionCheck(Partition partition, ClientCondition condition, KeyReservations reservations)
    implements PartitionLog.Precondition {
  @Override
  public @Nullable AppendOutcome check(ByteBuffer batch) {
    if (BatchHeader.isTransactional(batch, batch.position())) {
      return invalid("the records of a transaction cannot have a condition");
    } else if (!partition.hasLease()) {
      // Another leader may have written since, so not even a conflict is certain.
      return new AppendOutcome.Refused(
          ErrorCode.NOT_LEADER_OR_FOLLOWER, PartitionReader.NOT_LEADING);
    }
    return condition instanceof ClientCondition.KeyOffset key ? checkKey(batch, key) : checkEnd();
  }

  private @Nullable AppendOutcome checkEnd() {
    long endOffset = partition.log().endOffset();
    return endOffset == condition.offset()
        ? null
        : new AppendOutcome.Conflict(
            "the partition was expected to end at offset %s, but ends at %s; nothing was written"
                .formatted(condition.offset(), endOffset),
            endOffset);
  }

  private @Nullable AppendOutcome checkKey(ByteBuffer batch, ClientCondition.KeyOffset expected) {
    KeyIndex index = partition.keyIndex();
    if (index == null) {
      return invalid(TopicSettings.withoutKeyIndex(partition.name().topic()));
    }
    ByteBuffer key = sharedKey(batch);
    if (key == null) {
      return invalid("with ifKeyOffset all records need a key, and the same one");
    } else if (reservations.isReserved(key) && !expected.isUrgent()) {
      return new AppendOutcome.Refused(
          ErrorCode.KEY_INDEX_BEHIND, "another writer of the key goes first; retry shortly");
    }
    AppendOutcome outcome = index.check(key, expected.offset());
    if (expected.isUrgent()) {
      reservations.onUrgent(key, outcome == null);
    }
    return outcome;
  }

  /** The key of all records of a batch that is not validated yet, or null. */
  static @Nullable ByteBuffer keyIfReadable(ByteBuffer batch) {
    try {
      BatchHeader.requireWhole(batch, batch.position());
      boolean isPlain =
          BatchHeader.compressionId(batch, batch.position()) == CompressionType.NONE.id();
      return isPlain ? sharedKey(batch) : null; // Endpoints do not compress conditional batches.
    } catch (StreamException invalid) {
      return null; // Its append is refused with the reason.
    }
  }

  /** The key of all records, or null. The log of an indexed topic has validated them. */
  private static @Nullable ByteBuffer sharedKey(ByteBuffer batch) {
    ByteBuffer shared = null;
    try (RecordReader record = RecordReader.of(batch, batch.position(), Long.MAX_VALUE)) {
      while (record.advance()) {
        ByteBuffer key = record.key();
        if (key == null || (shared != null && !shared.equals(key))) {
          return null;
        } else if (shared == null) {
          shared = ByteBuffer.allocate(key.remaining()).put(key).flip();
        }
      }
    }
    return shared;
  }

  private static AppendOutcome invalid(String reason) {
    return new AppendOutcome.Refused(ErrorCode.INVALID_REQUEST, reason);
  }

  /** The conflict if a key's version does not meet a condition; otherwise null. */
  static @Nullable AppendOutcome compare(long condition, long version) {
    boolean isDeleted = KeyVersion.isTombstone(version);
    long actualOffset = isDeleted ? KeyOffsets.ABSENT : KeyVersion.offset(version);
    return condition == KeyVersion.offset(version) || (isDeleted && condition < 0)
        ? null
        : new AppendOutcome.Conflict(
            "the key was expected to be %s, but is %s; nothing was written"
                .formatted(describe(condition), describe(actualOffset)),
            actualOffset);
  }

  private static String describe(long offset) {
    return offset < 0 ? "absent" : "at offset " + offset;
  }
}
