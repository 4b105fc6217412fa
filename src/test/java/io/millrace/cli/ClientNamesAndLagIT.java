package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingAdmin;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.BlockingQueueWorker;
import io.millrace.client.Subscription;
import io.millrace.endpoint.Listener;
import io.millrace.model.TopicPartition;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator's view of Java clients that have no name, and of a lag that is no problem yet. */
final class ClientNamesAndLagIT {
  private static TestNodes node;
  private static Map<String, String> client;

  @BeforeAll
  static void start(@TempDir Path folder) {
    node = TestNodes.start(folder, 1, Map.of("problem.delay.ms", "3600000"));
    client = Map.of("bootstrap.servers", node.addresses(Listener.TCP));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void shouldNameAClientByItsKindAndGroup() throws Exception {
    try (var admin = BlockingAdmin.open(client);
        var producer = BlockingProducer.open(client);
        var named = BlockingProducer.open(SettingPairs.over(client, "client.id", "till"));
        var reader = BlockingConsumer.open(client);
        var member = BlockingConsumer.open(SettingPairs.over(client, "group.id", "bills"));
        var worker = BlockingQueueWorker.open(SettingPairs.over(client, "group.id", "mail"))) {
      // given
      List<?> clients = List.of(admin, producer, named, reader, member, worker);

      // when
      Await.until("all connections", () -> names().size() == clients.size());

      // then
      assertThat(names())
          .containsExactlyInAnyOrder(
              "admin", "producer", "till", "consumer", "consumer-bills", "worker-mail");
    }
  }

  private static List<String> names() throws IOException {
    return Http.objects(node.http(1).get("/v1/connections"), "connections").stream()
        .map(connection -> connection.getString("clientId"))
        .filter(name -> !name.isEmpty())
        .toList();
  }

  @Test
  void shouldSayThatAGroupIsBehindBeforeThatIsAProblem() throws Exception {
    // given
    Http http = node.http(1);
    http.post("/v1/topics/bids", "{\"partitions\":1}");
    Map<String, String> settings =
        SettingPairs.over(client, "group.id", "ledger", "enable.auto.commit", "false");
    try (var admin = BlockingAdmin.open(client);
        var stuck = BlockingConsumer.open(settings)) {
      admin.resetOffsets("ledger", Map.of(TopicPartition.of("bids", 0), 0L));
      stuck.subscribe(Subscription.topics("bids"));
      Await.until(
          "a stable group",
          () ->
              stuck.poll(Duration.ofMillis(50)).isEmpty()
                  && http.get("/v1/groups/ledger").getString("state").equals("Stable"));
      assertThat(http.why("group ledger").getString("text")).startsWith("Nothing is known");

      // when
      long earlierMs = System.currentTimeMillis() - Duration.ofMinutes(5).toMillis();
      http.post("/v1/topics/bids/records", JsonObject.of("value", "1", "timestampMs", earlierMs));

      // then
      JsonObject answer = http.why("group ledger");
      assertThat(answer.getString("text"))
          .matches("Group ledger is 5 min.* behind\\. Its lag is 1 record\\..*");
      assertThat(answer.getString("level")).isEqualTo("none");
    }
  }
}
