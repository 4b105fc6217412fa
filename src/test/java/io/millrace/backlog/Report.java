package io.millrace.backlog;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The results of one system in one round, in the format of {@code scripts/bench/load/Table.java}.
 * Round 0 warms up, and is only printed.
 */
record Report(Path file, String system, int round) {
  static void begin(Path file) throws IOException {
    Files.writeString(
        file,
        Arrays.stream(Figure.values())
            .map(figure -> figure.label)
            .collect(Collectors.joining("\t", "figures\t", "\n")));
  }

  void add(String name, Map<Figure, Double> figures) throws IOException {
    List<String> fields = new ArrayList<>(List.of(system, Integer.toString(round), name));
    List<String> shown = new ArrayList<>();
    for (Figure figure : Figure.values()) {
      Double value = figures.get(figure);
      fields.add(value == null ? "-" : value.toString());
      if (value != null) {
        shown.add(String.format(Locale.ROOT, "%s %.2f", figure.label, value));
      }
    }
    System.out.printf("%-8s %d  %-16s %s%n", system, round, name, String.join("; ", shown));
    if (round > 0) {
      Files.writeString(file, String.join("\t", fields) + "\n", StandardOpenOption.APPEND);
    }
  }
}
