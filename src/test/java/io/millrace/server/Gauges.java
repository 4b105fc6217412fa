package io.millrace.server;

import io.millrace.model.Metrics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/** The gauges of a simulated process, by name. */
final class Gauges implements Metrics {
  private final Map<String, DoubleSupplier> gauges = new HashMap<>();

  /** The value of a gauge; 0 if there is none. */
  double value(String name) {
    return gauges.getOrDefault(name, () -> 0).getAsDouble();
  }

  @Override
  public Registration gauge(String name, String description, DoubleSupplier value, String... tags) {
    gauges.put(name, value);
    return () -> gauges.remove(name);
  }

  @Override
  public Counter counter(String name, String description, String... tags) {
    return NONE.counter(name, description, tags);
  }

  @Override
  public Timer timer(String name, String description, String... tags) {
    return NONE.timer(name, description, tags);
  }

  @Override
  public Timer histogram(String name, String description, String... tags) {
    return NONE.histogram(name, description, tags);
  }

  @Override
  public void gauges(String name, String description, Supplier<List<Sample>> samples) {}

  @Override
  public void forgetTopic(String topic) {}
}
