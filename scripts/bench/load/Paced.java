import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * One cluster under a {@link Flow} of records to one group (1 KiB with keys, or {@code -Dsize} and {@code -Dkeys}), and what that costs its
 * brokers after a warm-up. Several clusters get their records from one process and are measured
 * over the same seconds, so that the noise of the machine falls on all alike. With {@code
 * -Dturns=true} they take turns instead, so that each has the machine to itself.
 */
final class Paced {
  private static final int SIZE = Integer.getInteger("size", 1_024);
  private static final int KEYS = Integer.getInteger("keys", 100_000);
  private static final int LONGEST_WARM_UP_SECONDS = Integer.getInteger("warm.up.max", 0);
  private static final int ROUNDS = Integer.getInteger("rounds", 1);
  private static final int WINDOW_SECONDS = 10;
  private static final int SETTLING_SECONDS = 5;
  private static final Path LOOPBACK_BYTES = Path.of("/sys/class/net/lo/statistics/tx_bytes");

  /** The share of the brokers' CPU time up to which their compilers count as quiet. */
  private static final double QUIET_SHARE = 0.05;

  private final Flow flow;
  private final String bootstrap;
  private final List<String> pids;
  private final List<Sample> samples = new ArrayList<>();
  private final List<String> results = new ArrayList<>();
  private int warmedSeconds;

  /** The counters of a cluster at one time. */
  private record Sample(
      long nanos,
      long records,
      long cpuNanos,
      long cpuNanosWithoutCompiler,
      long loopbackBytes,
      double secondsBehind) {
    Sample since(Sample earlier) {
      return new Sample(
          nanos - earlier.nanos,
          records - earlier.records,
          cpuNanos - earlier.cpuNanos,
          cpuNanosWithoutCompiler - earlier.cpuNanosWithoutCompiler,
          loopbackBytes - earlier.loopbackBytes,
          Math.max(secondsBehind, earlier.secondsBehind));
    }
  }

  private Paced(String cluster, List<String> topics, Flow.Records load) {
    String[] parts = cluster.split("=");
    this.bootstrap = parts[0];
    this.pids = List.of(parts[1].split(","));
    this.flow = new Flow(bootstrap, topics, 1, load);
  }

