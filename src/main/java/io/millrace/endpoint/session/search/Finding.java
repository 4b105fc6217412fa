package io.millrace.endpoint.session.search;

import io.millrace.bus.client.LatestRecord;
import io.millrace.endpoint.session.cursor.GapCause;
import io.millrace.record.RecordReader;
import java.nio.ByteBuffer;

/** A result of a search in one partition: a record, or offsets that cannot be searched. */
public sealed interface Finding {
  /** The estimated memory of a finding without its content. */
  int OVERHEAD_BYTES = 128;

  long offset();

  /** One more than its last offset. */
  long nextOffset();

  int sizeBytes();

  /**
   * A record that has passed the query.
   *
   * @param batch has only this record, so that it keeps no other in memory
   */
  record Match(int partition, long offset, long timestampMs, ByteBuffer batch) implements Finding {
    @Override
    public long nextOffset() {
      return offset + 1;
    }

    @Override
    public int sizeBytes() {
      return OVERHEAD_BYTES + batch.limit();
    }

    LatestRecord.Found toFound() {
      return new LatestRecord.Found(partition, offset, batch);
    }

    /** A reader at the record; the caller closes it. */
    public RecordReader read() {
      return KeyLookup.read(toFound());
    }
  }

  /**
   * Offsets that may have had matches.
   *
   * @param cause {@code retention}, {@code damaged}, or {@code truncation}, for which the next
   *     offset is the lower one
   */
  record Missing(int partition, long offset, long nextOffset, GapCause cause) implements Finding {
    @Override
    public int sizeBytes() {
      return OVERHEAD_BYTES;
    }
  }
}
