package io.millrace.pairs;

import io.millrace.pairs.Message.Header;
import io.millrace.pairs.Message.Stored;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Kafka's Java clients. They are the only ones that abort a transaction or leave it open. */
final class KafkaClient extends Client {
  private static final Duration POLL = Duration.ofMillis(50);

  private KafkaProducer<byte[], byte[]> plain;
  private KafkaProducer<byte[], byte[]> transactional;

  KafkaClient(Trial trial, Login login) {
    super(trial, login);
  }

  private KafkaProducer<byte[], byte[]> producer(String... more) {
    Map<String, Object> settings = login.kafka(more);
    settings.put("compression.type", trial.producerCompression());
    settings.put("transaction.timeout.ms", "900000");
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  @Override
  OptionalLong write(int partition, List<Message> messages) throws Exception {
    plain = plain == null ? producer() : plain;
    return OptionalLong.of(send(plain, partition, messages));
  }

  @Override
  long commit(int partition, List<Message> messages) throws Exception {
    long offset = begin(partition, messages);
    transactional.commitTransaction();
    return offset;
  }

  /** Writes records in a transaction that stays open; returns the offset of the first. */
  long begin(int partition, List<Message> messages) throws Exception {
    if (transactional == null) {
      transactional = producer("transactional.id", login.transactionalId());
      transactional.initTransactions();
    }
    transactional.beginTransaction();
    return send(transactional, partition, messages);
  }

  void abort() {
    transactional.abortTransaction();
  }

  private long send(KafkaProducer<byte[], byte[]> producer, int partition, List<Message> messages)
      throws Exception {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (Message each : messages) {
      ProducerRecord<byte[], byte[]> record =
          new ProducerRecord<>(
              topic,
              partition,
              each.timestampMs(),
              Message.array(each.key()),
              Message.array(each.value()));
      each.headers().forEach(one -> record.headers().add(one.name(), Message.array(one.value())));
      sent.add(producer.send(record));
    }
    sent.get(sent.size() - 1).get();
    return sent.get(0).get().offset();
  }

  private KafkaConsumer<byte[], byte[]> consumer(String isolation, String... more) {
    Map<String, Object> settings = login.kafka(more);
    settings.put("isolation.level", "read_" + isolation);
    settings.put("auto.offset.reset", "earliest");
    settings.put("enable.auto.commit", "false");
    settings.put("fetch.max.wait.ms", "50");
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  @Override
  List<Stored> read(Read read) {
    TopicPartition partition = new TopicPartition(topic, read.partition());
    try (KafkaConsumer<byte[], byte[]> consumer = consumer(read.isolation())) {
      consumer.assign(List.of(partition));
      if (read.offset() >= 0) {
        consumer.seek(partition, read.offset());
      } else if (read.fromMs() > 0) {
        consumer.seek(
            partition,
            consumer.offsetsForTimes(Map.of(partition, read.fromMs())).get(partition).offset());
      }
      return toEnd(consumer, List.of(partition));
    }
  }

  @Override
  List<Stored> readAsMember(String group, Filter filter, Step beforeLeaving) throws Exception {
    String protocol = trial.oneOf("classic", "consumer");
    try (KafkaConsumer<byte[], byte[]> consumer =
        consumer("committed", "group.id", group, "group.protocol", protocol)) {
      consumer.subscribe(List.of(topic));
      List<Stored> records = toEnd(consumer, trial.partitions());
      consumer.commitSync();
      beforeLeaving.run();
      return records;
    }
  }

  private static List<Stored> toEnd(
      KafkaConsumer<byte[], byte[]> consumer, List<TopicPartition> partitions) {
    Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
    List<Stored> records = new ArrayList<>();
    do {
      consumer.poll(POLL).forEach(each -> records.add(stored(each)));
    } while (!consumer.assignment().containsAll(partitions)
        || partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each)));
    return records;
  }

  static Stored stored(ConsumerRecord<byte[], byte[]> record) {
    List<Header> headers = new ArrayList<>();
    record
        .headers()
        .forEach(one -> headers.add(new Header(one.key(), Message.buffer(one.value()))));
    Buffer key = Message.buffer(record.key());
    return new Stored(
        record.partition(),
        record.offset(),
        new Message(key, Message.buffer(record.value()), headers, record.timestamp()));
  }

  @Override
  public void close() {
    Stream.of(plain, transactional)
        .filter(Objects::nonNull)
        .forEach(producer -> producer.close(Duration.ofSeconds(5)));
  }
}
