package io.millrace.metrics;

import io.millrace.model.Metrics;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;

/**
 * The histograms of durations that have one name. Recording is two additions, whereas a timer of
 * Micrometer also reads the clock to age its windows.
 *
 * <p>Threading: thread-safe; recording takes no lock.
 */
final class HistogramFamily implements Collector {
  private final String name;
  private final String description;
  private final long[] boundsNanos;
  private final Map<Labels, Histogram> histograms = new ConcurrentHashMap<>();

  /**
   * @param bounds the inclusive upper bounds of the buckets, ascending
   */
  HistogramFamily(String name, String description, Duration[] bounds) {
    this.name = name.replace('.', '_');
    this.description = description;
    this.boundsNanos = Arrays.stream(bounds).mapToLong(Duration::toNanos).toArray();
  }

  Metrics.Timer of(String... tags) {
    return histograms.computeIfAbsent(Labels.of(tags), missing -> new Histogram());
  }

  @Override
  public HistogramSnapshot collect() {
    HistogramSnapshot.Builder all = HistogramSnapshot.builder().name(name).help(description);
    histograms.forEach((labels, histogram) -> all.dataPoint(histogram.snapshot(labels)));
    return all.build();
  }

  private final class Histogram implements Metrics.Timer {
    private final LongAdder[] counts = new LongAdder[boundsNanos.length + 1];

    /** A long would overflow within a year with a few hundred fetches waiting at a time. */
    private final DoubleAdder sumNanos = new DoubleAdder();

    Histogram() {
      Arrays.setAll(counts, bucket -> new LongAdder());
    }

    @Override
    public void recordNanos(long nanos) {
      int bucket = 0;
      while (bucket < boundsNanos.length && nanos > boundsNanos[bucket]) {
        bucket++;
      }
      counts[bucket].increment();
      sumNanos.add((double) nanos);
    }

    HistogramDataPointSnapshot snapshot(Labels labels) {
      ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
      for (int i = 0; i < counts.length; i++) {
        buckets.bucket(
            i < boundsNanos.length ? boundsNanos[i] / 1e9 : Double.POSITIVE_INFINITY,
            counts[i].sum());
      }
      return HistogramDataPointSnapshot.builder()
          .labels(labels)
          .classicHistogramBuckets(buckets.build())
          .sum(sumNanos.sum() / 1e9)
          .build();
    }
  }
}
