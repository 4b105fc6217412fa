package io.millrace.endpoint.kafka;

import static io.millrace.endpoint.kafka.KafkaBroker.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.endpoint.TestTls;
import io.millrace.model.access.Acl;
import io.millrace.testing.FreePorts;
import io.millrace.testing.LongRun;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ListGroupsRequestData;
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
  @LongRun
  void shouldNameOnlyTheBrokersWithTheClientsListener() throws Exception {
    // given
    List<Integer> inside = FreePorts.next(2);
    List<Integer> outside = FreePorts.next(2);
    int extra = FreePorts.next();
    IntFunction<List<String>> settings =
        node ->
            List.of(
                "listeners",
                "PLAINTEXT://127.0.0.1:%s,OUT://127.0.0.1:%s%s"
                    .formatted(
                        inside.get(node - 1),
                        outside.get(node - 1),
                        node == 2 ? ",EXTRA://127.0.0.1:" + extra : ""),
                "listener.security.protocol.map",
                "OUT:PLAINTEXT,EXTRA:PLAINTEXT",
                "cluster.balance.enable",
                "false");
    try (KafkaCluster cluster = new KafkaCluster(data, 2, settings)) {
      // when
      await(cluster.admin().createTopics(List.of(topic("t", 1))).all());

      // then
      awaitTold(inside);
      awaitTold(outside);
      cluster.partition("t", led -> led.leaderId() == 1);
      assertThat(ports(extra)).containsExactly(extra);
      MetadataResponsePartition lacking = partition(extra, 6);
      assertThat(lacking.errorCode()).isEqualTo(Errors.LISTENER_NOT_FOUND.code());
      assertThat(lacking.leaderId()).isEqualTo(-1);
      assertThat(lacking.offlineReplicas()).containsExactly(1);
      assertThat(partition(extra, 5).errorCode()).isEqualTo(Errors.LEADER_NOT_AVAILABLE.code());
    }
  }

  @Test
  @LongRun
  void shouldExplainAnAddressThatClientsAreToldAndNeverUse() throws Exception {
    // given
    try (KafkaBroker broker =
            new KafkaBroker(data, "advertised.listeners", "127.0.0.2:19092", "http.port", "0");
        RawKafkaClient client = new RawKafkaClient("127.0.0.1", broker.port())) {
      // when
      for (int i = 0; i < 3; i++) {
        client.send(ApiMessageType.METADATA, 9, i, new MetadataRequestData());
        client.receive(ApiMessageType.METADATA, 9, i);
      }

      // then
      KafkaCluster.until(
          "why tells",
          () -> get(broker, "/v1/problems").contains("told to connect to 127.0.0.2:19092"));

      // when
      client.send(ApiMessageType.LIST_GROUPS, 0, 3, new ListGroupsRequestData());
      client.receive(ApiMessageType.LIST_GROUPS, 0, 3);

      // then
      KafkaCluster.until("the note ends", () -> !get(broker, "/v1/problems").contains("19092"));
    }
  }

  private static String get(KafkaBroker broker, String path) throws IOException {
    try (InputStream answer =
        URI.create("http://127.0.0.1:" + broker.httpPort() + path).toURL().openStream()) {
      return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
    }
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
