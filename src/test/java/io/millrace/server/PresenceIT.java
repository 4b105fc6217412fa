package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.testing.KafkaClients;
import io.millrace.testing.LongRun;
import io.millrace.testing.Tools;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Presence, the views behind the React hooks, and the subjects of issuers, from JavaScript. */
class PresenceIT {
  private static GuardedBroker shared;

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    shared = new GuardedBroker(data, "presence.grace.ms", "500");
    ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
    try (Admin admin = new KafkaClients(shared.kafkaSettings()).admin()) {
      admin
          .alterUserScramCredentials(
              List.of(
                  new UserScramCredentialUpsertion("shop", scram, "secret"),
                  new UserScramCredentialUpsertion("blog", scram, "secret")))
          .all()
          .get();
    }
  }

  @AfterAll
  static void stop() {
    shared.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"tabs", "guards", "permissions", "nulls", "issuers", "rendering"})
  void shouldServePages(String name) throws Exception {
    run(shared, name);
  }

  @LongRun
  @ParameterizedTest
  @ValueSource(strings = {"crowd", "routes", "offline", "busy", "firstPage", "answer"})
  void shouldServePagesUnderLoadAndAfterFailures(String name) throws Exception {
    run(shared, name);
  }

  /** These wait for timeouts. */
  @LongRun
  @ParameterizedTest
  @ValueSource(strings = {"pacing", "silence", "repair", "restore", "rebuild"})
  void shouldServePagesOverTime(String name, @TempDir Path data) throws Exception {
    try (GuardedBroker impatient =
        new GuardedBroker(data, "presence.grace.ms", "500", "presence.timeout.ms", "6000")) {
      run(impatient, name);
    }
  }

  @Test
  @LongRun
  void shouldShowKafkaClientsThatARestartLeavesNoRow(@TempDir Path data) throws Exception {
    // given
    try (GuardedBroker before = new GuardedBroker(data, "presence.grace.ms", "3600000")) {
      run(before, "ghosts");
      run(before, "logins");
    }

    // when
    try (GuardedBroker after =
            new GuardedBroker(data, "presence.grace.ms", "500", "presence.memory.bytes", "1024");
        var consumer = new KafkaClients(after.kafkaSettings()).consumer();
        var producer = new KafkaClients(after.kafkaSettings()).producer()) {
      consumer.assign(List.of(new TopicPartition("ghosts", 0), new TopicPartition("ghosts", 1)));
      consumer.seekToBeginning(List.of());
      List<ConsumerRecord<String, String>> read = new ArrayList<>();
      long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
      while (read.size() < 4 && System.nanoTime() < endNanos) {
        consumer.poll(Duration.ofMillis(200)).forEach(read::add);
      }

      // then
      assertThat(read)
          .map(record -> record.key().replaceAll("/\\w+$", "=") + record.value())
          .containsExactly(
              "lobby/@admin/ann=1",
              "lobby/@admin/bob=2",
              "lobby/@admin/bob=null",
              "lobby/@admin/ann=null");
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>("ghosts", "k", "v")).get())
          .hasCauseInstanceOf(TopicAuthorizationException.class);
      run(after, "memory");
    }
  }

  private static void run(GuardedBroker broker, String name) throws Exception {
    Tools.requireNode();
    JavaScriptClientIT.run(
        "src/test/resources/javascript/presence.mjs",
        broker.uri("").toString(),
        broker.password(),
        name);
  }

  @Test
  void shouldLimitTheRowsOfEachSubject(@TempDir Path own) throws Exception {
    try (GuardedBroker limited = new GuardedBroker(own, "presence.max.rows.per.subject", "1")) {
      run(limited, "shares");
    }
  }
}
