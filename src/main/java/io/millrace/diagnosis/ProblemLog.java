package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The record of since when problems are there, so that what passes by itself within moments is not
 * reported, and for a day what groups have missed for good.
 *
 * <p>Threading: one thread.
 */
public final class ProblemLog {
  /** A problem that comes back later is a new one. */
  private static final long FORGOTTEN_MS = TimeUnit.MINUTES.toMillis(3);

  private static final long LOST_REMEMBERED_MS = TimeUnit.DAYS.toMillis(1);
  private static final int MAX_LOST = 1_000;

  private final long delayMs;
  private final Map<String, Sighting> sightings = new HashMap<>();

  /** What had consequences that stay, by id. */
  private final Map<String, Problem> lost = new LinkedHashMap<>();

  private record Sighting(long firstMs, long lastMs) {}

  /**
   * @param delayMs how long rebalances, missing replicas and index builds are nothing to report
   */
  public ProblemLog(long delayMs) {
    this.delayMs = delayMs;
  }

  /**
   * Adds the problems that there are now, and returns those to report, the most severe first.
   *
   * @param subject what is asked about, which is reported at once; empty for everything
   */
  public List<Problem> lasting(List<Problem> problems, String subject, long nowMs) {
    sightings.values().removeIf(sighting -> nowMs - sighting.lastMs() > FORGOTTEN_MS);
    List<Problem> lasting = new ArrayList<>();
    for (Problem problem : withLost(problems, nowMs)) {
      long firstMs =
          problem.sinceMs() != Problem.SINCE_SEEN
              ? problem.sinceMs()
              : sightings.getOrDefault(problem.id(), new Sighting(nowMs, nowMs)).firstMs();
      sightings.put(problem.id(), new Sighting(firstMs, nowMs));
      boolean passes =
          problem.kind() == Kind.REBALANCE
              || problem.kind() == Kind.SPLIT_WAITS
              || problem.kind() == Kind.OUT_OF_SYNC
              || problem.kind() == Kind.SLOW_NETWORK
              || problem.kind() == Kind.KEY_INDEX_BUILDING;
      if (subject.isEmpty() ? !passes || nowMs - firstMs >= delayMs : problem.isAbout(subject)) {
        lasting.add(problem.since(firstMs));
      }
    }
    lasting.sort(Comparator.comparing(Problem::kind).thenComparingLong(Problem::sinceMs));
    return lasting;
  }

  /** Adds the losses of the last day: that they are over does not bring the records back. */
  private List<Problem> withLost(List<Problem> problems, long nowMs) {
    lost.values().removeIf(problem -> nowMs - problem.sinceMs() > LOST_REMEMBERED_MS);
    Map<String, Problem> before = new LinkedHashMap<>(lost);
    for (Problem problem : problems) {
      if (problem.kind() == Kind.GROUP_MISSED_RECORDS) {
        Problem known = before.remove(problem.id());
        lost.put(problem.id(), problem.since(known == null ? nowMs : known.sinceMs()));
      }
    }
    while (lost.size() > MAX_LOST) {
      lost.remove(lost.keySet().iterator().next());
    }
    List<Problem> all = new ArrayList<>(problems);
    all.addAll(before.values());
    return all;
  }
}