  /**
   * Prints for each cluster and each of {@code -Drounds}
   * "RESULT CPU s/GB, the same without the JVM's compiler, records/s, p50
   * p99 p99.9 ms, the share of the machine that was busy, seconds of warm-up, seconds by which the
   * consumer was behind, the machine's loopback bytes for a record".
   * Ends the process if a record is not received.
   *
   * @param warmUpSeconds the shortest warm-up; up to {@code -Dwarm.up.max}, it lasts until the
   *     compilers of all clusters are quiet
   * @param clusters each as BOOTSTRAP=PID,PID...
   */
  static void run(
      List<String> topics, int rate, int warmUpSeconds, int seconds, List<String> clusters)
      throws IOException, InterruptedException {
    // Otherwise the threads of the other clients would keep the process alive.
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, cause) -> {
          System.err.println(thread.getName() + ": " + cause);
          System.exit(1);
        });
    Flow.Records load = new Flow.Records(rate, Integer.MAX_VALUE, 0, SIZE, KEYS);
    List<Paced> all = clusters.stream().map(cluster -> new Paced(cluster, topics, load)).toList();
    all.forEach(each -> each.flow.startReaders());
    for (Paced each : all) {
      each.flow.awaitReaders();
    }
    if (Boolean.getBoolean("turns")) {
      takeTurns(all, warmUpSeconds, seconds);
    } else {
      warmUp(all, warmUpSeconds);
      for (int round = 0; round < ROUNDS; round++) {
        measure(all, seconds);
      }
    }
    all.forEach(each -> each.flow.stopWriting());
    for (Paced each : all) {
      each.print();
    }
  }

  /** Each cluster goes first in every other round. */
  private static void takeTurns(List<Paced> all, int warmUpSeconds, int seconds)
      throws IOException, InterruptedException {
    for (Paced each : all) {
      warmUp(List.of(each), warmUpSeconds);
      each.endTurn();
    }
    List<Paced> order = new ArrayList<>(all);
    for (int round = 0; round < ROUNDS; round++) {
      for (Paced each : order) {
        each.flow.resume();
        sampleAfter(SETTLING_SECONDS, List.of(each));
        measure(List.of(each), seconds);
        each.endTurn();
      }
      Collections.reverse(order);
    }
  }

  /** Writes the page cache back, which would otherwise fall into the next cluster's turn. */
  private void endTurn() throws IOException, InterruptedException {
    flow.pause();
    if (new ProcessBuilder("sync").inheritIO().start().waitFor() != 0) {
      throw new IOException("sync failed");
    }
  }

  private static void warmUp(List<Paced> all, int seconds)
      throws IOException, InterruptedException {
    long begun = System.nanoTime();
    all.forEach(each -> new Thread(() -> each.flow.write(begun), each.bootstrap).start());
    sampleAfter(Math.max(0, seconds - WINDOW_SECONDS), all);
    sampleAfter(Math.min(seconds, WINDOW_SECONDS), all);
    int warm = seconds;
    while (warm + WINDOW_SECONDS <= LONGEST_WARM_UP_SECONDS
        && !all.stream().allMatch(Paced::isCompilerQuiet)) {
      warm += WINDOW_SECONDS;
      sampleAfter(WINDOW_SECONDS, all);
    }
    for (Paced each : all) {
      each.warmedSeconds = warm;
    }
  }

  private static void measure(List<Paced> all, int seconds)
      throws IOException, InterruptedException {
    all.forEach(each -> each.flow.takeLatencies());
    double busy = sampleAfter(seconds, all);
    all.forEach(each -> each.results.add(each.result(busy)));
  }

  private Sample inLastWindow() {
    return samples.get(samples.size() - 1).since(samples.get(samples.size() - 2));
  }

  private boolean isCompilerQuiet() {
    Sample window = inLastWindow();
    return window.cpuNanos() - window.cpuNanosWithoutCompiler() <= QUIET_SHARE * window.cpuNanos();
  }

  /** Returns the share of the machine that was busy since the last call. */
  private static double sampleAfter(int seconds, List<Paced> all)
      throws IOException, InterruptedException {
    OperatingSystemMXBean machine =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    TimeUnit.SECONDS.sleep(seconds);
    for (Paced each : all) {
      each.sample();
    }
    return machine.getCpuLoad();
  }

  private void sample() throws IOException {
    long cpuNanos = 0;
    long withoutCompiler = 0;
    for (String pid : pids) {
      cpuNanos += CpuTime.withCompiler(pid);
      withoutCompiler += new CpuTime(pid, "").nanos();
    }
    samples.add(
        new Sample(
            System.nanoTime(),
            flow.received(),
            cpuNanos,
            withoutCompiler,
            Long.parseLong(Files.readString(LOOPBACK_BYTES).strip()),
            flow.secondsBehind()));
  }

  private void print() throws InterruptedException {
    flow.drain();
    if (flow.received() != flow.total()) {
      throw new IllegalStateException(
          bootstrap + " delivered " + flow.received() + " records of " + flow.total());
    }
    results.forEach(System.out::print);
  }

  private String result(double busy) {
    Sample measured = inLastWindow();
    double records = measured.records();
    if (records == 0) {
      throw new IllegalStateException(
          bootstrap + " delivered nothing in the measured seconds; warm up for longer");
    }
    return String.format(
        Locale.ROOT,
        "RESULT %.2f %.2f %.0f %s %.2f %d %.1f %.0f%n",
        measured.cpuNanos() / (records * SIZE),
        measured.cpuNanosWithoutCompiler() / (records * SIZE),
        records / (measured.nanos() / 1e9),
        flow.takeLatencies().percentiles(),
        busy,
        warmedSeconds,
        measured.secondsBehind(),
        measured.loopbackBytes() / records);
  }
}
