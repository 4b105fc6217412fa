package io.millrace.endpoint.kafka;

import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.protocol.Errors.NOT_ENOUGH_REPLICAS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Batches;
import io.millrace.model.AppendOrigin;
import io.millrace.model.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Idempotent producers that continue in mid-sequence where the partition does not know them. */
class UnknownProducerIT {

  @TempDir static Path data;
  private static KafkaBroker broker;
  private static LinkSite site;
  @AutoClose private RawKafkaClient client;

  @BeforeAll
  static void start() {
    broker = new KafkaBroker(data);
    site = new LinkSite(broker.client(), -1);
  }

  @AfterAll
  static void stop() {
    site.close();
    broker.close();
  }

  @BeforeEach
  void connect() throws IOException {
    client = new RawKafkaClient("127.0.0.1", broker.port());
  }

  /** Sends one record, whose value is its sequence. */
  static Errors send(RawKafkaClient client, String topic, long producer, int sequence)
      throws IOException {
    ByteBuffer batch =
        Batches.idempotent(
            System.currentTimeMillis(), producer, (short) 0, sequence, "" + sequence);
    return Errors.forCode(
        client.produce(1, topic, 0, MemoryRecords.readableRecords(batch)).errorCode());
  }

  private List<Errors> sendAll(String topic, int... sequences) throws IOException {
    List<Errors> errors = new ArrayList<>();
    for (int sequence : sequences) {
      errors.add(send(client, topic, 1, sequence));
    }
    return errors;
  }

  @Test
  void shouldContinueInATopicThatWasCreatedAgain() throws IOException {
    // given
    site.create("again", 1, Map.of());
    sendAll("again", 0, 1);
    KafkaBroker.await(site.admin().deleteTopics(List.of("again")).all());
    site.create("again", 1, Map.of());

    // when // then
    assertThat(sendAll("again", 2, 2, 3)).containsOnly(NONE);
    assertThat(site.values("again")).containsExactly("2", "3");
  }

  @Test
  void shouldLetNoBatchOvertakeARefusedOne() throws IOException {
    // given
    assertThat(sendAll("late", 7)).containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    site.create("late", 1, Map.of());

    // when // then
    assertThat(sendAll("late", 8, 9, 7, 8, 9))
        .containsExactly(NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS, NONE, NONE, NONE);
    assertThat(site.values("late")).containsExactly("7", "8", "9");
  }

  @Test
  void shouldContinueOnceTheClientHasGivenUpARefusedBatch() throws IOException {
    // given
    sendAll("given-up", 7);
    site.create("given-up", 1, Map.of());

    // when // then
    assertThat(sendAll("given-up", 8, 8, 9)).containsExactly(NOT_ENOUGH_REPLICAS, NONE, NONE);
  }

  @Test
  void shouldNotCallASequenceADuplicateThatWasNeverAppended() throws IOException {
    // given
    site.create("skipped", 1, Map.of());

    // when // then
    assertThat(sendAll("skipped", 8, 7)).containsExactly(NONE, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
  }

  @Test
  void shouldAcknowledgeADuplicateThatIsOlderThanTheLastFiveBatches() throws IOException {
    // given
    site.create("overtaken", 1, Map.of());
    sendAll("overtaken", 3, 4, 5, 6, 7, 8, 9);

    // when // then: 2 was never appended
    assertThat(sendAll("overtaken", 3, 4, 10, 2))
        .containsExactly(NONE, NONE, NONE, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(site.values("overtaken")).containsExactly("3", "4", "5", "6", "7", "8", "9", "10");
  }

  @Test
  void shouldRefuseAnOldSequenceOfAClientThatMayBeKafkaJs() throws IOException {
    // given
    site.create("reused", 1, Map.of());
    client.setProduceVersion(7);
    sendAll("reused", 0, 1, 2, 3, 4, 5);

    // when // then
    assertThat(sendAll("reused", 0)).containsExactly(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
  }

  @Test
  void shouldLetNoBatchOvertakeAThrottledOne() throws Exception {
    try (KafkaFixture fixture = new KafkaFixture();
        RawKafkaClient producer = fixture.connect()) {
      // given
      fixture.metadata.withAllFeatures();
      fixture.partitions.failWith(ErrorCode.THROTTLED);
      assertThat(send(producer, "t", 1, 7)).isEqualTo(Errors.REQUEST_TIMED_OUT);

      // when
      for (int sequence : List.of(8, 7, 8)) {
        send(producer, "t", 1, sequence);
      }

      fixture.time.skip(Duration.ofMinutes(3));
      send(producer, "t", 1, 9);

      // then: by now the client has stored or given up the refused batches
      assertThat(fixture.partitions.origins())
          .extracting(AppendOrigin::allowsAnyFirstSequence)
          .containsExactly(true, false, true, false, true);
    }
  }
}
