package io.millrace.benchmarks;

import io.millrace.benchmarks.Figures.Figure;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The rounds that a script has measured, in the format of {@code scripts/bench/load/Table.java},
 * and the choice of those columns that the page shows.
 */
final class Results {
  private static final String MILLRACE = "millrace";
  private static final String SOCKETS = "15000 keyed consumers";
  private static final List<Source> SOURCES =
      Stream.of(
              List.of(
                  new Source(
                      "throughput", "end-to-end", "records/s", "end to end", Measure.THROUGHPUT),
                  new Source("throughput", "end-to-end", "p50 ms", "end to end", Measure.P50),
                  new Source("throughput", "end-to-end", "p99 ms", "end to end", Measure.P99)),
              peak("partitions", "through-12", "12 partitions"),
              peak("partitions", "through-1000", "1,000 partitions, Kafka tuned"),
              peak("partitions", "mixed-1000", "Kafka's tuned clients, 1,000 partitions"),
              peak("slow-disk", "through-1000", "slow disk, Kafka tuned"),
              peak("cluster", "through-12", "three nodes, 12 partitions"),
              cost("everyday", "paced-10000", "10,000 a second"),
              cost("everyday", "paced-50000", "50,000 a second"),
              cost("everyday", "pacedmixed-10000", "Kafka's clients, 10,000 a second"),
              cost("everyday-cluster", "paced-1000", "three nodes, 1,000 a second"),
              paced("steady", "12-partitions-tuned", "one broker"),
              List.of(
                  quiet("network kB/s", Measure.NETWORK),
                  quiet("CPU ms/s", Measure.CPU_SHARE),
                  quiet("the same without the JIT compiler", Measure.CPU_SHARE_WITHOUT_JIT),
                  start("1-node", "one node"),
                  start("3-node", "three nodes"),
                  returning("MB/s", "a returning node", Measure.IN_SYNC),
                  returning("MB/s until on disk", "a returning node", Measure.ON_DISK),
                  returning("quiet client p99 ms", "writes while a node returns", Measure.P99),
                  client("producers", "apache-16", "16 Kafka producers"),
                  sockets("broker CPU s/GB", Measure.CPU),
                  sockets("p50 ms", Measure.P50),
                  sockets("p99 ms", Measure.P99),
                  sockets("ms or MB", Measure.MEMORY),
                  asyncSockets("p50 ms", Measure.P50),
                  asyncSockets("p99 ms", Measure.P99)))
          .flatMap(List::stream)
          .toList();

  /** The cases of {@code all.sh}, in the order of the page. */
  static final List<String> CASES = SOURCES.stream().map(Source::name).distinct().toList();

  /** The columns of a file that names none. */
  private static final List<String> USUAL_COLUMNS =
      List.of("broker CPU s/GB", "records/s", "MB/s", "p50 ms", "p99 ms", "p99.9 ms", "ms or MB");

  private final List<List<String>> lines;
  private final List<String> columns;
  private final int rounds;

  /**
   * A figure of the case with this name, and the row and column that have it in the results.
   *
   * @param system the beginning of Millrace's name in that row
   */
  private record Source(
      String name, String row, String column, String load, Measure measure, String system) {
    Source(String name, String row, String column, String load, Measure measure) {
      this(name, row, column, load, measure, MILLRACE);
    }
  }

  Results(String text, int rounds) {
    List<List<String>> all =
        text.lines()
            .filter(line -> !line.startsWith("#"))
            .map(line -> List.of(line.split("\t", -1)))
            .toList();
    boolean namesColumns = !all.isEmpty() && all.get(0).get(0).equals("figures");
    this.columns = namesColumns ? all.get(0).subList(1, all.get(0).size()) : USUAL_COLUMNS;
    this.lines = all.subList(namesColumns ? 1 : 0, all.size());
    this.rounds = rounds;
  }

  /**
   * @throws IllegalArgumentException if a system lacks a round
   */
  List<Figure> figuresOf(String name, boolean hasOther) {
    return SOURCES.stream()
        .filter(source -> source.name().equals(name))
        .map(source -> figure(source, hasOther))
        .toList();
  }

  private Figure figure(Source source, boolean hasOther) {
    List<Double> ours = values(source, true);
    String other = Figures.NONE;
    String ratio = Figures.NONE;
    if (hasOther) {
      List<Double> theirs = values(source, false);
      other = Spread.of(theirs).text();
      ratio =
          Spread.of(IntStream.range(0, rounds).mapToObj(i -> ours.get(i) / theirs.get(i)).toList())
              .text();
    }
    return new Figure(source.load(), source.measure(), Spread.of(ours).text(), other, ratio);
  }

  /** The scripts write a system's rounds in their order. */
  private List<Double> values(Source source, boolean ofMillrace) {
    int column = columns.indexOf(source.column());
    boolean isRate = source.measure() == Measure.IN_SYNC || source.measure() == Measure.ON_DISK;
    List<Double> values = new ArrayList<>();
    for (List<String> line : lines) {
      if (column >= 0
          && line.get(0).startsWith(ofMillrace ? source.system() : MILLRACE) == ofMillrace
          && line.get(2).equals(source.row())) {
        double value = Double.parseDouble(line.get(3 + column));
        values.add(isRate ? 1_000 / value : value);
      }
    }
    if (values.size() != rounds || !values.stream().allMatch(it -> it > 0 && Double.isFinite(it))) {
      throw new IllegalArgumentException(
          "expected %d rounds of %s, '%s' from %s, but got %s"
              .formatted(
                  rounds,
                  source.row(),
                  source.column(),
                  ofMillrace ? "Millrace" : "the other system",
                  values));
    }
    return values;
  }

  private static List<Source> paced(String name, String row, String load) {
    return List.of(
        new Source(name, row, "broker CPU s/GB", load, Measure.CPU),
        new Source(name, row, "the same without the JIT compiler", load, Measure.CPU_WITHOUT_JIT),
        new Source(name, row, "p99 ms", load, Measure.P99),
        new Source(name, row, "resident MB", load, Measure.MEMORY));
  }

  private static Source quiet(String column, Measure measure) {
    return new Source("quiet", "quiet", column, "a quiet cluster", measure);
  }

  private static Source start(String row, String load) {
    return new Source("start", row, "seconds to the first writes", load, Measure.STARTUP);
  }

  private static Source returning(String column, String load, Measure measure) {
    return new Source("returning", "catch-up", column, load, measure);
  }

  private static Source client(String name, String row, String load) {
    return new Source(name, row, "records/s", load, Measure.THROUGHPUT);
  }

  private static List<Source> peak(String name, String row, String load) {
    return List.of(client(name, row, load), new Source(name, row, "p99 ms", load, Measure.P99));
  }

  private static List<Source> cost(String name, String row, String load) {
    return List.of(
        new Source(name, row, "µs of the server for a record", load, Measure.CPU_PER_RECORD),
        new Source(name, row, "p99 ms", load, Measure.P99));
  }

  private static Source sockets(String column, Measure measure) {
    return new Source("sockets", SOCKETS, column, "many sockets", measure, "millrace-json");
  }

  private static Source asyncSockets(String column, Measure measure) {
    return new Source(
        "sockets", SOCKETS, column, "many sockets, `flush.mode=async`", measure, "millrace-async");
  }
}
