package io.millrace.backlog;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A topic with records of 1,000 bytes.
 *
 * @param runRecords so many records in a row go to one partition
 */
record Backlog(
    String topic,
    int partitions,
    int gigabytes,
    int runRecords,
    Map<String, Object> producerSettings) {
  static final int VALUE_BYTES = 1_000;

  /** The records that a node misses while it is down, in the Java producer's batches of 16 kB. */
  static final Backlog MISSED = new Backlog("missed", 300, 5, 16, Map.of());

  /** The records that a node misses while it is cut off. Those of all rounds stay on the disk. */
  static final Backlog GAP = new Backlog("gap", 300, 1, 16, Map.of());

  private static final Values VALUES = new Values(VALUE_BYTES);
  private static final List<Backlog> ALL =
      List.of(
          MISSED,
          GAP,
          new Backlog("deep", 1, 3, 16, Map.of("batch.size", 131_072, "send.buffer.bytes", -1)),
          new Backlog("many", 500, 2, 16, Map.of()),
          // Batches as large as librdkafka's.
          new Backlog(
              "wide",
              200,
              3,
              990,
              Map.of("batch.size", 1_000_000, "linger.ms", 20, "send.buffer.bytes", -1)),
          // The rest of the 10 GB that a killed node has.
          new Backlog("rest", 4, 2, 16, Map.of("batch.size", 65_536, "send.buffer.bytes", -1)));

  static Backlog named(String topic) {
    return ALL.stream().filter(backlog -> backlog.topic.equals(topic)).findAny().orElseThrow();
  }

  void create(Brokers brokers) throws Exception {
    brokers.create(topic, partitions, Map.of());
  }

  void fill(Brokers brokers, double scale) {
    try (Writer writer = new Writer(brokers.bootstrap, producerSettings)) {
      writer.write((long) (gigabytes * 1e9 * scale / VALUE_BYTES), this::record);
    }
  }

  ProducerRecord<byte[], byte[]> record(long number) {
    return new ProducerRecord<>(
        topic, (int) (number / runRecords % partitions), null, VALUES.get(number));
  }

  /** The size of this topic's segments in a node's data directory. */
  long segmentBytes(Path data) {
    return segments(data).stream().mapToLong(File::length).sum();
  }

  /** Forces this topic's segments in a node's data directory to disk. */
  void fsync(Path data) throws IOException {
    for (File segment : segments(data)) {
      try (FileChannel channel = FileChannel.open(segment.toPath())) {
        channel.force(false);
      }
    }
  }

  private List<File> segments(Path data) {
    return IntStream.range(0, partitions)
        .mapToObj(partition -> data.resolve(topic + "-" + partition).toFile())
        .map(folder -> folder.listFiles(file -> file.getName().endsWith(".log")))
        .filter(Objects::nonNull)
        .flatMap(Arrays::stream)
        .toList();
  }

  Backlog inTopic(String name) {
    return new Backlog(name, partitions, gigabytes, runRecords, producerSettings);
  }
}
