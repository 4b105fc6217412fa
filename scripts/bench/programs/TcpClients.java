import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.RecordMetadata;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.vertx.core.Completable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Scanner;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The loads of clients.sh over TCP. Each line of the input names a case, its seconds of warm-up and
 * its measured seconds. The answer has the records a second, the microseconds of CPU time for a
 * record in the client and in the brokers, and the p99 latency in milliseconds of checked records.
 *
 * <pre>TcpClients BROKER_PID,... KAFKA_ADDRESS [TCP_ADDRESS]</pre>
 *
 * <p>With a TCP address it uses Millrace's client, and otherwise Kafka's.
 */
final class TcpClients {
  private static final int PARTITIONS = 12;
  private static final int MANY_PARTITIONS = 100;
  private static final int PACED_PARTITIONS = 1_000;
  private static final int PACED_CLUSTER_PARTITIONS = 300;
  private static final long MAX_DEBT_NANOS = 100_000_000;
  private static final int MANY_VALUE_BYTES = 1_000;
  private static final int THROUGH_VALUE_BYTES = 100;
  private static final int BACKLOG_BYTES = 300_000_000;
  private static final int LATENCY_SAMPLE = 7;

  /** From so many partitions on, Kafka's default producer can fall to one record a batch. */
  private static final int TUNED_PARTITIONS = 1_000;

  private static final Map<String, Object> TUNING =
      Map.of("linger.ms", 100, "batch.size", 32 << 10, "buffer.memory", 128 << 20);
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

  /** Whether a consumer reads each record, which then counts only once it has arrived. */
  private boolean isChecked;

  /** The records a second of a paced load; 0 for as many as possible. */
  private int rate;

  /** The latencies of a sample of the checked records, in microseconds. */
  private final IntStream.Builder latencies = IntStream.builder();

