package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.FileSearch;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A tiered topic whose oldest records have left its nodes, and that gets erasure and a key index.
 */
final class LogDownloadIT {
  private static final String ALLOW =
      "topic alter t -c erasure.enable=true -c key.index.enable=true";

  @TempDir private Path folder;
  @TempDir private Path bucket;
  private TestNodes nodes;

  private CommandResult talk(String command) {
    return TerminalRun.result((command + " -b " + nodes.addresses(Listener.TCP)).split(" "));
  }

  private String await(String command, String text) {
    return Await.until(
        () -> {
          CommandResult result = talk(command);
          String said = "exit " + result.exitCode() + " " + result.out() + result.err();
          Await.require(said.contains(text), said);
          return result.out();
        });
  }

  private String run(String command) {
    return await(command, "exit 0");
  }

  @LongRun
  @Test
  void shouldDownloadOnEveryReplicaAndKeepTheRecordsAfterARestart() throws IOException {
    Map<String, String> settings =
        Map.of(
            "remote.storage.url",
            bucket.toString(),
            "remote.upload.interval.ms",
            "100",
            "log.retention.check.interval.ms",
            "100",
            "log.checkpoint.interval.ms",
            "100",
            "problem.delay.ms",
            "0",
            "transaction.state.log.num.partitions",
            "1",
            "controlled.shutdown.enable",
            "false");
    try (TestNodes started = TestNodes.start(folder, 3, settings)) {
      // given
      nodes = started;
      run(
          "topic create t -p 1 --replication-factor 3 -c remote.storage.enable=true -c segment.bytes=2048 -c local.retention.bytes=0 -c file.delete.delay.ms=0");
      String kept = fill();
      Await.until(
          () -> {
            Await.require(replicasWith("Elm Street") == 0, "a node still has the first record");
            return true;
          });
      await(ALLOW, "--config local.retention.bytes=-2");
      run("topic alter t -c local.retention.bytes=-2");
      Path oldest = FileSearch.filesWith(bucket, "Elm Street").get(0);
      byte[] object = Files.readAllBytes(oldest);
      Files.write(oldest, new byte[object.length]);

      // when
      await(ALLOW, "now downloading");
      await("why topic t", "The download is stalled");
      Files.write(oldest, object);
      run(ALLOW);

      // then
      assertThat(replicasWith("Elm Street")).isEqualTo(3);
      nodes.stop(nodes.ids());
      nodes.start(nodes.ids());
      assertThat(run("consume t --format raw")).isEqualTo("Elm Street\n" + kept);
      assertThat(run("latest t k0")).contains("value 0");
      run("erase t --key ann --wait");
      assertThat(FileSearch.filesWith(folder, "Elm Street")).isEmpty();
      assertThat(run("consume t --format raw")).isEqualTo(kept + "\n");
    }
  }

  private int replicasWith(String text) throws IOException {
    int count = 0;
    for (int node : nodes.ids()) {
      count += FileSearch.filesWith(nodes.data(node).resolve("t-0"), text).isEmpty() ? 0 : 1;
    }
    return count;
  }

  /**
   * Writes transactions that span segments, aborts every other, and returns the other keys' values.
   */
  private String fill() throws IOException {
    Await.until(
        () ->
            nodes
                .http(1)
                .post("/v1/topics/t/records", JsonObject.of("key", "ann", "value", "Elm Street")));
    StringBuilder kept = new StringBuilder();
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of(
                "bootstrap.servers", nodes.addresses(Listener.KAFKA), "transactional.id", "x"),
            new StringSerializer(),
            new StringSerializer())) {
      producer.initTransactions();
      for (int i = 0; i < 6; i++) {
        ProducerRecord<String, String> record =
            new ProducerRecord<>("t", "k" + i, "value " + i + "x".repeat(1_200));
        producer.beginTransaction();
        Await.until(producer.send(record)::get);
        Await.until(producer.send(record)::get);
        if (i % 2 == 0) {
          producer.commitTransaction();
          kept.append((record.value() + "\n").repeat(2));
        } else {
          producer.abortTransaction();
        }
        run("cluster backup");
      }
    }
    return kept.toString();
  }
}
