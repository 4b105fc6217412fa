package io.millrace.endpoint.session.feed;

import io.millrace.filter.FilterIndex;
import io.millrace.filter.Query;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The queries that a node's streams have on one topic, and the loops of those streams. Equal
 * queries count once.
 *
 * <p>Threading: the home of the topic's feeds.
 */
final class WantedQueries {
  private final Map<Query, Wanted> byQuery = new HashMap<>(2);
  private final Map<FeedClient, Integer> streamsByLoop = new HashMap<>(2);

  /** The streams whose loops need every record, such as live views. */
  private final Map<FeedClient, Integer> needyStreamsByLoop = new HashMap<>(2);

  /** Null until a second loop has a query. One loop matches its records itself. */
  private @Nullable FilterIndex<Wanted> index;

  private long matchNanos;
  private volatile double nanosPerStep;

  /** A query, and the loops that have it. Any thread may read its figures. */
  final class Wanted {
    private final AtomicLong evaluations = new AtomicLong();

    /** The loop of each of its streams, and the number of streams there. */
    private final Map<FeedClient, Integer> loops = new HashMap<>(2);

    private FilterIndex<Wanted>.@Nullable Entry entry;
    private volatile int streams;

    Set<FeedClient> loops() {
      return loops.keySet();
    }

    void onEvaluated() {
      evaluations.incrementAndGet();
    }

    long evaluations() {
      return evaluations.get();
    }

    /** One stream's share of the time of an evaluation. */
    double nanosPerStream() {
      return nanosPerStep / Math.max(1, streams);
    }

    private void count(FeedClient loop, int change) {
      WantedQueries.count(loops, loop, change);
      streams = loops.values().stream().mapToInt(Integer::intValue).sum();
    }
  }

  void add(Interest interest) {
    Query query = interest.query;
    if (query == null) {
      return;
    }
    count(streamsByLoop, interest.client, 1);
    if (interest.needsMisses || !query.hasCondition()) {
      count(needyStreamsByLoop, interest.client, 1);
    } else {
      Wanted wanted = byQuery.computeIfAbsent(query, first -> new Wanted());
      wanted.count(interest.client, 1);
      interest.paidEvaluations = wanted.evaluations();
      interest.wanted = wanted;
      if (index != null && wanted.entry == null) {
        wanted.entry = index.add(query, wanted);
      }
    }
  }

  void remove(Interest interest) {
    Wanted wanted = interest.wanted;
    if (interest.query == null) {
      return;
    }
    count(streamsByLoop, interest.client, -1);
    if (wanted == null) {
      count(needyStreamsByLoop, interest.client, -1);
      return;
    }
    wanted.count(interest.client, -1);
    if (wanted.loops.isEmpty()) {
      byQuery.remove(interest.query);
      if (index != null && wanted.entry != null) {
        index.remove(wanted.entry);
      }
    }
  }

  private static void count(Map<FeedClient, Integer> counts, FeedClient loop, int change) {
    counts.merge(loop, change, (one, other) -> one + other == 0 ? null : one + other);
  }

  /** The loops that have a query. */
  Set<FeedClient> loops() {
    return streamsByLoop.keySet();
  }

  boolean needsEveryRecord(FeedClient loop) {
    return needyStreamsByLoop.containsKey(loop);
  }

  FilterIndex<Wanted> index() {
    FilterIndex<Wanted> built = index == null ? new FilterIndex<>() : index;
    if (index == null) {
      byQuery.forEach((query, wanted) -> wanted.entry = built.add(query, wanted));
      index = built;
    }
    return built;
  }

  /** Counts the time of matching, which the streams' quotas are charged for. */
  void onWorked(long nanos) {
    matchNanos += nanos;
    nanosPerStep = (double) matchNanos / Math.max(1, index().steps());
  }
}
