import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.BitSet;
import java.util.Locale;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The clients of a queue of scheduled records: ScheduledRecords BOOTSTRAP FOLDER RECORDS START_MS, and then
 *
 * <pre>
 * send          sends the records, each due in another millisecond from START_MS on, in no order; returns when the queue has seen all
 * take COUNT    takes records until so many have come in all; each must be due, and none may have been accepted before
 * </pre>
 *
 * The file clock in FOLDER says by how many seconds the broker's clock is ahead. It is advanced whenever all due records have come.
 */
final class ScheduledRecords {
  /** A prime, so that multiplying by it shuffles the numbers below the count of records. */
  private static final long SHUFFLE = 15_485_863;

  private static final int STEP_SECONDS = 250;
  private static final long PATIENCE_NANOS = 90_000_000_000L;
  private static final int LAST = -1;

  private final QueueClients queue;
  private final Path clock;
  private final Path taken;
  private final int records;
  private final long startMs;

  private ScheduledRecords(String[] args) {
    queue = new QueueClients(args[0], "scheduled");
    clock = Path.of(args[1], "clock");
    taken = Path.of(args[1], "taken");
    records = Integer.parseInt(args[2]);
    startMs = Long.parseLong(args[3]);
  }

  public static void main(String[] args) throws Exception {
    ScheduledRecords run = new ScheduledRecords(args);
    switch (args[4]) {
      case "send" -> run.send();
      case "take" -> run.take(Integer.parseInt(args[5]));
      default -> throw new IllegalArgumentException("no step " + args[4]);
    }
  }

  /** A record's value is its rank by due time. One without a time comes last: the queue has seen all others when it delivers that. */
  private void send() throws Exception {
    queue.createTopic(1);
    queue.configure("share.schedule.enable=true", "share.auto.offset.reset=earliest");
    queue.send(records + 1, Integer.MAX_VALUE, number -> {
      int rank = number == records ? LAST : (int) (number * SHUFFLE % records);
      var record = new ProducerRecord<Integer, Integer>(queue.name(), rank);
      if (rank != LAST) {
        record.headers().add("deliver-at", Long.toString(startMs + rank).getBytes(StandardCharsets.UTF_8));
      }
      return record;
    });
    try (var worker = queue.worker(1)) {
      var got = worker.poll(Duration.ofNanos(PATIENCE_NANOS));
      QueueClients.require(!got.isEmpty(), "the record without a time does not come");
      ConsumerRecord<Integer, Integer> record = got.iterator().next();
      QueueClients.require(record.value() == LAST, "record " + record.value() + " is early");
      worker.acknowledge(record);
      worker.commitSync().values().forEach(failure -> QueueClients.require(failure.isEmpty(), "not accepted: " + failure));
    }
    Files.write(taken, new byte[0]);
  }

  private void take(int count) throws Exception {
    BitSet seen = BitSet.valueOf(Files.readAllBytes(taken));
    long aheadSeconds = Long.parseLong(Files.readString(clock).trim());
    long awaited = 0;
    long stepNanos = System.nanoTime();
    try (var worker = queue.worker(2_000)) {
      while (seen.nextClearBit(0) < count) {
        if (seen.nextClearBit(0) >= awaited) {
          aheadSeconds = Math.max(aheadSeconds, (startMs - System.currentTimeMillis()) / 1_000) + STEP_SECONDS;
          Files.move(Files.writeString(clock.resolveSibling("clock.new"), aheadSeconds + "\n"), clock, StandardCopyOption.ATOMIC_MOVE);
          awaited = System.currentTimeMillis() + aheadSeconds * 1_000 - startMs;
          stepNanos = System.nanoTime();
        }
        var got = worker.poll(Duration.ofSeconds(1));
        long nowMs = System.currentTimeMillis() + aheadSeconds * 1_000;
        for (ConsumerRecord<Integer, Integer> record : got) {
          int rank = record.value();
          QueueClients.require(rank != LAST && !seen.get(rank), "record " + rank + " comes again");
          QueueClients.require(startMs + rank <= nowMs, "record " + rank + " is " + (startMs + rank - nowMs) + " ms early");
          seen.set(rank);
          worker.acknowledge(record);
        }
        worker.commitSync().values().forEach(failure -> QueueClients.require(failure.isEmpty(), "not accepted: " + failure));
        QueueClients.require(System.nanoTime() - stepNanos < PATIENCE_NANOS, "record " + seen.nextClearBit(0) + " does not come");
      }
    }
    Files.write(taken, seen.toByteArray());
    System.out.printf(Locale.ROOT, "%,d records have come, none early and none twice%n", seen.cardinality());
    if (count == records) {
      queue.awaitEmpty(1, Duration.ofSeconds(10));
    }
  }
}
