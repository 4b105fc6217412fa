package io.millrace.endpoint.session.search;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.cursor.GapCause;
import io.millrace.endpoint.session.cursor.LeaderChange;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.model.quota.QuotaKey;
import io.millrace.protocol.stream.ResumeToken;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The read of one page of a key's history. It keeps the order of each partition, and merges the
 * partitions by the boundaries of splits, and then by timestamp. A record enters the page only when
 * the next match of every partition is known, so the order does not depend on where pages end. A
 * long scan ends the page early.
 *
 * <p>A cursor is a {@link ResumeToken}. It lies between two records, and serves both directions.
 * Its leader epochs show whether records before it were truncated (KIP-320).
 *
 * <p>Threading: its loop's event loop.
 */
public final class HistoryRead extends TopicSearch {

  private static final int MAX_HELD_BYTES = 2 * MAX_PAGE_BYTES;

  private final Options options;
  private final long deadlineNanos;
  private final Map<PartitionId, ResumeToken.Position> cursor = new HashMap<>();
  private final List<SearchedPartition> partitions = new ArrayList<>();
  private final List<List<TopicSplits.Boundary>> ancestors = new ArrayList<>();

  /** The timestamp of the next match, in partitions that have released it for lack of memory. */
  private final Map<SearchedPartition, Long> released = new HashMap<>();

  private final List<Finding.Match> records = new ArrayList<>();
  private final List<Finding.Missing> gaps = new ArrayList<>();
  private final Promise<Page> page = Promise.promise();
  private List<ResumeToken.Position> start = List.of();
  private List<OffsetResult> ends = List.of();

  /** The offsets below which all records are older than the time bounds. */
  private Map<PartitionId, Long> firstOffsets = Map.of();

  /**
   * The page that a client asks for.
   *
   * @param cursor null to begin at the newest or the oldest record
   * @param timeoutMs 0 for the default
   */
  public record Options(
      boolean isBackward,
      @Nullable String cursor,
      TimeBounds times,
      int limit,
      Isolation isolation,
      int timeoutMs) {}

  /**
   * The records between two cursors, in the direction of the read.
   *
   * @param hasMore false only if all partitions were searched to their end
   */
  public record Page(
      List<Finding.Match> records,
      List<Finding.Missing> gaps,
      String previous,
      String next,
      boolean hasMore) {}

  /**
   * @param access of a client that may read the topic, {@link ClientAccess#filteringKeys}
   * @throws StreamException INVALID_REQUEST, INVALID_RESUME_TOKEN or QUOTA_EXCEEDED
   */
  public HistoryRead(SessionLoop loop, ClientAccess access, TopicImage topic, Options options) {
    super(loop, access, topic);
    this.options = options;
    this.deadlineNanos = Request.deadline(loop, options.timeoutMs());
    requireLimit(options.limit());
    if (options.cursor() != null) {
      parseCursor(options.cursor());
    }
    access.quotas().require(QuotaKey.CONSUMER_BYTE_RATE);
  }

  private void parseCursor(String text) {
    ResumeToken token;
    try {
      token = ResumeToken.parse(text);
    } catch (StreamException e) {
      throw new StreamException(
          e.code(),
          "the cursor cannot be read; pass a page's next or previous, or a subscription's start cursor, unchanged",
          e);
    }
    for (ResumeToken.Position position : token.positions()) {
      if (position.partition().topicId().equals(topic.id())) {
        cursor.put(position.partition(), position);
      }
    }
    if (cursor.isEmpty() || !token.clusterId().equals(loop.image().clusterId())) {
      throw new StreamException(
          ErrorCode.INVALID_RESUME_TOKEN,
          "the cursor is from another topic or cluster, or '%s' was deleted and created again; begin without a cursor"
              .formatted(topic.name()));
    } else if (!cursor.keySet().stream().allMatch(id -> topic.hasPartition(id.partition()))) {
      throw new StreamException(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          "the cursor has a partition of '%s' that this node does not know yet; retry"
              .formatted(topic.name()));
    }
  }

