package io.millrace.partition;

import io.millrace.log.AppendOutcome.Refused;
import io.millrace.log.keys.IndexKey;
import io.millrace.log.keys.KeyVersion;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyResult;
import io.millrace.model.TopicPartition;
import io.millrace.model.status.KeyIndexStatus.UnreadBatch;
import io.millrace.record.ErasureFilter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The meaning of the versions that a key index has found, at one time.
 *
 * @param startOffset of the log; a record below it counts as absent
 * @param unread the last batch that the index could not read
 */
record KeyAnswers(TopicPartition name, long startOffset, Optional<UnreadBatch> unread) {
  /** Turns the versions of erased records into tombstones. */
  static long[] hiding(ErasureFilter erased, List<IndexKey> keys, long[] versions) {
    for (int at = 0; at < versions.length; at++) {
      long offset = KeyVersion.offset(versions[at]);
      if (offset >= 0 && erased.hides(keys.get(at).bytes(), offset)) {
        versions[at] = KeyVersion.of(offset, true);
      }
    }
    return versions;
  }

  /**
   * @param undecided the keys with a later record, which keeps an absent key in this partition
   */
  KeyResult resultOf(long[] versions, BitSet undecided, long endOffset) {
    List<Long> offsets = new ArrayList<>(versions.length);
    for (int at = 0; at < versions.length; at++) {
      long version = retained(versions[at]);
      Refused doubt = doubt(version);
      if (doubt != null) {
        return KeyResult.failed(doubt.error(), doubt.reason());
      }
      boolean isDeleted =
          KeyVersion.isTombstone(version) || (version == KeyVersion.NONE && undecided.get(at));
      offsets.add(isDeleted ? KeyResult.DELETED : KeyVersion.offset(version));
    }
    return KeyResult.found(endOffset, offsets);
  }

  long retained(long version) {
    return KeyVersion.offset(version) < startOffset ? KeyVersion.NONE : version;
  }

  /** The refusal if a key may have a later record than this one; otherwise null. */
  @Nullable Refused doubt(long version) {
    UnreadBatch batch = unread.orElse(null);
    return batch == null || KeyVersion.offset(version) >= batch.nextOffset()
        ? null
        : new Refused(
            ErrorCode.KEY_INDEX_INCOMPLETE,
            "the key may be in the batch at offset %s of %s, which the server cannot read: %s"
                .formatted(batch.baseOffset(), name, batch.cause()));
  }
}
