package io.millrace.endpoint.session.search;

import io.millrace.filter.RecordFields;
import io.millrace.filter.ScanOutput;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.JsonRecordWriter;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The results of a {@link RecordSearch} in one block. For each match that has the search's words,
 * it makes a record whose value is the match as JSON, with long contents cut. So no large record
 * outlives its scan.
 *
 * <p>Threading: the workers of the block's scans, one after the other; then its event loop.
 */
final class Excerpts implements ScanOutput {
  private static final int MAX_CONTENT_BYTES = 1_024;

  private final SearchQuery query;
  private final int partition;
  private final @Nullable ContentDecoder decoder;
  private final JsonRecordWriter writer;
  private long countedOffset = -1;
  private long records;
  private long furthest = Long.MIN_VALUE;

  /**
   * @param decoder for a worker; null to search and show the stored bytes
   */
  Excerpts(SearchQuery query, int partition, @Nullable ContentDecoder decoder) {
    this.query = query;
    this.partition = partition;
    this.decoder = decoder;
    this.writer = new JsonRecordWriter(decoder, MAX_CONTENT_BYTES);
  }

  /** The number of records that were searched, each once although a scan may be repeated. */
  long records() {
    return records;
  }

  /** The largest {@link SearchQuery#order} of those records. */
  long furthest() {
    return furthest;
  }

  @Override
  public void appendTo(
      RecordBatchBuilder batch, RecordReader record, RecordFields fields, boolean matches) {
    if (record.offset() > countedOffset && !record.isErasure()) {
      countedOffset = record.offset();
      records++;
      furthest = Math.max(furthest, query.order(record.timestampMs()));
    }
    if (!matches || !hasWords(record)) {
      return;
    } else if (query.filter().isEverything()) {
      append(batch, record);
      return;
    }
    try (RecordReader shown = RecordReader.of(query.filter().batchOf(fields), 0, 0)) {
      var _ = shown.advance();
      append(batch, shown);
    }
  }

  private void append(RecordBatchBuilder batch, RecordReader record) {
    ByteBuf json = Unpooled.buffer();
    ByteBufUtil.writeAscii(json, "{\"partition\":" + partition + ",");
    writer.writeMembers(record, json);
    json.writeByte('}');
    batch.appendAt(record.offset(), record.timestampMs(), null, json.nioBuffer(), List.of());
  }

  private boolean hasWords(RecordReader record) {
    if (query.match().isEmpty()) {
      return true;
    }
    DecodedKey key = DecodedKey.of(record, decoder).orElse(null);
    return query
        .match()
        .matches(
            key == null ? record.key() : key.json(),
            key == null ? record.key() : key.text(),
            decodedValue(record),
            query.filter().shown(record.headers()));
  }

  private @Nullable ByteBuffer decodedValue(RecordReader record) {
    ByteBuffer content = record.value();
    return decoder == null || content == null
        ? content
        : decoder
            .decode(false, content, record.headers())
            .filter(decoded -> decoded.error().isEmpty())
            .map(ContentDecoder.Decoded::json)
            .orElse(content);
  }
}
