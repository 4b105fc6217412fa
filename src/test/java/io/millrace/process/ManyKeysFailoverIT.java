package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ProducerRecord;
import io.millrace.client.SendCondition;
import io.millrace.client.SendOutcome;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.endpoint.Listener;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two writers that race for keys which only index files have, while the leader is killed. */
@LongRun
final class ManyKeysFailoverIT {
  private static final String TOPIC = "seats";
  private static final int KEYS = 6_000;
  private static final int RACES = 120;

  @TempDir private Path folder;
  private int partition;

  @Test
  void shouldLetExactlyOneWriterWinEachKey() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try (TestNodes nodes =
            new TestNodes(folder, 3, node -> Map.of("key.index.memory.bytes", "40000"));
        BrokerProcess leader =
            BrokerProcess.launch(
                nodes.data(3),
                nodes.settings(3).entrySet().stream()
                    .map(Object::toString)
                    .toArray(String[]::new))) {
      // given
      nodes.start(List.of(1, 2));
      leader.awaitReady();
      partition = partitionOfNode3(nodes.http(1));
      try (BlockingProducer ann = BlockingProducer.open(settings(nodes, 1));
          BlockingProducer bob = BlockingProducer.open(settings(nodes, 2))) {
        fill(ann);

        // when
        List<String> winners = new ArrayList<>();
        for (int race = 0; race < RACES; race++) {
          int seat = race * (KEYS / RACES);
          Future<Boolean> annWins = threads.submit(() -> book(ann, seat, "ann"));
          Future<Boolean> bobWins = threads.submit(() -> book(bob, seat, "bob"));
          if (race == RACES / 2) {
            leader.kill();
          }
          assertThat(annWins.get()).as("seat %s", seat).isNotEqualTo(bobWins.get());
          winners.add(seat + (annWins.get() ? " ann" : " bob"));
        }

        // then
        assertThat(bookings(nodes)).isEqualTo(winners);
        assertThat(nodes.http(1).text("GET", "/metrics") + nodes.http(2).text("GET", "/metrics"))
            .containsPattern("millrace_key_index_page_reads_total [1-9]");
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private static Map<String, String> settings(TestNodes nodes, int node) {
    return Map.of("bootstrap.servers", nodes.address(node, Listener.TCP));
  }

  private static int partitionOfNode3(Http http) {
    JsonObject topic =
        JsonObject.of(
            "partitions",
            3,
            "replicationFactor",
            3,
            "settings",
            Map.of("key.index.enable", "true"));
    Await.until(() -> http.post("/v1/topics/" + TOPIC, topic));
    return Await.until(
        () ->
            Http.objects(http.get("/v1/topics/" + TOPIC), "partitions").stream()
                .filter(each -> each.getInteger("leader") == 3)
                .filter(each -> each.getJsonArray("inSyncReplicas").size() == 3)
                .findAny()
                .orElseThrow()
                .getInteger("partition"));
  }

  /** Each seat gets its number as its offset. */
  private void fill(BlockingProducer producer) throws InterruptedException {
    for (int seat = 0; seat < KEYS; seat++) {
      var unused = producer.send(record(seat, "free"));
    }
    producer.flush();
  }

  private ProducerRecord record(int seat, String value) {
    return ProducerRecord.ofText(TOPIC, "" + seat, value).withPartition(partition);
  }

  /** After an unknown outcome, a conflict may be one with the writer's own record. */
  private boolean book(BlockingProducer writer, int seat, String name) throws InterruptedException {
    boolean mayBeWritten = false;
    for (int attempt = 0; ; attempt++) {
      try {
        SendOutcome outcome =
            writer.sendIf(SendCondition.keyOffset(seat), List.of(record(seat, name)));
        return outcome.isWritten()
            || (mayBeWritten
                && writer.latest(TOPIC, "" + seat).orElseThrow().valueText().equals(name));
      } catch (StreamException e) {
        if (attempt == 20 || !(e.retriable() || e.code() == ErrorCode.UNKNOWN_OUTCOME)) {
          throw e;
        }
        mayBeWritten = true;
      }
    }
  }

  private static List<String> bookings(TestNodes nodes) throws InterruptedException {
    List<ConsumerRecord> records = new ArrayList<>();
    try (BlockingConsumer reader = BlockingConsumer.open(settings(nodes, 1))) {
      reader.subscribe(Subscription.topics(TOPIC).from(StartPosition.earliest()));
      Await.until(
          () -> {
            records.addAll(reader.poll(Duration.ofMillis(100), KEYS));
            Await.require(records.size() >= KEYS + RACES, records.size() + " records");
            return records;
          });
    }
    return records.stream().skip(KEYS).map(one -> one.keyText() + " " + one.valueText()).toList();
  }
}
