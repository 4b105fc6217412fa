package io.millrace.endpoint.kafka;

import static io.millrace.endpoint.kafka.KafkaCluster.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.LongRun;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A link into three nodes, of which leaders and the controller stop while it copies. */
class LinkClusterIT {
  @TempDir Path folder;

  @Test
  @LongRun
  void shouldCopyEveryRecordOnceWhileNodesOnBothSidesRestart() {
    // given
    try (KafkaBroker source =
            new KafkaBroker(folder.resolve("source"), "offsets.topic.num.partitions", "2");
        KafkaCluster cluster = new KafkaCluster(folder, 3);
        LinkSite east = new LinkSite(source.client(), -1);
        LinkSite west = new LinkSite(cluster.client(), cluster.tcpPort(2));
        KafkaProducer<String, String> producer = east.producer(Map.of())) {
      east.create("orders", 6, Map.of());
      west.link("move", east, "--set replication.factor=3");
      write(producer, "first");
      until("the copying has begun", () -> west.offset("orders", OffsetSpec.latest()) > 0);

      // when
      cluster.stop(1);
      write(producer, "second");
      source.restart();
      write(producer, "third");
      east.commit("billing", "orders", 7);
      cluster.start(1);
      String told = west.command("link promote move --timeout 50");

      // then
      assertThat(told).contains("bootstrap.servers=", ":" + cluster.port(2));
      assertThat(west.read("orders")).isEqualTo(east.read("orders")).hasSize(900);
      west.awaitCommitted("billing", "orders", 7);
      west.write("orders", "own");
      assertThat(west.values("orders")).contains("own").hasSize(901);
      cluster.partition("orders", partition -> partition.isrNodes().size() == 3);
    }
  }

  private static void write(KafkaProducer<String, String> producer, String round) {
    IntStream.range(0, 300)
        .mapToObj(i -> producer.send(new ProducerRecord<>("orders", i % 6, round, round + i)))
        .toList()
        .forEach(KafkaBroker::await);
  }
}
