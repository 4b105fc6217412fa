package io.millrace.endpoint.session.handler;

import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.bus.client.MarkerWrites;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.admin.ErasureAdmin;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.cursor.GapCause;
import io.millrace.endpoint.session.search.Finding;
import io.millrace.endpoint.session.search.HistoryRead;
import io.millrace.endpoint.session.search.TimeBounds;
import io.millrace.endpoint.session.search.TopicSearch;
import io.millrace.filter.Query;
import io.millrace.model.ErasureReceipt;
import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.Isolation;
import io.millrace.model.PrefixPreview;
import io.millrace.model.StreamException;
import io.millrace.model.collection.Buffers;
import io.millrace.model.image.TopicImage;
import io.millrace.record.RecordReader;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The erasure of all keys with a prefix, or its preview. It searches the log and not the key index,
 * which does not list a deleted key whose records remain. Each page's keys are erased before the
 * next page is read. That hides their other records, so none is erased twice.
 *
 * <p>A repeated request would search the same records again, so {@code request.timeout.ms} limits
 * each page, and ends the whole search only if its client has left.
 *
 * <p>Threading: its loop's event loop.
 */
public final class PrefixErasure {
  public static final Needs NEEDS = Needs.to(DELETE, TOPIC).and(READ, TOPIC);

  /** A preview counts no more keys than this. */
  private static final int MAX_COUNTED_KEYS = 100_000;

  private static final int MAX_PREFIX_BYTES = 1_024;

  private final SessionLoop loop;
  private final ClientAccess access;
  private final ErasureAdmin admin;
  private final TopicImage topic;
  private final ByteBuffer prefix;
  private final BooleanSupplier isWanted;
  private final long deadlineNanos;
  private long records;
  private boolean hasMetCorruption;

  /**
   * @param isWanted whether its client is still connected
   * @throws StreamException if the request is refused
   */
  public PrefixErasure(
      SessionLoop loop,
      ClientAccess access,
      String name,
      ByteBuffer prefix,
      BooleanSupplier isWanted) {
    this.loop = loop;
    this.access = access;
    this.admin = new ErasureAdmin(loop.admin(), access);
    this.topic = admin.erasable(name, true);
    this.prefix = Buffers.copy(prefix);
    this.isWanted = isWanted;
    this.deadlineNanos = loop.requestDeadline();
    access.require(READ, TOPIC, name);
    loop.image().require(Feature.PREFIX_ERASURE, "erase by prefix");
    if (!prefix.hasRemaining() || prefix.remaining() > MAX_PREFIX_BYTES) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the prefix has %s bytes, expected 1 to %s; to erase every key, delete the topic"
              .formatted(prefix.remaining(), MAX_PREFIX_BYTES));
    }
  }

  /** Counts the keys and records that {@link #erase} would erase now. */
  public Future<PrefixPreview> preview() {
    Set<Long> seen = new HashSet<>();
    return requirePlainKeys()
        .compose(
            _ ->
                search(
                    found -> {
                      found.stream()
                          .takeWhile(_ -> seen.size() < MAX_COUNTED_KEYS)
                          .forEach(key -> seen.add(fingerprint(key)));
                      return Future.succeededFuture();
                    }))
        .map(_ -> new PrefixPreview(seen.size(), records));
  }

  private static long fingerprint(ByteBuffer key) {
    return UUID.nameUUIDFromBytes(Buffers.toArray(key)).getLeastSignificantBits();
  }

  /** Erases the keys; completes when that is committed in all partitions. */
  public Future<ErasureReceipt> erase() {
    return requirePlainKeys().compose(_ -> admin.erasePrefix(topic, prefix, this::eraseAll));
  }

  /** A permission that is revoked meanwhile, or a new protection, stops it at the next page. */
  private Future<Void> eraseAll(MarkerWrites writes) {
    return search(
        keys -> {
          admin.erasable(topic.name().value(), true);
          writes.extendTo(loop.requestDeadline());
          return writes.eraseKeys(keys);
        });
  }

  /** Stored bytes would not match a prefix of the decoded key, and nothing would be erased. */
  private Future<?> requirePlainKeys() {
    return loop.readSchemas()
        .map(
            _ -> {
              if (loop.schemas().hasKeySchema(topic.name())) {
                throw new StreamException(
                    ErrorCode.INVALID_REQUEST,
                    "the keys of '%s' have a schema, so a prefix cannot match them; erase each key"
                        .formatted(topic.name()));
              }
              return false;
            });
  }

  /** Passes on the keys of each page, newest first, so that later records do not prolong it. */
  private Future<Void> search(Function<Set<ByteBuffer>, Future<?>> onKeys) {
    Promise<Void> done = Promise.promise();
    readPage(null, onKeys, done);
    return done.future();
  }

  private void readPage(
      @Nullable String cursor, Function<Set<ByteBuffer>, Future<?>> onKeys, Promise<Void> done) {
    HistoryRead.Options options =
        new HistoryRead.Options(
            true,
            cursor,
            new TimeBounds(null, null),
            TopicSearch.MAX_LIMIT,
            Isolation.UNCOMMITTED,
            0);
    Future.succeededFuture()
        .compose(
            _ ->
                new HistoryRead(loop, access, topic, options)
                    .read(Query.EVERYTHING.withStoredPrefix(prefix)))
        .compose(page -> onKeys.apply(keysOf(page)).map(page))
        .onComplete(
            page -> {
              boolean mayGoOn = isWanted.getAsBoolean() || loop.nowNanos() - deadlineNanos < 0;
              if (page.hasMore() && mayGoOn) {
                readPage(page.next(), onKeys, done);
              } else if (page.hasMore()) {
                done.fail(
                    new StreamException(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "the client has left during the search for the keys; give it a longer timeout"));
              } else if (hasMetCorruption) {
                done.fail(
                    new StreamException(
                        ErrorCode.CORRUPT_MESSAGE,
                        "a corrupt batch may have further keys with the prefix; see 'millrace why'"));
              } else {
                done.complete();
              }
            },
            done::fail);
  }

  private Set<ByteBuffer> keysOf(HistoryRead.Page page) {
    hasMetCorruption |= page.gaps().stream().anyMatch(gap -> gap.cause() == GapCause.DAMAGED);
    records += page.records().size();
    Set<ByteBuffer> found = new HashSet<>();
    for (Finding.Match match : page.records()) {
      try (RecordReader record = match.read()) {
        found.add(Buffers.copy(Objects.requireNonNull(record.key())));
      }
    }
    return found;
  }
}
