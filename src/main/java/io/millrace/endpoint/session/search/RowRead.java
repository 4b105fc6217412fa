package io.millrace.endpoint.session.search;

import io.millrace.bus.client.KeyClient;
import io.millrace.bus.client.Retry;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyPage;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Scope;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.TopicImage;
import io.millrace.model.keys.KeyRanges;
import io.millrace.model.keys.RowBatches;
import io.millrace.model.keys.RowOffsets;
import io.millrace.model.quota.QuotaKey;
import io.millrace.record.RecordReader;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The read of one page of a table's current rows, in the order of their keys. It lists keys from
 * the indexes of all partitions, and then reads only the records that the page needs.
 *
 * <p>A ticket with a condition hides rows among those that it shows. For such a ticket the client's
 * prefix does not narrow the listing, since the duration would reveal the hidden keys.
 *
 * <p>Neither does a prefix of decoded keys, since an index has their stored bytes. Those of an Avro
 * string begin with its length.
 *
 * <p>Threading: its loop's event loop.
 */
public final class RowRead extends TopicSearch {
  private static final int RETRY_MS = 20;

  /** Each partition returns at least one record, so this bounds the memory of a read. */
  private static final int PARTITIONS_AT_ONCE = 8;

  /** Each record may be a read from disk, and all must fit into an attempt. */
  private static final int RECORDS_OF_PARTITION = 64;

  /**
   * The keys that each partition lists beyond twice its share, so that one round usually fills a
   * page.
   */
  private static final int SPARE_KEYS = 4;

  private final int limit;
  private final long deadlineNanos;
  private final boolean hidesRows;
  private final Query query;

  /** The prefix that keys may also have by their schema; null if only stored bytes count. */
  private final @Nullable ByteBuffer decodedPrefix;

  /** The listed keys whatever their values are, since a write may take a row out of a condition. */
  private final Query listed;

  private final RowCursors cursors;
  private final RowPosition start;
  private final KeyMerge keys;
  private final List<Finding.Match> rows = new ArrayList<>();
  private final Promise<Page> page = Promise.promise();

  /**
   * The page that a client asks for.
   *
   * @param decodes whether the client sees keys by their schemas
   * @param cursor null to begin at the first key
   * @param select paths to which values are reduced; null for all
   * @param timeoutMs 0 for the default
   */
  public record Options(
      OpaqueBytes prefix,
      boolean decodes,
      @Nullable String cursor,
      int limit,
      @Nullable String select,
      int timeoutMs) {}

  /**
   * The rows up to a cursor.
   *
   * @param hasMore false only if all keys with the prefix were examined
   */
  public record Page(List<Finding.Match> rows, String next, boolean hasMore) {}

