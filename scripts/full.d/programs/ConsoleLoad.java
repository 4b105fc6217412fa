import io.millrace.client.BlockingProducer;
import io.millrace.client.ProducerRecord;
import io.millrace.testing.BrowserPage;
import io.millrace.testing.Speed;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The console beside a busy topic and in a large cluster: ConsoleLoad TCP HTTP SECONDS PROFILE PID.
 * Exits with 1 if the page grows. {@link Speed} judges whether it stalls, takes more than 2 % of a core
 * from the broker with this process id, or needs more than 200 ms for the list of 5,000 topics.
 */
final class ConsoleLoad {
  private static final String TOPIC = "busy";
  private static final int RATE = 200_000;
  private static final int TOPICS = 5_000;
  private static final int ROUNDS = 7;
  private static final int ROUND_SECONDS = 5;
  private static final int MIB = 1 << 20;

  private final BlockingProducer producer;
  private final String http;
  private final CpuTime broker;
  private final BrowserPage page;
  private final HttpClient client = HttpClient.newHttpClient();
  private final List<String> failures = new ArrayList<>();
  private final byte[] value =
      "{\"flight\":\"MR441\",\"note\":\"%s\"}"
          .formatted("x".repeat(90))
          .getBytes(StandardCharsets.US_ASCII);

  private ConsoleLoad(String tcp, String http, Path profile, String pid) throws Exception {
    this.http = http;
    this.broker = new CpuTime(pid, "");
    producer =
        BlockingProducer.open(
            Map.of("bootstrap.servers", tcp, "acks", "1", "linger.ms", "5", "batch.size", "65536"));
    page = BrowserPage.open(profile);
    page.look(1280, false);
  }

  public static void main(String[] arguments) throws Exception {
    ConsoleLoad load =
        new ConsoleLoad(
            arguments[0],
            "http://" + arguments[1],
            Path.of(arguments[3]),
            arguments[4]);
    try (BrowserPage page = load.page) {
      load.create(TOPIC, 4);
      page.send("Page.navigate", new JsonObject().put("url", load.http + "/#/topics/" + TOPIC));
      page.awaitText("No record yet");
      load.watch(Integer.parseInt(arguments[2]));
      load.compare();
      load.list();
    } catch (Exception | AssertionError e) {
      load.failures.add("NOT HELD: " + e);
    }
    load.failures.forEach(System.out::println);
    System.exit(load.failures.isEmpty() ? 0 : 1);
  }

  private void create(String topic, int partitions) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(http + "/v1/topics/" + topic))
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString("{\"partitions\":" + partitions + "}"))
            .build();
    HttpResponse<String> answer = client.send(request, BodyHandlers.ofString());
    if (answer.statusCode() != 201) {
      throw new IllegalStateException(answer.body());
    }
  }

  private void require(boolean held, String what) {
    if (!held) {
      failures.add("NOT HELD: " + what);
    }
  }

  /** The page's heap after a collection. */
  private long heapBytes() {
    page.send("HeapProfiler.collectGarbage", new JsonObject());
    return page.send("Runtime.getHeapUsage", new JsonObject()).getLong("usedSize");
  }

  /** Writes 200,000 records a second behind the page, and looks at it meanwhile. */
  private void watch(int seconds) throws Exception {
    Object unused =
        page.eval(
            "window.longest = 0; new PerformanceObserver((list) => list.getEntries().forEach((e) =>"
                + " { window.longest = Math.max(window.longest, e.duration); })).observe({type:"
                + " 'longtask'}); 0");
    long began = System.nanoTime();
    long heap = 0;
    for (int second = 0; second < seconds; second++) {
      writeUntil(began + TimeUnit.SECONDS.toNanos(second + 1L));
      if (second == seconds / 4) {
        heap = heapBytes();
        unused = page.eval("window.longest = 0"); // Not the collection that was asked for.
      }
    }
    producer.flush();
    double rate = (double) RATE * seconds * 1e9 / (System.nanoTime() - began);
    Object longest = page.eval("window.longest");
    long growth = heapBytes() - heap;
    Object rows = page.eval("document.querySelectorAll('.records tbody tr').length");
    String status = (String) page.eval("document.querySelector('.status-line').innerText");
    System.out.printf(
        "%.0f records/s for %d s: %s rows, heap %+.1f MiB, longest task %s ms, '%s'%n",
        rate, seconds, rows, (double) growth / MIB, longest, status.replace('\n', ' '));
    require(((Number) rows).intValue() == 200, "the page keeps 200 rows");
    require(growth < 2 * MIB, "the page's heap stays level");
    require(
        Speed.isTolerable("the page's longest task", ((Number) longest).doubleValue(), "below", 100, "ms"),
        "no task takes 100 ms");
  }

  /**
   * The broker's CPU time at that rate, in turn with the page and without, so that what else the
   * machine does meets both alike. A busy broker uses a core or more, so this bounds what the page
   * costs of its throughput, which itself would tell more of the browser on the same cores.
   */
  private void compare() throws Exception {
    long alone = 0;
    long beside = 0;
    for (int i = 0; i < ROUNDS; i++) {
      Object unused = page.eval("location.hash = '#/nowhere'");
      alone += cpuNanos();
      unused = page.eval("location.hash = '#/topics/" + TOPIC + "'");
      unused = page.await("document.querySelector('.records tbody tr')");
      beside += cpuNanos();
    }
    double seconds = (double) ROUNDS * ROUND_SECONDS;
    double more = (beside - alone) / 1e9 / seconds;
    System.out.printf(
        "the broker uses %.3f of a core, and %.3f more with the page%n",
        alone / 1e9 / seconds, more);
    require(
        Speed.isTolerable("the page's cost for the broker", 100 * more, "below", 2, "% of a core"),
        "the page takes less than 2 % of a core from the broker");
  }

  private long cpuNanos() throws Exception {
    long before = broker.nanos();
    long began = System.nanoTime();
    for (int second = 1; second <= ROUND_SECONDS; second++) {
      writeUntil(began + TimeUnit.SECONDS.toNanos(second));
    }
    producer.flush();
    return broker.nanos() - before;
  }

  /** Writes the records of one second, and waits for its end. */
  private void writeUntil(long endNanos) throws Exception {
    for (int i = 0; i < RATE; i++) {
      producer.send(new ProducerRecord(TOPIC, null, value));
    }
    LockSupport.parkNanos(endNanos - System.nanoTime());
  }

  private void list() throws Exception {
    for (int i = 0; i < TOPICS; i++) {
      create("airport." + i, 1);
    }
    double[] times = new double[ROUNDS];
    for (int i = 0; i < ROUNDS; i++) {
      Object unused = page.eval("location.hash = '#/nowhere'");
      page.awaitText("Page not found");
      times[i] =
          ((Number)
                  page.eval(
                      "new Promise((done) => { const began = performance.now(); location.hash ="
                          + " '#/topics'; const look = () => document.querySelectorAll('td"
                          + " a').length === 100 ? done(performance.now() - began) :"
                          + " requestAnimationFrame(look); look(); })"))
              .doubleValue();
    }
    Arrays.sort(times);
    System.out.printf(
        "the list of %d topics is there after %.0f ms%n", TOPICS + 1, times[ROUNDS / 2]);
    require(
        Speed.isTolerable("the list of 5,000 topics", times[ROUNDS / 2], "below", 200, "ms"),
        "the list of 5,000 topics is there in 200 ms");
  }
}
