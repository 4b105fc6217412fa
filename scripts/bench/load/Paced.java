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

  private final Flow flow;
  private final String bootstrap;
  private final List<String> pids;
  private final List<Sample> samples = new ArrayList<>();

  /** The counters of a cluster at one time. */
  private record Sample(long nanos, long records, long cpuNanos, long cpuNanosWithoutCompiler) {}

  private Paced(String cluster, List<String> topics, Flow.Records load) {
    String[] parts = cluster.split("=");
    this.bootstrap = parts[0];
    this.pids = List.of(parts[1].split(","));
    this.flow = new Flow(bootstrap, topics, 1, load);
  }

  /**
   * Prints for each cluster "RESULT CPU s/GB, the same without the JVM's compiler, records/s, p50
   * p99 p99.9 ms, the share of the machine that was busy". Ends the process if a record is not
   * received.
   *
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
    Flow.Records load =
        new Flow.Records(rate, rate * (warmUpSeconds + seconds), rate * warmUpSeconds, SIZE, KEYS);
    List<Paced> all = clusters.stream().map(cluster -> new Paced(cluster, topics, load)).toList();
    all.forEach(each -> each.flow.startReaders());
    for (Paced each : all) {
      each.flow.awaitReaders();
    }
    long begun = System.nanoTime();
    all.forEach(each -> new Thread(() -> each.flow.write(begun), each.bootstrap).start());
    sampleAt(begun + TimeUnit.SECONDS.toNanos(warmUpSeconds), all);
    double busy = sampleAt(begun + TimeUnit.SECONDS.toNanos(warmUpSeconds + seconds), all);
    all.forEach(each -> each.flow.stopWriting());
    for (Paced each : all) {
      each.print(busy);
    }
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

  private void print(double busy) throws InterruptedException {
    Latencies latencies = flow.drain();
    if (flow.received() != flow.total()) {
      throw new IllegalStateException(
          bootstrap + " delivered " + flow.received() + " records of " + flow.total());
    }
    Sample first = samples.get(0);
    Sample last = samples.get(1);
    double records = last.records() - first.records();
    if (records == 0) {
      throw new IllegalStateException(
          bootstrap + " delivered nothing in the measured seconds; warm up for longer");
    }
    System.out.printf(
        Locale.ROOT,
        "RESULT %.2f %.2f %.0f %s %.2f%n",
        (last.cpuNanos() - first.cpuNanos()) / (records * SIZE),
        (last.cpuNanosWithoutCompiler() - first.cpuNanosWithoutCompiler()) / (records * SIZE),
        records / ((last.nanos() - first.nanos()) / 1e9),
        latencies.percentiles(),
        busy);
  }
}
