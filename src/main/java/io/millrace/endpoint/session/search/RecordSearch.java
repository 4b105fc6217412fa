package io.millrace.endpoint.session.search;

import io.millrace.bus.request.OffsetsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.cursor.GapCause;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.quota.QuotaKey;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.record.RecordReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;

/**
 * One page of a search for records in all partitions of a topic, by time. It continues in the
 * partitions that are behind the others, until it has enough hits, or its time or bytes are used
 * up. Unlike a {@link HistoryRead}, it passes a partition that cannot be read, and names it.
 *
 * <p>Invariant: a page that is not the last has a hit, or moves a position.
 *
 * <p>Threading: its loop's event loop.
 */
public final class RecordSearch {
  private static final long MAX_SCANNED_BYTES = 64L << 20;
  private static final int MAX_HITS_BYTES = 2 << 20;
  private static final int PARALLEL_READS = 8;
  private static final Comparator<Hit> BY_ORDER =
      Comparator.comparingLong(Hit::order).thenComparingInt(hit -> hit.excerpt().partition());

  private final SessionLoop loop;
  private final ClientAccess access;
  private final SearchQuery query;
  private final BooleanSupplier isWanted;
  private final long deadlineNanos;
  private final MatchSearch search;
  private final List<Part> parts = new ArrayList<>();
  private final Promise<Buffer> page = Promise.promise();

  /** The first hits of all partitions, in order. */
  private final List<Hit> hits = new ArrayList<>();

  private long hitsBytes;
  private int reading;
  private long scannedRecords;

  /**
   * A record that was found.
   *
   * @param order see {@link SearchQuery#order}; it never falls within a partition
   */
  private record Hit(Part part, long order, Finding.Match excerpt) {}

  /** The progress of the page in one partition. */
  private static final class Part {
    final SearchedPartition searched;
    final long startPosition;
    final int leaderEpoch;

    /** The order up to which all its hits are known, and have room in the page. */
    long reached = Long.MIN_VALUE;

    /** The position before its first hit that is left to the next page; -1 without one. */
    long leftPosition = -1;

    boolean isReading;
    boolean isBroken;

    /** Why some of its records are missing; empty if none are. */
    String problem = "";

    Part(SearchedPartition searched, int leaderEpoch) {
      this.searched = searched;
      this.startPosition = searched.position();
      this.leaderEpoch = leaderEpoch;
    }

    boolean hasMore() {
      return leftPosition >= 0 || (!isBroken && searched.needsRead());
    }

    long position() {
      return leftPosition >= 0 ? leftPosition : searched.position();
    }

    void onBroken(String why) {
      isBroken = true;
      problem = why;
    }
  }

  private RecordSearch(
      SessionLoop loop, ClientAccess access, SearchQuery query, BooleanSupplier isWanted) {
    this.loop = loop;
    this.access = access;
    this.query = query;
    this.isWanted = isWanted;
    this.deadlineNanos = loop.inMs(TopicSearch.MAX_READ_MS);
    // No read is repeated, or the partitions that fail could take the time of all others.
    this.search =
        new MatchSearch(loop, access, query.filter(), Isolation.COMMITTED, loop.nowNanos());
  }

  /**
   * Searches for the next page when the loop has room for one, and returns it as JSON.
   *
   * @param isWanted whether somebody still waits for it
   */
  public static Future<Buffer> page(
      SessionLoop loop, ClientAccess access, SearchQuery query, BooleanSupplier isWanted) {
    return loop.scans()
        .historyPages()
        .run(() -> new RecordSearch(loop, access, query, isWanted).run());
  }

  private Future<Buffer> run() {
    Isolation isolation = Isolation.COMMITTED;
    List<OffsetsRequest.Entry> ends = new ArrayList<>();
    List<OffsetsRequest.Entry> starts = new ArrayList<>();
    List<OffsetsRequest.Entry> commonEnds = new ArrayList<>();
    for (PartitionId id : query.partitions()) {
      int epoch = savedEpoch(id);
      commonEnds.add(
          new OffsetsRequest.Entry(
              id, epoch < 0 ? OffsetsRequest.LATEST : OffsetsRequest.END_OF_EPOCH, epoch));
      ends.add(new OffsetsRequest.Entry(id, OffsetsRequest.LATEST, -1, isolation));
      starts.add(new OffsetsRequest.Entry(id, query.fromTimestampMs(), -1, isolation));
    }
    Future<OffsetsReply> end = offsets(ends);
    Future<OffsetsReply> start = offsets(starts);
    Future<OffsetsReply> commonEnd = query.positions().isEmpty() ? end : offsets(commonEnds);
    // The schemas are read once the ends are known, so that no record names a newer one.
    return Future.all(end, start, commonEnd)
        .compose(
            known -> query.filter().isEverything() ? Future.succeededFuture() : loop.readSchemas())
        .compose(
            known -> {
              for (int i = 0; i < ends.size(); i++) {
                parts.add(
                    open(
                        query.partitions().get(i),
                        start.result().results().get(i),
                        end.result().results().get(i),
                        commonEnd.result().results().get(i)));
              }
              proceed();
              return page.future();
            });
  }