  private volatile boolean isMeasuring;
  private long checked;
  private long dueNanos = System.nanoTime();
  private volatile long read;
  private volatile boolean isSent;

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
    List<ProcessHandle> brokers =
        Stream.of(words[0].split(","))
            .map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow())
            .toList();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", words[1]));
        Scanner orders = new Scanner(System.in).useDelimiter("[-\\s]")) {
      while (orders.hasNext()) {
        String kind = orders.next();
        TcpClients load = of(kind, orders.nextInt(), words);
        var topic = new NewTopic(load.topic, load.partitions, (short) Math.min(3, brokers.size()));
        admin.createTopics(List.of(topic)).all().get();
        load.awaitLeaders(admin);
        String figures = load.measure(kind, brokers, orders.nextInt(), orders.nextInt());
        admin.deleteTopics(List.of(load.topic)).all().get();
        // The brokers delete the files before the other system's turn.
        Thread.sleep(1_000 + 3L * load.partitions);
        System.out.println(figures);
      }
    }
  }

  private static TcpClients of(String kind, int number, String[] words) {
    boolean isOwnClient = words.length > 2 && !List.of("apache", "mixed", "pacedmixed").contains(kind);
    String address = words[isOwnClient ? 2 : 1];
    return switch (kind) {
      case "send", "drain" -> new TcpClients(isOwnClient, address, number, 1, PARTITIONS);
      case "many", "apache" ->
          new TcpClients(isOwnClient, address, MANY_VALUE_BYTES, number, MANY_PARTITIONS);
      case "through", "mixed" ->
          new TcpClients(isOwnClient, address, THROUGH_VALUE_BYTES, 1, number);
      case "paced", "pacedmixed" -> {
        int partitions = words[0].contains(",") ? PACED_CLUSTER_PARTITIONS : PACED_PARTITIONS;
        TcpClients load = new TcpClients(isOwnClient, address, THROUGH_VALUE_BYTES, 1, partitions);
        load.rate = number;
        yield load;
      }
      default -> throw new IllegalArgumentException("there is no case " + kind);
    };
  }

  /** Kafka's producer can stall if a new partition refuses its first batch and takes the second. */
  private void awaitLeaders(Admin admin) throws Exception {
    for (TopicPartition partition : allPartitions()) {
      for (int tries = 1; !hasLeader(admin, partition); tries++) {
        if (tries == 1_000) {
          throw new IllegalStateException("a broker still does not know " + partition);
        }
        Thread.sleep(10);
      }
    }
  }

  /** The admin client does not retry if the broker that it asks does not know the topic yet. */
  private static boolean hasLeader(Admin admin, TopicPartition partition) throws Exception {
    try {
      admin.listOffsets(Map.of(partition, OffsetSpec.latest())).all().get();
      return true;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof UnknownTopicOrPartitionException) {
        return false;
      }
      throw e;
    }
  }

  private List<TopicPartition> allPartitions() {
    return IntStream.range(0, partitions).mapToObj(at -> new TopicPartition(topic, at)).toList();
  }

  private String measure(String kind, List<ProcessHandle> brokers, int warmUpSeconds, int seconds)
      throws Exception {
    boolean isDrain = kind.equals("drain");
    if (isDrain) {
      send(BACKLOG_BYTES / value.length);
    }
    List<FutureTask<Void>> loads = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      loads.add(new FutureTask<>(() -> run(isDrain)));
    }
    isChecked = kind.equals("through") || kind.equals("mixed") || rate > 0;
    if (isChecked) {
      loads.add(new FutureTask<>(this::readAll));
    }
    loads.forEach(load -> new Thread(load).start());
    Thread.sleep(1_000L * warmUpSeconds);
    long[] before = counters(brokers);
    isMeasuring = true;
    Thread.sleep(1_000L * seconds);
    isMeasuring = false;
    long[] after = counters(brokers);
    isRunning = false;
    for (FutureTask<Void> load : loads) {
      load.get();
    }
    if (failure != null) {
      throw new IllegalStateException("a record was not written", failure);
    }
    double count = after[0] - before[0];
    int[] sorted = latencies.build().sorted().toArray();
    return String.format(
        Locale.ROOT,
        "%.0f\t%.3f\t%.3f\t%.2f",
        count * 1e9 / (after[1] - before[1]),
        (after[2] - before[2]) / count / 1e3,
        (after[3] - before[3]) / count / 1e3,
        sorted.length == 0 ? 0 : sorted[(int) (sorted.length * 0.99)] / 1e3);
  }

  private long[] counters(List<ProcessHandle> brokers) {
    return new long[] {
      isChecked ? read : records.sum(),
      System.nanoTime(),
      cpuNanos(ProcessHandle.current()),
      brokers.stream().mapToLong(TcpClients::cpuNanos).sum()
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
    isSent = true;
    return null;
  }

  /** Reads until it has all that was acknowledged, and requires each key's records in order. */
  private Void readAll() throws Exception {
    int[] next = IntStream.range(0, KEYS.length).toArray();
    if (isOwnClient) {
      try (var consumer = ownConsumer()) {
        while (expectsMore()) {
          consumer.poll(POLL).forEach(record -> check(record.valueBytes(), next));
        }
      }
    } else {
      try (var consumer = kafkaConsumer()) {
        while (expectsMore()) {
          consumer.poll(POLL).forEach(record -> check(record.value(), next));
        }
      }
    }
    return null;
  }

  private boolean expectsMore() {
    read = checked;
    return !isSent || read < records.sum();
  }

  private void check(byte[] arrived, int[] next) {
    int number = ByteBuffer.wrap(arrived).getInt();
    if (next[number % KEYS.length] != number) {
      throw new IllegalStateException("record " + number + " is repeated or out of order");
    }
    next[number % KEYS.length] += KEYS.length;
    checked++;
    if (isMeasuring && number % LATENCY_SAMPLE == 0) {
      long sentNanos = ByteBuffer.wrap(arrived).getLong(Integer.BYTES);
      latencies.add((int) ((System.nanoTime() - sentNanos) / 1_000));
    }
  }

  private byte[] valueOf(int number) {
    if (!isChecked) {
      return value;
    }
    long nowNanos = number % LATENCY_SAMPLE == 0 ? System.nanoTime() : 0;
    return ByteBuffer.wrap(value.clone()).putInt(number).putLong(nowNanos).array();
  }

  private BlockingConsumer ownConsumer() throws Exception {
    var consumer = BlockingConsumer.open(Map.of("bootstrap.servers", address));
    consumer.subscribe(Subscription.topics(topic).from(StartPosition.earliest()));
    return consumer;
  }

  private KafkaConsumer<byte[], byte[]> kafkaConsumer() {
    var bytes = new ByteArrayDeserializer();
    var consumer = new KafkaConsumer<>(Map.of("bootstrap.servers", address), bytes, bytes);
    consumer.assign(allPartitions());
    consumer.seekToBeginning(consumer.assignment());
    return consumer;
  }

  private void send(int count) throws Exception {
    if (isOwnClient) {
      Completable<RecordMetadata> done = (written, cause) -> onSent(cause);
      try (var producer = BlockingProducer.open(Map.of("bootstrap.servers", address))) {
        for (int i = 0; i < count && isRunning; i++) {
          awaitTurn();
          producer.send(new ProducerRecord(topic, KEYS[i % KEYS.length], valueOf(i)), done);
        }
      }
      return;
    }
    Callback done = (written, cause) -> onSent(cause);
    var bytes = new ByteArraySerializer();
    Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", address));
    if (rate == 0 && partitions >= TUNED_PARTITIONS) {
      settings.putAll(TUNING);
    }
    try (var producer = new KafkaProducer<>(settings, bytes, bytes)) {
      for (int i = 0; i < count && isRunning; i++) {
        awaitTurn();
        byte[] key = KEYS[i % KEYS.length];
        producer.send(
            new org.apache.kafka.clients.producer.ProducerRecord<>(topic, key, valueOf(i)), done);
      }
    }
  }

  /** Paces the sends. After a long pause, such as that of the start, they do not catch up. */
  private void awaitTurn() {
    if (rate > 0) {
      long nowNanos = System.nanoTime();
      dueNanos = Math.max(dueNanos + 1_000_000_000L / rate, nowNanos - MAX_DEBT_NANOS);
      LockSupport.parkNanos(dueNanos - nowNanos);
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
    try (var consumer = ownConsumer()) {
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
    var consumer = kafkaConsumer();
    try {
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
