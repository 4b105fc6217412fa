package io.millrace.endpoint.session.search;

import io.millrace.bus.client.LatestRecord;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.ReaderVersions;
import io.millrace.endpoint.session.Scan;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.filter.Filtered;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.image.TopicImage;
import io.millrace.model.quota.QuotaKey;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.JsonRecordWriter;
import io.millrace.record.BufferSlice;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's search in one topic: its rights, its quota, and the JSON form of what it finds.
 *
 * <p>Threading: its loop's event loop.
 */
public abstract class TopicSearch {
  public static final int DEFAULT_LIMIT = 50;
  public static final int MAX_LIMIT = 1_000;

  /** The size of a page, unless its first record is larger. */
  public static final int MAX_PAGE_BYTES = 512 << 10;

  /** The time after which a page ends early, if it has advanced. */
  static final int MAX_READ_MS = 1_000;

  private static final int MAX_JSON_BYTES = 32 * MAX_PAGE_BYTES;

  final SessionLoop loop;
  final ClientAccess access;
  final TopicImage topic;
  int schemaVersion = ContentDecoder.AS_WRITTEN;

  boolean isSelection;

  /** The size of the findings in its page. */
  long sizeBytes;

  TopicSearch(SessionLoop loop, ClientAccess access, TopicImage topic) {
    this.loop = loop;
    this.access = access;
    this.topic = topic;
  }

  static void requireLimit(int limit) {
    if (limit < 1 || limit > MAX_LIMIT) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "limit is %s, expected 1 to %s".formatted(limit, MAX_LIMIT));
    }
  }

  /**
   * Chooses the schema version that values are read as. Read only when it has completed.
   *
   * @return as {@link ReaderVersions#resolve}
   */
  public Future<?> readAs(int asked) {
    return ReaderVersions.resolve(loop, topic.name(), asked).map(number -> schemaVersion = number);
  }

  void requireStillReadable() {
    access.requireStill(Operation.READ, ResourceType.TOPIC, topic.name().value());
  }

  /** Reads a page when the loop has room for one, and counts it for the client's quota. */
  <T> Future<T> readPage(Supplier<Future<T>> read) {
    return loop.scans()
        .historyPages()
        .run(read)
        .map(
            page -> {
              requireStillReadable();
              access.quotas().use(QuotaKey.CONSUMER_BYTE_RATE, (double) sizeBytes);
              return page;
            });
  }

  /** The batch of one record as a query leaves it; empty if the record does not pass. */
  Future<Optional<ByteBuffer>> filter(
      Query query, ByteBuffer batch, long offset, boolean isIndexed) {
    if (query.isEverything()) {
      return Future.succeededFuture(Optional.of(batch));
    }
    RecordSlice record = BufferSlice.covering(batch, offset, offset + 1, 1);
    Query versioned = query.readingAs(schemaVersion);
    Scan scan = new Scan(versioned, access, topic.name(), record, offset, 1, Integer.MAX_VALUE);
    return (isIndexed ? loop.scans().scanIndexed(scan) : loop.scans().scan(scan))
        .map(TopicSearch::passed);
  }

  private static Optional<ByteBuffer> passed(Filtered left) {
    if (left.damagedEndOffset() >= 0) {
      throw new StreamException(
          ErrorCode.CORRUPT_MESSAGE, "the key's record is corrupt, or too large to be filtered");
    }
    return left.records() == 0 ? Optional.empty() : Optional.of(left.batch());
  }

  /**
   * One JSON object for each record of a page, with its partition.
   *
   * @param decodes whether keys and values are shown by their schemas
   */
  public Future<List<Buffer>> toJson(List<Finding.Match> records, boolean decodes) {
    return UnparsedSchemaException.onceParsed(
        () -> {
          ContentDecoder decoder = decoder(decodes);
          List<Buffer> all = new ArrayList<>();
          long jsonBytes = 0;
          for (Finding.Match match : records) {
            if (jsonBytes > MAX_JSON_BYTES) {
              throw new StreamException(
                  ErrorCode.MESSAGE_TOO_LARGE,
                  "the decoded page exceeds %s bytes; ask for a limit of %s"
                      .formatted(MAX_JSON_BYTES, all.size()));
            }
            Buffer json = json(match.toFound(), decoder);
            jsonBytes += json.length();
            all.add(json);
          }
          return all;
        });
  }

  /** Checks the rights again, since a schema may have taken long to parse. */
  @Nullable ContentDecoder decoder(boolean decodes) {
    requireStillReadable();
    return decodes
        ? loop.schemas().view(access).of(topic.name()).as(schemaVersion).ofSelection(isSelection)
        : null;
  }

  static Buffer json(LatestRecord.Found found, @Nullable ContentDecoder decoder) {
    try (RecordReader record = KeyLookup.read(found)) {
      ByteBuf json = Unpooled.buffer();
      ByteBufUtil.writeAscii(json, "{\"partition\":" + found.partition() + ",");
      new JsonRecordWriter(decoder, Integer.MAX_VALUE).writeMembers(record, json);
      return BufferInternal.buffer(json.writeByte('}'));
    }
  }
}
