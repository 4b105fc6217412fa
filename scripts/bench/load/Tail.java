import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A {@link Flow} to one group, and its latencies in the phases that another process goes through,
 * whose pauses are thus not counted. A phase is a line of results for {@link Table}, with its
 * beginning and end (ms since 1970) in place of the first three figures: p50, p99 and p99.9.
 */
final class Tail {
  private Tail() {}

  /**
   * Says "flowing" on stderr, reads phases until stdin ends, and prints them with their latencies.
   * Fails unless all records were received.
   */
  static void run(String bootstrap, String topic, int rate, int maxSeconds)
      throws InterruptedException {
    Flow.Records load = new Flow.Records(rate, rate * maxSeconds, 0, History.SIZE, 0);
    Flow flow = new Flow(bootstrap, List.of(topic), 1, load);
    flow.startReaders();
    flow.awaitReaders();
    long begunMs = System.currentTimeMillis();
    long begun = System.nanoTime();
    Thread writer = new Thread(() -> flow.write(begun));
    writer.start();
    System.err.println("flowing");
    List<String> phases =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
            .lines()
            .toList();
    // The records of the last phase are sent by then, or the writer has not kept up.
    writer.join(1_000);
    flow.stopWriting();
    writer.join();
    Latencies all = flow.drain();
    if (flow.received() != flow.total()) {
      throw new IllegalStateException(flow.received() + " records came of " + flow.total());
    }
    for (String phase : phases) {
      List<String> fields = List.of(phase.split("\t"));
      int first = (int) ((Long.parseLong(fields.get(3)) - begunMs) * rate / 1_000);
      int end = (int) ((Long.parseLong(fields.get(4)) - begunMs) * rate / 1_000);
      String latencies = all.range(first, end).percentiles().replace(' ', '\t');
      System.out.println(phase.replace(fields.get(3) + "\t" + fields.get(4), latencies));
    }
  }
}
