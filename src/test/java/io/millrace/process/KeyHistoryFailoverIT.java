package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.HistoryPage;
import io.millrace.client.HistoryQuery;
import io.millrace.client.ProducerRecord;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.endpoint.Listener;
import io.millrace.log.KeyHistoryFolder;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A reader that scrolls back and follows a key through another node, while its leader is killed.
 */
@LongRun
final class KeyHistoryFailoverIT {
  @TempDir private Path folder;
  private int written;

  @Test
  void shouldGetEachRecordOnceThroughALeadersKill() throws Exception {
    try (TestNodes nodes = new TestNodes(folder, 3, node -> Map.of());
        BrokerProcess leader =
            BrokerProcess.launch(
                nodes.data(3),
                nodes.settings(3).entrySet().stream()
                    .map(Object::toString)
                    .toArray(String[]::new))) {
      // given
      nodes.start(List.of(1, 2));
      leader.awaitReady();
      int partition = partitionOfNode3(nodes.http(1));
      Map<String, String> settings = Map.of("bootstrap.servers", nodes.address(1, Listener.TCP));
      try (BlockingProducer producer = BlockingProducer.open(settings);
          BlockingConsumer reader = BlockingConsumer.open(settings)) {
        write(producer, partition, 100);
        Await.until(() -> Files.getLastModifiedTime(nodes.data(3).resolve(KeyHistoryFolder.NAME)));
        reader.subscribe(
            Subscription.topics("chat").where("key = 'room'").from(StartPosition.last(20)));
        List<ConsumerRecord> seen = new ArrayList<>();

        // when
        HistoryQuery query = HistoryQuery.of("chat", "room").limit(10).before(reader.startCursor());
        while (query != null) {
          HistoryPage page = reader.history(query);
          page.records().forEach(older -> seen.add(0, older));
          query = page.hasMore() ? query.following(page) : null;
          write(producer, partition, 5);
          seen.addAll(reader.poll(Duration.ZERO));
          if (written == 115) {
            leader.kill();
          }
        }

        // then
        Await.until(
            () -> {
              seen.addAll(reader.poll(Duration.ofMillis(100)));
              Await.require(seen.size() >= written, seen.size() + " records");
              return seen;
            });
        assertThat(leader.isAlive()).isFalse();
        assertThat(seen)
            .map(one -> Integer.parseInt(one.valueText()))
            .isEqualTo(IntStream.range(0, written).boxed().toList());
      }
    }
  }

  private static int partitionOfNode3(Http http) {
    Await.until(
        () ->
            http.post(
                "/v1/topics/chat",
                JsonObject.of(
                    "partitions",
                    3,
                    "replicationFactor",
                    3,
                    "settings",
                    Map.of("key.history.enable", "true"))));
    return Await.until(
        () ->
            Http.objects(http.get("/v1/topics/chat"), "partitions").stream()
                .filter(
                    each ->
                        each.getInteger("leader") == 3
                            && each.getJsonArray("inSyncReplicas").size() == 3)
                .findAny()
                .orElseThrow()
                .getInteger("partition"));
  }

  private void write(BlockingProducer producer, int partition, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      var unused =
          producer.send(
              ProducerRecord.ofText("chat", "other" + i, "x".repeat(2_000))
                  .withPartition(partition));
      unused =
          producer.send(
              ProducerRecord.ofText("chat", "room", "" + written++).withPartition(partition));
    }
    producer.flush();
  }
}
