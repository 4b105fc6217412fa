import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Records at a rate to one cluster, read from another to which they are copied, and what the copy
 * costs. The copiers take turns within one process, so that its clients are warm for all of them.
 */
final class Copied {
  private static final int SIZE = 1_024;
  private static final int KEYS = 100_000;
  private static final int SETTLING_SECONDS = 3;
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(90);
  private static final OperatingSystemMXBean MACHINE =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  private final String sourcePid;
  private final byte[] text;
  private final KafkaProducer<byte[], byte[]> producer;

  /**
   * @param topic at the source
   * @param reader of the copy
   * @param pids of the processes whose time counts
   */
  private record Copier(
      String name, String topic, KafkaConsumer<byte[], byte[]> reader, List<String> pids) {}

  /** CPU time so far, in nanoseconds. */
  private record Sample(long all, long withoutCompiler, long source) {}

  /**
   * @param source as BOOTSTRAP=PID
   * @param text the values are pieces of it
   */
  Copied(String source, byte[] text) {
    String[] parts = source.split("=");
    Properties properties = Load.to(parts[0]);
    properties.put("compression.type", "lz4");
    this.producer =
        new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer());
    this.sourcePid = parts[1];
    this.text = text;
  }

  /**
   * Prints results for {@link Table}. Fails unless each record arrives once and unchanged.
   *
   * @param rates in records a second; the warm-up has the first
   * @param named each copier as NAME,TOPIC,BOOTSTRAP,COPY,PID...
   */
  void run(int[] rates, int warmUpSeconds, int seconds, int rounds, List<String> named)
      throws Exception {
    try (producer) {
      List<Copier> copiers = new ArrayList<>(named.stream().map(this::awaitCopy).toList());
      for (Copier copier : copiers) {
        turn(copier, rates[0], 0, warmUpSeconds);
      }
      System.out.println(
          "figures\tCPU s/GB\tthe same without the JIT compiler\tthe source's CPU s/GB"
              + "\tp50 ms\tp99 ms\tp99 ms from the send\tbusy share of the machine");
      for (int round = 1; round <= rounds; round++) {
        for (int rate : rates) {
          for (Copier copier : copiers) {
            String figures = turn(copier, rate, SETTLING_SECONDS, seconds);
            System.out.printf("%s\t%d\t%d records/s\t%s%n", copier.name(), round, rate, figures);
          }
        }
        Collections.reverse(copiers);
      }
      copiers.forEach(copier -> copier.reader().close());
    }
  }

  private Copier awaitCopy(String named) {
    List<String> parts = List.of(named.split(","));
    String topic = parts.get(1);
    String copy = parts.get(3);
    Properties properties = Load.to(parts.get(2));
    properties.put("allow.auto.create.topics", false);
    properties.put("auto.offset.reset", "earliest");
    KafkaConsumer<byte[], byte[]> reader =
        new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    List<PartitionInfo> partitions = producer.partitionsFor(topic);
    long begun = System.nanoTime();
    while (reader.partitionsFor(copy).size() < partitions.size()) {
      if (System.nanoTime() - begun > PATIENCE_NANOS) {
        throw new IllegalStateException(parts.get(0) + " has not created " + copy);
      }
      LockSupport.parkNanos(200_000_000);
    }
    reader.assign(
        partitions.stream().map(each -> new TopicPartition(copy, each.partition())).toList());
    return new Copier(parts.get(0), topic, reader, parts.subList(4, parts.size()));
  }

  /** Returns the figures. The CPU time runs until the last record has arrived. */
  private String turn(Copier copier, int rate, int uncountedSeconds, int seconds) throws Exception {
    int uncounted = rate * uncountedSeconds;
    long[] acknowledged = new long[uncounted + rate * seconds];
    FutureTask<long[]> reading = new FutureTask<>(() -> read(copier, acknowledged.length));
    FutureTask<Sample> sampling = new FutureTask<>(() -> sample(copier));
    start(reading);
    long begun = System.nanoTime();
    for (int i = 0; i < acknowledged.length; i++) {
      if (i == uncounted) {
        start(sampling);
      }
      Flow.awaitDue(due(begun, rate, i));
      int number = i;
      producer.send(
          new ProducerRecord<>(
              copier.topic(), ByteBuffer.allocate(4).putInt(i % KEYS).array(), value(i)),
          (metadata, failure) -> acknowledged[number] = System.nanoTime());
    }
    producer.flush();
    long[] received = reading.get();
    double busy = MACHINE.getCpuLoad();
    Sample first = sampling.get();
    Sample last = sample(copier);
    Latencies fromAcknowledgement = new Latencies();
    Latencies fromSend = new Latencies();
    for (int i = uncounted; i < received.length; i++) {
      fromAcknowledgement.add(received[i] - acknowledged[i]);
      fromSend.add(received[i] - due(begun, rate, i));
    }
    double bytes = (double) rate * seconds * SIZE;
    String[] delays = fromAcknowledgement.percentiles().split(" ");
    return String.format(
        Locale.ROOT,
        "%.2f\t%.2f\t%.2f\t%s\t%s\t%s\t%.2f",
        (last.all() - first.all()) / bytes,
        (last.withoutCompiler() - first.withoutCompiler()) / bytes,
        (last.source() - first.source()) / bytes,
        delays[0],
        delays[1],
        fromSend.percentiles().split(" ")[1],
        busy);
  }

  private static void start(Runnable task) {
    Thread thread = new Thread(task);
    thread.setDaemon(true);
    thread.start();
  }

  private static long due(long begun, int rate, int number) {
    return begun + (long) (number * (1e9 / rate));
  }

  /** A piece of the text that begins with the record's number. */
  private byte[] value(int number) {
    int from = (int) ((long) number * SIZE % (text.length - SIZE));
    return ByteBuffer.wrap(Arrays.copyOfRange(text, from, from + SIZE)).putInt(number).array();
  }

  /** Returns when each record was received. */
  private long[] read(Copier copier, int total) {
    long[] received = new long[total];
    long lastNanos = System.nanoTime();
    for (int count = 0; count < total; ) {
      ConsumerRecords<byte[], byte[]> records = copier.reader().poll(Duration.ofMillis(200));
      long now = System.nanoTime();
      for (ConsumerRecord<byte[], byte[]> record : records) {
        int number = ByteBuffer.wrap(record.value()).getInt();
        if (received[number] != 0 || !Arrays.equals(record.value(), value(number))) {
          throw new IllegalStateException(copier.name() + " repeated or changed record " + number);
        }
        received[number] = now;
        lastNanos = now;
        count++;
      }
      if (now - lastNanos > PATIENCE_NANOS) {
        throw new IllegalStateException(copier.name() + " copied " + count + " of " + total);
      }
    }
    return received;
  }

  private Sample sample(Copier copier) throws IOException {
    MACHINE.getCpuLoad(); // It tells the share since the last call.
    long all = 0;
    long withoutCompiler = 0;
    for (String pid : copier.pids()) {
      all += CpuTime.withCompiler(pid);
      withoutCompiler += new CpuTime(pid, "").nanos();
    }
    return new Sample(all, withoutCompiler, CpuTime.withCompiler(sourcePid));
  }
}
