package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator who has rights on a queue, and only on some of its topics. */
class QueueRightsIT {
  @TempDir private Path data;

  private static AclBinding allow(AclOperation operation, ResourceType type, String name) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry("User:ann", "*", operation, AclPermissionType.ALLOW));
  }

  private static HttpResponse<String> asAnn(
      GuardedBroker broker, String method, String path, String json) throws Exception {
    return broker
        .http()
        .as(
            "Basic "
                + Base64.getEncoder().encodeToString("ann:secret".getBytes(StandardCharsets.UTF_8)))
        .send(method, "/v1/queues/q" + path, json);
  }

  @Test
  void shouldShowAndPurgeOnlyWhatTheRightsCover() throws Exception {
    // given
    try (GuardedBroker broker =
            new GuardedBroker(
                data,
                "offsets.topic.num.partitions",
                "1",
                "share.coordinator.state.topic.num.partitions",
                "1");
        Admin admin = Admin.create(broker.kafkaSettings())) {
      for (String topic : List.of("own", "seen", "hidden")) {
        broker.post("/v1/topics/" + topic, "{\"partitions\":1}");
        broker.post("/v1/topics/" + topic + "/records", "{\"value\":\"v\"}");
        StartedQueue.in(broker, "q", topic);
      }
      broker.send("PATCH", "/v1/queues/q", "{\"settings\":{\"share.order\":\"key\"}}");
      admin
          .alterUserScramCredentials(
              List.of(
                  new UserScramCredentialUpsertion(
                      "ann",
                      new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096),
                      "secret")))
          .all()
          .get();
      admin
          .createAcls(
              List.of(
                  allow(AclOperation.READ, ResourceType.GROUP, "q"),
                  allow(AclOperation.READ, ResourceType.TOPIC, "own"),
                  allow(AclOperation.DESCRIBE, ResourceType.TOPIC, "seen")))
          .all()
          .get();

      // when
      String described = asAnn(broker, "GET", "", "").body();
      String peeked = asAnn(broker, "POST", "/peek", "{}").body();
      int refused = asAnn(broker, "POST", "/purge", "{\"topic\":\"seen\"}").statusCode();
      int altered =
          asAnn(broker, "PATCH", "", "{\"settings\":{\"share.order\":null}}").statusCode();
      String purged = asAnn(broker, "POST", "/purge", "{\"all\":true}").body();

      // then
      assertThat(List.of(described, peeked))
          .allSatisfy(
              body ->
                  assertThat(body).contains("own", "seen").doesNotContain("hidden", "share.order"));
      assertThat(List.of(refused, altered)).containsOnly(403);
      assertThat(purged).contains("own").doesNotContain("seen", "hidden");
      JsonObject left = broker.get("/v1/queues/q");
      assertThat(left.getString("lag")).isEqualTo("2");
      assertThat(left.getJsonObject("settings").getString("share.order")).isEqualTo("key");
    }
  }
}
