import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.RecordMetadata;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.vertx.core.Completable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Scanner;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The loads of clients.sh over TCP. Each line of the input names a case, its seconds of warm-up and
 * its measured seconds. The answer has the records a second, and the microseconds of CPU time for a
 * record in the client and in the broker.
 *
 * <pre>TcpClients BROKER_PID KAFKA_ADDRESS [TCP_ADDRESS]</pre>
 *
 * <p>With a TCP address it uses Millrace's client, and otherwise Kafka's.
 */
final class TcpClients {
  private static final int PARTITIONS = 12;
  private static final int MANY_PARTITIONS = 100;
  private static final int MANY_VALUE_BYTES = 1_000;
  private static final int BACKLOG_BYTES = 300_000_000;
  private static final Duration POLL = Duration.ofMillis(100);
  private static final byte[][] KEYS =
      IntStream.range(0, 1 << 16)
          .mapToObj(key -> ("key-" + key).getBytes(StandardCharsets.UTF_8))
          .toArray(byte[][]::new);

  private final String topic = "load" + System.nanoTime();
  private final LongAdder records = new LongAdder();
  private final boolean isOwnClient;
  private final String address;
  private final byte[] value;
  private final int clients;
  private final int partitions;
  private volatile boolean isRunning = true;
  private volatile Throwable failure;

  private TcpClients(
      boolean isOwnClient, String address, int valueBytes, int clients, int partitions) {
    this.isOwnClient = isOwnClient;
    this.address = address;
    this.value = new byte[valueBytes];
    this.clients = clients;
    this.partitions = partitions;
    new Random(1).nextBytes(value);
  }

  public static void main(String[] words) throws Exception {
    ProcessHandle broker = ProcessHandle.of(Long.parseLong(words[0])).orElseThrow();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", words[1]));
        Scanner orders = new Scanner(System.in).useDelimiter("[-\\s]")) {
      while (orders.hasNext()) {
        String kind = orders.next();
        boolean isDrain = kind.equals("drain");
        TcpClients load = of(kind, orders.nextInt(), words);
        var topic = new NewTopic(load.topic, load.partitions, (short) 1);
        admin.createTopics(List.of(topic)).all().get();
        load.awaitLeaders(admin);
        String figures = load.measure(isDrain, broker, orders.nextInt(), orders.nextInt());
        admin.deleteTopics(List.of(load.topic)).all().get();
        Thread.sleep(1_000); // The broker deletes the files before the other system's turn.
        System.out.println(figures);
      }
    }
  }

  private static TcpClients of(String kind, int number, String[] words) {
    boolean isOwnClient = words.length > 2 && !kind.equals("apache");
    String address = words[isOwnClient ? 2 : 1];
    return switch (kind) {
      case "send", "drain" -> new TcpClients(isOwnClient, address, number, 1, PARTITIONS);
      case "many", "apache" ->
          new TcpClients(isOwnClient, address, MANY_VALUE_BYTES, number, MANY_PARTITIONS);
      default -> throw new IllegalArgumentException("there is no case " + kind);
    };
  }

  /** Kafka's producer can stall if a new partition refuses its first batch and takes the second. */
  private void awaitLeaders(Admin admin) throws Exception {
    // The admin client does not retry for a topic that the broker does not know yet.
    for (int tries = 0; tries < 500 && !admin.listTopics().names().get().contains(topic); tries++) {
      Thread.sleep(10);
    }
    for (int at = 0; at < partitions; at++) {
      admin.listOffsets(Map.of(new TopicPartition(topic, at), OffsetSpec.latest())).all().get();
    }
  }

  private String measure(boolean isDrain, ProcessHandle broker, int warmUpSeconds, int seconds)
      throws Exception {
    if (isDrain) {
      send(BACKLOG_BYTES / value.length);
    }
    List<FutureTask<Void>> loads = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      loads.add(new FutureTask<>(() -> run(isDrain)));
      new Thread(loads.get(i)).start();
    }
    Thread.sleep(1_000L * warmUpSeconds);
    long[] before = counters(broker);
    Thread.sleep(1_000L * seconds);
    long[] after = counters(broker);
    isRunning = false;
    for (FutureTask<Void> load : loads) {
      load.get();
    }
    if (failure != null) {
      throw new IllegalStateException("a record was not written", failure);
    }
    double count = after[0] - before[0];
    return String.format(
        Locale.ROOT,
        "%.0f\t%.3f\t%.3f",
        count * 1e9 / (after[1] - before[1]),
        (after[2] - before[2]) / count / 1e3,
        (after[3] - before[3]) / count / 1e3);
  }

  private long[] counters(ProcessHandle broker) {
    return new long[] {
      records.sum(), System.nanoTime(), cpuNanos(ProcessHandle.current()), cpuNanos(broker)
    };
  }

  private static long cpuNanos(ProcessHandle process) {
    return process.info().totalCpuDuration().orElseThrow().toNanos();
  }

  private Void run(boolean isDrain) throws Exception {
    while (isRunning) {
      if (!isDrain) {
        send(Integer.MAX_VALUE);
      } else if (isOwnClient) {
        drainWithOwnClient();
      } else {
        drainWithKafkaClient();
      }
    }
    return null;
  }

  private void send(int count) throws Exception {
    if (isOwnClient) {
      Completable<RecordMetadata> done = (written, cause) -> onSent(cause);
      try (var producer = BlockingProducer.open(Map.of("bootstrap.servers", address))) {
        for (int i = 0; i < count && isRunning; i++) {
          producer.send(new ProducerRecord(topic, KEYS[i % KEYS.length], value), done);
        }
      }
      return;
    }
    Callback done = (written, cause) -> onSent(cause);
    var bytes = new ByteArraySerializer();
    try (var producer = new KafkaProducer<>(Map.of("bootstrap.servers", address), bytes, bytes)) {
      for (int i = 0; i < count && isRunning; i++) {
        byte[] key = KEYS[i % KEYS.length];
        producer.send(
            new org.apache.kafka.clients.producer.ProducerRecord<>(topic, key, value), done);
      }
    }
  }

  private void onSent(Throwable cause) {
    if (cause == null) {
      records.increment();
    } else {
      failure = cause;
    }
  }

  private void drainWithOwnClient() throws Exception {
    try (var consumer = BlockingConsumer.open(Map.of("bootstrap.servers", address))) {
      consumer.subscribe(Subscription.topics(topic).from(StartPosition.earliest()));
      for (int leftBytes = BACKLOG_BYTES; leftBytes >= value.length && isRunning; ) {
        var polled = consumer.poll(POLL);
        for (var record : polled) {
          leftBytes -= record.valueBytes().length;
        }
        records.add(polled.size());
      }
    }
  }

  private void drainWithKafkaClient() {
    var bytes = new ByteArrayDeserializer();
    var consumer = new KafkaConsumer<>(Map.of("bootstrap.servers", address), bytes, bytes);
    try {
      consumer.assign(
          IntStream.range(0, partitions).mapToObj(at -> new TopicPartition(topic, at)).toList());
      consumer.seekToBeginning(consumer.assignment());
      for (int leftBytes = BACKLOG_BYTES; leftBytes >= value.length && isRunning; ) {
        var polled = consumer.poll(POLL);
        for (var record : polled) {
          leftBytes -= record.value().length;
        }
        records.add(polled.count());
      }
    } finally {
      consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
  }
}
