package io.millrace.endpoint.session.tail;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.RecordSchemas;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.endpoint.session.feed.Interest;
import io.millrace.filter.Filtered;
import io.millrace.filter.Query;
import io.millrace.model.Isolation;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.keys.KeyRanges;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One stream's place in the tails of its loop: its filter, the work done for that, and its
 * interests in the node's feeds. It announces those before it looks up its start, so that a
 * leader's sieve usually has its keys by then.
 *
 * <p>Threading: its session's.
 */
public final class TailClient {
  public final ClientAccess access;
  final Subscriber stream;
  private final FoldableCursors cursors;
  private final SharedScans scans;
  private SharedFilters.@Nullable Filter filter;
  private boolean isTable;
  private long undecodable;
  private Map<TopicId, OfTopic> topics = Map.of();

  private static final class OfTopic {
    private final Interest interest;

    /** Those of a key reader, from when it first follows a scan. */
    private KeyReaders.@Nullable Topic readers;

    private QueryIndex.@Nullable Member member;

    OfTopic(Interest interest) {
      this.interest = interest;
    }

    void close() {
      if (member != null && readers != null) {
        member.leave();
        readers.release();
      }
      interest.close();
    }
  }

  public TailClient(
      Subscriber stream, FoldableCursors cursors, SharedScans scans, ClientAccess access) {
    this.stream = stream;
    this.cursors = cursors;
    this.scans = scans;
    this.access = access;
  }

  /** Takes over a filter, and withdraws the interests that were announced without it. */
  public void filterBy(SharedFilters.Filter shared, boolean ofTable) {
    close();
    filter = shared;
    isTable = ofTable;
    if (isTable) {
      stream.session().streams().countAtEachSweep();
    }
  }

  SharedFilters.Filter filter() {
    return Objects.requireNonNull(filter);
  }

  /** The interest in a cursor's topic, which is announced if it is new. */
  public Interest interestIn(StreamCursor cursor) {
    return topicOf(cursor).interest;
  }

  private OfTopic topicOf(StreamCursor cursor) {
    TopicId id = cursor.partition().topicId();
    OfTopic known = topics.get(id);
    if (known != null) {
      return known;
    }
    Query query = filter == null ? null : filter.followed;
    KeyRanges keys = filter == null ? null : filter.keys;
    boolean isLiveView = query != null && isTable && !query.testsOnlyKeys();
    Isolation isolation = stream.session().isolation();
    OfTopic added =
        new OfTopic(
            scans.context.feeds().announce(id, cursor.topic(), isolation, query, keys, isLiveView));
    if (topics.isEmpty()) {
      topics = Map.of(id, added); // It takes a fifth of the memory.
    } else {
      topics = topics.size() == 1 ? new HashMap<>(topics) : topics;
      topics.put(id, added);
    }
    stream.session().streams().countAtNextSweep();
    return added;
  }

  /** Lets a shared scan read for a filtered cursor. */
  public void joinScan(StreamCursor cursor) {
    cursor.toTailing();
    cursor.scanAlone(false);
    cursor.onReadSucceeded();
    Isolation isolation = stream.session().isolation();
    OfTopic topic = topicOf(cursor);
    if (readsKeys() && topic.readers == null) {
      topic.readers = scans.keyReaders.acquire(cursor.partition().topicId(), isolation);
      topic.member = topic.readers.index.add(this, false);
    }
    scans.join(this, cursor, isolation);
  }

  /** Notes that an index has an entry with so many terms for its query. */
  void onFiled(int terms) {
    filter().onFiled(terms);
    stream.session().streams().countAtNextSweep();
  }

  /** Whether it is among the {@link KeyReaders}. */
  public boolean readsKeys() {
    return filter != null && filter.keys != null && !isTable;
  }

  /** Whether a scan reads for one of its cursors. */
  boolean follows(SharedScan scan) {
    return cursors.scanOf(scan.key().partition()) == scan;
  }

  /** The cursor that a scan reads for; null if there is none. */
  @Nullable StreamCursor cursorAt(SharedScan scan) {
    return follows(scan) ? cursors.find(scan.key().partition()) : null;
  }

  /** Moves a cursor past records that do not match. */
  public void onSkipped(StreamCursor cursor, long nextOffset, int leaderEpoch) {
    cursor.onServedBy(leaderEpoch);
    stream.delivered(cursor, nextOffset, 0, 0);
  }

  /** Counts what a shared scan has done for the stream. */
  public void onWorked(long undecodableRecords, long nanos) {
    undecodable += undecodableRecords;
    access.quotas().useTime(nanos);
  }

  /** Writes a shared scan's matches; false if the stream must read for itself instead. */
  boolean offer(StreamCursor cursor, SharedRecords records, long undecodableRecords) {
    try {
      boolean isTaken = records.offer(stream, cursor);
      cursor.markBusy(true);
      undecodable += isTaken ? undecodableRecords : 0;
      return isTaken;
    } catch (UnparsedSchemaException e) {
      return false;
    }
  }

  /** The same for the changes of a live view. */
  boolean offerChanges(StreamCursor cursor, Filtered changes, int leaderEpoch) {
    try (SharedRecords records =
        new SharedRecords(scans.loop, changes.slice(), changes.fromOffset(), leaderEpoch, 1)) {
      if (!offer(cursor, records, changes.undecodable())) {
        return false;
      }
    }
    updateRows(cursor, changes, changes.nextOffset());
    return true;
  }

  /** Follows the rows of a live view, and ends the stream if there is no memory for them. */
  public void updateRows(StreamCursor cursor, Filtered delivered, long endOffsetExclusive) {
    if (cursor.rows() == null) {
      return;
    }
    try {
      cursor.rows().onDelivered(delivered, endOffsetExclusive);
    } catch (StreamException e) {
      scans
          .loop
          .services()
          .journal()
          .refusals()
          .onLimit(
              stream.session().identity().principal().name(),
              access.address(),
              "a live view of '%s' was ended: %s".formatted(cursor.topic(), e.getMessage()));
      stream.fail(e);
    }
  }

  /** Whether the client may see the schemas by which a shared scan has decoded. */
  boolean maySee(RecordSchemas.View used) {
    return scans.loop.schemas().view(access).covers(used);
  }

  /** Takes note of all skipped records, and of the work for them in all partitions. */
  public void settleAll() {
    cursors.unfoldMoved();
    cursors.settle();
    for (OfTopic topic : topics.values()) {
      onWorked(0, topic.interest.takeNanos());
      if (topic.member != null) {
        topic.member.settle();
      }
    }
  }

  /** Withdraws the interests in the topics for which the stream has no cursor. */
  public void keepOnly(Collection<StreamCursor> kept) {
    Set<TopicId> read =
        kept.stream().map(cursor -> cursor.partition().topicId()).collect(Collectors.toSet());
    Map<TopicId, OfTopic> before = topics;
    topics = new HashMap<>(before);
    topics.keySet().retainAll(read);
    before.forEach(
        (id, topic) -> {
          if (!read.contains(id)) {
            topic.close();
          }
        });
  }

  public long undecodable() {
    return undecodable;
  }

  /** Counts the heap of its filter again, and returns the number of topics to count. */
  public int countHeap(int partitions) {
    int count = Math.max(1, topics.size());
    if (filter != null) {
      filter.count(readsKeys() ? count : partitions, count);
    }
    return count;
  }

  /** Withdraws all interests, and releases the filter. */
  public void close() {
    keepOnly(List.of());
    if (filter != null) {
      filter.release();
      filter = null;
    }
  }
}
