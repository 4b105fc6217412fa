import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ProducerRecord;
import io.millrace.testing.Speed;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The clients of the topic "prices": ManyKeys TCP_ADDRESSES KEYS ROUND, and then
 *
 * <pre>
 * write              round 0 writes every key; each later round overwrites a third of them and deletes the same tenth
 * check              looks up random keys with the Java client; each must be as the rounds up to this one have left it
 * time HTTP_ADDRESS  the same over HTTP, one after the other; the 99th percentile must be below 5 ms
 * </pre>
 */
final class ManyKeys {
  private static final String TOPIC = "prices";
  private static final int CHECKED = 20_000;
  private static final int IN_FLIGHT = 50;
  private static final int WARM_UP = 15_000;
  private static final int TIMED = 10_000;
  private static final double MAX_P99_MS = 5;

  private final Random random = new Random();
  private final int keys;
  private final int round;

  private ManyKeys(int keys, int round) {
    this.keys = keys;
    this.round = round;
  }

  public static void main(String[] args) throws Exception {
    ManyKeys run = new ManyKeys(Integer.parseInt(args[1]), Integer.parseInt(args[2]));
    try (BlockingProducer client = BlockingProducer.open(Map.of("bootstrap.servers", args[0]))) {
      switch (args[3]) {
        case "write" -> run.write(client);
        case "check" -> run.check(client);
        case "time" -> run.time(args[4]);
        default -> throw new IllegalArgumentException("no step " + args[3]);
      }
    }
  }

  private static String key(int number) {
    return "instrument-" + number;
  }

  private static boolean isWrittenIn(int number, int round) {
    return round == 0 || number % 10 == 0 || number % 3 == round % 3;
  }

  /** The key's value after this round; null if it is deleted, or was never written. */
  private String value(int number) {
    int last = round;
    while (!isWrittenIn(number, last)) {
      last--;
    }
    return number >= keys || (last > 0 && number % 10 == 0) ? null : "{\"id\":" + number + ",\"round\":" + last + "}";
  }

  private void write(BlockingProducer client) throws InterruptedException {
    AtomicReference<Throwable> failed = new AtomicReference<>();
    for (int number = 0; number < keys; number++) {
      if (isWrittenIn(number, round)) {
        client.send(ProducerRecord.ofText(TOPIC, key(number), value(number)), (written, failure) -> failed.compareAndSet(null, failure));
      }
    }
    client.flush();
    if (failed.get() != null) {
      throw new IllegalStateException("a write failed", failed.get());
    }
  }

  /** One in a hundred was never written. */
  private int someNumber() {
    return random.nextInt(keys + keys / 100);
  }

  private void require(int number, String found) {
    if (!Objects.equals(found, value(number))) {
      throw new IllegalStateException(key(number) + " is " + found + ", expected " + value(number));
    }
  }

  private void check(BlockingProducer client) {
    for (int done = 0; done < CHECKED; done += IN_FLIGHT) {
      List<CompletableFuture<?>> lookups = new ArrayList<>();
      for (int i = 0; i < IN_FLIGHT; i++) {
        int number = someNumber();
        lookups.add(client.reactive().latest(TOPIC, key(number)).toCompletionStage().toCompletableFuture()
            .thenAccept(found -> require(number, found.map(ConsumerRecord::valueText).orElse(null))));
      }
      lookups.forEach(CompletableFuture::join);
    }
  }

  private void time(String address) throws IOException, InterruptedException {
    long[] nanos = new long[TIMED];
    for (int i = -WARM_UP; i < TIMED; i++) {
      int number = someNumber();
      long began = System.nanoTime();
      HttpURLConnection request =
          (HttpURLConnection) URI.create("http://" + address + "/v1/topics/" + TOPIC + "/keys/" + key(number)).toURL().openConnection();
      boolean isAbsent = request.getResponseCode() == HttpURLConnection.HTTP_NOT_FOUND;
      try (InputStream in = isAbsent ? request.getErrorStream() : request.getInputStream()) {
        String body = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        nanos[Math.max(0, i)] = System.nanoTime() - began;
        require(number, isAbsent ? null : new JsonObject(body).getString("value"));
      }
    }
    Arrays.sort(nanos);
    double p99Ms = nanos[TIMED * 99 / 100] / 1e6;
    System.out.printf(Locale.ROOT, "%,d lookups over HTTP: median %.2f ms, p99 %.2f ms%n", TIMED, nanos[TIMED / 2] / 1e6, p99Ms);
    if (!Speed.isTolerable("the 99th percentile of lookups", p99Ms, "below", MAX_P99_MS, "ms")) {
      throw new IllegalStateException("the 99th percentile is not below " + MAX_P99_MS + " ms");
    }
  }
}
