package io.millrace.cli;

import static io.millrace.cli.CommandBroker.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes of topics that would seem to succeed, and not do what their user meant. */
class TopicGuardsIT {
  private static CommandBroker broker;
  private static int topics;

  @BeforeAll
  static void start(@TempDir Path data) {
    broker =
        new CommandBroker(
            data,
            "event.loops",
            "1",
            "kafka.port",
            "0",
            "topic.defaults.retention.bytes",
            "5000000");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static CommandResult run(String line) {
    return broker.talk(line.trim().split(" +"));
  }

  private static String create(String options) {
    String topic = "t" + ++topics;
    run("topic create " + topic + " " + options).succeeded();
    return topic;
  }

  private static int partitions(String topic) throws IOException {
    return broker.web().get("/v1/topics/" + topic).getJsonArray("partitions").size();
  }

  @Test
  void shouldAddPartitionsToACompactedTopicOnlyByForce() throws Exception {
    // given
    String topic = create("-c cleanup.policy=compact");
    String path = "/v1/topics/" + topic;
    byte[] file =
        utf8("topics: {%s: {partitions: 4, settings: {cleanup.policy: compact}}}".formatted(topic));

    // when
    run("topic alter " + topic + " -p 2").assertFailed(1, "--partitions 2 --force");
    assertThat(broker.web().send("PATCH", path, JsonObject.of("partitions", 2)).body())
        .contains("is compacted");
    assertThat(broker.talk(file, "apply", "-").err()).contains("add --force-partitions");
    assertThat(broker.talk(file, "apply", "-", "--dry-run").out())
        .contains("only with --force-partitions");

    // then
    assertThat(partitions(topic)).isEqualTo(1);
    run("topic alter " + topic + " -p 2 --force").succeeded();
    broker.web().call("PATCH", path, JsonObject.of("partitions", 3, "force", true));
    broker.talk(file, "apply", "-", "--force-partitions").succeeded();
    try (Admin kafka = Admin.create(Map.of("bootstrap.servers", broker.kafka()))) {
      kafka.createPartitions(Map.of(topic, NewPartitions.increaseTo(5))).all().get();
    }
    assertThat(partitions(topic)).isEqualTo(5);
  }

  @Test
  void shouldChangeNothingIfOneRequestCompactsATopicAndAddsPartitions() throws IOException {
    // given
    String topic = create("");
    JsonObject both =
        JsonObject.of("partitions", 2, "settings", Map.of("cleanup.policy", "compact"));

    // when
    String reply = broker.web().send("PATCH", "/v1/topics/" + topic, both).body();

    // then
    assertThat(reply).contains("is compacted");
    run("topic alter " + topic + " -p 2").succeeded();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                        | -p 6                      | it has 1 of the 6 partitions
          ''                        | -c retention.ms=-1        | for only 604800000 ms
          -c retention.ms=1d        | -c retention.ms=2d        | for only 86400000 ms
          ''                        | -c retention.bytes=1GiB   | only 5000000 bytes
          ''                        | -c cleanup.policy=compact | for only 604800000 ms
          ''                        | -c key.index.enable=true  | for only 604800000 ms
          -c cleanup.policy=compact | -c cleanup.policy=delete  | compaction
          ''                        | -c deletion.protection=true | lacks deletion.protection=true
          ''                        | -c message.id.window.ms=1h | lacks message.id.window.ms=
          ''                        | -c queue.retention.ms=30d | lacks queue.retention.ms=
          -c retention.ms=-1        | -c key.index.enable=true  | lacks key.index.enable=true
          -c flush.mode=async       | -c flush.mode=ack         | lacks flush.mode=ack
          ''                        | -c ticket.subject.header=user | lacks ticket.subject.header=user
          """)
  void shouldRefuseAnExistingTopicThatHasLess(String present, String asked, String reason) {
    // given
    String topic = create(present);

    // when
    CommandResult result = run("topic create --if-not-exists " + topic + " " + asked);

    // then
    result.assertFailed(1, reason);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -p 2 -c retention.ms=30d  | -p 2 -c retention.ms=30d
          -c key.index.enable=true  | -c key.index.enable=true
          -p 4 -c retention.ms=-1   | -p 2 -c retention.ms=1d
          -c retention.ms=1d        | ''
          -c retention.ms=1d        | -c flush.mode=async
          ''                        | -c retention.ms=7d
          -c message.id.window.ms=2h | -c message.id.window.ms=1h
          -c deletion.protection=true | -c deletion.protection=false
          -c segment.bytes=2000000  | -c segment.bytes=4000000 -c flush.mode=ack
          """)
  void shouldAcceptAnExistingTopicThatHasAsMuch(String present, String asked) {
    // given
    String topic = create(present);

    // when
    CommandResult result = run("topic create --if-not-exists " + topic + " " + asked);

    // then
    assertThat(result.warned()).contains("exists: " + topic);
  }
}
