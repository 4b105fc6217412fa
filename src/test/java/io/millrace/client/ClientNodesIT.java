package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestNodes;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that are configured with a node which is drained or stopped. */
class ClientNodesIT {
  private static final String SPREADING = "cluster.balance.clients.enable";

  @TempDir Path folder;
  private final Vertx vertx = Vertx.vertx();
  private final List<String> sent = new ArrayList<>();
  private final List<String> read = new CopyOnWriteArrayList<>();
  private final List<String> readByMember = new CopyOnWriteArrayList<>();

  @Test
  void shouldLeaveADrainedNodeWithoutLossOrRepeat() throws Exception {
    try (TestNodes nodes =
        TestNodes.start(
            folder, 2, Map.of(SPREADING, "false", "offsets.topic.num.partitions", "1"))) {
      try {
        replace(nodes, 3 - nodes.http(1).get("/v1/cluster").getInteger("controller"));
      } finally {
        vertx.close().await();
      }
    }
  }

  @Test
  void shouldKeepAMembersPositionsWhenItsNodeStops() throws Exception {
    try (TestNodes nodes =
        TestNodes.start(folder, 3, Map.of("offsets.topic.num.partitions", "1"))) {
      try {
        // given
        nodes.http(1).post("/v1/topics/t", JsonObject.of("partitions", 3));
        Map<String, String> staying = Map.of("bootstrap.servers", nodes.address(1, Listener.TCP));
        Producer producer = Producer.create(vertx, staying);
        read(staying, read);
        read(
            Map.of(
                "bootstrap.servers", nodes.address(2, Listener.TCP),
                "group.id", "g",
                "enable.auto.commit", "false"),
            readByMember);
        awaitReaders(producer);

        // when
        nodes.stop(List.of(2));

        // then
        for (int i = 0; i < 10; i++) {
          awaitReaders(producer);
        }
        assertThat(readByMember).containsExactlyElementsOf(sent);
      } finally {
        vertx.close().await();
      }
    }
  }

  private void replace(TestNodes nodes, int leaving) throws Exception {
    // given
    Map<String, String> settings =
        Map.of("bootstrap.servers", nodes.address(leaving, Listener.TCP));
    nodes.http(leaving).post("/v1/topics/t", JsonObject.of("partitions", 2));
    Admin admin = Admin.create(vertx, settings);
    Admin.create(vertx, SettingPairs.over(settings, "node.discovery.enable", "false"));
    Producer producer = Producer.create(vertx, settings);
    read(settings, read);
    read(SettingPairs.over(settings, "group.id", "g", "enable.auto.commit", "false"), readByMember);
    sendUntil(producer, admin, new ClientCount(leaving, 4, 3));
    awaitReaders(producer);

    // when
    admin.cluster().drain(leaving, false).await();
    admin.settings().alter(SettingsAdmin.CLUSTER, Map.of(SPREADING, "true"), false).await();

    sendUntil(producer, admin, new ClientCount(leaving, 1, 0));
    awaitReaders(producer);
    nodes.stop(List.of(leaving));

    // then
    sendUntil(producer, admin, new ClientCount(3 - leaving, 3, 0));
    awaitReaders(producer);
    assertThat(read).hasSameSizeAs(sent);
    assertThat(readByMember).hasSameSizeAs(sent);
  }

  private void read(Map<String, String> settings, List<String> values) {
    Consumer.create(vertx, settings)
        .handler(record -> values.add(record.valueText()))
        .subscribe(Subscription.topics("t").from(StartPosition.earliest()))
        .await();
  }

  private void send(Producer producer) {
    String value = "r" + sent.size();
    sent.add(value);
    producer.send(ProducerRecord.ofText("t", value, value)).await();
  }

  /** A node counts a connection before its stream is open. Only a new record shows that it is. */
  private void awaitReaders(Producer producer) {
    send(producer);
    Await.until(
        "both readers have all records",
        () -> read.containsAll(sent) && readByMember.containsAll(sent));
  }

  private void sendUntil(Producer producer, Admin admin, ClientCount expected) {
    Await.until(
        () -> {
          send(producer);
          List<ClientCount> counts = admin.cluster().clients().await();
          Await.require(counts.contains(expected), "expected " + expected + " in " + counts);
          return counts;
        });
  }
}
