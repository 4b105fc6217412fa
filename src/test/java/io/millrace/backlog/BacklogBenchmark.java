package io.millrace.backlog;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The clients of {@code scripts/bench/backlogs.sh}, which starts and stops the brokers. One JVM
 * serves all rounds and both systems, so that its clients are warm.
 *
 * <p>Arguments: the results file, the brokers' certificate, and the scale of sizes and durations.
 * Each line of input has a system, a round, a step and the step's arguments, with tabs between
 * them. The output of a step ends with the line "done". A failure ends the program.
 */
public final class BacklogBenchmark {
  private final Map<String, Brokers> systems = new HashMap<>();
  private final Path results;
  private final String certificate;
  private final double scale;
  private Rolling rolling;

  private BacklogBenchmark(String[] arguments) {
    this.results = Path.of(arguments[0]);
    this.certificate = arguments[1];
    this.scale = Double.parseDouble(arguments[2]);
  }

  public static void main(String[] arguments) throws Exception {
    BacklogBenchmark benchmark = new BacklogBenchmark(arguments);
    Report.begin(benchmark.results);
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      List<String> words = List.of(line.split("\t"));
      benchmark.run(
          words.get(0),
          Integer.parseInt(words.get(1)),
          words.get(2),
          words.subList(3, words.size()));
      System.out.println("done");
    }
  }

  private void run(String system, int round, String step, List<String> arguments) throws Exception {
    Brokers brokers = systems.get(system);
    Report report = new Report(results, system, round);
    String first = arguments.isEmpty() ? "" : arguments.get(0);
    switch (step) {
      case "connect" -> systems.put(system, new Brokers(first, arguments.get(1), certificate));
      case "processes" -> brokers.setProcesses(arguments);
      case "disconnect" -> systems.remove(system).close();
      case "create" -> Backlog.named(first).create(brokers);
      case "delete" -> brokers.delete(first);
      case "fill" -> Backlog.named(first).fill(brokers, scale);
      case "read" -> report.add(first, Reads.drain(brokers, first, arguments.get(1)));
      case "find-times" -> brokers.noteNewestTimestamps(first);
      case "by-time" -> report.add(step, Reads.byTime(brokers));
      case "restart-kill" -> report.add(step, Restarts.untilServed(brokers, Long.parseLong(first)));
      case "catch-up" -> report.add(step, Restarts.catchUp(brokers, Path.of(first)));
      case "await-absence" -> brokers.awaitAbsence(Integer.parseInt(first));
      case "reconnect", "reconnect-idle" ->
          report.add(
              step,
              new Reconnection(brokers, Path.of(first), Path.of(arguments.get(1)))
                  .measure(step.equals("reconnect")));
      case "compact" -> new Compaction(brokers, scale).run(report);
      case "find-rate" -> rolling = new Rolling(brokers, Path.of(first), scale, report);
      case "begin-writes" -> rolling.beginWrites();
      case "stay-down" -> report.add("rolling-down", rolling.stayDown());
      case "rejoin" -> report.add("rolling-rejoin", rolling.rejoin());
      default -> throw new IllegalArgumentException("unknown step: " + step);
    }
  }
}
