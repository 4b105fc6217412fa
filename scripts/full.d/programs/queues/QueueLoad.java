import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The clients of a queue whose workers and leaders are killed: QueueLoad BOOTSTRAP QUEUE, and then
 *
 * <pre>
 * create ORDER             creates the queue, with this share.order
 * send RECORDS RATE        sends the numbers below RECORDS
 * work FOLDER WORKERS      works until it is killed, and writes what {@link QueueHistory} reads
 * drain                    waits until the queue is empty
 * </pre>
 *
 * The first worker of a process holds its records for most of their lock, so that some are held whenever a leader is killed. It stops
 * doing so once FOLDER has a file named calm.
 */
final class QueueLoad {
  static final int LOCK_MS = 10_000;
  private static final int SLOW_MS = 8_000;
  private static final int WORK_MS = 10;
  private static final int PARTITIONS = 3;
  private static final int KEYS = 10_000;

  public static void main(String[] args) throws Exception {
    QueueClients queue = new QueueClients(args[0], args[1]);
    switch (args[2]) {
      case "create" -> {
        queue.createTopic(PARTITIONS);
        queue.configure("share.order=" + args[3], "share.auto.offset.reset=earliest", "share.record.lock.duration.ms=" + LOCK_MS,
            "share.delivery.count.limit=1000", "share.partition.max.record.locks=10000");
      }
      case "send" -> queue.send(Integer.parseInt(args[3]), Integer.parseInt(args[4]),
          number -> new ProducerRecord<>(queue.name(), keyOf(number), number));
      case "work" -> startWorkers(queue, Path.of(args[3]), Integer.parseInt(args[4]));
      case "drain" -> queue.awaitEmpty(PARTITIONS, Duration.ofMinutes(5));
      default -> throw new IllegalArgumentException("no step " + args[2]);
    }
  }

  static int keyOf(int number) {
    return number % KEYS;
  }

  /** Each record in a hundred fails in its first attempt. */
  static boolean isReleased(int number, int deliveryCount) {
    return number % 101 == 0 && deliveryCount == 1;
  }

  private static void startWorkers(QueueClients queue, Path folder, int count) {
    for (int i = 0; i < count; i++) {
      Path history = folder.resolve(ProcessHandle.current().pid() + "-" + i + ".history");
      boolean isSlow = i == 0;
      new Thread(() -> {
        try {
          work(queue, history, isSlow);
        } catch (IOException | InterruptedException | RuntimeException e) {
          e.printStackTrace();
          Runtime.getRuntime().halt(1);
        }
      }).start();
    }
  }

  private static void work(QueueClients queue, Path history, boolean isSlow) throws IOException, InterruptedException {
    try (var worker = queue.worker(200); OutputStream out = Files.newOutputStream(history)) {
      long asked = System.nanoTime();
      while (true) {
        ConsumerRecords<Integer, Integer> records = worker.poll(Duration.ofSeconds(1));
        long got = System.nanoTime();
        if (records.isEmpty()) {
          continue;
        }
        StringBuilder line = new StringBuilder("got " + asked + " " + got);
        for (ConsumerRecord<Integer, Integer> record : records) {
          line.append(' ').append(record.value()).append(':').append(record.partition()).append(':').append(countOf(record));
        }
        write(out, line);
        Thread.sleep(isSlow && !Files.exists(history.resolveSibling("calm")) ? SLOW_MS : WORK_MS);
        write(out, "done " + System.nanoTime());
        for (ConsumerRecord<Integer, Integer> record : records) {
          worker.acknowledge(record, isReleased(record.value(), countOf(record)) ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
        }
        StringBuilder partitions = new StringBuilder();
        worker.commitSync().forEach((partition, failure) -> partitions.append(failure.isEmpty() ? " " + partition.partition() : ""));
        write(out, "confirmed " + System.nanoTime() + partitions);
        // The client has one fetch under way in this mode, and sends the next once it has returned the records of that one.
        asked = got;
      }
    }
  }

  private static int countOf(ConsumerRecord<?, ?> record) {
    return record.deliveryCount().orElseThrow();
  }

  /** Without a buffer, so that a worker that is killed has told all that it did. */
  private static void write(OutputStream out, CharSequence line) throws IOException {
    out.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
  }
}
