package io.millrace.aging;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * A cluster grows old under a light load, with retentions and expirations of minutes instead of
 * days. Two nodes are stopped, killed and replaced in turn, and the third runs throughout. The run
 * only writes its {@link Journal journals}, and goes on after a finding; {@link Verdict} judges
 * them. {@code scripts/full.d/98-aging.sh} starts both.
 */
final class AgingRun {
  static final String START = "start";
  static final String LOAD = "load";
  static final String RUN = "run";
  static final String BEGINS = "begins";
  static final String ENDS = "ends";

  private static final Duration LONGEST_TURN = Duration.ofMinutes(6);

  /** The time between two starts of a node that is disturbed. */
  static final Duration LIFETIME = LONGEST_TURN.multipliedBy(2);

  /** No multiple of the nodes' intervals, so that samples meet every phase of a sawtooth. */
  private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(17);

  private final Path run;
  private final Cluster cluster;
  private final Journal course;
  private final Tallies tallies = new Tallies();

  private AgingRun(Path run, Cluster cluster) {
    this.run = run;
    this.cluster = cluster;
    this.course = Journal.course(run);
  }

  /** Takes an empty folder and the number of minutes. */
  public static void main(String[] arguments) {
    Path run = Path.of(arguments[0]).toAbsolutePath();
    Cluster cluster = new Cluster(run);
    Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
    AgingRun aging = new AgingRun(run, cluster);
    aging.during(RUN, () -> aging.live(Duration.ofMinutes(Long.parseLong(arguments[1]))));
    aging.tallies.writeTo(Journal.tallies(run));
    System.exit(0);
  }

  private void live(Duration length) throws Exception {
    course.add(START, BEGINS);
    cluster.start();
    Residents residents = new Residents(run, cluster, tallies);
    residents.start();
    Pace accounts = new Pace(run, "accounts", 4_000, new Accounts(cluster.admin(), tallies));
    Pace visitors = new Pace(run, "visitors", 15_000, new Visitors(cluster.admin(), tallies));
    course.add(START, ENDS);
    during(LOAD, () -> sampleAndDisturb(length));
    visitors.stop();
    accounts.stop();
    residents.finish();
  }

  /** Disturbs in the middle of each turn. Even a short run has each kind of disturbance. */
  private void sampleAndDisturb(Duration length) {
    Cluster.Disturbance[] kinds = Cluster.Disturbance.values();
    Duration turn = Collections.min(List.of(LONGEST_TURN, length.dividedBy(kinds.length)));
    Sampler sampler = new Sampler(run, cluster, tallies);
    Instant end = Instant.now().plus(length);
    Instant due = Instant.now().plus(turn.dividedBy(2));
    int turns = 0;
    while (Instant.now().isBefore(end)) {
      Pace.waitUntil(Instant.now().plus(SAMPLE_INTERVAL));
      attempt(Journal.failures(run), "sampler", sampler::sample);
      if (Instant.now().isAfter(due)) {
        Cluster.Disturbance how = kinds[turns % kinds.length];
        int node = 1 + turns % 2;
        during(how + " " + node, () -> cluster.disturb(how, node));
        due = due.plus(turn);
        turns++;
      }
    }
  }

  private void during(String period, Step step) {
    course.add(period, BEGINS);
    attempt(Journal.findings(run), period, step);
    course.add(period, ENDS);
  }

  private static void attempt(Journal ofErrors, String name, Step step) {
    try {
      step.run();
    } catch (Exception | AssertionError e) {
      ofErrors.add(name, e);
      LoggerFactory.getLogger(AgingRun.class).error("{} has failed", name, e);
    }
  }

  @FunctionalInterface
  private interface Step {
    void run() throws Exception;
  }
}
