package io.millrace.stories;

import io.millrace.client.CommittedOffset;
import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.client.TableListener;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.testing.Await;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/** An application with the Java client. */
final class JavaApplication implements Application {
  private final Vertx vertx;
  private final String address;
  private final Settings settings;
  private final Listener listener;
  private final AtomicBoolean fails = new AtomicBoolean();
  private volatile Throwable lastError;
  private Consumer consumer;
  private Producer producer;
  private Future<Void> ready;
  private StartPosition saved;

  JavaApplication(Vertx vertx, String address, Settings settings, Listener listener) {
    this.vertx = vertx;
    this.address = address;
    this.settings = settings;
    this.listener = listener;
  }

  static <T> T await(Future<T> future) throws TimeoutException {
    return future.await(Await.LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private Consumer consumer() {
    if (consumer != null) {
      return consumer;
    }
    Map<String, String> given = World.clientSettings(address);
    given.put("fetch.max.records", String.valueOf(settings.credit()));
    if (settings.group() != null) {
      given.put("group.id", settings.group());
      given.put("enable.auto.commit", String.valueOf(settings.commits() == Commits.AUTOMATICALLY));
    }
    if (settings.isStatic()) {
      given.put("group.instance.id", "only");
    }
    consumer =
        Consumer.create(vertx, given)
            .pause()
            .gapHandler(
                gap ->
                    listener.onGap(
                        gap.topic(),
                        gap.partition(),
                        gap.fromOffset(),
                        gap.toOffset(),
                        gap.cause()))
            .tableListener(
                new TableListener() {
                  @Override
                  public void onComplete() {
                    // The oracle waits for the rows themselves.
                  }

                  @Override
                  public void onReset() {
                    listener.onReset();
                  }
                })
            .exceptionHandler(error -> lastError = error)
            .endHandler(ended -> listener.onEnd(String.valueOf(lastError)))
            .handler(this::handle);
    return consumer;
  }

  private void handle(ConsumerRecord record) {
    if (fails.getAndSet(false)) {
      consumer.fetch(1);
      throw new IllegalStateException("the story lets this handler fail");
    }
    listener.onRecord(
        record.topic(),
        record.partition(),
        (int) record.offset(),
        record.keyText(),
        record.valueText());
  }

  @Override
  public void subscribe(Wish wish) {
    StartPosition start =
        switch (settings.start()) {
          case DEFAULT -> null;
          case EARLIEST -> StartPosition.earliest();
          case TIMESTAMP -> StartPosition.timestamp(settings.timestampMs());
          case COUNT -> StartPosition.last(1);
          case TABLE -> StartPosition.table();
        };
    if (saved == null && settings.start() == Start.TABLE) {
      listener.onReset();
    }
    Subscription all =
        wish.pattern() == null
            ? Subscription.topics(wish.topics())
            : Subscription.pattern(wish.pattern());
    ready = consumer().subscribe(all.where(wish.where()).from(saved == null ? start : saved));
  }

  @Override
  public String awaitReady() throws TimeoutException {
    try {
      await(ready);
      return null;
    } catch (StreamException e) {
      if (e.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
        throw e;
      }
      return e.code().name();
    }
  }

  @Override
  public int partitions() throws TimeoutException {
    return await(consumer.positions()).size();
  }

  @Override
  public void allow(int records) {
    consumer().pause().fetch(records);
  }

  @Override
  public void failOnce() {
    fails.set(true);
  }

  @Override
  public void send(List<Written> records) throws TimeoutException {
    if (producer == null) {
      producer = Producer.create(vertx, World.clientSettings(address));
    }
    byte[] buffer = new byte[Written.VALUE_BYTES];
    List<Future<?>> sent = new ArrayList<>();
    for (Written each : records) {
      if (each.value() != null) {
        StandardCharsets.UTF_8.encode(each.value()).get(buffer);
      }
      byte[] key = each.key() == null ? null : each.key().getBytes(StandardCharsets.UTF_8);
      sent.add(
          producer.send(
              new ProducerRecord(each.topic(), key, each.value() == null ? null : buffer)
                  .withPartition(each.partition())
                  .withTimestampMs(each.timestampMs())));
    }
    await(Future.all(sent));
  }

  @Override
  public boolean commit(String topic, int partition, int offset) throws TimeoutException {
    TopicPartition where = TopicPartition.of(topic, partition);
    try {
      return await(consumer.commit(Map.of(where, CommittedOffset.at(offset)))).containsKey(where);
    } catch (StreamException e) {
      if (e.code() != ErrorCode.ILLEGAL_GENERATION) {
        throw e;
      }
      return false;
    }
  }

  @Override
  public void stop(Stop way) throws TimeoutException {
    await(way == Stop.CLOSE_CLIENT ? consumer.close() : consumer.unsubscribe());
    if (settings.group() == null) {
      Future<StartPosition> place =
          settings.savesPositions()
              ? consumer.positions().map(StartPosition::offsets)
              : consumer.resumeToken().map(StartPosition::resume);
      // A reader that knows no place yet says so, and the application then uses its usual start.
      saved = await(place.otherwiseEmpty());
    }
    if (way == Stop.CLOSE_CLIENT) {
      close();
    }
  }

  @Override
  public void close() throws TimeoutException {
    if (consumer != null) {
      await(consumer.close());
    }
    if (producer != null) {
      await(producer.close());
    }
    consumer = null;
    producer = null;
  }
}
