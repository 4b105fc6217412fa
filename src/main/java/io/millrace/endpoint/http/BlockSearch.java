package io.millrace.endpoint.http;

import io.millrace.endpoint.session.RecordSchemas;
import io.millrace.filter.RecordFields;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.JsonRecordWriter;
import io.millrace.record.BatchFault;
import io.millrace.record.BatchHeader;
import io.millrace.record.CommittedSlice;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A search of one block of a partition: the batches that one read returned.
 *
 * <p>Threading: one worker thread, since it reads files and decompresses.
 */
final class BlockSearch {
  private static final int MAX_CONTENT_BYTES = 1_024;

  private final SearchQuery query;
  private final int partition;
  private final long decompressionBudgetBytes;
  private final @Nullable ContentDecoder decoder;
  private final ContentDecoder filterDecoder;
  private final JsonRecordWriter writer;
  private final Deque<Hit> hits = new ArrayDeque<>();
  private long furthest = Long.MIN_VALUE;
  private long records;
  private long sizeBytes;
  private String problem = "";

  /**
   * A record that was found, as JSON.
   *
   * @param order by which the records of all partitions are sorted, see {@link SearchQuery#order}
   */
  record Hit(int partition, long offset, long order, ByteBuf json) {}

  /**
   * What was found in the offsets that were searched.
   *
   * @param hits in the direction of the search, as many as an answer may have
   * @param from the first offset that was searched
   * @param to behind the last one; equal to {@code from} if the read did not return all that a
   *     search backwards needs
   * @param furthest the largest order of the records that were searched
   * @param problem which records could not be read, and why; empty if all could
   */
  record Found(
      List<Hit> hits,
      long from,
      long to,
      long furthest,
      long records,
      long sizeBytes,
      String problem) {}

  /**
   * @param schemas that the client may see; all that the block's records can name have arrived
   */
  BlockSearch(
      SearchQuery query, int partition, RecordSchemas.View schemas, long decompressionBudgetBytes) {
    this.decompressionBudgetBytes = decompressionBudgetBytes;
    this.query = query;
    this.partition = partition;
    this.decoder =
        query.decodesSchemas() ? schemas.of(query.topic().name()).as(query.schemaVersion()) : null;
    this.filterDecoder = schemas.forFilter(query.topic().name(), true);
    this.writer = new JsonRecordWriter(decoder, MAX_CONTENT_BYTES);
  }

  /**
   * Searches the result of a read.
   *
   * @param readFrom where the read began
   * @param from the first offset that has not been searched
   * @param to behind the last one
   */
  Found search(ReadResult read, long readFrom, long from, long to) throws IOException {
    RecordSlice slice = read.slice().orElse(null);
    if (slice == null) {
      return found(readFrom, to);
    }
    sizeBytes = slice.sizeBytes();
    if (query.isBackward() && slice.nextOffset() < to) {
      return found(to, to);
    }
    // The whole batch was read: to read it again for the records before would cost as much.
    // A read by the index covers only the offsets of its slice.
    long covered =
        read.indexed().isPresent() ? slice.baseOffset() : Math.min(readFrom, slice.baseOffset());
    long first = query.findsAll() ? readFrom : Math.max(from, covered);
    long end = Math.min(to, slice.nextOffset());
    ByteBuffer batches = CommittedSlice.of(read, slice).readAll();
    for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
      if (BatchHeader.nextOffset(batches, at) > first && !BatchHeader.isControl(batches, at)) {
        searchBatch(batches, at, first, end);
      }
    }
    return found(first, end);
  }

  private void searchBatch(ByteBuffer batches, int at, long from, long to) {
    long contentBytes = 0;
    try (RecordReader record = RecordReader.of(batches, at, decompressionBudgetBytes)) {
      BatchHeader.requireValid(batches, at);
      while (!isFull() && record.advance() && record.offset() < to) {
        contentBytes += Math.max(0, record.keySizeBytes()) + Math.max(0, record.valueSizeBytes());
        if (record.offset() >= from && !record.isErasure()) {
          search(record);
        }
      }
    } catch (StreamException e) {
      BatchFault.requireSkippable(e);
      problem =
          "the records from offset %s to %s cannot be read: %s"
              .formatted(
                  BatchHeader.baseOffset(batches, at),
                  BatchHeader.lastOffset(batches, at),
                  e.getMessage());
    }
    sizeBytes += Math.max(0, contentBytes - BatchHeader.sizeBytes(batches, at));
  }

  private boolean isFull() {
    return !query.isBackward() && hits.size() == query.limit();
  }

  private void search(RecordReader record) {
    records++;
    long order = query.order(record.timestampMs());
    furthest = Math.max(furthest, order);
    if (!query.filter().isEverything()) {
      filter(record, order);
    } else if (matches(record)) {
      addHit(record, order);
    }
  }

  private void filter(RecordReader record, long order) {
    RecordFields fields = query.filter().fieldsOf(record, filterDecoder);
    if (query.filter().matches(fields) && matches(record)) {
      try (RecordReader selected = RecordReader.of(query.filter().batchOf(fields), 0, 0)) {
        var unused = selected.advance();
        addHit(selected, order);
      }
    }
  }

  private void addHit(RecordReader record, long order) {
    ByteBuf json = Unpooled.buffer();
    ByteBufUtil.writeAscii(json, "{\"partition\":" + partition + ",");
    writer.writeMembers(record, json);
    json.writeByte('}');
    hits.add(new Hit(partition, record.offset(), order, json));
    if (hits.size() > query.limit()) {
      hits.remove();
    }
  }

  private boolean matches(RecordReader record) {
    return query.match().isEmpty()
        || query
            .match()
            .matches(
                shown(true, record.key(), record),
                shown(false, record.value(), record),
                query.filter().shown(record.headers()));
  }

  private @Nullable ByteBuffer shown(
      boolean isKey, @Nullable ByteBuffer content, RecordReader record) {
    return decoder == null || content == null
        ? content
        : decoder
            .decode(isKey, content, record.headers())
            .filter(decoded -> decoded.error().isEmpty())
            .map(ContentDecoder.Decoded::json)
            .orElse(content);
  }

  /** As found so far; a search that has as many hits as an answer may have ends at the last one. */
  private Found found(long from, long to) {
    List<Hit> found = new ArrayList<>(hits);
    boolean isCut = found.size() == query.limit();
    if (query.isBackward()) {
      Collections.reverse(found);
    }
    long last = isCut ? found.get(found.size() - 1).offset() : -1;
    return new Found(
        found,
        isCut && query.isBackward() ? last : from,
        isCut && !query.isBackward() ? last + 1 : to,
        isCut ? found.stream().mapToLong(Hit::order).max().orElseThrow() : furthest,
        records,
        sizeBytes,
        problem);
  }
}
