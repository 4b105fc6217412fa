package io.millrace.metrics;

import io.millrace.model.Metrics.Sample;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * The gauges of one name whose series are asked for at each scrape.
 *
 * <p>Threading: thread-safe.
 */
final class GaugeFamily implements Collector {
  private final String name;
  private final String description;
  private final List<Supplier<List<Sample>>> sources = new CopyOnWriteArrayList<>();

  GaugeFamily(String name, String description) {
    this.name = name.replace('.', '_');
    this.description = description;
  }

  void add(Supplier<List<Sample>> source) {
    sources.add(source);
  }

  @Override
  public GaugeSnapshot collect() {
    GaugeSnapshot.Builder all = GaugeSnapshot.builder().name(name).help(description);
    for (Supplier<List<Sample>> source : sources) {
      for (Sample sample : source.get()) {
        Labels labels = Labels.of(sample.tags().toArray(new String[0]));
        all.dataPoint(
            GaugeDataPointSnapshot.builder().labels(labels).value(sample.value()).build());
      }
    }
    return all.build();
  }
}
