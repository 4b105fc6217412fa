package io.millrace.verticle.coordinator;

import io.millrace.coordinator.RecordCodec;
import io.millrace.coordinator.TransactionEntry;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import io.millrace.record.TransactionMarker;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The compacted records of one part of a coordinator's log: only the last record of each key, in
 * the order of the log. This makes loading a log cheap that has millions of records of a few
 * hundred keys, such as the offset commits of some groups.
 *
 * <p>Records of a transaction count from their own place in the log once its commit marker is read,
 * as in compaction. Those of a transaction that is still open at the end are kept apart, and
 * markers are passed on for transactions that began in an earlier part.
 *
 * <p>Threading: used by one worker, once.
 */
final class CompactedRecords<R> {
  private final RecordCodec<R> codec;
  private final long fromOffset;
  private final long decompressionBudgetBytes;
  private final LastByKey lastByKey = new LastByKey();
  private final Map<Long, OpenTransaction> open = new LinkedHashMap<>();
  private final Map<Long, TransactionMarker> firstMarkers = new LinkedHashMap<>();
  private final Map<Long, TransactionMarker> lastMarkers = new LinkedHashMap<>();
  private int recordCount;

  /** A record that has not taken effect, at its position among the records. */
  private record PendingRecord(int position, ByteBuffer key, @Nullable ByteBuffer value) {}

  private record OpenTransaction(short producerEpoch, Map<ByteBuffer, PendingRecord> byKey) {}

  private CompactedRecords(RecordCodec<R> codec, long fromOffset, long decompressionBudgetBytes) {
    this.codec = codec;
    this.fromOffset = fromOffset;
    this.decompressionBudgetBytes = decompressionBudgetBytes;
  }

  /**
   * Reads a slice, which the caller keeps ownership of.
   *
   * @param fromOffset records below it are skipped
   * @throws IOException if the log cannot be read
   * @throws io.millrace.model.StreamException if a batch is damaged
   */
  static <R> CoordinatorLog.Records<R> of(
      RecordSlice slice, RecordCodec<R> codec, long fromOffset, long decompressionBudgetBytes)
      throws IOException {
    CompactedRecords<R> digest =
        new CompactedRecords<>(codec, fromOffset, decompressionBudgetBytes);
    digest.readAll(bytes(slice));
    return digest.result(slice.nextOffset());
  }

  private static ByteBuffer bytes(RecordSlice slice) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    while (bytes.hasRemaining()) {
      if (slice.read(bytes, bytes.position()) <= 0) {
        throw new EOFException(
            "a slice of " + slice.sizeBytes() + " bytes ended at " + bytes.position());
      }
    }
    return bytes.flip();
  }

  private void readAll(ByteBuffer bytes) {
    for (int at = 0; at < bytes.limit(); at += BatchHeader.sizeBytes(bytes, at)) {
      BatchHeader.requireValid(bytes, at);
      if (!BatchHeader.isControl(bytes, at)) {
        readBatch(bytes, at);
      } else if (BatchHeader.baseOffset(bytes, at) >= fromOffset) {
        TransactionMarker marker = TransactionMarker.of(bytes, at);
        if (marker != null) {
          end(marker);
        }
      }
    }
  }

  private void readBatch(ByteBuffer bytes, int at) {
    try (RecordReader reader = RecordReader.of(bytes, at, decompressionBudgetBytes)) {
      while (reader.advance()) {
        ByteBuffer key = reader.key();
        if (reader.offset() >= fromOffset && key != null) {
          int position = recordCount++;
          if (BatchHeader.isTransactional(bytes, at)) {
            short epoch = BatchHeader.producerEpoch(bytes, at);
            open.computeIfAbsent(
                    BatchHeader.producerId(bytes, at),
                    id -> new OpenTransaction(epoch, new HashMap<>()))
                .byKey()
                .put(key, new PendingRecord(position, key, reader.value()));
          } else {
            lastByKey.put(key, reader.value(), position);
          }
        }
      }
    }
  }

  private void end(TransactionMarker marker) {
    OpenTransaction ended = open.remove(marker.producerId());
    if (ended != null && marker.isCommit()) {
      ended.byKey().values().forEach(one -> lastByKey.put(one.key(), one.value(), one.position()));
    }
    if (firstMarkers.putIfAbsent(marker.producerId(), marker) != null) {
      lastMarkers.put(marker.producerId(), marker);
    }
  }

  private CoordinatorLog.Records<R> result(long nextOffset) {
    List<TransactionEntry<R>> ended = new ArrayList<>();
    firstMarkers.values().forEach(marker -> ended.add(entry(marker)));
    // They end nothing more, but have the producers' last epochs.
    lastMarkers.values().forEach(marker -> ended.add(entry(marker)));
    List<R> records = new ArrayList<>(lastByKey.size());
    lastByKey.forEach((key, value) -> codec.decode(key, value).ifPresent(records::add));
    return new CoordinatorLog.Records<>(
        ended, records, pending(), nextOffset, recordCount, lastByKey.size() - records.size());
  }

  private static <R> TransactionEntry<R> entry(TransactionMarker marker) {
    return new TransactionEntry.End<>(
        marker.producerId(), marker.producerEpoch(), marker.isCommit(), marker.coordinatorEpoch());
  }

  /** The records of open transactions, without those that a later record has already replaced. */
  private List<TransactionEntry<R>> pending() {
    List<TransactionEntry<R>> begun = new ArrayList<>();
    Map<Integer, TransactionEntry<R>> byPosition = new TreeMap<>();
    open.forEach(
        (id, transaction) -> {
          short epoch = transaction.producerEpoch();
          begun.add(new TransactionEntry.Pending<>(id, epoch, List.of()));
          for (PendingRecord one : transaction.byKey().values()) {
            if (lastByKey.position(one.key()) < one.position()) {
              codec
                  .decode(one.key(), one.value())
                  .map(record -> new TransactionEntry.Pending<>(id, epoch, List.of(record)))
                  .ifPresent(entry -> byPosition.put(one.position(), entry));
            }
          }
        });
    begun.addAll(byPosition.values());
    return begun;
  }
}