  private int savedEpoch(PartitionId id) {
    ResumeToken.Position saved = query.positions().get(id);
    return saved == null ? -1 : saved.leaderEpoch();
  }

  /** Half of the time is for partitions without a leader, so that the others are searched. */
  private Future<OffsetsReply> offsets(List<OffsetsRequest.Entry> entries) {
    return loop.clients().offsets(entries, loop.inMs(TopicSearch.MAX_READ_MS / 2));
  }

  private Part open(PartitionId id, OffsetResult start, OffsetResult end, OffsetResult commonEnd) {
    ResumeToken.Position saved = query.positions().get(id);
    long position = saved == null ? -1 : saved.nextOffset();
    for (OffsetResult each : List.of(start, end, commonEnd)) {
      if (each.error() != ErrorCode.NONE) {
        Part broken = new Part(range(id, position, position), savedEpoch(id));
        broken.onBroken(each.reason().isEmpty() ? each.error().sentence() : each.reason());
        return broken;
      }
    }
    long kept = Math.min(position, commonEnd.offset());
    long first = start.offset() < 0 ? end.offset() : Math.max(start.offset(), query.fromOffset());
    Part part =
        new Part(
            query.isBackward() && position >= 0
                ? range(id, first, Math.min(kept, end.offset()))
                : range(id, Math.max(kept, first), end.offset()),
            end.leaderEpoch());
    if (kept < position) {
      part.problem =
          "the log was truncated; the search went back from offset %s to %s"
              .formatted(position, kept);
    }
    return part;
  }

  private SearchedPartition range(PartitionId id, long fromOffset, long endOffset) {
    SearchedPartition searched =
        new SearchedPartition(
            id, query.topic().name(), fromOffset, endOffset, query.isBackward(), MAX_HITS_BYTES);
    searched.wanted = query.limit();
    if (query.findsAll()) {
      searched.expectAllToMatch();
    }
    return searched;
  }

  private void proceed() {
    while (reading < PARALLEL_READS && !isOver()) {
      long bound = boundOfHits();
      Part next =
          parts.stream()
              .filter(each -> each.hasMore() && !each.isReading && each.reached < bound)
              .min(Comparator.comparingLong(each -> each.reached))
              .orElse(null);
      if (next == null) {
        break;
      }
      read(next);
    }
    if (reading == 0 && !page.future().isComplete()) {
      page.complete(json());
    }
  }

  /** Going backward, the first reads may all be wrong guesses, which the next page would repeat. */
  private boolean isOver() {
    boolean isSpent =
        loop.nowNanos() - deadlineNanos >= 0
            || parts.stream().mapToLong(each -> each.searched.scannedBytes).sum()
                >= MAX_SCANNED_BYTES
            || access.quotas().isExceeded(QuotaKey.CONSUMER_BYTE_RATE);
    return page.future().isComplete()
        || !isWanted.getAsBoolean()
        || (isSpent && parts.stream().anyMatch(each -> each.position() != each.startPosition));
  }

  /** The order from which the page has no room for another hit. */
  private long boundOfHits() {
    long bound = hits.size() == query.limit() ? lastHit().order() : Long.MAX_VALUE;
    for (Part each : parts) {
      bound = each.leftPosition >= 0 ? Math.min(bound, each.reached) : bound;
    }
    return bound;
  }

  private void read(Part part) {
    ContentDecoder decoder =
        query.decodesSchemas()
            ? loop.schemas()
                .viewForWorker(access)
                .of(query.topic().name())
                .as(query.schemaVersion())
            : null;
    Excerpts excerpts = new Excerpts(query, part.searched.id.partition(), decoder);
    part.searched.excerpts = excerpts;
    part.isReading = true;
    reading++;
    search
        .read(List.of(part.searched))
        .transform(
            read -> {
              part.isReading = false;
              reading--;
              if (read.failed()) {
                part.onBroken(String.valueOf(read.cause().getMessage()));
              } else {
                takeFindings(part, excerpts);
              }
              proceed();
              return Future.succeededFuture();
            })
        .onFailure(page::tryFail);
  }

