import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ProducerRecord;
import io.millrace.client.SendCondition;
import io.millrace.client.SendOutcome;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Ten writers with conditional appends: Counter TCP_ADDRESSES TOPIC, and then
 *
 * <pre>
 * apart SECONDS  each writes a key of its own, at the offset of its last write
 * count STEPS    all count one key up to STEPS; then the log must have each number once and in order, every write that was
 *                acknowledged, and none that had a conflict
 * </pre>
 */
final class Counter {
  private static final int WRITERS = 10;
  private static final String KEY = "counter";

  private final String servers;
  private final String topic;
  private final Map<Long, String> won = new ConcurrentHashMap<>();
  private final Set<String> lost = ConcurrentHashMap.newKeySet();
  private final Map<ErrorCode, Integer> failures = new ConcurrentHashMap<>();
  private final AtomicLong attempts = new AtomicLong();

  private interface Writer {
    void run(BlockingProducer client, int number) throws InterruptedException;
  }

  private Counter(String servers, String topic) {
    this.servers = servers;
    this.topic = topic;
  }

  public static void main(String[] args) throws Exception {
    Counter run = new Counter(args[0], args[1]);
    switch (args[2]) {
      case "apart" -> run.apart(Integer.parseInt(args[3]));
      case "count" -> run.count(Integer.parseInt(args[3]));
      default -> throw new IllegalArgumentException("no step " + args[2]);
    }
  }

  /** Runs the writers, each with a client of its own; returns the seconds that they took. */
  private double runAll(Writer writer) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    long began = System.nanoTime();
    try {
      List<Future<?>> running = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        int number = i;
        running.add(threads.submit(() -> {
          try (BlockingProducer client = BlockingProducer.open(Map.of("bootstrap.servers", servers))) {
            writer.run(client, number);
          }
          return null;
        }));
      }
      for (Future<?> each : running) {
        each.get();
      }
    } finally {
      threads.shutdownNow();
    }
    return (System.nanoTime() - began) / 1e9;
  }

  private SendOutcome sendIf(BlockingProducer client, long offset, String key, String value) throws InterruptedException {
    return client.sendIf(SendCondition.keyOffset(offset), List.of(ProducerRecord.ofText(topic, key, value)));
  }

  /** The first half of the time warms the brokers up. */
  private void apart(int seconds) throws Exception {
    long half = seconds * 500_000_000L;
    long measuredFrom = System.nanoTime() + half;
    runAll((client, number) -> {
      long offset = SendCondition.ABSENT;
      while (System.nanoTime() - measuredFrom < half) {
        SendOutcome outcome = sendIf(client, offset, "writer-" + number, "value");
        require(outcome.isWritten(), "a writer that is alone has " + outcome);
        offset = ((SendOutcome.Written) outcome).records().get(0).offset();
        attempts.addAndGet(System.nanoTime() - measuredFrom > 0 ? 1 : 0);
      }
    });
    System.out.printf(Locale.ROOT, "%d writers with a key each: %,.0f conditional writes a second%n", WRITERS, attempts.get() / (half / 1e9));
  }

  private void count(int steps) throws Exception {
    double seconds = runAll((client, number) -> {
      for (long seen = 0; seen < steps; ) {
        try {
          seen = step(client, steps);
        } catch (StreamException e) {
          if (!e.retriable() && e.code() != ErrorCode.UNKNOWN_OUTCOME) {
            throw e;
          }
          failures.merge(e.code(), 1, Integer::sum);
        }
      }
    });
    System.out.printf(Locale.ROOT, "%d writers with one key: %,d steps and %,d conflicts in %.0f s, %,.0f steps a second; failed calls: %s%n",
        WRITERS, steps, lost.size(), seconds, steps / seconds, failures);
    checkLog(steps);
  }

  /** Tries to write the next number, with a mark of this attempt; returns the number that it has read. */
  private long step(BlockingProducer client, int steps) throws InterruptedException {
    Optional<ConsumerRecord> latest = client.latest(topic, KEY);
    long seen = latest.map(Counter::numberOf).orElse(0L);
    if (seen < steps) {
      String value = (seen + 1) + " " + attempts.incrementAndGet();
      if (sendIf(client, latest.map(ConsumerRecord::offset).orElse(SendCondition.ABSENT), KEY, value) instanceof SendOutcome.Written written) {
        require(won.put(written.records().get(0).offset(), value) == null, "two writers have won at " + written);
      } else {
        lost.add(value);
      }
    }
    return seen;
  }

  private static long numberOf(ConsumerRecord record) {
    return Long.parseLong(record.valueText().split(" ")[0]);
  }

  private void checkLog(int steps) throws InterruptedException {
    long number = 0;
    try (BlockingConsumer reader = BlockingConsumer.open(Map.of("bootstrap.servers", servers))) {
      reader.subscribe(Subscription.topics(topic).from(StartPosition.earliest()));
      for (boolean hasMore = true; hasMore; ) {
        hasMore = false;
        for (ConsumerRecord record : reader.poll(Duration.ofSeconds(number < steps ? 30 : 1))) {
          hasMore = true;
          String acknowledged = won.remove(record.offset());
          require(numberOf(record) == ++number, record.valueText() + " is the record number " + number);
          require(acknowledged == null || acknowledged.equals(record.valueText()), acknowledged + " was acknowledged, and is lost");
          require(!lost.contains(record.valueText()), record.valueText() + " had a conflict, and is written");
        }
      }
    }
    require(number == steps && won.isEmpty(), "the log has " + number + " steps, and lacks " + won.values());
    System.out.printf(Locale.ROOT, "the log has 1 to %,d, each once%n", steps);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalStateException(otherwise);
    }
  }
}
