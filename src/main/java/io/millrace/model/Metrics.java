package io.millrace.model;

import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/**
 * The interface through which components register and update metrics. Meters are created once, at
 * start or with the object they measure, and kept by their user: looking one up by name is too slow
 * for hot paths. Implementations are thread-safe. Tags are given as key, value, key, value.
 */
public interface Metrics {
  Counter counter(String name, String description, String... tags);

  Timer timer(String name, String description, String... tags);

  /**
   * A timer for hot paths. It only counts into buckets: it reads no clock and keeps no maximum. The
   * caller bounds the values of its tags.
   *
   * @param name ends with {@code .seconds}
   */
  Timer histogram(String name, String description, String... tags);

  /**
   * Registers gauges whose series come and go, so that a value which is not known has none. The
   * supplier is called like that of a {@link #gauge}, and bounds the number of its samples. All
   * samples of a name must differ in their tags.
   */
  void gauges(String name, String description, Supplier<List<Sample>> samples);

  /**
   * Registers a gauge. Its supplier is called at each scrape on the scraping thread, so it must be
   * thread-safe and fast.
   */
  Registration gauge(String name, String description, DoubleSupplier value, String... tags);

  /**
   * Removes all meters with this value of the tag {@code topic}; those that are still referenced
   * measure nothing from then on.
   */
  void forgetTopic(String topic);

  /** The present value of one series. */
  record Sample(double value, List<String> tags) {
    public static Sample of(double value, String... tags) {
      return new Sample(value, List.of(tags));
    }
  }

  /** A counter that only grows. */
  interface Counter {
    void add(long amount);
  }

  /** A distribution of durations. */
  interface Timer {
    void recordNanos(long nanos);
  }

  /** A registered gauge; closing it removes the gauge. */
  interface Registration extends AutoCloseable {
    @Override
    void close();
  }

  /** An implementation that measures nothing, for tests and tools. */
  Metrics NONE =
      new Metrics() {
        @Override
        public Counter counter(String name, String description, String... tags) {
          return amount -> {};
        }

        @Override
        public Timer timer(String name, String description, String... tags) {
          return nanos -> {};
        }

        @Override
        public Registration gauge(
            String name, String description, DoubleSupplier value, String... tags) {
          return () -> {};
        }

        @Override
        public Timer histogram(String name, String description, String... tags) {
          return nanos -> {};
        }

        @Override
        public void gauges(String name, String description, Supplier<List<Sample>> samples) {}

        @Override
        public void forgetTopic(String topic) {}
      };
}