  private void takeFindings(Part part, Excerpts excerpts) {
    // The other hits may have pushed some of its own out of the page during the read.
    boolean isLeft = part.leftPosition >= 0;
    while (!isLeft && part.searched.peek() != null) {
      Finding next = part.searched.take();
      if (next instanceof Finding.Match match) {
        part.reached = Math.max(part.reached, query.order(match.timestampMs()));
        hits.add(new Hit(part, part.reached, match));
        hitsBytes += match.sizeBytes();
      } else if (next instanceof Finding.Missing gap && gap.cause() == GapCause.DAMAGED) {
        part.problem =
            "the records from offset %s to %s cannot be read: they are corrupt, or too large"
                .formatted(gap.offset(), gap.nextOffset() - 1);
      }
    }
    part.searched.rewind();
    if (!isLeft && !part.searched.isShortened) {
      part.reached = Math.max(part.reached, excerpts.furthest());
    }
    scannedRecords += excerpts.records();
    hits.sort(BY_ORDER);
    while (hits.size() > query.limit() || (hits.size() > 1 && hitsBytes > MAX_HITS_BYTES)) {
      leaveLastHit();
    }
  }

  private Hit lastHit() {
    return hits.get(hits.size() - 1);
  }

  /** Leaves a hit to the next page, with all that follows it in its partition. */
  private void leaveLastHit() {
    Hit last = hits.remove(hits.size() - 1);
    hitsBytes -= last.excerpt().sizeBytes();
    last.part().reached = last.order();
    last.part().leftPosition =
        query.isBackward() ? last.excerpt().nextOffset() : last.excerpt().offset();
  }

  private Buffer json() {
    long reached =
        parts.stream()
            .filter(Part::hasMore)
            .mapToLong(each -> each.reached)
            .min()
            .orElse(Long.MAX_VALUE);
    // Unless one hit is known to be the next, all are returned, so that the search advances.
    while (!hits.isEmpty() && hits.get(0).order() <= reached && lastHit().order() > reached) {
      leaveLastHit();
    }
    ByteBuf json = Unpooled.buffer();
    ByteBufUtil.writeAscii(json, "{\"records\":[");
    for (int i = 0; i < hits.size(); i++) {
      try (RecordReader excerpt = hits.get(i).excerpt().read()) {
        ByteBufUtil.writeAscii(json, i == 0 ? "" : ",");
        json.writeBytes(Objects.requireNonNull(excerpt.value()));
      }
    }
    ByteBufUtil.writeAscii(json, "],");
    ByteBufUtil.writeUtf8(json, progress(reached).encode().substring(1));
    return BufferInternal.buffer(json);
  }

  private JsonObject progress(long reached) {
    JsonArray missing = new JsonArray();
    for (Part each : parts) {
      if (!each.problem.isEmpty()) {
        missing.add(
            JsonObject.of("partition", each.searched.id.partition(), "message", each.problem));
      }
    }
    return new JsonObject()
        .put("scannedRecords", Long.toString(scannedRecords))
        .put("reachedMs", Long.toString(reachedMs(reached)))
        .put("next", cursor(Part::position))
        .put("previous", cursor(each -> each.startPosition))
        .put("done", parts.stream().noneMatch(Part::hasMore))
        .put("missing", missing);
  }

  /** A position lies between two records, so a search can continue from it in either direction. */
  private String cursor(ToLongFunction<Part> position) {
    List<ResumeToken.Position> positions =
        parts.stream()
            .filter(each -> position.applyAsLong(each) >= 0)
            .map(
                each ->
                    new ResumeToken.Position(
                        each.searched.id, position.applyAsLong(each), each.leaderEpoch))
            .toList();
    return new ResumeToken(loop.image().clusterId(), positions).toText();
  }

  /** The time up to which all records were searched; -1 before the first one. */
  private long reachedMs(long reached) {
    long order =
        reached < Long.MAX_VALUE
            ? reached
            : parts.stream().mapToLong(each -> each.reached).max().orElse(reached);
    return order == Long.MIN_VALUE ? -1 : query.order(order);
  }
}
