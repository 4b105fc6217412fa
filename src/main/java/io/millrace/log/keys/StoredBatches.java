package io.millrace.log.keys;

import io.millrace.log.ReadOutcome;
import io.millrace.model.AbortedTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The batches of a read, copied to the heap.
 *
 * @param bytes whole batches, back to back; none if the log had nothing at the offset
 * @param aborted the aborted transactions among them, for a read of committed records
 */
public record StoredBatches(ByteBuffer bytes, List<AbortedTransaction> aborted) {
  /**
   * Completes a read; blocks, and releases its slice.
   *
   * @throws IOException if the log is damaged or cannot be read
   */
  public static StoredBatches load(ReadOutcome outcome) throws IOException {
    switch (outcome) {
      case ReadOutcome.Cold cold -> {
        return load(cold.task().run());
      }
      case ReadOutcome.Damaged damaged -> throw new IOException(damaged.reason());
      case ReadOutcome.Batches batches -> {
        try {
          return new StoredBatches(batches.slice().readAll(), batches.aborted());
        } finally {
          batches.slice().release();
        }
      }
      default -> {
        return new StoredBatches(ByteBuffer.allocate(0), List.of());
      }
    }
  }
}
