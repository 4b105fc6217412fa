package io.millrace.backlog;

import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The compaction of a partition with 10 million keys: first of a log that has each key twice, and
 * then beside a writer that updates each key twice more.
 */
final class Compaction {
  private static final TopicPartition PARTITION = new TopicPartition("keys", 0);
  private static final int STEADY_RECORDS_PER_SECOND = 250_000;
  private static final int STEADY_INTERVALS = 4;

  /** The distance between successive updates, which spreads them over all segments. */
  private static final long KEY_STRIDE = 7_654_321;

  private final Values values = new Values(50);
  private final Brokers brokers;
  private final long keys;
  private final long segmentBytes;

  Compaction(Brokers brokers, double scale) {
    this.brokers = brokers;
    this.keys = Math.round(10_000_000 * scale);
    this.segmentBytes = Math.max(1 << 20, Math.round(50_000_000 * scale));
  }

  void run(Report report) throws Exception {
    brokers.create(
        PARTITION.topic(),
        1,
        Map.of("segment.bytes", Long.toString(segmentBytes), "min.cleanable.dirty.ratio", "0.01"));
    try (Writer writer = new Writer(brokers.bootstrap, Map.of("batch.size", 100_000))) {
      writer.write(2 * keys, this::record);
      report.add("compact", compactBacklog());
      SteadyWriter steady =
          new SteadyWriter(writer, STEADY_RECORDS_PER_SECOND, number -> record(keys + number));
      for (int interval = 1; interval <= STEADY_INTERVALS; interval++) {
        report.add(
            "compact-steady-" + interval, brokers.quietClient.beside(() -> watchSize(steady)));
      }
      steady.stop();
    }
  }

  private ProducerRecord<byte[], byte[]> record(long number) {
    String key = "key-" + (number < keys ? number : number * KEY_STRIDE % keys);
    return new ProducerRecord<>(
        PARTITION.topic(), key.getBytes(StandardCharsets.UTF_8), values.get(number));
  }

  /** Measures from the cleaner's first reads until nine tenths of the older records are gone. */
  private Map<Figure, Double> compactBacklog() throws Exception {
    long fullBytes = sizeBytes();
    Meter meter = brokers.meter();
    AlterConfigOp compact =
        new AlterConfigOp(new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.SET);
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, PARTITION.topic());
    brokers.admin.incrementalAlterConfigs(Map.of(topic, List.of(compact))).all().get();
    Stopwatch.await("the cleaner", 50, () -> meter.readBytes() > 0.6 * segmentBytes);
    return brokers.quietClient.beside(
        () -> {
          Stopwatch watch = new Stopwatch();
          Stopwatch.await("a compacted log", 400, () -> sizeBytes() < 0.55 * fullBytes);
          return Map.of(
              Figure.SECONDS,
              watch.seconds(),
              Figure.WRITTEN,
              meter.writtenBytes() / 1e9,
              Figure.LOG_SIZE,
              fullBytes / 1e9);
        });
  }

  private Map<Figure, Double> watchSize(SteadyWriter steady) throws Exception {
    Stopwatch watch = new Stopwatch();
    long largestBytes = 0;
    while (watch.seconds() < 2.0 * keys / STEADY_RECORDS_PER_SECOND / STEADY_INTERVALS) {
      watch.awaitSeconds(watch.seconds() + 0.4);
      largestBytes = Math.max(largestBytes, sizeBytes());
    }
    Map<Figure, Double> figures = new EnumMap<>(steady.takeFigures());
    figures.remove(Figure.SECONDS);
    figures.put(Figure.LOG_SIZE, largestBytes / 1e9);
    return figures;
  }

  private long sizeBytes() throws Exception {
    var directories = brokers.admin.describeLogDirs(List.of(1)).allDescriptions().get().get(1);
    return directories.values().iterator().next().replicaInfos().get(PARTITION).size();
  }
}
