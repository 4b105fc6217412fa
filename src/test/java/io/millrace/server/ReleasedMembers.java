package io.millrace.server;

import io.millrace.client.BlockingAdmin;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerGap;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ProducerRecord;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.client.Transaction;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/**
 * Group members that print where they continued after a mishap, as JSON. {@code
 * scripts/full.d/86-behavior.sh} compiles this file against the last release's jar.
 */
final class ReleasedMembers {
  private static final Duration POLL = Duration.ofMillis(100);

  private final String address;
  private final BlockingAdmin admin;
  private final BlockingProducer producer;

  private ReleasedMembers(String address, BlockingAdmin admin, BlockingProducer producer) {
    this.address = address;
    this.admin = admin;
    this.producer = producer;
  }

  /** Takes the address of a broker without authentication, and an empty topic. */
  public static void main(String[] arguments) throws Exception {
    Map<String, String> settings = Map.of("bootstrap.servers", arguments[0]);
    String topic = arguments[1];
    Vertx vertx = Vertx.vertx();
    try (BlockingAdmin admin = BlockingAdmin.open(settings);
        BlockingProducer producer = BlockingProducer.open(settings)) {
      ReleasedMembers members = new ReleasedMembers(arguments[0], admin, producer);
      System.out.println(
          new JsonObject()
              .put("ownOffsets", members.reconnectWithOwnOffsets(vertx, topic))
              .put("afterDeletion", members.returnAfterDeletion(topic + ".deleted"))
              .put("afterEarlyClose", members.closeInThePoll(topic + ".closed"))
              .encode());
    } finally {
      vertx.close().await();
    }
  }

  /** A member that never commits starts at offset 100 of a topic that is newer than its group. */
  private List<Long> reconnectWithOwnOffsets(Vertx vertx, String group) throws Exception {
    try (BlockingConsumer first = member(address, group, Map.of())) {
      first.subscribe(Subscription.topics(group));
      pollUntil(first, new ArrayList<>(), () -> !first.positions().isEmpty());
    }
    String topic = group + ".newer";
    TopicPartition partition = create(topic, 101);
    List<NetSocket> relayed = new CopyOnWriteArrayList<>();
    String relay = "127.0.0.1:" + relay(vertx, relayed).actualPort();
    List<Long> values = new ArrayList<>();
    try (BlockingConsumer consumer =
        member(
            relay,
            group,
            Map.of("enable.auto.commit", "false", "node.discovery.enable", "false"))) {
      consumer.subscribe(
          Subscription.topics(topic).from(StartPosition.offsets(Map.of(partition, 100L))));
      pollUntil(consumer, values, () -> values.contains(100L));
      List.copyOf(relayed).forEach(socket -> socket.close().await());
      write(topic, 101, 102);
      pollUntil(consumer, values, () -> values.contains(101L));
    }
    return values;
  }

  /** Forwards connections to the broker, and adds them to a list by which they can be cut. */
  private NetServer relay(Vertx vertx, List<NetSocket> relayed) {
    NetClient client = vertx.createNetClient();
    int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
    return vertx
        .createNetServer()
        .connectHandler(
            socket -> {
              relayed.add(socket.pause());
              client
                  .connect(port, "127.0.0.1")
                  .onSuccess(
                      broker -> {
                        socket.pipeTo(broker);
                        broker.pipeTo(socket);
                      })
                  .onFailure(refusal -> socket.close());
            })
        .listen(0, "127.0.0.1")
        .await();
  }

  /** A group with default settings is at offset 5, and the topic begins at 10. */
  private List<Long> returnAfterDeletion(String topic) throws Exception {
    TopicPartition partition = create(topic, 20);
    admin.resetOffsets(topic, Map.of(partition, 5L));
    admin.deleteRecords(partition, 10);
    List<ConsumerGap> gaps = new ArrayList<>();
    List<Long> values = new ArrayList<>();
    try (BlockingConsumer consumer = member(address, topic, Map.of())) {
      consumer.gapListener(gaps::add);
      consumer.subscribe(Subscription.topics(topic));
      pollUntil(consumer, values, () -> !gaps.isEmpty());
      write(topic, 20, 21);
      pollUntil(consumer, values, () -> values.contains(20L));
    }
    return values;
  }

  /** A loop with automatic commits ends at offset 3. Returns where its group is then. */
  private String closeInThePoll(String topic) throws Exception {
    admin.createTopic(new TopicName(topic), 1, Map.of(), false);
    // One batch, so that the first poll has all of it.
    producer.sendTransaction(
        Transaction.of(Collections.nCopies(10, ProducerRecord.ofText(topic, "k", "v"))));
    try (BlockingConsumer consumer =
        member(address, topic, Map.of("auto.offset.reset", "earliest"))) {
      consumer.subscribe(Subscription.topics(topic));
      boolean isAtFourth = false;
      while (!isAtFourth) {
        isAtFourth = consumer.poll(POLL).stream().anyMatch(record -> record.offset() == 3);
      }
    }
    return "committed " + admin.groupOffsets(topic, List.of()).get(0).committed().offset();
  }

  private static BlockingConsumer member(String at, String group, Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(more);
    settings.putAll(Map.of("bootstrap.servers", at, "group.id", group));
    return BlockingConsumer.open(settings);
  }

  private TopicPartition create(String topic, int records) throws Exception {
    admin.createTopic(new TopicName(topic), 1, Map.of(), false);
    write(topic, 0, records);
    return TopicPartition.of(topic, 0);
  }

  private void write(String topic, int first, int endExclusive) throws Exception {
    for (int number = first; number < endExclusive; number++) {
      producer.send(ProducerRecord.ofText(topic, "k", Integer.toString(number))).get();
    }
  }

  private static void pollUntil(
      BlockingConsumer consumer, List<Long> values, BooleanSupplier isDone)
      throws InterruptedException {
    while (!isDone.getAsBoolean()) {
      for (ConsumerRecord record : consumer.poll(POLL)) {
        values.add(Long.valueOf(record.valueText()));
      }
    }
  }
}
