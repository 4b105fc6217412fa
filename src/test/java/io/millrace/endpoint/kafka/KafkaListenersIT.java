package io.millrace.endpoint.kafka;

import static io.millrace.endpoint.kafka.KafkaBroker.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.endpoint.TestTls;
import io.millrace.model.access.Acl;
import io.millrace.testing.FreePorts;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with several listeners for Kafka's clients. */
final class KafkaListenersIT {
  @TempDir Path data;

  @Test
  void shouldGiveEachListenerItsOwnProtocolAndAddress() throws Exception {
    // given
    int outside = FreePorts.next();
    int sasl = FreePorts.next();
    try (KafkaBroker broker =
            new KafkaBroker(
                data,
                "listeners",
                "IN://127.0.0.1:0,OUT://localhost:%s,SASL_PLAINTEXT://127.0.0.1:%s"
                    .formatted(outside, sasl),
                "advertised.listeners",
                "IN://127.0.0.2:19092,OUT://localhost:" + outside,
                "listener.security.protocol.map",
                "IN:PLAINTEXT,OUT:SASL_SSL",
                "security.mode",
                "enforce",
                "node.id",
                "1",
                "tls.certificate.file",
                TestTls.pem("server", "cert"),
                "tls.key.file",
                TestTls.pem("server", "key"));
        Admin admin = administrator(outside)) {
      // when
      await(admin.createTopics(List.of(topic("open", 1), topic("secret", 1))).all());
      await(
          admin.createAcls(List.of(anonymous(ResourceType.TOPIC, "open", "READ", "ALLOW"))).all());

      // then
      assertThat(await(admin.describeCluster().nodes()))
          .extracting(Node::port)
          .containsExactly(outside);
      KafkaCluster.until("the ACL holds", () -> !metadata(broker.port(), 9).topics().isEmpty());
      assertThat(metadata(broker.port(), 9).topics()).extracting("name").containsExactly("open");
      assertThat(ports(broker.port())).containsExactly(19_092);
      assertThatThrownBy(() -> metadata(sasl, 9)).isInstanceOf(IOException.class);

      // when
      String operation = Acl.LOGIN_REQUIRED.operation().name();
      await(
          admin
              .createAcls(
                  List.of(anonymous(ResourceType.CLUSTER, "kafka-cluster", operation, "DENY")))
              .all());

      // then
      KafkaCluster.until(
          "every listener demands a log-in",
          () -> {
            assertThatThrownBy(() -> metadata(broker.port(), 9)).isInstanceOf(IOException.class);
            return true;
          });
    }
  }

  @Test
  void shouldNameOnlyTheBrokersWithTheListenerWhileItIsAddedNodeByNode() throws Exception {
    // given
    try (KafkaCluster cluster = new KafkaCluster(data, 2, "cluster.balance.enable", "false")) {
      await(cluster.admin().createTopics(List.of(topic("t", 1))).all());
      List<Integer> inside = List.of(cluster.port(1), cluster.port(2));
      List<Integer> outside = FreePorts.next(2);

      // when
      addListener(cluster, 2, outside.get(1));

      // then
      awaitTold(inside);
      cluster.partition("t", led -> led.leaderId() == 1);
      assertThat(ports(outside.get(1))).containsExactly(outside.get(1));
      MetadataResponsePartition lacking = partition(outside.get(1), 6);
      assertThat(lacking.errorCode()).isEqualTo(Errors.LISTENER_NOT_FOUND.code());
      assertThat(lacking.leaderId()).isEqualTo(-1);
      assertThat(lacking.offlineReplicas()).containsExactly(1);
      assertThat(partition(outside.get(1), 5).errorCode())
          .isEqualTo(Errors.LEADER_NOT_AVAILABLE.code());

      // when
      addListener(cluster, 1, outside.get(0));

      // then
      awaitTold(inside);
      awaitTold(outside);
    }
  }

  private static void addListener(KafkaCluster cluster, int node, int port) {
    String listeners =
        "PLAINTEXT://127.0.0.1:%s,OUT://127.0.0.1:%s".formatted(cluster.port(node), port);
    cluster.stop(node);
    cluster.start(node, "listeners", listeners, "listener.security.protocol.map", "OUT:PLAINTEXT");
  }

  private static void awaitTold(List<Integer> ports) {
    ports.forEach(at -> KafkaCluster.until(at + " tells " + ports, () -> ports(at).equals(ports)));
  }

  private Admin administrator(int port) throws IOException {
    Properties client = new Properties();
    try (Reader file = Files.newBufferedReader(data.resolve("admin.properties"))) {
      client.load(file);
    }
    client.put("bootstrap.servers", "localhost:" + port);
    client.put("ssl.truststore.type", "PEM");
    client.put("ssl.truststore.location", TestTls.pem("ca", "cert"));
    return Admin.create(client);
  }

  private static NewTopic topic(String name, int node) {
    return new NewTopic(name, Map.of(0, List.of(node)));
  }

  private static AclBinding anonymous(
      ResourceType type, String name, String operation, String permission) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry(
            "User:ANONYMOUS",
            "*",
            AclOperation.valueOf(operation),
            AclPermissionType.valueOf(permission)));
  }

  private static MetadataResponsePartition partition(int port, int version) throws IOException {
    return metadata(port, version).topics().find("t").partitions().get(0);
  }

  private static List<Integer> ports(int port) throws IOException {
    return metadata(port, 9).brokers().stream().map(MetadataResponseBroker::port).toList();
  }

  private static MetadataResponseData metadata(int port, int version) throws IOException {
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", port)) {
      client.send(ApiMessageType.METADATA, version, 1, new MetadataRequestData().setTopics(null));
      return (MetadataResponseData) client.receive(ApiMessageType.METADATA, version, 1);
    }
  }
}
