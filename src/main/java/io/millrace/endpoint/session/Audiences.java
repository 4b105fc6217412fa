package io.millrace.endpoint.session;

import io.millrace.filter.FilterIndex;
import io.millrace.filter.Filtered;
import io.millrace.filter.Query;
import io.millrace.filter.RecordFields;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The cursors that one {@link FilteredTailer} reads for, by their queries, and the matches that
 * they have yet to get.
 *
 * <p>Threading: its loop's event loop.
 */
final class Audiences {
  private final FilterIndex<Audience> index = new FilterIndex<>();
  private final Map<Query, Audience> byQuery = new HashMap<>();
  private final Map<StreamCursor, Follower> followers = new LinkedHashMap<>();
  private final ArrayDeque<Audience> matched = new ArrayDeque<>();
  private final List<Audience> ofRecord = new ArrayList<>();
  private int tables;

  /** The followers with one query. */
  final class Audience {
    private final Query query;
    private final FilterIndex<Audience>.Entry entry;
    private final Set<Follower> members = new LinkedHashSet<>(2);
    private List<RecordFields> matches = List.of();
    private long unselectable;

    private Audience(Query query) {
      this.query = query;
      this.entry = index.add(query, this);
    }

    List<Follower> members() {
      return List.copyOf(members);
    }

    /** The offset of its last match. */
    long lastMatch() {
      return matches.get(matches.size() - 1).offset();
    }

    /** Its matches within these offsets. */
    RecordSlice matches(long fromOffset, long nextOffset) {
      try (RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 256)) {
        for (RecordFields record : matches) {
          if (record.offset() >= fromOffset) {
            query.appendTo(batch, record);
            unselectable += record.takeMissed() ? 1 : 0;
          }
        }
        return Filtered.of(batch, fromOffset, nextOffset, 0, -1).slice();
      }
    }

    private long undecodable() {
      return entry.undecodable() + unselectable;
    }
  }

  /** A cursor, and what its stream has been told of the work for its query. */
  static final class Follower {
    final StreamFilter filter;
    final StreamCursor cursor;
    private final Audience audience;
    private final boolean isOfTable;
    private long undecodable;
    private long evaluations;

    private Follower(StreamFilter filter, StreamCursor cursor, Audience audience) {
      this.filter = filter;
      this.cursor = cursor;
      this.audience = audience;
      this.isOfTable = cursor.table != null;
      this.undecodable = audience.undecodable();
      this.evaluations = audience.entry.evaluations();
    }

    /** The undecodable records since the last call. */
    long takeUndecodable() {
      long before = undecodable;
      undecodable = audience.undecodable();
      return undecodable - before;
    }

    /** Its share of the evaluations since the last call. */
    double takeEvaluations() {
      long before = evaluations;
      evaluations = audience.entry.evaluations();
      return (double) (evaluations - before) / audience.members.size();
    }
  }

  void add(StreamFilter filter, StreamCursor cursor) {
    Audience audience = byQuery.computeIfAbsent(filter.query(), Audience::new);
    Follower follower = new Follower(filter, cursor, audience);
    audience.members.add(follower);
    followers.put(cursor, follower);
    tables += follower.isOfTable ? 1 : 0;
  }

  void remove(StreamCursor cursor) {
    Follower follower = Objects.requireNonNull(followers.remove(cursor));
    tables -= follower.isOfTable ? 1 : 0;
    Audience audience = follower.audience;
    if (audience.members.remove(follower) && audience.members.isEmpty()) {
      byQuery.remove(audience.query);
      index.remove(audience.entry);
    }
  }

  Follower get(StreamCursor cursor) {
    return Objects.requireNonNull(followers.get(cursor));
  }

  List<Follower> all() {
    return List.copyOf(followers.values());
  }

  int size() {
    return followers.size();
  }

  boolean hasTables() {
    return tables > 0;
  }

  /** Notes a record for those whose query it matches; for nobody if the decoder throws. */
  void match(RecordReader reader, ContentDecoder decoder) {
    ofRecord.clear();
    RecordFields record = index.match(reader, decoder, ofRecord);
    for (Audience audience : ofRecord) {
      if (audience.matches.isEmpty()) {
        audience.matches = new ArrayList<>(2);
        matched.add(audience);
      }
      audience.matches.add(record);
    }
  }

  /** Hands out the matches of the next audience; false if none has any. */
  boolean handOutNext(Consumer<Audience> deliver) {
    Audience next = matched.poll();
    if (next != null) {
      deliver.accept(next);
      next.matches = List.of();
    }
    return next != null;
  }

  /** See {@link FilterIndex#steps}. */
  long steps() {
    return index.steps();
  }
}
