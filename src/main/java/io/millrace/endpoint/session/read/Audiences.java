package io.millrace.endpoint.session.read;

import io.millrace.filter.FilterIndex;
import io.millrace.filter.Filtered;
import io.millrace.filter.Query;
import io.millrace.filter.RecordFields;
import io.millrace.filter.RowChanges;
import io.millrace.model.SmallSets;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The cursors that one {@link FilteredTailer} reads for, by their queries, and the matches that
 * they have yet to get.
 *
 * <p>Threading: its loop's event loop.
 */
final class Audiences {
  private final FilterIndex<Audience> index = new FilterIndex<>();
  private final Map<Query, Audience> byQuery = new HashMap<>();
  private final Map<Query, Audience> viewsByQuery = new HashMap<>();
  private final Map<StreamCursor, Follower> followers = new LinkedHashMap<>();
  private final ArrayDeque<Audience> matched = new ArrayDeque<>();
  private final List<Audience> ofRecord = new ArrayList<>();
  private final Function<String, List<StreamCursor>> holdersOfRow;

  /** The live views that get a row in this round, and so are not yet among its holders. */
  private final Map<String, Set<Audience>> comingRows = new HashMap<>();

  /**
   * The members of the first matched audience that have not had its matches; empty before the first
   * has.
   */
  private List<Follower> unserved = List.of();

  private int tables;

  /**
   * @param holdersOfRow finds the cursors of live views whose clients have a row
   */
  Audiences(Function<String, List<StreamCursor>> holdersOfRow) {
    this.holdersOfRow = holdersOfRow;
  }

  /** The followers with one query. */
  final class Audience {
    final boolean isOfViews;
    private final Query query;
    private final FilterIndex<Audience>.Entry entry;
    private Set<Follower> members = Set.of();
    private List<RecordFields> matches = List.of();

    /** Of live views: the records among the matches that only may remove a row. */
    private final Set<RecordFields> removals;

    private long unselectable;

    private Audience(Query query, boolean isOfViews) {
      this.isOfViews = isOfViews;
      this.removals = isOfViews ? new HashSet<>() : Set.of();
      this.query = query;
      this.entry = index.add(query, this);
    }

    int size() {
      return members.size();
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

    /** The changes of one live view, from its position on. */
    Filtered changes(StreamCursor cursor, long nextOffset) {
      RowChanges changes = new RowChanges(query, Objects.requireNonNull(cursor.rows).keys());
      long missed = 0;
      try (RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 256)) {
        for (RecordFields record : matches) {
          if (record.offset() >= cursor.position) {
            changes.appendTo(batch, record, !removals.contains(record));
            missed += record.takeMissed() ? 1 : 0;
          }
        }
        return Filtered.of(batch, cursor.position, nextOffset, missed, -1);
      }
    }

    private void note(RecordFields record) {
      if (matches.isEmpty()) {
        matches = new ArrayList<>(2);
        matched.add(this);
      }
      matches.add(record);
    }

    /** Notes a record as a removal, unless it has been noted. */
    private void noteRemoval(RecordFields record) {
      if (matches.isEmpty() || lastMatch() != record.offset()) {
        note(record);
        removals.add(record);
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
    boolean isView = cursor.rows != null;
    Audience audience =
        (isView ? viewsByQuery : byQuery)
            .computeIfAbsent(filter.query(), query -> new Audience(query, isView));
    filter.shared.onFiled(audience.entry.termCount());
    Follower follower = new Follower(filter, cursor, audience);
    audience.members = SmallSets.with(audience.members, follower);
    followers.put(cursor, follower);
    tables += follower.isOfTable ? 1 : 0;
  }

  void remove(StreamCursor cursor) {
    Follower follower = Objects.requireNonNull(followers.remove(cursor));
    tables -= follower.isOfTable ? 1 : 0;
    Audience audience = follower.audience;
    audience.members = SmallSets.without(audience.members, follower);
    if (audience.members.isEmpty()) {
      (audience.isOfViews ? viewsByQuery : byQuery).remove(audience.query);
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
      audience.note(record);
    }
    if (!viewsByQuery.isEmpty()) {
      noteRemovals(record);
    }
  }

  /** Notes a record for the live views that have its row, and whose query it does not match. */
  private void noteRemovals(RecordFields record) {
    String row = record.row();
    if (row == null) {
      return;
    }
    for (StreamCursor holder : holdersOfRow.apply(row)) {
      Follower follower = followers.get(holder);
      if (follower != null) {
        follower.audience.noteRemoval(record);
      }
    }
    comingRows.getOrDefault(row, Set.of()).forEach(audience -> audience.noteRemoval(record));
    for (Audience audience : ofRecord) {
      if (audience.isOfViews) {
        comingRows.computeIfAbsent(row, first -> new HashSet<>(2)).add(audience);
      }
    }
  }

  /**
   * Hands out the matches of the next audience to at most so many of its members; false if none has
   * any.
   */
  boolean handOutNext(int maxMembers, BiConsumer<Audience, List<Follower>> deliver) {
    Audience next = matched.peek();
    if (next == null) {
      return false;
    }
    List<Follower> members = unserved.isEmpty() ? List.copyOf(next.members) : unserved;
    boolean isLast = members.size() <= maxMembers;
    unserved = isLast ? List.of() : members.subList(maxMembers, members.size());
    deliver.accept(next, isLast ? members : members.subList(0, maxMembers));
    if (isLast) {
      matched.remove();
      next.matches = List.of();
      if (next.isOfViews) {
        next.removals.clear();
        comingRows.clear(); // Nothing is matched before all have had their matches.
      }
    }
    return true;
  }

  /** See {@link FilterIndex#steps}. */
  long steps() {
    return index.steps();
  }
}
