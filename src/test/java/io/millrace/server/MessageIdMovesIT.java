package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Message ids of a tiered partition that moves, whose new replica could start from the store. */
@LongRun
@Timeout(180)
final class MessageIdMovesIT {
  private static final TopicPartition PAYMENTS = new TopicPartition("payments", 0);

  @Test
  void shouldKnowTheIdsOfUploadedRecordsOnANewReplica(@TempDir Path folder) throws Exception {
    // given: the first record has left the disk, and the second is uploaded
    Map<String, String> settings =
        Map.of(
            "remote.storage.url", folder.resolve("store").toString(),
            "remote.upload.interval.ms", "100",
            "log.retention.check.interval.ms", "100");
    try (TestNodes nodes = TestNodes.start(folder, 3, settings);
        Admin admin = Admin.create(Map.of("bootstrap.servers", nodes.addresses(Listener.KAFKA)))) {
      NewTopic topic =
          new NewTopic("payments", Map.of(0, List.of(1)))
              .configs(Map.of("remote.storage.enable", "true", "local.retention.ms", "0"));
      admin.createTopics(List.of(topic)).all().get();
      Await.until(() -> nodes.http(1).post("/v1/topics/payments/records", "{\"value\":\"old\"}"));
      awaitOffset(admin, OffsetSpec.earliestLocal(), 1);
      JsonObject window = JsonObject.of("message.id.window.ms", "5m");
      nodes.http(1).call("PATCH", "/v1/topics/payments", JsonObject.of("settings", window));
      assertThat(pay(nodes, 1).getBoolean("duplicate")).isFalse();
      awaitOffset(admin, OffsetSpec.latestTiered(), 1);

      // when
      var toSecond = Optional.of(new NewPartitionReassignment(List.of(2)));
      admin.alterPartitionReassignments(Map.of(PAYMENTS, toSecond)).all().get();
      Await.until(
          () -> {
            Await.require(nodes.http(3).partition("payments").get("leader").asInt() == 2, "moving");
            return true;
          });

      // then
      assertThat(pay(nodes, 3).getBoolean("duplicate")).isTrue();
    }
  }

  private static JsonObject pay(TestNodes nodes, int node) {
    JsonObject paid = JsonObject.of("value", "paid");
    return new JsonObject(
        MessageIdsIT.send(nodes.http(node), "payments/records", "a", paid).body());
  }

  private static void awaitOffset(Admin admin, OffsetSpec which, long offset) {
    Await.until(
        () -> {
          long seen = admin.listOffsets(Map.of(PAYMENTS, which)).all().get().get(PAYMENTS).offset();
          Await.require(seen == offset, "the offset is " + seen);
          return seen;
        });
  }
}
