package io.millrace.process;

import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.RebalanceListener;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.model.TopicPartition;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A producer of numbered records, a reader and a group of six, for {@code 81-nodes-replaced.sh}.
 * They run until the standard input ends. The exit code is 1 if a record is lost, stored twice, out
 * of order, or delivered again after its commit.
 */
public final class SteadyClients {
  private static final int KEYS = 50;
  private static final Subscription ALL =
      Subscription.topics("numbers").from(StartPosition.earliest());

  private final Vertx vertx = Vertx.vertx();
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong read = new AtomicLong();
  private final AtomicLong repeated = new AtomicLong();
  private final Map<Long, Long> nextOfKey = new ConcurrentHashMap<>();
  private final Map<Integer, Long> committed = new ConcurrentHashMap<>();
  private final Set<String> readByGroup = ConcurrentHashMap.newKeySet();
  private final Set<String> faults = ConcurrentHashMap.newKeySet();

  private SteadyClients() {}

  public static void main(String[] arguments) throws IOException {
    Runtime.getRuntime().halt(new SteadyClients().run(arguments[0]) ? 0 : 1);
  }

  private boolean run(String brokers) throws IOException {
    Consumer.create(vertx, Map.of("bootstrap.servers", brokers))
        .handler(this::onRead)
        .subscribe(ALL)
        .await();
    for (int i = 0; i < 6; i++) {
      join(brokers);
    }
    Producer producer = Producer.create(vertx, Map.of("bootstrap.servers", brokers));
    long sending =
        vertx.setPeriodic(
            20,
            due -> {
              long number = sent.getAndIncrement();
              producer
                  .send(ProducerRecord.ofText("numbers", "k" + number % KEYS, "" + number))
                  .onFailure(cause -> faults.add("a send has failed: " + cause));
            });
    System.out.println("started");
    System.in.readAllBytes();
    vertx.cancelTimer(sending);
    producer.flush().await();
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    vertx.setPeriodic(
        500,
        due -> {
          if (read.get() == sent.get() && readByGroup.size() == sent.get()) {
            done.complete(true);
          }
        });
    boolean isComplete = done.completeOnTimeout(false, 60, TimeUnit.SECONDS).join();
    System.out.printf(
        "sent %s, read %s, by the group %s and %s again; faults: %s%n",
        sent, read, readByGroup.size(), repeated, faults.stream().limit(10).toList());
    return isComplete && faults.isEmpty();
  }

  private void onRead(ConsumerRecord record) {
    long number = Long.parseLong(record.valueText());
    long expected = nextOfKey.getOrDefault(number % KEYS, number % KEYS);
    if (number != expected) {
      faults.add("read " + number + ", expected " + expected);
    }
    nextOfKey.put(number % KEYS, number + KEYS);
    read.incrementAndGet();
  }

  private void join(String brokers) {
    Consumer member =
        Consumer.create(
            vertx,
            Map.of("bootstrap.servers", brokers, "group.id", "g", "enable.auto.commit", "false"));
    Map<Integer, Long> committedAtStart = new ConcurrentHashMap<>();
    member.handler(
        record -> {
          if (!readByGroup.add(record.valueText())) {
            repeated.incrementAndGet();
          }
          if (record.offset() < committedAtStart.getOrDefault(record.partition(), 0L)) {
            faults.add("the group got " + record.valueText() + " after its commit");
          }
        });
    member.rebalanceListener(
        new RebalanceListener() {
          @Override
          public void onAssigned(Map<TopicPartition, Long> positions) {
            positions
                .keySet()
                .forEach(
                    each ->
                        committedAtStart.put(
                            each.partition(), committed.getOrDefault(each.partition(), 0L)));
          }
        });
    member.subscribe(ALL).await();
    vertx.setPeriodic(
        2_000,
        due ->
            member
                .commit()
                .onSuccess(
                    offsets ->
                        offsets.forEach(
                            (each, offset) -> committed.put(each.partition(), offset.offset()))));
  }
}
