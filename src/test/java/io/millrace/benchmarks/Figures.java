package io.millrace.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The content of {@code scripts/bench/figures.tsv}: the figures of one release on one machine. */
record Figures(String release, String machine, List<Case> cases) {
  /** A field without a value, such as the other system of a case that has none. */
  static final String NONE = "-";

  private static final String HEADER =
      """
      # Written by scripts/bench/all.sh. A figure is a median, with the range of the rounds in parentheses.
      # case: name, other system, command
      # figure: load, measure, Millrace, other system, ratio
      """;

  /** A case of {@code all.sh}, with the command that measured it. */
  record Case(String name, String other, String command, List<Figure> figures) {}

  /** A row of a table. The last three fields are the text of a {@link Spread}, or {@link #NONE}. */
  record Figure(String load, Measure measure, String millrace, String other, String ratio) {
    /** The ratio, turned so that Millrace is behind above 1. */
    Spread cost() {
      Spread spread = Spread.parse(ratio);
      return measure == Measure.THROUGHPUT ? spread.inverse() : spread;
    }
  }

  static Figures parse(String text) {
    String release = "";
    String machine = "";
    List<Case> cases = new ArrayList<>();
    for (String line : text.lines().filter(line -> !line.startsWith("#")).toList()) {
      String[] fields = line.split("\t", -1);
      switch (fields[0]) {
        case "release" -> release = fields[1];
        case "machine" -> machine = fields[1];
        case "case" -> cases.add(new Case(fields[1], fields[2], fields[3], new ArrayList<>()));
        case "figure" ->
            cases
                .get(cases.size() - 1)
                .figures()
                .add(
                    new Figure(
                        fields[1], Measure.valueOf(fields[2]), fields[3], fields[4], fields[5]));
        default -> throw new IllegalArgumentException("unknown line in figures.tsv: " + line);
      }
    }
    return new Figures(release, machine, cases);
  }

  /** Adds or replaces a case. The others stay only if they are of this release and machine. */
  Figures with(String newRelease, String newMachine, Case measured) {
    boolean isSame = release.equals(newRelease) && machine.equals(newMachine);
    return new Figures(
        newRelease,
        newMachine,
        Results.CASES.stream()
            .flatMap(
                name ->
                    name.equals(measured.name())
                        ? Stream.of(measured)
                        : find(name).filter(kept -> isSame).stream())
            .toList());
  }

  Optional<Case> find(String name) {
    return cases.stream().filter(each -> each.name().equals(name)).findAny();
  }

  /** The figures of all cases that compare with this system, such as Kafka. */
  List<Figure> beside(String system) {
    return cases.stream()
        .filter(each -> each.other().startsWith(system))
        .flatMap(each -> each.figures().stream())
        .toList();
  }

  String text() {
    StringBuilder text = new StringBuilder(HEADER);
    text.append(line("release", release)).append(line("machine", machine));
    for (Case each : cases) {
      text.append(line("case", each.name(), each.other(), each.command()));
      for (Figure it : each.figures()) {
        text.append(
            line("figure", it.load(), it.measure().name(), it.millrace(), it.other(), it.ratio()));
      }
    }
    return text.toString();
  }

  private static String line(String... fields) {
    return String.join("\t", fields) + "\n";
  }
}
