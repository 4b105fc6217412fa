package io.millrace.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** An application for a class loader of its own, which uses and closes the blocking clients. */
public record RedeployedApplication(String address) implements Callable<Void> {
  @Override
  public Void call() throws Exception {
    Map<String, String> settings = Map.of("bootstrap.servers", address);
    Serde<String> orders = Serde.text();
    try (BlockingProducer producer = BlockingProducer.open(settings)) {
      producer.send(ProducerRecord.of("t", "k", "lamp", orders)).get();
      producer.flush();
    }
    try (BlockingConsumer consumer = BlockingConsumer.open(settings)) {
      consumer.subscribe(Subscription.topics("t").from(StartPosition.earliest()));
      consumer.poll(Duration.ofSeconds(30)).get(0).value(orders);
    }
    try (BlockingAdmin admin = BlockingAdmin.open(settings)) {
      admin.connected(30_000);
      admin.listTopics();
    }
    Map<String, String> member = Map.of("bootstrap.servers", address, "group.id", "g");
    GroupWorker.start(member, List.of("t"), record -> record.value(orders)).close();
    BlockingQueueWorker.open(member).close();
    return null;
  }
}
