package io.millrace.endpoint.kafka;

import static io.millrace.testing.Await.require;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The clients of {@code scripts/full.d/41-large-requests.sh}. The arguments are a step, a Kafka
 * port on loopback, a topic and a count.
 */
public final class LargeRequestsRun {
  private static final int PRODUCERS = 10;
  private static final int PARTITIONS = 50;
  private static final int LARGE_RECORD_BYTES = 15 << 20;

  private final int port;
  private final String topic;

  private LargeRequestsRun(int port, String topic) {
    this.port = port;
    this.topic = topic;
  }

  public static void main(String[] arguments) throws Exception {
    LargeRequestsRun run = new LargeRequestsRun(Integer.parseInt(arguments[1]), arguments[2]);
    int count = Integer.parseInt(arguments[3]);
    switch (arguments[0]) {
      case "burst" -> run.burst(count);
      case "write" -> run.write(count);
      case "read" -> run.read(count, LARGE_RECORD_BYTES);
      default -> throw new IllegalArgumentException(arguments[0]);
    }
  }

  /** Sends so many requests of 50 MiB on each of ten connections, which never retry. */
  private void burst(int rounds) throws Exception {
    int valueBytes = (1 << 20) - 72; // The rest of a batch of 1 MiB is headers.
    byte[] request = request(batch(valueBytes));
    MemoryRecords small = batch(100_000);
    try (RawKafkaClient eleventh = new RawKafkaClient("127.0.0.1", port)) {
      require(eleventh.produce(1, "small", 0, small).errorCode() == 0, "the first write failed");
      List<FutureTask<Void>> producers = new ArrayList<>();
      long beganNanos = System.nanoTime();
      for (int i = 0; i < PRODUCERS; i++) {
        producers.add(new FutureTask<>(() -> send(request, rounds)));
        new Thread(producers.get(i)).start();
      }
      int writes = 0;
      long longestNanos = 0;
      for (; !producers.stream().allMatch(FutureTask::isDone); writes++) {
        long sentNanos = System.nanoTime();
        require(eleventh.produce(1, "small", 0, small).errorCode() == 0, "a small write failed");
        longestNanos = Math.max(longestNanos, System.nanoTime() - sentNanos);
      }
      for (FutureTask<Void> producer : producers) {
        producer.get();
      }
      System.out.printf(
          "%d requests of %d bytes took %d ms; meanwhile %d writes of 100 kB took at most %d ms%n",
          PRODUCERS * rounds,
          request.length,
          (System.nanoTime() - beganNanos) / 1_000_000,
          writes,
          longestNanos / 1_000_000);
      require(writes >= PRODUCERS * rounds, "small writes waited for the large ones");
    }
    read(PRODUCERS * rounds * PARTITIONS, valueBytes);
  }

  private byte[] request(MemoryRecords batch) {
    var data = new ProduceRequestData.TopicProduceData().setName(topic);
    for (int i = 0; i < PARTITIONS; i++) {
      data.partitionData()
          .add(new ProduceRequestData.PartitionProduceData().setIndex(i).setRecords(batch));
    }
    ProduceRequestData request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
    request.topicData().add(data);
    return RawKafkaClient.frame(ApiMessageType.PRODUCE, 9, 1, request);
  }

  private Void send(byte[] request, int rounds) throws IOException {
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", port)) {
      for (int i = 0; i < rounds; i++) {
        client.send(request);
        ApiMessage response = client.receive(ApiMessageType.PRODUCE, 9, 1);
        require(ErrorFields.firstError(response) == 0, response.toString());
      }
    }
    return null;
  }

  /** Writes records of 15 MiB with one key, to all partitions at once. */
  private void write(int count) throws Exception {
    Map<String, Object> settings =
        Map.of(
            "enable.metrics.push",
            false,
            "bootstrap.servers",
            "127.0.0.1:" + port,
            "max.request.size",
            50 << 20,
            "buffer.memory",
            200 << 20);
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      int partitions = producer.partitionsFor(topic).size();
      byte[] value = value(LARGE_RECORD_BYTES);
      List<Future<?>> sent = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        sent.add(
            producer.send(new ProducerRecord<>(topic, i % partitions, new byte[] {'k'}, value)));
      }
      for (Future<?> each : sent) {
        each.get();
      }
    }
  }

  private void read(int count, int valueBytes) {
    Map<String, Object> settings =
        Map.of(
            "enable.metrics.push",
            false,
            "bootstrap.servers",
            "127.0.0.1:" + port,
            "auto.offset.reset",
            "earliest");
    try (var consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(
          consumer.partitionsFor(topic).stream()
              .map(each -> new TopicPartition(topic, each.partition()))
              .toList());
      Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
      byte[] value = value(valueBytes);
      long beganNanos = System.nanoTime();
      int found = 0;
      while (ends.keySet().stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        require(System.nanoTime() - beganNanos < TimeUnit.MINUTES.toNanos(2), "the read is stuck");
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          require(Arrays.equals(record.value(), value), "a record differs");
          found++;
        }
      }
      require(found == count, found + " records, expected " + count);
      System.out.printf("read all %d records of %s%n", count, topic);
    }
  }

  private static MemoryRecords batch(int valueBytes) {
    return MemoryRecords.withRecords(
        Compression.NONE, new SimpleRecord(System.currentTimeMillis(), value(valueBytes)));
  }

  private static byte[] value(int sizeBytes) {
    byte[] value = new byte[sizeBytes];
    new Random(1).nextBytes(value);
    return value;
  }
}