  /**
   * Reads the page; called once.
   *
   * @param ofKey see {@link Query#withStoredKeys}; the client's ticket is added here
   */
  public Future<Page> read(Query ofKey) {
    Query query =
        options
            .times()
            .narrow(ofKey)
            .within(access.identity().scopeFor(topic.name().value()))
            .readingAs(schemaVersion);
    isSelection = query.selects();
    MatchSearch search = new MatchSearch(loop, access, query, options.isolation(), deadlineNanos);
    boolean reachesEnd = !options.isBackward() || cursor.isEmpty();
    Future<List<OffsetResult>> visibleEnds =
        reachesEnd && options.isolation() == Isolation.COMMITTED
            ? new HiddenWrites(loop, access, topic, query, deadlineNanos, this::visibleEnd).await()
            : search.ends(topic);
    return visibleEnds
        .compose(
            found -> {
              ends = found;
              Long fromMs = options.times().fromMs();
              return fromMs == null
                  ? Future.succeededFuture(Map.<PartitionId, Long>of())
                  : search.firstOffsets(topic, fromMs);
            })
        .compose(
            found -> {
              firstOffsets = found;
              return search.commonEnds(
                  cursor.values().stream().filter(this::isOfOtherLeader).toList());
            })
        .compose(commonEnds -> readPage(() -> begin(search, commonEnds)));
  }

  /** Cursors of earlier releases have no epochs. */
  private boolean isOfOtherLeader(ResumeToken.Position position) {
    return LeaderChange.isOther(position.leaderEpoch(), leaderEpoch(position.partition()));
  }

  /**
   * The epoch from before the first read, so that the next page notices a truncation during this
   * one.
   */
  private int leaderEpoch(PartitionId id) {
    return ends.get(id.partition()).leaderEpoch();
  }

  private Future<Page> begin(MatchSearch search, Map<PartitionId, Long> commonEnds) {
    for (int i = 0; i < ends.size(); i++) {
      PartitionId id = topic.partitionId(i);
      ancestors.add(topic.splits().ancestorsOf(i));
      partitions.add(open(id, ends.get(i), commonEnds.getOrDefault(id, Long.MAX_VALUE)));
    }
    start = positions();
    proceed(search);
    return page.future();
  }

  private SearchedPartition open(PartitionId id, OffsetResult end, long commonEndOffset) {
    boolean isBackward = options.isBackward();
    ResumeToken.Position saved = cursor.get(id);
    long endOffset = visibleEnd(ends, id.partition());
    // A partition that the cursor lacks was added later, so all its records come after the cursor.
    long position =
        cursor.isEmpty() && isBackward
            ? endOffset
            : saved == null ? end.logStartOffset() : saved.nextOffset();
    if (LeaderChange.hasTruncated(position, commonEndOffset)) {
      gaps.add(new Finding.Missing(id.partition(), position, commonEndOffset, GapCause.TRUNCATION));
      position = commonEndOffset;
    }
    // A transaction whose marker a power loss took is open again until its coordinator repeats it.
    if (position > (isBackward ? end.offset() : end.highWatermark())) {
      throw new StreamException(
          ErrorCode.OFFSET_OUT_OF_RANGE,
          "the cursor is at offset %s of partition %s, which ends at %s; begin without a cursor"
              .formatted(position, id.partition(), end.offset()));
    }
    SearchedPartition partition =
        new SearchedPartition(
            id,
            topic.name(),
            isBackward ? 0 : position,
            isBackward ? position : endOffset,
            isBackward,
            MAX_PAGE_BYTES);
    partition.onLogStart(end.logStartOffset());
    partition.skipBelow(firstOffsets.getOrDefault(id, 0L));
    return partition;
  }

  /**
   * The offset at which the read of a partition ends. That is its start if an open transaction
   * hides records of an ancestor, which precede all of its own.
   */
  private long visibleEnd(List<OffsetResult> all, int partition) {
    boolean awaitsAncestor =
        topic.splits().ancestorsOf(partition).stream()
            .anyMatch(boundary -> boundary.isHiddenAt(all.get(boundary.partition())));
    return awaitsAncestor ? all.get(partition).logStartOffset() : all.get(partition).offset();
  }

