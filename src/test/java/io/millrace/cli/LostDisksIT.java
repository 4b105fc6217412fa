package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.cli.common.ExitCode;
import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestNodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster with default intervals loses one disk, and then all. */
class LostDisksIT {
  private static final String TIERED = "remote.storage.enable=true";
  @TempDir private Path folder;

  private static List<String> work(Http node, String last) {
    List<String> done = new ArrayList<>();
    return Await.until(
        () -> {
          for (JsonNode job :
              node.tree(
                      "POST",
                      "/v1/queues/mail/take",
                      "{'topics':['jobs'],'maxRecords':50,'waitMs':500}")
                  .get("records")) {
            done.add(job.get("value").asText());
            node.tree(
                "POST",
                "/v1/queues/mail/acknowledge",
                "{'items':[{'topic':'jobs','partition':0,'first':%s,'deliveryCount':%s,'type':'accept'}]}"
                    .formatted(job.get("offset"), job.get("deliveryCount")));
          }
          Await.require(done.contains(last), "only " + done);
          return done;
        });
  }

  private static void awaitCaughtUp(Http node) {
    Await.until(() -> node.get("/health/caught-up?current=true"));
  }

  @Test
  @LongRun
  void shouldKeepIdsRecordsOffsetsAndFinishedJobs() throws Exception {
    String store = folder.resolve("store").toString();
    try (TestNodes nodes = TestNodes.start(folder, 3, Map.of("remote.storage.url", store))) {
      // given
      String at = "-b=" + nodes.address(2, Listener.TCP);
      nodes.ids().forEach(node -> awaitCaughtUp(nodes.http(node)));
      TerminalRun.run("topic", "create", "jobs", "-p=1", "--config", TIERED, at);
      TerminalRun.run("topic", "create", "orders", "-p=3", "--config", TIERED, at);
      CommandResult single =
          TerminalRun.result(
              CommandBroker.utf8("topics: {plain: {replication-factor: 1}}"),
              "apply",
              "-",
              "--strict",
              at);
      assertThat(single.err()).contains("single replica", "nothing was changed");
      TerminalRun.run("topic", "create", "plain", at);
      TerminalRun.run(
          "queue",
          "set",
          "mail",
          "share.auto.offset.reset=earliest",
          "share.schedule.enable=true",
          at);
      nodes
          .http(2)
          .tree(
              "POST",
              "/v1/topics/jobs/records",
              "[{'value':'later','headers':[{'name':'deliver-at','value':'%s'}]},{'value':'a'},{'value':'b'}]"
                  .formatted(Instant.now().plusSeconds(86_400)));

      // when
      nodes.stop(List.of(2));
      Files.move(nodes.data(2), folder.resolve("lost"));
      nodes.begin(2, "node.id", "-1");
      nodes.awaitReady(2);
      awaitCaughtUp(nodes.http(2));

      // then
      assertThat(nodes.http(2).tree("/v1/cluster").get("voters")).hasToString("[1,2,3]");
      assertThat(TerminalRun.run("cluster", "status", at))
          .contains("nodes: 3, all alive", "under-replicated: 0");

      // when
      work(nodes.http(2), "b");
      TerminalRun.result(
              CommandBroker.utf8(CommandBroker.numbers(0, 100)),
              "produce",
              "orders",
              "--partition=1",
              at)
          .succeeded();
      TerminalRun.run(
          "group", "reset", "billing", "--topic=orders", "--partitions=1", "--to-offset=77", at);
      assertThat(TerminalRun.run("cluster", "backup", "--partial", "--timeout=60", at))
          .contains("backed up at", "not tiered: plain");
      assertThat(TerminalRun.run("cluster", "status", at)).contains("last backup: 2");
    }

    // then
    assertRestores(store);
  }

  private void assertRestores(String store) throws Exception {
    try (CommandBroker next =
        new CommandBroker(folder.resolve("next"), "remote.storage.url", store)) {
      Await.until(
          () -> {
            Await.require(next.talk("why").out().contains("which is not restored"), "no advice");
            return next;
          });
      next.done("cluster", "restore", "--force");
      BackedUpBrokers.awaitValues(next, "orders", CommandBroker.numbers(0, 100));
      assertThat(next.done("group", "describe", "billing")).containsPattern("orders +1 +77 ");
      next.pass(CommandBroker.utf8("new"), "produce", "jobs");
      assertThat(work(next.web(), "new")).containsExactly("new");
      assertThat(next.done("queue", "peek", "mail")).contains("scheduled");
    }
  }

  @Test
  @LongRun
  void shouldNameWhatBlocksABackup() throws Exception {
    try (CommandBroker broker =
            new CommandBroker(
                folder.resolve("data"),
                "kafka.port",
                "0",
                "remote.storage.url",
                folder.resolve("store").toString());
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.kafka(), "transactional.id", "t"),
                new StringSerializer(),
                new StringSerializer())) {
      // given
      broker.talk("cluster", "backup").assertFailed(ExitCode.FAILED, "no topic is uploaded");
      broker.done("topic", "create", "orders", "-p=1", "--config", TIERED);
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("orders", "open")).get();

      // when // then
      Await.until(
          () -> {
            CommandResult blocked = broker.talk("cluster", "backup", "--timeout=1");
            assertThat(blocked.exitCode()).isEqualTo(ExitCode.FAILED);
            Await.require(
                blocked.err().contains("waits for orders-0 (a transaction is open"), blocked.err());
            return blocked;
          });
      producer.commitTransaction();
      assertThat(broker.talk("cluster", "backup", "--timeout=60").out()).startsWith("backed up");
    }
  }
}
