import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * One cluster under a {@link Flow} of records to one group (1 KiB with keys, or {@code -Dsize} and {@code -Dkeys}), and what that costs its
 * brokers after a warm-up. Several clusters get their records from one process and are measured
 * over the same seconds, so that the noise of the machine falls on all alike.
 */
final class Paced {
  private static final int SIZE = Integer.getInteger("size", 1_024);
  private static final int KEYS = Integer.getInteger("keys", 100_000);
  private static final int LONGEST_WARM_UP_SECONDS = Integer.getInteger("warm.up.max", 0);
  private static final int WINDOW_SECONDS = 10;

  /** The share of the brokers' CPU time up to which their compilers count as quiet. */
  private static final double QUIET_SHARE = 0.05;

  private final Flow flow;
  private final String bootstrap;
  private final List<String> pids;
  private final List<Sample> samples = new ArrayList<>();

  /** The counters of a cluster at one time. */
  private record Sample(long nanos, long records, long cpuNanos, long cpuNanosWithoutCompiler) {
    Sample since(Sample earlier) {
      return new Sample(
          nanos - earlier.nanos,
          records - earlier.records,
          cpuNanos - earlier.cpuNanos,
          cpuNanosWithoutCompiler - earlier.cpuNanosWithoutCompiler);
    }
  }

  private Paced(String cluster, List<String> topics, Flow.Records load) {
    String[] parts = cluster.split("=");
    this.bootstrap = parts[0];
    this.pids = List.of(parts[1].split(","));
    this.flow = new Flow(bootstrap, topics, 1, load);
  }

  /**
   * Prints for each cluster "RESULT CPU s/GB, the same without the JVM's compiler, records/s, p50
   * p99 p99.9 ms, the share of the machine that was busy, seconds of warm-up, seconds by which the
   * consumer was behind". Ends the process if a record is not received.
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
    int longest = Math.max(warmUpSeconds, LONGEST_WARM_UP_SECONDS);
    int total = Math.multiplyExact(rate, longest + seconds);
    Flow.Records load = new Flow.Records(rate, total, total, SIZE, KEYS);
    List<Paced> all = clusters.stream().map(cluster -> new Paced(cluster, topics, load)).toList();
    all.forEach(each -> each.flow.startReaders());
    for (Paced each : all) {
      each.flow.awaitReaders();
    }
    long begun = System.nanoTime();
    all.forEach(each -> new Thread(() -> each.flow.write(begun), each.bootstrap).start());
    int warm = warmUpSeconds;
    sampleAt(begun + TimeUnit.SECONDS.toNanos(Math.max(0, warm - WINDOW_SECONDS)), all);
    sampleAt(begun + TimeUnit.SECONDS.toNanos(warm), all);
    while (warm + WINDOW_SECONDS <= longest && !all.stream().allMatch(Paced::isCompilerQuiet)) {
      warm += WINDOW_SECONDS;
      sampleAt(begun + TimeUnit.SECONDS.toNanos(warm), all);
    }
    for (Paced each : all) {
      each.flow.countFrom(rate * warm);
    }
    double busy = sampleAt(begun + TimeUnit.SECONDS.toNanos(warm + seconds), all);
    all.forEach(each -> each.flow.stopWriting());
    for (Paced each : all) {
      each.print(busy, warm, each.secondsBehind(begun, rate));
    }
  }

  /** The last two samples. */
  private List<Sample> lastWindow() {
    return samples.subList(samples.size() - 2, samples.size());
  }

  private Sample inLastWindow() {
    return lastWindow().get(1).since(lastWindow().get(0));
  }

  private boolean isCompilerQuiet() {
    Sample window = inLastWindow();
    return window.cpuNanos() - window.cpuNanosWithoutCompiler() <= QUIET_SHARE * window.cpuNanos();
  }

  /** The age of the oldest record that was due and not received, at either end of the window. */
  private double secondsBehind(long begun, int rate) {
    return lastWindow().stream()
        .mapToDouble(at -> (at.nanos() - begun) / 1e9 - (double) at.records() / rate)
        .max()
        .orElseThrow();
  }

  /** Returns the share of the machine that was busy since the last call. */
  private static double sampleAt(long nanos, List<Paced> all)
      throws IOException, InterruptedException {
    OperatingSystemMXBean machine =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    TimeUnit.NANOSECONDS.sleep(nanos - System.nanoTime());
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
    samples.add(new Sample(System.nanoTime(), flow.received(), cpuNanos, withoutCompiler));
  }

  private void print(double busy, int warmUpSeconds, double secondsBehind)
      throws InterruptedException {
    Latencies latencies = flow.drain();
    if (flow.received() != flow.total()) {
      throw new IllegalStateException(
          bootstrap + " delivered " + flow.received() + " records of " + flow.total());
    }
    Sample measured = inLastWindow();
    double records = measured.records();
    if (records == 0) {
      throw new IllegalStateException(
          bootstrap + " delivered nothing in the measured seconds; warm up for longer");
    }
    System.out.printf(
        Locale.ROOT,
        "RESULT %.2f %.2f %.0f %s %.2f %d %.1f%n",
        measured.cpuNanos() / (records * SIZE),
        measured.cpuNanosWithoutCompiler() / (records * SIZE),
        records / (measured.nanos() / 1e9),
        latencies.percentiles(),
        busy,
        warmUpSeconds,
        secondsBehind);
  }
}
