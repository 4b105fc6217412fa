package io.millrace.backlog;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/** The cases that read old records. */
final class Reads {
  private static final double SECONDS = 5;

  private Reads() {}

  /** One consumer reads a topic from its start, for five seconds or to its end. */
  static Map<Figure, Double> drain(Brokers brokers, String name, String topic) throws Exception {
    Map<String, Object> settings =
        Brokers.settings(
            brokers.bootstrap,
            Map.of("auto.offset.reset", "earliest", "enable.auto.commit", false));
    if (name.endsWith("-tls")) {
      settings.putAll(brokers.tls);
    } else if (name.equals("min-bytes")) {
      settings.put("fetch.min.bytes", 1_048_576);
    }
    try (var consumer =
        new KafkaConsumer<>(settings, new ByteBufferDeserializer(), new ByteBufferDeserializer())) {
      List<TopicPartition> partitions = brokers.partitions(topic);
      long storedBytes =
          consumer.endOffsets(partitions).values().stream()
              .mapToLong(end -> end * Backlog.VALUE_BYTES)
              .sum();
      consumer.assign(partitions);
      return brokers.quietClient.beside(() -> poll(consumer, storedBytes, brokers.meter()));
    }
  }

  private static Map<Figure, Double> poll(
      KafkaConsumer<?, ?> consumer, long storedBytes, Meter meter) throws IOException {
    long bytes = 0;
    while (bytes < storedBytes && meter.seconds() < SECONDS) {
      for (var record : consumer.poll(Duration.ofMillis(50))) {
        bytes += record.serializedValueSize();
      }
    }
    return meter.delivered(bytes);
  }

  /** One request asks each partition for the offset 5 ms before its newest record. */
  static Map<Figure, Double> byTime(Brokers brokers) throws Exception {
    Map<TopicPartition, OffsetSpec> times = new HashMap<>();
    brokers
        .newestTimestampsMs()
        .forEach(
            (partition, newestMs) ->
                times.put(partition, OffsetSpec.forTimestamp(Math.max(0, newestMs - 5))));
    return brokers.quietClient.beside(
        () -> {
          Stopwatch watch = new Stopwatch();
          brokers.admin.listOffsets(times).all().get();
          return Map.of(Figure.SECONDS, watch.seconds());
        });
  }
}
