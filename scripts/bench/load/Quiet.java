import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A producer that sends few records to a topic's partitions in turn, and what its cluster costs
 * meanwhile. The network bytes are those of the loopback interface, so the cluster needs a network
 * namespace of its own.
 */
final class Quiet {
  private static final int FIRST_RECORDS = 20;
  private static final byte[] VALUE = new byte[1_024];

  private final KafkaProducer<byte[], byte[]> producer;
  private final String topic;
  private final int partitions;
  private final int rate;
  private final List<Future<?>> unconfirmed = new ArrayList<>();
  private int sent;

  private record Sample(long nanos, long bytes, long cpuNanos, long compilerNanos) {
    static Sample of(List<String> pids) throws IOException {
      long cpuNanos = 0;
      long compilerNanos = 0;
      for (String pid : pids) {
        cpuNanos += CpuTime.withCompiler(pid);
        compilerNanos += new CpuTime(pid, "").uncountedNanos();
      }
      return new Sample(System.nanoTime(), loopbackBytes(), cpuNanos, compilerNanos);
    }

    void printSince(Sample before) {
      double seconds = (nanos - before.nanos) / 1e9;
      long cpu = cpuNanos - before.cpuNanos;
      System.out.printf(
          Locale.ROOT,
          "RESULT %.1f %.1f %.1f%n",
          (bytes - before.bytes) / 1e3 / seconds,
          cpu / 1e6 / seconds,
          (cpu - (compilerNanos - before.compilerNanos)) / 1e6 / seconds);
    }
  }

  /**
   * @param rate records in a second
   */
  Quiet(String bootstrap, String topic, int rate) {
    this.producer = Load.producer(bootstrap, 0);
    this.topic = topic;
    this.partitions = producer.partitionsFor(topic).size();
    this.rate = rate;
  }

  /**
   * Prints "RESULT kB/s, CPU ms/s, the same without the JVM's compiler" for each round. Fails if a
   * record is not acknowledged.
   */
  void run(int warmUpSeconds, int seconds, int rounds, List<String> pids) throws Exception {
    try (producer) {
      for (int i = 0; i < FIRST_RECORDS * partitions; i++) {
        send(i / FIRST_RECORDS);
      }
      sendFor(warmUpSeconds);
      for (int round = 0; round < rounds; round++) {
        Sample before = Sample.of(pids);
        sendFor(seconds);
        Sample.of(pids).printSince(before);
      }
    }
  }

  private void sendFor(int seconds) throws Exception {
    long begun = System.nanoTime();
    for (int i = 0; i < rate * seconds; i++) {
      Flow.awaitDue(begun + TimeUnit.SECONDS.toNanos(i) / rate);
      send(sent++ % partitions);
    }
    Flow.awaitDue(begun + TimeUnit.SECONDS.toNanos(seconds));
    for (Future<?> acknowledgement : unconfirmed) {
      acknowledgement.get();
    }
    unconfirmed.clear();
  }

  private void send(int partition) {
    unconfirmed.add(producer.send(new ProducerRecord<>(topic, partition, null, VALUE)));
  }

  /** From /proc, because /sys shows the namespace in which it was mounted. */
  private static long loopbackBytes() throws IOException {
    return Files.readAllLines(Path.of("/proc/self/net/dev")).stream()
        .map(line -> line.strip().split("[: ]+"))
        .filter(fields -> fields[0].equals("lo"))
        .mapToLong(fields -> Long.parseLong(fields[1]))
        .findAny()
        .orElseThrow();
  }
}
