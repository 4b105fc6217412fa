package io.millrace.metrics;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.config.MeterFilterReply;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * A limit on the number of meters that a registry has at a time. Micrometer's own limit counts
 * every meter ever created, so a node on which topics come and go would end up without any.
 *
 * <p>Invariant: the registry has at most {@code max} meters, and a few more where threads register
 * at the same moment.
 *
 * <p>Threading: thread-safe.
 */
final class MeterLimit implements MeterFilter {
  private final int max;
  private final AtomicInteger live = new AtomicInteger();
  private final LongAdder refused = new LongAdder();

  private MeterLimit(int max) {
    this.max = max;
  }

  /** Limits a registry that has no meters yet. */
  static MeterLimit apply(MeterRegistry registry, int max) {
    MeterLimit limit = new MeterLimit(max);
    registry
        .config()
        .meterFilter(limit)
        .onMeterAdded(added -> limit.live.incrementAndGet())
        .onMeterRemoved(removed -> limit.live.decrementAndGet());
    return limit;
  }

  /** The count of refusals. It is no meter, so that it is there when no meter fits. */
  CounterSnapshot refusals() {
    return CounterSnapshot.builder()
        .name("millrace_metrics_refused")
        .help("Meters that were not created because of metrics.max.meters.")
        .dataPoint(CounterDataPointSnapshot.builder().value(refused.doubleValue()).build())
        .build();
  }

  @Override
  public MeterFilterReply accept(Meter.Id id) {
    if (live.get() < max) {
      return MeterFilterReply.NEUTRAL;
    }
    refused.increment();
    return MeterFilterReply.DENY;
  }
}
