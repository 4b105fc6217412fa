package io.millrace.endpoint.session.read;

import io.millrace.filter.FilterIndex;
import io.millrace.filter.RecordFields;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.record.RecordReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The cursors that one {@link SharedScan} reads for. The queries of key readers are in their
 * topic's index, and all others in the scan's own. Cursors that are {@link FoldedCursors folded}
 * are only counted.
 *
 * <p>Threading: its loop's event loop.
 */
final class ScanFollowers implements FilterIndex.Verdicts<QueryIndex.Audience> {
  /** A larger audience is evaluated without a look at whether one of its streams follows. */
  private static final int MAX_CHECKED_MEMBERS = 4;

  final RoundMatches matches = new RoundMatches(this::holdersOf);

  private final SharedScan scan;
  private final LiveViews liveViews;
  private final QueryIndex own = new QueryIndex(false);
  private final QueryIndex ofTopic;
  private final List<QueryIndex.Audience> matched = new ArrayList<>();
  private final List<QueryIndex.Audience> undecodable = new ArrayList<>();
  private final List<QueryIndex.Audience> ownMatched = new ArrayList<>();
  private final FilterIndex.Verdicts<QueryIndex.Audience> ownVerdicts =
      (audience, isMatch, isUndecodable) -> {
        if (isMatch) {
          ownMatched.add(audience);
        }
      };
  private Map<StreamCursor, Follower> followers = new LinkedHashMap<>(2);
  private int keyReaders;
  private int folded;
  private int tables;

  /**
   * A cursor.
   *
   * @param member its place in the scan's own index; null for a key reader
   */
  record Follower(
      StreamFilter filter,
      StreamCursor cursor,
      QueryIndex.@Nullable Member member,
      boolean isOfTable) {}

  ScanFollowers(SharedScan scan, LiveViews liveViews, QueryIndex ofTopic) {
    this.scan = scan;
    this.liveViews = liveViews;
    this.ofTopic = ofTopic;
  }

  void add(StreamFilter filter, StreamCursor cursor) {
    QueryIndex.Member member = filter.readsKeys() ? null : own.add(filter, cursor.rows != null);
    followers.put(cursor, new Follower(filter, cursor, member, cursor.table != null));
    keyReaders += member == null ? 1 : 0;
    tables += cursor.table == null ? 0 : 1;
  }

  void remove(StreamCursor cursor) {
    Follower follower = Objects.requireNonNull(followers.remove(cursor));
    tables -= follower.isOfTable() ? 1 : 0;
    if (follower.member() == null) {
      keyReaders--;
    } else {
      follower.member().leave();
    }
  }

  void fold(StreamCursor cursor) {
    followers.remove(cursor);
    folded++;
    if (followers.isEmpty()) {
      followers = new LinkedHashMap<>(2); // A hash map never shrinks.
    }
  }

  void unfold(StreamFilter filter, StreamCursor cursor) {
    followers.put(cursor, new Follower(filter, cursor, null, false));
    folded--;
  }

  Follower get(StreamCursor cursor) {
    return Objects.requireNonNull(followers.get(cursor));
  }

  /** All followers, each with a cursor from now on. */
  List<Follower> all() {
    if (folded > 0) {
      for (QueryIndex.Member member : ofTopic.members()) {
        var unused = member.filter.cursorAt(scan);
      }
    }
    return List.copyOf(followers.values());
  }

  int size() {
    return followers.size() + folded;
  }

  boolean hasTables() {
    return tables > 0;
  }

  private List<QueryIndex.Audience> holdersOf(String row) {
    List<QueryIndex.Audience> audiences = new ArrayList<>();
    for (StreamCursor holder : liveViews.holdersOf(scan.key().partition(), row)) {
      Follower follower = followers.get(holder);
      if (follower != null && follower.member() != null) {
        audiences.add(follower.member().audience);
      }
    }
    return audiences;
  }

  /** Notes a record for those whose query it matches; for nobody if the decoder throws. */
  void match(RecordReader reader, ContentDecoder decoder) {
    matched.clear();
    undecodable.clear();
    RecordFields forKeys = keyReaders == 0 ? null : ofTopic.match(reader, decoder, this);
    if (!own.isEmpty()) {
      ownMatched.clear();
      RecordFields record = own.match(reader, decoder, ownVerdicts);
      ownMatched.forEach(audience -> matches.add(audience, record));
      if (own.hasViews()) {
        matches.addRemovals(record, ownMatched);
      }
    }
    if (forKeys != null) {
      matched.forEach(audience -> matches.add(audience, forKeys));
      undecodable.forEach(matches::addUndecodable);
    }
  }

  @Override
  public boolean isWanted(QueryIndex.Audience audience) {
    if (audience.members().size() > MAX_CHECKED_MEMBERS) {
      return true;
    }
    for (QueryIndex.Member member : audience.members()) {
      if (member.filter.follows(scan)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void onEvaluated(QueryIndex.Audience audience, boolean isMatch, boolean isUndecodable) {
    if (isMatch) {
      matched.add(audience);
    }
    if (isUndecodable) {
      undecodable.add(audience);
    }
  }

  /** Runs a round's matching, and divides its time between the indexes by their steps. */
  void timed(LongSupplier nowNanos, Runnable matching) {
    long beganNanos = nowNanos.getAsLong();
    long ownSteps = own.steps();
    long topicSteps = ofTopic.steps();
    try {
      matching.run();
    } finally {
      long nanos = nowNanos.getAsLong() - beganNanos;
      ownSteps = own.steps() - ownSteps;
      long ownNanos = nanos * ownSteps / Math.max(1, ownSteps + ofTopic.steps() - topicSteps);
      own.onWorked(ownNanos);
      ofTopic.onWorked(nanos - ownNanos);
    }
  }
}
