package io.millrace.endpoint.kafka;

import static io.millrace.endpoint.kafka.UnknownProducerIT.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.ScrapedMetrics;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** What each broker of a cluster knows of all. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ClusterAnswersIT {
  private static final int NODES = 3;

  @TempDir private static Path folder;
  private static KafkaCluster cluster;

  @BeforeAll
  static void start() {
    cluster = new KafkaCluster(folder, NODES, "metrics.group.interval.ms", "100");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** Kafka's clients take a user that a broker does not know for final. */
  @Test
  @Order(1)
  void shouldKnowANewUserOnEveryBrokerAtOnce() throws Exception {
    for (int i = 0; i < 5; i++) {
      // given
      String user = "user-" + i;

      // when
      KafkaBroker.await(
          cluster
              .admin()
              .alterUserScramCredentials(
                  List.of(
                      new UserScramCredentialUpsertion(
                          user,
                          new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096),
                          "secret".getBytes(StandardCharsets.UTF_8))))
              .all());

      // then
      for (int node = 1; node <= NODES; node++) {
        assertThat(errorOf(user, cluster.port(node))).as("%s on %s", user, node).isZero();
      }
    }
  }

  @Test
  @Order(1)
  void shouldDescribeTheVotersOfTheMetadataLog() {
    // when // then
    KafkaCluster.until(
        "three voters have all metadata",
        () -> {
          var quorum = KafkaBroker.await(cluster.admin().describeMetadataQuorum().quorumInfo());
          return quorum.leaderId()
                  == KafkaBroker.await(cluster.admin().describeCluster().controller()).id()
              && quorum.leaderEpoch() > 0
              && quorum.voters().stream()
                      .filter(voter -> voter.logEndOffset() == quorum.highWatermark())
                      .count()
                  == NODES;
        });
  }

  @Test
  @Order(1)
  void shouldKeepAProducersOrderWhenTheLeaderChangesBetweenItsFirstBatches() throws Exception {
    // given: the first batch of producer 1 is misrouted, and that of 2 goes to the former leader
    cluster.createOn("handed-over", 1, 2);
    elect("handed-over", 1, 2);
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", cluster.port(2))) {
      assertThat(send(client, "handed-over", 1, 7)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

      // when
      elect("handed-over", 2, 1);

      // then
      for (int producer = 1; producer <= 2; producer++) {
        assertThat(send(client, "handed-over", producer, 8)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(send(client, "handed-over", producer, 7)).isEqualTo(Errors.NONE);
        assertThat(send(client, "handed-over", producer, 8)).isEqualTo(Errors.NONE);
      }
    }
    KafkaBroker.await(cluster.admin().deleteTopics(List.of("handed-over")).all());
  }

  @Test
  @Order(1)
  void shouldAcceptTheFirstBatchOfKafkaJsAtANewLeader() throws Exception {
    // given
    cluster.createOn("resumed", 1, 2);
    elect("resumed", 1, 2);
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", cluster.port(2))) {
      client.setProduceVersion(7);
      assertThat(send(client, "resumed", 1, 7)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

      // when
      elect("resumed", 2, 1);

      // then: only the producer with a refused batch has to resend
      assertThat(send(client, "resumed", 1, 8)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
      assertThat(send(client, "resumed", 2, 8)).isEqualTo(Errors.NONE);
    }
    KafkaBroker.await(cluster.admin().deleteTopics(List.of("resumed")).all());
  }

  private static void elect(String topic, int leader, int follower) {
    TopicPartition partition = new TopicPartition(topic, 0);
    List<Integer> replicas = List.of(leader, follower);
    KafkaBroker.await(
        cluster
            .admin()
            .alterPartitionReassignments(
                Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))))
            .all());
    cluster.partition(
        topic, seen -> seen.replicaNodes().equals(replicas) && seen.isrNodes().size() == 2);
    KafkaBroker.await(
        cluster.admin().electLeaders(ElectionType.PREFERRED, Set.of(partition)).partitions());
    cluster.partition(topic, seen -> seen.leaderId() == leader);
  }

  @Test
  @Order(2)
  @LongRun
  void shouldExplainWhatANodeTookAwayWithIt() throws Exception {
    // given
    int controller = KafkaBroker.await(cluster.admin().describeCluster().controller()).id();
    int gone = controller == 1 ? 2 : 1;
    cluster.createOn("alone", gone);
    cluster.createOn("pair", controller, gone);
    List<String> groups = List.of("a", "b", "c", "d", "e", "f");
    for (String group : groups) {
      TopicPartition read = new TopicPartition(group.equals("a") ? "alone" : "pair", 0);
      KafkaBroker.await(
          cluster
              .admin()
              .alterConsumerGroupOffsets(group, Map.of(read, new OffsetAndMetadata(0)))
              .all());
    }
    KafkaCluster.until("each group has its lag on one node", () -> groupsWithLag(0).equals(groups));

    // when
    cluster.stop(gone);

    // then
    KafkaCluster.until(
        "its absence is noticed",
        () -> why(controller, "node+" + gone).getString("text").contains("is down"));
    KafkaCluster.until(
        "its partition has lost its leader",
        () ->
            why(controller, "partition+alone+0")
                .getString("cause")
                .equals(
                    "A complete copy of its records exists only on node "
                        + gone
                        + ", which is down."));
    assertThat(why(controller, "partition+pair+0").getString("cause"))
        .isEqualTo("Its other replica is on node " + gone + ", currently down.");
    assertThat(get(controller, "/v1/problems").getJsonArray("missing")).containsExactly(gone);
    KafkaCluster.until(
        "the lag in the lost partition is unknown, and the others have moved",
        () -> groupsWithLag(gone).equals(groups.subList(1, groups.size())));

    // when
    Files.writeString(cluster.data(gone).resolve("pair-0/partition.meta"), "of something else");
    cluster.start(gone);

    // then
    KafkaCluster.until(
        "its replica is missed",
        () ->
            why(controller, "partition+pair+0")
                .getString("text")
                .equals("Node " + gone + " cannot use its replica of partition pair 0."));
  }

  /** The groups in the metrics of all nodes but one, each as often as it is there. */
  private static List<String> groupsWithLag(int without) throws Exception {
    List<String> groups = new ArrayList<>();
    for (int node = 1; node <= NODES; node++) {
      if (node != without) {
        ScrapedMetrics.values(cluster.httpPort(node)).keySet().stream()
            .filter(series -> series.startsWith("millrace_group_lag_records{"))
            .forEach(series -> groups.add(series.split("\"")[1]));
      }
    }
    return groups.stream().sorted().toList();
  }

  private static JsonObject why(int node, String about) throws Exception {
    return get(node, "/v1/why?about=" + about);
  }

  private static JsonObject get(int node, String path) throws Exception {
    HttpResponse<String> response = Http.at(cluster.httpPort(node)).send("GET", path);
    return new JsonObject(response.body());
  }

  private static short errorOf(String user, int port) throws Exception {
    ApiMessageType api = ApiMessageType.DESCRIBE_USER_SCRAM_CREDENTIALS;
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", port)) {
      client.send(
          api,
          0,
          1,
          new DescribeUserScramCredentialsRequestData()
              .setUsers(List.of(new UserName().setName(user))));
      return ((DescribeUserScramCredentialsResponseData) client.receive(api, 0, 1))
          .results()
          .get(0)
          .errorCode();
    }
  }
}