  /**
   * @param access of a client that may read the topic, {@link ClientAccess#filteringKeys}
   * @throws StreamException INVALID_REQUEST, INVALID_RESUME_TOKEN or QUOTA_EXCEEDED
   */
  public RowRead(SessionLoop loop, ClientAccess access, TopicImage topic, Options options) {
    super(loop, access, topic);
    KeyClient.requireIndex(topic);
    requireLimit(options.limit());
    OpaqueBytes prefix = options.prefix();
    if (prefix.size() > KeyPage.MAX_EXACT_KEY_BYTES) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the prefix has %s bytes, expected at most %s"
              .formatted(prefix.size(), KeyPage.MAX_EXACT_KEY_BYTES));
    }
    // A stored key that names its schema begins with a zero.
    boolean isDecoded =
        options.decodes()
            && prefix.size() > 0
            && prefix.array()[0] != 0
            && !loop.schemas().keyVersions(topic.name()).isEmpty();
    this.decodedPrefix = isDecoded ? ByteBuffer.wrap(prefix.array()) : null;
    prefix = isDecoded ? OpaqueBytes.EMPTY : prefix;
    Scope ticket = access.identity().scopeFor(topic.name().value());

    this.limit = options.limit();
    this.deadlineNanos = Request.deadline(loop, options.timeoutMs());
    this.hidesRows = ticket != null && !ticket.where().isEmpty();
    Query selected = Query.of(null, options.select());
    this.query =
        (hidesRows ? selected.withStoredPrefix(ByteBuffer.wrap(prefix.array())) : selected)
            .within(ticket);
    this.listed =
        Query.of(null, null)
            .withStoredPrefix(ByteBuffer.wrap((hidesRows ? OpaqueBytes.EMPTY : prefix).array()))
            .within(
                ticket == null
                    ? null
                    : new Scope(ticket.topics(), ticket.operations(), ticket.keyPrefixes(), ""));
    this.isSelection = query.selects();
    this.cursors = new RowCursors(topic.id(), hidesRows ? access.ticketKeys() : List.of());
    this.start = options.cursor() == null ? RowPosition.START : cursors.parse(options.cursor());
    this.keys = new KeyMerge(prefixes(hidesRows ? OpaqueBytes.EMPTY : prefix, ticket), start);
    access.quotas().require(QuotaKey.CONSUMER_BYTE_RATE);
  }

  /** The parts of a prefix that a ticket allows. */
  private static List<OpaqueBytes> prefixes(OpaqueBytes asked, @Nullable Scope ticket) {
    if (ticket == null || ticket.keyPrefixes().isEmpty()) {
      return List.of(asked);
    }
    List<KeyRanges.Range> allowed =
        ticket.keyPrefixes().stream()
            .map(text -> new KeyRanges.Range(exactPart(StandardCharsets.UTF_8.encode(text)), true))
            .toList();
    return new KeyRanges(allowed, false)
            .intersect(new KeyRanges(List.of(new KeyRanges.Range(asked, true)), false))
            .ranges()
            .stream()
            .map(KeyRanges.Range::bytes)
            .toList();
  }

  /** The first bytes of a key, which an index has as they are. */
  private static OpaqueBytes exactPart(ByteBuffer key) {
    return OpaqueBytes.copyOf(
        key.slice(key.position(), Math.min(key.remaining(), KeyPage.MAX_EXACT_KEY_BYTES)));
  }

  /** Reads the page; called once. */
  public Future<Page> read() {
    return new HiddenWrites(
            loop, access, topic, listed, deadlineNanos, (ends, i) -> ends.get(i).offset())
        .await()
        .compose(ends -> readPage(this::begin));
  }

  private Future<Page> begin() {
    proceed(loop.inMs(MAX_READ_MS));
    return page.future();
  }

  private boolean isFull() {
    return rows.size() == limit || sizeBytes >= MAX_PAGE_BYTES;
  }

  private void proceed(long spentNanos) {
    boolean isSpent =
        loop.nowNanos() - spentNanos >= 0
            || access.quotas().isExceeded(QuotaKey.CONSUMER_BYTE_RATE);
    if (keys.isExhausted() || isFull() || (isSpent && !keys.position().equals(start))) {
      page.complete(new Page(rows, cursors.toText(keys.position()), !keys.isExhausted()));
      return;
    }
    new Retry(RETRY_MS, loop::nowNanos, loop.services().later())
        .until(
            deadlineNanos,
            error -> error.retriable() && loop.image().partition(topic.partitionId(0)).isPresent(),
            () -> loop.scans().searchReads().run(this::step).onFailure(failure -> keys.forget()))
        .onComplete(done -> proceed(spentNanos), page::fail);
  }

  private Future<Void> step() {
    return keys.known().isEmpty() ? list() : readKnown();
  }

  /** The number of keys that may fill the page. */
  private int wanted() {
    return hidesRows || decodedPrefix != null ? MAX_LIMIT : limit - rows.size();
  }

  private Future<Void> list() {
    List<PartitionId> partitions =
        IntStream.range(0, topic.partitions().size()).mapToObj(topic::partitionId).toList();
    // One more than the page takes shows whether it is the last.
    int each = Math.min(wanted() + 1, 2 * wanted() / partitions.size() + SPARE_KEYS);
    return loop.clients()
        .keys()
        .list(
            partitions,
            keys.prefix(),
            keys.after(),
            each,
            loop.image().version(),
            loop.inMs(MatchSearch.ATTEMPT_MS))
        .map(
            pages -> {
              pages.forEach(one -> MatchSearch.requireNone(one.error(), one.reason()));
              keys.onListed(pages);
              return null;
            });
  }

  private Future<Void> readKnown() {
    List<KeyMerge.Key> chosen = new ArrayList<>();
    Map<Integer, List<Long>> offsets = new LinkedHashMap<>();
    for (KeyMerge.Key key : keys.known()) {
      List<Long> own = offsets.getOrDefault(key.partition(), new ArrayList<>());
      if (chosen.size() == wanted()
          || own.size() == RECORDS_OF_PARTITION
          || (own.isEmpty() && offsets.size() == PARTITIONS_AT_ONCE)) {
        break;
      }
      own.add(key.offset());
      offsets.put(key.partition(), own);
      chosen.add(key);
    }
    List<RowOffsets> entries = new ArrayList<>();
    offsets.forEach(
        (partition, own) -> entries.add(new RowOffsets(topic.partitionId(partition), own)));
    int maxBytes = MAX_PAGE_BYTES / entries.size();
    return loop.clients()
        .keys()
        .read(entries, maxBytes, loop.image().version(), loop.inMs(MatchSearch.ATTEMPT_MS))
        .compose(results -> filterAll(chosen, entries, results))
        .map(
            found -> {
              for (Iterator<Optional<Finding.Match>> next = found.iterator();
                  next.hasNext() && !isFull(); ) {
                next.next().ifPresent(this::add);
                keys.advance();
              }
              return null;
            });
  }

  private void add(Finding.Match row) {
    rows.add(row);
    sizeBytes += row.sizeBytes();
  }

  /** The rows of the chosen keys, up to the first one that its partition had no room for. */
  private Future<List<Optional<Finding.Match>>> filterAll(
      List<KeyMerge.Key> chosen, List<RowOffsets> entries, List<RowBatches> results) {
    Map<Integer, Iterator<ByteBuffer>> batches = new HashMap<>();
    for (int i = 0; i < entries.size(); i++) {
      MatchSearch.requireNone(results.get(i).error(), results.get(i).reason());
      batches.put(entries.get(i).partition().partition(), results.get(i).batches().iterator());
    }
    List<Future<Optional<Finding.Match>>> found = new ArrayList<>();
    for (KeyMerge.Key key : chosen) {
      Iterator<ByteBuffer> own = Objects.requireNonNull(batches.get(key.partition()));
      if (!own.hasNext()) {
        break;
      }
      found.add(rowOf(key, own.next()));
    }
    return Future.join(found).map(all -> found.stream().map(Future::result).toList());
  }

  /** The row of a key as the client may see it; empty if it is erased or hidden. */
  private Future<Optional<Finding.Match>> rowOf(KeyMerge.Key key, ByteBuffer batch) {
    if (!batch.hasRemaining()) {
      return Future.succeededFuture(Optional.empty());
    }
    long timestampMs = requireRowOf(key, batch);
    return hasPrefix(batch)
        .compose(
            isWanted ->
                isWanted
                    ? filter(query, batch, key.offset(), true)
                    : Future.succeededFuture(Optional.<ByteBuffer>empty()))
        .map(
            left ->
                left.map(
                    shown -> new Finding.Match(key.partition(), key.offset(), timestampMs, shown)));
  }

  private Future<Boolean> hasPrefix(ByteBuffer batch) {
    ByteBuffer prefix = decodedPrefix;
    if (prefix == null) {
      return Future.succeededFuture(true);
    }
    return UnparsedSchemaException.onceParsed(
        () -> {
          try (RecordReader record = RecordReader.of(batch, 0, Long.MAX_VALUE)) {
            return record.advance()
                && (DecodedKey.startsWith(Objects.requireNonNull(record.key()), prefix)
                    || DecodedKey.of(record, decoder(true))
                        .filter(key -> key.startsWith(prefix))
                        .isPresent());
          }
        });
  }

  /**
   * Checks that the record is the listed one, which it may not be after a truncation.
   *
   * @return its timestamp
   */
  private static long requireRowOf(KeyMerge.Key listed, ByteBuffer batch) {
    try (RecordReader record = RecordReader.of(batch, 0, Long.MAX_VALUE)) {
      ByteBuffer key = record.advance() && record.value() != null ? record.key() : null;
      if (key == null
          || !exactPart(key).equals(exactPart(ByteBuffer.wrap(listed.bytes().array())))) {
        throw new StreamException(
            ErrorCode.KEY_INDEX_BEHIND, "a record was replaced after its key was listed; retry");
      }
      return record.timestampMs();
    }
  }
}
