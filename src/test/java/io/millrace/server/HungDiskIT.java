package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.ForwardingDisk;
import io.millrace.log.NioDisk;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.KafkaClients;
import io.millrace.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster whose controller's fsyncs hang. */
class HungDiskIT {
  private static final String ORDERS = "/v1/topics/orders";

  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private volatile Path hung = Path.of("none");
  @TempDir private Path folder;

  private Disk diskOf(Path data) {
    return new ForwardingDisk(NioDisk.at(data)) {
      @Override
      public DiskFile open(Path file, boolean writable) throws IOException {
        return new ForwardingFile(super.open(file, writable)) {
          @Override
          public void sync() throws IOException {
            if (data.equals(hung)) {
              released.join();
            }
            super.sync();
          }
        };
      }
    };
  }

  @Test
  void shouldReplaceTheNodeUntilItsDiskResponds() throws IOException {
    try (TestNodes nodes =
        new TestNodes(folder, 3, node -> Map.of("topic.defaults.flush.mode", "ack"))) {
      // given
      nodes.useDisks(this::diskOf);
      nodes.start(nodes.ids());
      Await.until(
          "three voters", () -> nodes.http(1).tree("/v1/cluster").get("voters").size() == 3);
      int victim = controller(nodes.http(1));
      Http healthy = nodes.http(victim % 3 + 1);
      healthy.post(ORDERS, "{\"partitions\":3}");
      KafkaClients patient =
          KafkaClients.at(nodes.addresses(Listener.KAFKA), "request.timeout.ms", "100000");

      try (Producer<String, String> producer = patient.producer()) {
        awaitAll(writeEverywhere(producer));

        // when
        hung = nodes.data(victim);
        List<Future<RecordMetadata>> writes = writeEverywhere(producer);
        // The node cannot create these partitions, so its shards never apply its fence.
        healthy.post("/v1/topics/later", "{\"partitions\":3}");

        // then
        awaitAll(writes);
        Await.until("the node knows its successor", () -> controller(nodes.http(victim)) != victim);
        Await.until("the diagnosis", () -> problems(healthy).contains("disk-hung:node " + victim));
        assertThat(problems(healthy)).doesNotContain("node-away:node " + victim);
      } finally {
        released.complete(null);
      }
      Await.until(
          "the node's return",
          () ->
              healthy.tree(ORDERS).findValues("inSyncReplicas").stream()
                  .allMatch(in -> in.size() == 3));
    }
  }

  private static int controller(Http node) throws IOException {
    return node.tree("/v1/cluster").get("controller").asInt();
  }

  private static List<String> problems(Http node) throws IOException {
    return node.tree("/v1/problems").findValuesAsText("id");
  }

  private static List<Future<RecordMetadata>> writeEverywhere(Producer<String, String> producer) {
    return IntStream.range(0, 3)
        .mapToObj(partition -> producer.send(new ProducerRecord<>("orders", partition, "k", "v")))
        .toList();
  }

  private static void awaitAll(List<Future<RecordMetadata>> writes) {
    writes.forEach(write -> assertThat(write).succeedsWithin(Await.LIMIT));
  }
}
