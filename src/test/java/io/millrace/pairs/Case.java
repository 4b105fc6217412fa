package io.millrace.pairs;

import io.millrace.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** The features of one topic, and the ways in which it is written and read. */
record Case(long seed, int number, Set<Row> rows, Way writer, Way reader) {
  private static final int CANDIDATES = 40;
  private static final List<Set<Row>> FIXED =
      List.of(
          EnumSet.allOf(Row.class),
          EnumSet.complementOf(EnumSet.of(Row.COMPACTION, Row.KEYS, Row.ERASURE)));

  /**
   * Draws cases that cover every pair: each writer with each reader, and each row, on and off, with
   * each of them and with each other row. The first case has all rows on, and the second all that
   * leave records only in the object store.
   */
  static List<Case> covering(long seed) {
    Random random = Seeds.random(seed);
    List<List<Way>> ways = new ArrayList<>();
    for (Way writer : Way.writers()) {
      Stream.of(Way.values()).forEach(reader -> ways.add(List.of(writer, reader)));
    }
    Collections.shuffle(ways, random);
    Set<List<String>> uncovered = new HashSet<>();
    for (List<Way> both : ways) {
      // These have every pair but those of two rows that are on, which the first case has.
      for (Row row : Row.values()) {
        uncovered.addAll(new Case(seed, 0, EnumSet.of(row), both.get(0), both.get(1)).pairs());
      }
    }
    List<Case> cases = new ArrayList<>();
    while (!uncovered.isEmpty()) {
      int number = cases.size();
      List<Way> both = ways.get(number % ways.size());
      Case best =
          Stream.generate(() -> number < FIXED.size() ? FIXED.get(number) : someRows(random))
              .limit(CANDIDATES)
              .map(rows -> new Case(seed, number, rows, both.get(0), both.get(1)))
              .max(Comparator.comparingLong(each -> each.countOf(uncovered)))
              .orElseThrow();
      best.pairs().forEach(uncovered::remove);
      cases.add(best);
    }
    return cases;
  }

  private static Set<Row> someRows(Random random) {
    Set<Row> rows = EnumSet.allOf(Row.class);
    rows.removeIf(row -> random.nextBoolean());
    return rows;
  }

  private long countOf(Set<List<String>> wanted) {
    return pairs().stream().filter(wanted::contains).count();
  }

  private List<List<String>> pairs() {
    List<String> choices = new ArrayList<>(List.of("writer " + writer, "reader " + reader));
    Stream.of(Row.values()).forEach(row -> choices.add(row + " " + rows.contains(row)));
    List<List<String>> pairs = new ArrayList<>();
    for (int i = 0; i < choices.size(); i++) {
      for (String earlier : choices.subList(0, i)) {
        pairs.add(List.of(earlier, choices.get(i)));
      }
    }
    return pairs;
  }

  @Override
  public String toString() {
    return "seed %s case %s: %s to %s with %s".formatted(seed, number, writer, reader, rows);
  }
}
