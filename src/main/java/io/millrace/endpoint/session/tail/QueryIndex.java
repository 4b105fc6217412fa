package io.millrace.endpoint.session.tail;

import io.millrace.filter.FilterIndex;
import io.millrace.filter.Query;
import io.millrace.filter.RecordFields;
import io.millrace.model.collection.SmallSets;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.record.RecordReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The filtered streams of one event loop by their queries, for one {@link SharedScan} or for a
 * whole topic. Streams with equal queries form an audience, for which a record is matched once.
 *
 * <p>Threading: its loop's event loop.
 */
final class QueryIndex {
  private final FilterIndex<Audience> index = new FilterIndex<>();
  private final Map<Query, Audience> byQuery = new HashMap<>();
  private final Map<Query, Audience> viewsByQuery = new HashMap<>();
  private final boolean isOfTopic;
  private long matchNanos;

  /**
   * @param isOfTopic whether several scans use it. Each then reports its own undecodable records
   */
  QueryIndex(boolean isOfTopic) {
    this.isOfTopic = isOfTopic;
  }

  /** The streams with one query. */
  final class Audience {
    final Query query;
    final boolean isOfViews;
    private final FilterIndex<Audience>.Entry entry;
    private Set<Member> members = Set.of();

    private Audience(Query query, boolean isOfViews) {
      this.query = query;
      this.isOfViews = isOfViews;
      this.entry = isOfTopic ? index.addGuarded(query, this) : index.add(query, this);
    }

    Set<Member> members() {
      return members;
    }

    private long undecodable() {
      return isOfTopic ? 0 : entry.undecodable();
    }
  }

  /** A stream, and the work for its query that it has been told of. */
  final class Member {
    final TailClient client;
    final Audience audience;
    private long undecodable;
    private long evaluations;

    private Member(TailClient client, Audience audience) {
      this.client = client;
      this.audience = audience;
      this.undecodable = audience.undecodable();
      this.evaluations = audience.entry.evaluations();
    }

    /**
     * Tells the stream of the undecodable records and its share of the time since the last call.
     */
    void settle() {
      long newUndecodable = audience.undecodable() - undecodable;
      long newEvaluations = audience.entry.evaluations() - evaluations;
      undecodable += newUndecodable;
      evaluations += newEvaluations;
      double nanosEach = (double) matchNanos / Math.max(1, index.steps());
      client.onWorked(
          newUndecodable, (long) (newEvaluations * nanosEach / audience.members.size()));
    }

    void leave() {
      settle();
      audience.members = SmallSets.without(audience.members, this);
      if (audience.members.isEmpty()) {
        (audience.isOfViews ? viewsByQuery : byQuery).remove(audience.query);
        index.remove(audience.entry);
      }
    }
  }

  Member add(TailClient client, boolean isView) {
    Audience audience =
        (isView ? viewsByQuery : byQuery)
            .computeIfAbsent(client.filter().followed, query -> new Audience(query, isView));
    client.onFiled(audience.entry.termCount());
    Member member = new Member(client, audience);
    audience.members = SmallSets.with(audience.members, member);
    return member;
  }

  boolean isEmpty() {
    return byQuery.isEmpty() && viewsByQuery.isEmpty();
  }

  boolean hasViews() {
    return !viewsByQuery.isEmpty();
  }

  /** The streams that are no live views. */
  List<Member> members() {
    return byQuery.values().stream().flatMap(audience -> audience.members.stream()).toList();
  }

  /** See {@link FilterIndex#match}. */
  RecordFields match(
      RecordReader reader, ContentDecoder decoder, FilterIndex.Verdicts<Audience> verdicts) {
    return index.match(reader, decoder, verdicts);
  }

  long steps() {
    return index.steps();
  }

  /** Counts the time of matching, which the streams' quotas are charged for. */
  void onWorked(long nanos) {
    matchNanos += nanos;
  }
}
