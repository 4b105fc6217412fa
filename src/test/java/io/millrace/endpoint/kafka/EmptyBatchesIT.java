package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.LongRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fetch responses for logs in which compaction has left batches without records. */
class EmptyBatchesIT {

  @TempDir static Path folder;
  private static KafkaBroker eastBroker;
  private static KafkaBroker westBroker;
  private static LinkSite east;
  private static LinkSite west;

  @BeforeAll
  static void start() {
    eastBroker = broker("east");
    westBroker = broker("west");
    east = new LinkSite(eastBroker.client(), eastBroker.tcpPort());
    west = new LinkSite(westBroker.client(), westBroker.tcpPort());
  }

  private static KafkaBroker broker(String name) {
    return new KafkaBroker(
        folder.resolve(name),
        "tcp.port",
        "0",
        "offsets.topic.num.partitions",
        "1",
        "log.cleaner.backoff.ms",
        "100",
        "log.checkpoint.interval.ms",
        "100",
        "remote.upload.interval.ms",
        "100",
        "log.retention.check.interval.ms",
        "100");
  }

  @AfterAll
  static void stop() {
    east.close();
    west.close();
    westBroker.close();
    eastBroker.close();
  }

  /** Writes a batch for each key, a tombstone for "-", and waits until so many records are left. */
  private static void compact(String topic, String keys, int left) {
    east.create(topic, 1, Map.of());
    try (var producer = east.producer(Map.of())) {
      for (String key : keys.split(" ")) {
        KafkaBroker.await(
            producer.send(new ProducerRecord<>(topic, key, key.equals("-") ? null : key)));
      }
    }
    east.command(
        "topic alter "
            + topic
            + " --config cleanup.policy=compact --config max.compaction.lag.ms=100 --config delete.retention.ms=0");
    KafkaCluster.until(topic + " is compacted", () -> east.read(topic).size() == left);
  }

  /** The record counts of the batches in each response, from offset 0 to the end. */
  private static List<List<Integer>> responses(KafkaBroker broker, String topic)
      throws IOException {
    var asked = new FetchRequestData.FetchPartition().setPartitionMaxBytes(1 << 20);
    var request = new FetchRequestData().setMinBytes(1).setMaxWaitMs(10_000);
    request
        .topics()
        .add(new FetchRequestData.FetchTopic().setTopic(topic).setPartitions(List.of(asked)));
    List<List<Integer>> responses = new ArrayList<>();
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", broker.port())) {
      for (long end = 1; asked.fetchOffset() < end; ) {
        client.send(ApiMessageType.FETCH, 10, 1, request);
        var found =
            ((FetchResponseData) client.receive(ApiMessageType.FETCH, 10, 1))
                .responses()
                .get(0)
                .partitions()
                .get(0);
        List<Integer> counts = new ArrayList<>();
        for (var batch : ((MemoryRecords) found.records()).batches()) {
          batch.ensureValid();
          counts.add(batch.countOrNull());
          asked.setFetchOffset(batch.nextOffset());
        }
        assertThat(counts).as("the batches of %s", found).isNotEmpty();
        responses.add(counts);
        end = found.highWatermark();
      }
    }
    return responses;
  }

  @Test
  void shouldSendNoEmptyBatchFromTheLogOrFromTieredStorage() throws IOException {
    // given
    compact("middle", "a b b b b c", 3);
    assertThat(responses(eastBroker, "middle")).containsExactly(List.of(1, 1, 1));

    // when
    east.command("topic alter middle --config cleanup.policy=delete");
    east.command(
        "topic alter middle --config remote.storage.enable=true --config local.retention.ms=0");
    KafkaCluster.until(
        "only the store has the records",
        () -> east.offset("middle", OffsetSpec.earliestLocal()) == 6);

    // then
    assertThat(responses(eastBroker, "middle")).containsExactly(List.of(1, 1, 1));
  }

  @Test
  @LongRun
  void shouldPromoteAMirrorWhoseSourceEndsWithEmptyBatches() throws IOException {
    // given
    compact("tail", "a b b b - - -", 2);
    assertThat(responses(eastBroker, "tail")).containsExactly(List.of(1, 1), List.of(0));
    east.command("topic alter tail --config delete.retention.ms=86400000");
    west.link("tail", east, "--topics tail");
    west.awaitValues("tail", "a", "b");

    // when
    west.command("link promote tail");

    // then
    assertThat(west.offset("tail", OffsetSpec.latest())).isEqualTo(7);
    assertThat(responses(westBroker, "tail")).containsExactly(List.of(1, 1), List.of(0));
  }
}
