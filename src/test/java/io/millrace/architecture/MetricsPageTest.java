package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metrics.MicrometerMetrics;
import io.millrace.model.Metrics;
import io.millrace.testing.GeneratedPage;
import io.millrace.testing.Released;
import io.millrace.testing.ScrapedMetrics;
import io.millrace.testing.ScrapedMetrics.Family;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Generates the reference of all metrics. It registers the meters of the sources in a real
 * registry, which gives them the names and types that Prometheus sees. Integration tests compare
 * the page with running nodes.
 */
class MetricsPageTest {
  private static final String TEMPLATE =
      """
      A histogram has the series `_bucket`, `_count` and `_sum`. All but `millrace_request_duration_seconds` also have a gauge `_max`, their recent maximum. Some metrics appear only once their feature is used.

      | metric | type | labels | description |
      |---|---|---|---|
      %s
      ### JVM, process and Vert.x

      Micrometer and Vert.x provide these. Further `jvm_gc_*` metrics depend on the garbage collector.

      | subject | metrics |
      |---|---|
      %s""";

  /** The labels that a supplier or a helper adds, by the longest start of the meter's name. */
  private static final Map<String, List<String>> ADDED_LABELS =
      Map.of(
          "millrace.certificate.", List.of("listener", "setting", "subject"),
          "millrace.group.behind.", List.of("group", "topic"),
          "millrace.group.lag.records", List.of("group", "topic"),
          "millrace.group.lag.seconds", List.of("group", "topic"),
          "millrace.queue.lag.", List.of("group", "topic", "state"),
          "millrace.link.", List.of("link"),
          "millrace.link.partitions", List.of("link", "cause"),
          "millrace.topic.", List.of("topic"));

  private static final Map<String, String> LIBRARY_SUBJECTS =
      Map.of(
          "jvm_buffer_", "direct and mapped buffers",
          "jvm_classes_", "class loading",
          "jvm_gc_", "garbage collection",
          "jvm_memory_", "heap and other memory of the JVM",
          "jvm_threads_", "threads",
          "process_", "CPU, open files and uptime of the process",
          "system_", "CPU of the machine",
          "vertx_http_", "HTTP requests",
          "vertx_pool_", "worker pools");

  @Test
  void shouldListEveryMetric() throws IOException {
    // when
    String own =
        scrape(RegisteredMeter.all()).stream()
            .filter(family -> !family.isMaximum() && librarySubjectOf(family.name()).isEmpty())
            .map(MetricsPageTest::row)
            .collect(Collectors.joining());
    String section = TEMPLATE.formatted(own, libraryRows());

    // then
    assertThat(section)
        .contains(
            released().filter(name -> !name.endsWith("_max")).map("`%s`"::formatted).toList());
    GeneratedPage.assertEndCurrent(ScrapedMetrics.PAGE, "## All metrics", section, getClass());
  }

  private static List<Family> scrape(List<RegisteredMeter> meters) {
    try (MicrometerMetrics metrics = new MicrometerMetrics(1, Integer.MAX_VALUE)) {
      meters.forEach(meter -> register(meter, metrics));
      return ScrapedMetrics.families(metrics.scrape());
    }
  }

  private static void register(RegisteredMeter meter, Metrics metrics) {
    String name = meter.name();
    String description = meter.description();
    List<String> added = byLongestStart(ADDED_LABELS, name).orElse(List.of());
    String[] tags =
        Stream.concat(meter.labels().stream(), added.stream())
            .flatMap(label -> Stream.of(label, "any"))
            .toArray(String[]::new);
    switch (meter.method()) {
      case "counter" -> metrics.counter(name, description, tags);
      case "timer" -> metrics.timer(name, description, tags);
      case "histogram" -> metrics.histogram(name, description, tags);
      case "gauge" -> metrics.gauge(name, description, () -> 0, tags);
      default -> metrics.gauges(name, description, () -> List.of(Metrics.Sample.of(0, tags)));
    }
  }

  private static String row(Family family) {
    return family.rowStart() + GeneratedPage.escape(family.description()) + " |\n";
  }

  /** A live registry would list what this JVM has. Every node has those of the releases. */
  private static String libraryRows() {
    Map<String, String> rows = new TreeMap<>();
    for (String name : released().toList()) {
      librarySubjectOf(name)
          .ifPresent(subject -> rows.merge(subject, "`" + name + "`", "%s, %s"::formatted));
    }
    return rows.entrySet().stream()
        .map(row -> "| " + row.getKey() + " | " + row.getValue() + " |\n")
        .collect(Collectors.joining());
  }

  private static Stream<String> released() {
    return Stream.of("metrics.txt", "cluster-metrics.txt")
        .flatMap(list -> Released.lines(list).stream())
        .map(line -> line.substring(0, line.indexOf(' ')))
        .distinct()
        .sorted();
  }

  private static Optional<String> librarySubjectOf(String name) {
    return byLongestStart(LIBRARY_SUBJECTS, name);
  }

  private static <T> Optional<T> byLongestStart(Map<String, T> values, String name) {
    return values.keySet().stream()
        .filter(name::startsWith)
        .max(String::compareTo)
        .map(values::get);
  }
}
