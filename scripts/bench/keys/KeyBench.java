import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.IntStream;

/** The data and the measurements that all systems of key-history.sh share. */
record KeyBench(int port, String pid, Path folder, int records, int seconds) {
  static final int RECORDS_PER_KEY = 50;
  static final String VALUE = "0123456789".repeat(20);

  interface Step {
    void run() throws Exception;
  }

  interface OfNumber {
    void run(int number) throws Exception;
  }

  static KeyBench of(String[] arguments) {
    return new KeyBench(
        Integer.parseInt(arguments[0]),
        arguments[1],
        Path.of(arguments[2]),
        Integer.parseInt(arguments[3]),
        Integer.parseInt(arguments[4]));
  }

  int keys() {
    return records / RECORDS_PER_KEY;
  }

  /** Ten keys share a prefix. */
  static String key(int number) {
    return "user-" + number / 10 + "/" + number % 10;
  }

  /** Gives the number of each record's key: all keys in turn, in another order each time. */
  static void forEachRecord(int records, int keys, OfNumber write) throws Exception {
    int[] order = IntStream.range(0, keys).toArray();
    Random random = new Random(1);
    for (int i = 0; i < records; i++) {
      int at = i % keys;
      int other = random.nextInt(at, keys);
      int chosen = order[other];
      order[other] = order[at];
      order[at] = chosen;
      write.run(chosen);
    }
  }

  /** The CPU time of the server with its children, living or ended, at 100 ticks a second. */
  double cpuSeconds() throws IOException {
    long ticks = ticks(pid);
    for (ProcessHandle child :
        ProcessHandle.of(Long.parseLong(pid)).orElseThrow().children().toList()) {
      ticks += ticks(Long.toString(child.pid()));
    }
    return ticks / 100.0;
  }

  private static long ticks(String pid) throws IOException {
    String[] fields =
        Files.readString(Path.of("/proc", pid, "stat")).replaceFirst(".*\\) ", "").split(" ");
    return IntStream.rangeClosed(11, 14).mapToLong(i -> Long.parseLong(fields[i])).sum();
  }

  /** Measures a load, unless an earlier run has done it. */
  void load(String name, Step load) throws Exception {
    Path marker = folder.resolve(name + ".loaded");
    if (!Files.exists(marker)) {
      double cpu = cpuSeconds();
      long began = System.nanoTime();
      load.run();
      System.out.printf(
          "%-10s ingest  %10.2f s CPU  %10.1f s%n",
          name, cpuSeconds() - cpu, (System.nanoTime() - began) / 1e9);
      Files.createFile(marker);
    }
  }

  /**
   * Measures reads of random numbers below a bound, without the time of a JIT compiler.
   *
   * @param count 0 for as many as fit into the seconds
   */
  void measure(String name, int bound, int warmUpSeconds, int count, OfNumber read)
      throws Exception {
    Random random = new Random(2);
    for (long end = System.nanoTime() + warmUpSeconds * 1_000_000_000L; System.nanoTime() < end; ) {
      read.run(random.nextInt(bound));
    }
    CpuTime time = new CpuTime(pid, "");
    long cpu = time.nanos();
    long began = System.nanoTime();
    int reads = 0;
    for (; count > 0 ? reads < count : System.nanoTime() - began < seconds * 1e9; reads++) {
      read.run(random.nextInt(bound));
    }
    double wallMs = (System.nanoTime() - began) / 1e6;
    report(name, (time.nanos() - cpu) / 1e6 / reads, wallMs / reads, reads);
  }

  static void report(String name, double cpuMs, double latencyMs, long reads) {
    System.out.printf(
        "%-10s read    %10.3f ms CPU %10.3f ms latency  (%d reads)%n",
        name, cpuMs, latencyMs, reads);
  }

  static void require(long found, long expected) {
    if (found != expected) {
      throw new IllegalStateException("found " + found + ", expected " + expected);
    }
  }
}
