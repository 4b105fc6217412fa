package io.millrace.diagnosis;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The values of the last hour, one for each step of time and series. A series takes 8 bytes a step,
 * and goes with its last value.
 *
 * <p>Threading: thread-safe.
 */
public final class History {
  private static final long SPAN_SECONDS = TimeUnit.HOURS.toSeconds(1);

  /** Series that get no more values, as those of deleted topics, are in no budget. */
  private static final int MAX_ENDED_SERIES = 2_000;

  private final int stepSeconds;
  private final int steps;
  private final Map<Series, double[]> values = new HashMap<>();
  private long newest = -1;

  /**
   * @param stepSeconds a divisor of an hour
   */
  public History(int stepSeconds) {
    this.stepSeconds = stepSeconds;
    this.steps = (int) (SPAN_SECONDS / stepSeconds);
  }

  /**
   * A series of values.
   *
   * @param of what it is about, such as {@code group:G}
   * @param label what is measured, such as {@code written}
   */
  public record Series(String of, String label) {}

  /** Adds the values of the step that this time is in; series without one have a gap there. */
  public synchronized void add(long nowMs, Map<Series, Double> now) {
    long step = TimeUnit.MILLISECONDS.toSeconds(nowMs) / stepSeconds;
    for (long at = Math.max(newest + 1, step - steps + 1); at <= step; at++) {
      int slot = (int) (at % steps);
      values.values().forEach(ring -> ring[slot] = Double.NaN);
    }
    newest = Math.max(newest, step);
    now.forEach(
        (series, value) ->
            values.computeIfAbsent(series, first -> empty())[(int) (step % steps)] = value);
    values.values().removeIf(ring -> Arrays.stream(ring).allMatch(Double::isNaN));
    if (values.size() > now.size() + MAX_ENDED_SERIES) {
      values.keySet().retainAll(now.keySet());
    }
  }

  private double[] empty() {
    double[] ring = new double[steps];
    Arrays.fill(ring, Double.NaN);
    return ring;
  }

  /** The values by label and the time at which their step begins, in seconds since 1970. */
  public synchronized Map<String, SortedMap<Long, Double>> of(String of) {
    Map<String, SortedMap<Long, Double>> found = new TreeMap<>();
    values.forEach(
        (series, ring) -> {
          if (series.of().equals(of)) {
            SortedMap<Long, Double> byTime = new TreeMap<>();
            for (long at = Math.max(0, newest - steps + 1); at <= newest; at++) {
              double value = ring[(int) (at % steps)];
              if (!Double.isNaN(value)) {
                byTime.put(at * stepSeconds, value);
              }
            }
            found.put(series.label(), byTime);
          }
        });
    return found;
  }
}
