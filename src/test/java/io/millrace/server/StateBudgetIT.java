package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.Subscription;
import io.millrace.endpoint.Listener;
import io.millrace.log.KeyIndexFolder;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.SettingPairs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker whose {@code state.memory.bytes} is used up refuses new state on every endpoint. */
class StateBudgetIT {
  private static final String[] REFUSAL = {"POLICY_VIOLATION", "state.memory.bytes"};

  private Server server;

  private String ask(String method, String path, String json) throws Exception {
    return Http.at(server.port(Listener.HTTP)).send(method, path, json.replace('\'', '"')).body();
  }

  private Map<String, String> bootstrap(Listener listener, String... more) {
    return SettingPairs.over(
        Map.of("bootstrap.servers", "127.0.0.1:" + server.port(listener)), more);
  }

  @Test
  @LongRun
  void shouldSayWhichKeyIndexCannotWriteItsFiles(@TempDir Path data) throws Exception {
    Map<String, String> settings = SettingPairs.ofBroker(data, "key.index.memory.bytes", "20000");
    try (Server opened = Server.open(BrokerSettings.of(settings))) {
      // given
      server = opened;
      Path obstacle = Files.createFile(data.resolve(KeyIndexFolder.NAME));
      ask("POST", "/v1/topics/prices", "{'partitions':1,'settings':{'key.index.enable':'true'}}");

      // when
      String records =
          IntStream.range(0, 1_000)
              .mapToObj(key -> "{'key':'" + key + "','value':'v'}")
              .collect(Collectors.joining(",", "[", "]"));
      assertThat(ask("POST", "/v1/topics/prices/records", records)).contains("baseOffset");

      // then
      Await.until(
          () -> {
            String why = ask("GET", "/v1/why?about=topic+prices", "");
            Await.require(why.contains("key-index-full:partition prices 0"), why);
            return why;
          });
      assertThat(ask("GET", "/metrics", ""))
          .contains("millrace_key_index_partitions{state=\"full\"} 1")
          .containsPattern("millrace_key_index_write_failures_total [1-9]");
      Files.delete(obstacle);
      Await.until(
          () -> {
            String found = ask("GET", "/v1/topics/prices/keys/999", "");
            Await.require(found.contains("\"offset\":\"999\""), found);
            return found;
          });
    }
  }

  @Test
  void shouldRefuseNewStateUntilSomeIsDeleted(@TempDir Path data) throws Exception {
    Map<String, String> settings =
        SettingPairs.ofBroker(
            data,
            "state.memory.bytes",
            "295000",
            "offsets.topic.num.partitions",
            "3",
            "transaction.state.log.num.partitions",
            "6",
            "offset.metadata.max.bytes",
            "30000");
    try (Server opened = Server.open(BrokerSettings.of(settings));
        Admin kafka =
            Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + opened.port(Listener.KAFKA)))) {
      // given: the topic of transactions will take more than the rest
      server = opened;
      ask("POST", "/v1/topics/a", "{}");
      ask("POST", "/v1/topics/b", "{}");
      ask("POST", "/v1/topics/large", "{'partitions':7}");
      OffsetAndMetadata described = new OffsetAndMetadata(0, "m".repeat(30_000));
      kafka
          .alterConsumerGroupOffsets("known", Map.of(new TopicPartition("a", 0), described))
          .all()
          .get();
      String move = "{'topic':'b','to':'earliest'}";
      String both =
          "{'topics':[{'topic':'a','records':[{'value':'v'}]},{'topic':'b','records':[{'value':'v'}]}]}";

      // when // then
      assertThat(ask("POST", "/v1/transactions", both)).contains(REFUSAL);
      assertThat(ask("POST", "/v1/groups/g/positions", move)).contains(REFUSAL);
      assertThat(ask("POST", "/v1/groups/known/positions", move)).contains(REFUSAL);
      assertThat(ask("POST", "/v1/topics/c", "{}")).contains(REFUSAL);
      assertThat(ask("POST", "/registry/subjects/s/versions", "{'schema':'\\'int\\''}"))
          .contains(REFUSAL);
      assertThatThrownBy(
              () -> kafka.createTopics(List.of(new NewTopic("c", 1, (short) 1))).all().get())
          .hasCauseInstanceOf(PolicyViolationException.class)
          .hasMessageContaining("state.memory.bytes");
      assertThat(ask("POST", "/v1/queues/q/take", "{'topics':['later']}"))
          .contains("THROTTLED", "state.memory.bytes");
      try (BlockingConsumer member =
          BlockingConsumer.open(bootstrap(Listener.TCP, "group.id", "g"))) {
        assertThatThrownBy(
                () -> {
                  member.subscribe(Subscription.topics("a"));
                  member.poll(Duration.ofSeconds(10));
                })
            .hasMessageContaining("state.memory.bytes");
      }
      Await.until(
          "a problem names the setting",
          () -> ask("GET", "/v1/problems", "").contains("state.memory.bytes"));
      assertThat(ask("GET", "/metrics", "")).contains("millrace_state_memory_limit_bytes 295000");

      ask("DELETE", "/v1/topics/large", "");
      assertThat(ask("POST", "/v1/groups/g/positions", move)).doesNotContain("error");
      assertThat(ask("POST", "/v1/transactions", both)).contains("results");
    }
  }
}
