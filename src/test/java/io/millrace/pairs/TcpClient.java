package io.millrace.pairs;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.RecordMetadata;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.client.Transaction;
import io.millrace.endpoint.Listener;
import io.millrace.model.TopicPartition;
import io.millrace.pairs.Message.Header;
import io.millrace.pairs.Message.Stored;
import io.millrace.record.RecordHeader;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/** Millrace's Java client, which speaks Avro over TCP. */
final class TcpClient extends Client {
  private static final Duration POLL = Duration.ofMillis(50);

  private BlockingProducer producer;

  TcpClient(Trial trial, Login login) {
    super(trial, login);
  }

  private BlockingProducer producer() {
    if (producer == null) {
      Map<String, String> settings =
          login.settings(Listener.TCP, "compression.type", trial.producerCompression());
      settings.put("transactional.id", login.transactionalId());
      producer = BlockingProducer.of(Producer.create(trial.cluster().vertx(), settings));
    }
    return producer;
  }

  @Override
  OptionalLong write(int partition, List<Message> messages) throws Exception {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (Message each : messages) {
      sent.add(producer().send(record(partition, each)));
    }
    sent.get(sent.size() - 1).get();
    return OptionalLong.of(sent.get(0).get().offset());
  }

  @Override
  long commit(int partition, List<Message> messages) throws Exception {
    List<ProducerRecord> records = messages.stream().map(each -> record(partition, each)).toList();
    return producer().sendTransaction(Transaction.of(records)).get(0).offset();
  }

  private ProducerRecord record(int partition, Message message) {
    return new ProducerRecord(
        topic,
        partition,
        message.timestampMs(),
        Message.nio(message.key()),
        Message.nio(message.value()),
        message.headers().stream()
            .map(each -> new RecordHeader(each.name(), Message.nio(each.value())))
            .toList());
  }

  @Override
  List<Stored> read(Read read) throws Exception {
    StartPosition start = StartPosition.earliest();
    if (read.last() > 0) {
      start = StartPosition.last(read.last());
    } else if (read.fromMs() > 0) {
      start = StartPosition.timestamp(read.fromMs());
    } else if (read.offset() == Read.TABLE) {
      start = StartPosition.table();
    } else if (read.offset() >= 0) {
      start =
          StartPosition.offsets(Map.of(TopicPartition.of(topic, read.partition()), read.offset()));
    }
    return toEnd(
        Subscription.partitions(topic, read.partition()).from(start),
        read.filter(),
        Map.of("isolation.level", "read_" + read.isolation()),
        () -> {});
  }

  @Override
  List<Stored> readAsMember(String group, Filter filter, Step beforeLeaving) throws Exception {
    return toEnd(
        Subscription.topics(topic),
        filter,
        Map.of("group.id", group, "enable.auto.commit", "false"),
        beforeLeaving);
  }

  private List<Stored> toEnd(
      Subscription subscription, Filter filter, Map<String, String> more, Step atEnd)
      throws Exception {
    Map<String, String> settings = login.settings(Listener.TCP, "auto.offset.reset", "earliest");
    settings.putAll(more);
    AtomicBoolean caughtUp = new AtomicBoolean();
    Consumer reader =
        Consumer.create(trial.cluster().vertx(), settings)
            .caughtUpHandler(end -> caughtUp.set(true));
    try (BlockingConsumer consumer = BlockingConsumer.of(reader)) {
      consumer.subscribe(subscription.where(filter.where()).select(filter.select()));
      List<Stored> records = new ArrayList<>();
      boolean isDone = false;
      while (!isDone) {
        boolean wasAtEnd = caughtUp.get();
        List<ConsumerRecord> polled = consumer.poll(POLL);
        polled.forEach(each -> records.add(stored(each)));
        isDone = wasAtEnd && polled.isEmpty();
      }
      if (more.containsKey("group.id")) {
        consumer.commit();
      }
      atEnd.run();
      return records;
    }
  }

  private static Stored stored(ConsumerRecord record) {
    List<Header> headers =
        record.headers().stream()
            .map(each -> new Header(each.key(), Message.buffer(each.value())))
            .toList();
    Buffer key = Message.buffer(record.key());
    return new Stored(
        record.partition(),
        record.offset(),
        new Message(key, Message.buffer(record.value()), headers, record.timestampMs()));
  }

  @Override
  public void close() {
    if (producer != null) {
      producer.close();
    }
  }
}
