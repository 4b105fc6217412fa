package io.millrace.manykeys;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/**
 * The cases of {@code scripts/bench/many-keys.sh}, which passes its settings in the environment and
 * the names of the cases as arguments.
 */
public final class ManyKeysBenchmark {
  private static final int ROUNDS = 3;
  private static final int FEW_KEYS = 100_000;

  private final Vertx vertx = Vertx.vertx();
  private final Path folder = Path.of(System.getenv("WORK"));
  private final int keys = Integer.parseInt(System.getenv("KEYS"));
  private final int seconds = Integer.parseInt(System.getenv("ROUND_SECONDS"));

  private ManyKeysBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    ManyKeysBenchmark benchmark = new ManyKeysBenchmark();
    List<String> cases = List.of(arguments);
    try {
      if (cases.contains("postgres") || cases.contains("kill")) {
        benchmark.withManyKeys(cases);
      }
      if (cases.contains("cpu")) {
        benchmark.besideOldJar();
      }
    } finally {
      benchmark.vertx.close().await();
    }
  }

  /**
   * @param number 0 or 1, for its ports
   */
  private Broker start(String name, String jarVariable, int number) throws IOException {
    return new Broker(
        System.getenv("LAUNCHER"),
        System.getenv(jarVariable),
        folder.resolve("brokers").resolve(name),
        Integer.parseInt(System.getenv("PORT")) + 3 * number);
  }

  private void withManyKeys(List<String> cases) throws Exception {
    long began = System.nanoTime();
    try (Broker broker = start("many", "MILLRACE_JAR", 0);
        Orders orders = new Orders(vertx, broker, keys)) {
      System.out.printf(
          "%s keys written and indexed in %.0f s%n", keys, (System.nanoTime() - began) / 1e9);
      if (cases.contains("postgres")) {
        besidePostgres(orders);
      }
      orders.metrics().forEach(System.out::println);
      if (cases.contains("kill")) {
        besideATenth(orders);
      }
    }
  }

  private void besidePostgres(Orders orders) throws Exception {
    Postgres postgres = new Postgres(folder, keys);
    postgres.fill();
    orders.appends(5 * seconds);
    postgres.appendRate(seconds);
    compare(
        "conditional appends a second, beside PostgreSQL",
        () -> orders.appends(seconds).callsPerSecond(),
        () -> postgres.appendRate(seconds));
    orders.lookups(3 * seconds);
    postgres.lookupMs(seconds);
    compare(
        "ms for a lookup, beside PostgreSQL",
        () -> 1_000 / orders.lookups(seconds).callsPerSecond(),
        () -> postgres.lookupMs(seconds));
  }

  private void besideATenth(Orders many) throws Exception {
    try (Broker broker = start("tenth", "MILLRACE_JAR", 1);
        Orders tenth = new Orders(vertx, broker, keys / 10)) {
      compare(
          "seconds from a kill to a conditional write, beside a tenth of the keys",
          () -> killAfterWrites(many),
          () -> killAfterWrites(tenth));
    }
  }

  private static double killAfterWrites(Orders orders) throws Exception {
    orders.appends(1);
    return orders.secondsFromKill();
  }

  private void besideOldJar() throws Exception {
    try (Broker newBroker = start("new", "MILLRACE_JAR", 0);
        Broker oldBroker = start("old", "OLD_JAR", 1);
        Orders ours = new Orders(vertx, newBroker, FEW_KEYS);
        Orders old = new Orders(vertx, oldBroker, FEW_KEYS)) {
      for (Orders each : List.of(ours, old)) {
        each.lookups(2 * seconds);
        each.appends(3 * seconds);
      }
      compare(
          "microseconds of CPU time for a conditional append, beside the old jar",
          () -> ours.appends(seconds).cpuMicrosPerCall(),
          () -> old.appends(seconds).cpuMicrosPerCall());
      compare(
          "microseconds of CPU time for a lookup, beside the old jar",
          () -> ours.lookups(seconds).cpuMicrosPerCall(),
          () -> old.lookups(seconds).cpuMicrosPerCall());
    }
  }

  /** Measures both in turn, and changes their order with each round. */
  private static void compare(String name, Callable<Double> ours, Callable<Double> other)
      throws Exception {
    List<Double> own = new ArrayList<>();
    List<Double> others = new ArrayList<>();
    List<Double> ratios = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      if (round % 2 == 0) {
        own.add(ours.call());
        others.add(other.call());
      } else {
        others.add(other.call());
        own.add(ours.call());
      }
      ratios.add(own.get(round) / others.get(round));
    }
    System.out.printf(
        "%s: %s against %s, ratio %s%n", name, spread(own), spread(others), spread(ratios));
  }

  private static String spread(List<Double> figures) {
    List<Double> sorted = figures.stream().sorted().toList();
    return String.format(
        Locale.ROOT,
        "%.3f (%.3f-%.3f)",
        sorted.get(ROUNDS / 2),
        sorted.get(0),
        sorted.get(ROUNDS - 1));
  }
}
