package io.millrace.share;

import io.millrace.model.collection.Buffers;
import io.millrace.model.config.OutputTopics;
import io.millrace.model.share.DeadLetterCause;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The first few of the records that become dead letters or were purged, for the end of their
 * outputs.
 *
 * @param reasons the cause of death for each key. It leaves out the worker's text, since end users
 *     read outputs
 * @param runs the records that were looked at
 */
record DeadJobs(Map<ByteBuffer, String> reasons, List<Run> runs) {
  private static final int MAX_KEYS = 64;

  /** Reads the keys of those of the runs' records that are in these batches. Blocks. */
  static DeadJobs of(
      RecordSlice slice, List<Batch> batches, List<Run> moving, long decompressionBytes)
      throws IOException {
    Map<ByteBuffer, String> reasons = new HashMap<>();
    TreeMap<Long, Run> byFirstOffset = new TreeMap<>();
    moving.forEach(run -> byFirstOffset.put(run.firstOffset(), run));
    for (Batch batch : batches) {
      ByteBuffer bytes = batch.recordCount() == 0 ? null : batch.bytes(slice);
      if (bytes == null || BatchHeader.isControl(bytes, 0)) {
        continue;
      }
      try (RecordReader record = RecordReader.of(bytes, 0, decompressionBytes)) {
        while (record.advance()) {
          Map.Entry<Long, Run> run = byFirstOffset.floorEntry(record.offset());
          ByteBuffer key = record.key();
          if (run != null
              && run.getValue().lastOffset() >= record.offset()
              && key != null
              && OutputTopics.isKey(key)) {
            reasons.put(Buffers.copy(key), causeOf(run.getValue()));
          }
          if (reasons.size() == MAX_KEYS) {
            return new DeadJobs(reasons, upTo(record.offset(), moving));
          }
        }
      }
    }
    return new DeadJobs(reasons, upTo(batches.getLast().lastOffset(), moving));
  }

  private static String causeOf(Run run) {
    return run.state() == RecordState.MOVING
        ? DeadLetterCause.of(run.dueMs()).orElseThrow().sentence()
        : "the job was purged";
  }

  private static List<Run> upTo(long lastOffset, List<Run> runs) {
    return runs.stream()
        .filter(run -> run.firstOffset() <= lastOffset)
        .map(run -> run.of(run.firstOffset(), Math.min(run.lastOffset(), lastOffset)))
        .toList();
  }
}