  private void proceed(MatchSearch search) {
    List<SearchedPartition> unknown = merge();
    boolean isSpent =
        search.readMs() >= MAX_READ_MS || access.quotas().isExceeded(QuotaKey.CONSUMER_BYTE_RATE);
    if (unknown.isEmpty() || (isSpent && hasAdvanced(unknown))) {
      boolean hasMore = !partitions.stream().allMatch(SearchedPartition::isExhausted);
      page.complete(new Page(records, gaps, toCursor(start), toCursor(positions()), hasMore));
      return;
    }
    releaseSurplus();
    // One more than the page takes shows whether it is the last.
    unknown.forEach(partition -> partition.wanted = options.limit() - records.size() + 1L);
    search.read(unknown).onComplete(read -> proceed(search), page::fail);
  }

  /** Whether the next page would get further than this one, however small its budget is. */
  private boolean hasAdvanced(List<SearchedPartition> unknown) {
    return sizeBytes > 0
        || unknown.stream()
            .anyMatch(each -> each.position() != start.get(each.id.partition()).nextOffset());
  }

  /** Fills the page; returns the partitions to read before it can go on, or none if it is done. */
  private List<SearchedPartition> merge() {
    released.keySet().removeIf(partition -> !partition.needsRead());
    List<SearchedPartition> open = new ArrayList<>(partitions);
    List<SearchedPartition> unknown =
        partitions.stream()
            .filter(each -> each.needsRead() && !released.containsKey(each))
            .toList();
    while (unknown.isEmpty()) {
      open.removeIf(SearchedPartition::isExhausted);
      if (open.isEmpty() || records.size() == options.limit()) {
        break;
      }
      SearchedPartition first =
          options.isBackward()
              ? Collections.max(eligible(open), this::compare)
              : Collections.min(eligible(open), this::compare);
      Finding next = first.peek();
      if (next != null && sizeBytes > 0 && sizeBytes + next.sizeBytes() > MAX_PAGE_BYTES) {
        break;
      }
      if (next != null) {
        add(first.take());
      }
      unknown = first.needsRead() ? List.of(first) : List.of();
    }
    return unknown;
  }

  /**
   * The partitions that may come next. A child's records follow those before its ancestors'
   * boundaries.
   */
  private List<SearchedPartition> eligible(List<SearchedPartition> open) {
    if (topic.splits().isEmpty()) {
      return open;
    }
    BitSet waiting = new BitSet();
    for (SearchedPartition child : open) {
      for (TopicSplits.Boundary boundary : ancestors.get(child.id.partition())) {
        SearchedPartition ancestor = partitions.get(boundary.partition());
        long nextOffset = ancestor.position() - (options.isBackward() ? 1 : 0);
        if (!ancestor.isExhausted() && nextOffset < boundary.offset()) {
          waiting.set((options.isBackward() ? ancestor : child).id.partition());
        }
      }
    }
    return open.stream().filter(each -> !waiting.get(each.id.partition())).toList();
  }

  private int compare(SearchedPartition one, SearchedPartition other) {
    int byTime = Long.compare(nextTimestampMs(one), nextTimestampMs(other));
    return byTime != 0 ? byTime : Integer.compare(one.id.partition(), other.id.partition());
  }

  /** A gap has no time, and comes first. */
  private long nextTimestampMs(SearchedPartition partition) {
    return partition.peek() instanceof Finding.Match match
        ? match.timestampMs()
        : released.getOrDefault(partition, options.isBackward() ? Long.MAX_VALUE : Long.MIN_VALUE);
  }

  private void add(Finding finding) {
    sizeBytes += finding.sizeBytes();
    if (finding instanceof Finding.Match match) {
      records.add(match);
    } else {
      gaps.add((Finding.Missing) finding);
    }
  }

  /** Bounds the memory for a key that is in many partitions. */
  private void releaseSurplus() {
    long heldBytes = 0;
    for (SearchedPartition partition : partitions) {
      if (heldBytes > MAX_HELD_BYTES && partition.peek() != null) {
        released.put(partition, nextTimestampMs(partition));
        partition.rewind();
      }
      heldBytes += partition.heldBytes();
    }
  }

  private List<ResumeToken.Position> positions() {
    return partitions.stream()
        .map(each -> new ResumeToken.Position(each.id, each.position(), leaderEpoch(each.id)))
        .toList();
  }

  private String toCursor(List<ResumeToken.Position> positions) {
    return new ResumeToken(loop.image().clusterId(), positions).toText();
  }
}
