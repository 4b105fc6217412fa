package io.millrace.endpoint.session.tail;

import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.filter.Filtered;
import io.millrace.filter.RecordFields;
import io.millrace.filter.RowChanges;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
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
 * The records that a {@link SharedScan} has matched in one round, until their audiences have got
 * them.
 *
 * <p>Threading: its loop's event loop.
 */
final class RoundMatches {
  private final Map<QueryIndex.Audience, Matches> byAudience = new LinkedHashMap<>(2);
  private final Function<String, List<QueryIndex.Audience>> holdersOfRow;

  /** The live views that get a row in this round, and so are not yet among its holders. */
  private final Map<String, Set<QueryIndex.Audience>> comingRows = new HashMap<>(2);

  /**
   * The members of the first audience that have not had its matches; empty before the first has.
   */
  private List<QueryIndex.Member> unserved = List.of();

  /**
   * @param holdersOfRow finds the live views whose clients have a row
   */
  RoundMatches(Function<String, List<QueryIndex.Audience>> holdersOfRow) {
    this.holdersOfRow = holdersOfRow;
  }

  /** The records of one audience. */
  static final class Matches {
    final QueryIndex.Audience audience;
    private final List<RecordFields> records = new ArrayList<>(2);

    /** Of live views: the records that only may remove a row. */
    private final Set<RecordFields> removals;

    /** The undecodable records that the audience's index does not count. */
    private long undecodable;

    private Matches(QueryIndex.Audience audience) {
      this.audience = audience;
      this.removals = audience.isOfViews ? new HashSet<>() : Set.of();
    }

    /** The offset of the last record; -1 if there is none. */
    long lastOffset() {
      return records.isEmpty() ? -1 : records.get(records.size() - 1).offset();
    }

    long undecodable() {
      return undecodable;
    }

    /** The records within these offsets. */
    Filtered within(long fromOffset, long nextOffset) {
      return build(fromOffset, nextOffset, audience.query::appendTo);
    }

    /** The changes of one live view, from its position on. */
    Filtered changes(StreamCursor cursor, long nextOffset) {
      RowChanges changes =
          new RowChanges(audience.query, Objects.requireNonNull(cursor.rows()).keys());
      return build(
          cursor.position(),
          nextOffset,
          (batch, record) -> changes.appendTo(batch, record, !removals.contains(record)));
    }

    private Filtered build(
        long fromOffset, long nextOffset, BiConsumer<RecordBatchBuilder, RecordFields> append) {
      long missed = 0;
      try (RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 256)) {
        for (RecordFields record : records) {
          if (record.offset() >= fromOffset) {
            append.accept(batch, record);
            missed += record.takeMissed() ? 1 : 0;
          }
        }
        return Filtered.of(batch, fromOffset, nextOffset, missed, -1);
      }
    }
  }

  /** The number of audiences that wait for their matches. */
  int audiences() {
    return byAudience.size();
  }

  private Matches of(QueryIndex.Audience audience) {
    return byAudience.computeIfAbsent(audience, Matches::new);
  }

  void add(QueryIndex.Audience audience, RecordFields record) {
    of(audience).records.add(record);
  }

  void addUndecodable(QueryIndex.Audience audience) {
    of(audience).undecodable++;
  }

  /**
   * Adds a record for the live views that have its row, and whose query it does not match.
   *
   * @param matched the audiences for which it has been added
   */
  void addRemovals(RecordFields record, List<QueryIndex.Audience> matched) {
    String row = record.row();
    if (row == null) {
      return;
    }
    holdersOfRow.apply(row).forEach(audience -> addRemoval(audience, record));
    comingRows.getOrDefault(row, Set.of()).forEach(audience -> addRemoval(audience, record));
    for (QueryIndex.Audience audience : matched) {
      if (audience.isOfViews) {
        comingRows.computeIfAbsent(row, first -> new HashSet<>(2)).add(audience);
      }
    }
  }

  private void addRemoval(QueryIndex.Audience audience, RecordFields record) {
    Matches matches = of(audience);
    if (matches.lastOffset() != record.offset()) {
      matches.records.add(record);
      matches.removals.add(record);
    }
  }

  /**
   * Hands out the matches of the next audience to at most so many of its members; false if none has
   * any.
   */
  boolean handOutNext(int maxMembers, BiConsumer<Matches, List<QueryIndex.Member>> deliver) {
    if (byAudience.isEmpty()) {
      comingRows.clear(); // Nothing is matched before all have had their matches.
      return false;
    }
    Matches next = byAudience.values().iterator().next();
    List<QueryIndex.Member> members =
        unserved.isEmpty() ? List.copyOf(next.audience.members()) : unserved;
    boolean isLast = members.size() <= maxMembers;
    unserved = isLast ? List.of() : members.subList(maxMembers, members.size());
    if (isLast) {
      byAudience.remove(next.audience);
    }
    deliver.accept(next, isLast ? members : members.subList(0, maxMembers));
    return true;
  }
}
