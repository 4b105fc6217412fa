package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyResult;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.EncodeRecords;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.ProduceIf;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.Produced;
import io.millrace.protocol.stream.message.ProducedRange;
import io.millrace.protocol.stream.message.RecordsEncoded;
import io.millrace.record.KeyHash;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The order and the failures of writes whose keys are looked up. */
final class KeyedWritesTest {
  private static final int HASHED = KeyHash.partitionFor(StandardCharsets.UTF_8.encode("k"), 2);
  private static final int OTHER = 1 - HASHED;

  @AutoClose private final SessionFixture fixture = SessionFixture.greeted(WireFormat.AVRO);
  private final TopicImage topic = fixture.broker.indexedTopic("t", 2);
  private final FakeKeys keys = (FakeKeys) fixture.loop.clients().keys();

  private void send(long id, String value, int timeoutMs) {
    PlainRecord record =
        new PlainRecord(
            StandardCharsets.UTF_8.encode("k"),
            value == null ? null : StandardCharsets.UTF_8.encode(value),
            List.of(),
            null,
            null);
    fixture.send(new ProduceRecords(id, "t", List.of(record), -1, timeoutMs));
  }

  private List<SpecificRecord> answers() {
    for (int round = 0; round < 4; round++) {
      fixture.pass(10);
      fixture.broker.answerProduces();
    }
    return fixture.transport.take();
  }

  private static Produced produced(long id, int partition, long offset) {
    return new Produced(id, List.of(new ProducedRange(partition, offset, 1, -1L, List.of())));
  }

  @Test
  void shouldKeepTheOrderAndTheTimeLimitsBehindASlowLookup() {
    // given
    fixture.broker.appendKeyed(topic, OTHER, "k=old");
    Promise<Void> slow = Promise.promise();
    keys.delay = slow.future();
    send(1, "first", 0);
    keys.delay = Future.succeededFuture();
    send(2, "impatient", 20);
    send(3, "last", 0);

    // when
    List<SpecificRecord> early = answers();
    slow.complete();

    // then
    assertThat(early).hasSize(1);
    StreamSessionTest.assertError(early.get(0), ErrorCode.REQUEST_TIMED_OUT, "earlier records");
    assertThat(answers()).containsExactly(produced(1, OTHER, 1), produced(3, OTHER, 2));
  }

  @Test
  void shouldLookUpAgainBehindADeletion() {
    // given
    fixture.broker.appendKeyed(topic, OTHER, "k=old");

    // when
    send(1, null, 0);
    send(2, "again", 0);

    // then
    assertThat(answers()).containsExactly(produced(1, OTHER, 1), produced(2, HASHED, 0));
  }

  @ParameterizedTest
  @EnumSource(names = {"KEY_INDEX_FULL", "KEY_INDEX_INCOMPLETE"})
  void shouldRefuseADeletionThatTheIndexCannotPlace(ErrorCode error) {
    // when
    keys.delay = Future.failedFuture(new StreamException(error));
    send(1, null, 0);

    // then
    StreamSessionTest.assertError(answers().get(0), error, "name its partition");
  }

  @Test
  void shouldEncodeNoKeyBeforeTheRegistryIsRead() {
    // given
    fixture.schemas.askWith(() -> CompletableFuture.completedFuture(1L));
    PlainRecord record =
        new PlainRecord(StandardCharsets.UTF_8.encode("k"), null, List.of(), null, null);

    // when
    fixture.send(
        EncodeRecords.newBuilder()
            .setRequestId(1)
            .setTopic("t")
            .setRecords(List.of(record))
            .build());

    // then
    assertThat(answers()).isEmpty();
    fixture.schemas.set(fixture.schemas.get(), 1);
    assertThat(answers()).singleElement().isInstanceOf(RecordsEncoded.class);
  }

  @Test
  void shouldCountRecordsThatAreBeingEncodedInTheBufferForWrites() {
    try (SessionFixture small =
        SessionFixture.greeted(WireFormat.AVRO, "stream.batch.buffer.bytes", "1024")) {
      // given: both requests would wait for the registry
      small.broker.topic("t", 1);
      small.schemas.askWith(() -> CompletableFuture.completedFuture(1L));
      List<PlainRecord> records =
          Collections.nCopies(
              3, new PlainRecord(StandardCharsets.UTF_8.encode("k"), null, List.of(), null, null));

      // when
      small.send(new EncodeRecords(1L, "t", records, 0));
      small.send(new EncodeRecords(2L, "t", records, 0));
      small.pass(10);
      List<SpecificRecord> early = small.transport.take();
      small.schemas.set(small.schemas.get(), 1);
      small.pass(10);
      small.send(new EncodeRecords(3L, "t", records, 0));
      small.pass(10);

      // then
      assertThat(early).hasSize(1);
      StreamSessionTest.assertError(early.get(0), ErrorCode.THROTTLED, "stream.batch.buffer.bytes");
      assertThat(small.transport.take()).hasSize(2).hasOnlyElementsOfType(RecordsEncoded.class);
    }
  }

  @Test
  void shouldRefuseWhileAnIndexIsBehindButGoOnIfItIsFull() {
    // when
    keys.delay = Future.failedFuture(new StreamException(ErrorCode.KEY_INDEX_BEHIND));
    send(1, "refused", 0);
    keys.delay = Future.failedFuture(new StreamException(ErrorCode.KEY_INDEX_FULL));
    send(2, "written", 0);

    // then
    List<SpecificRecord> answers = answers();
    StreamSessionTest.assertError(
        answers.get(0), ErrorCode.KEY_INDEX_BEHIND, "name their partition");
    assertThat(answers.get(1)).isEqualTo(produced(2, HASHED, 0));
    assertThat(fixture.producers.waitingBytes()).isZero();
  }

  @Test
  void shouldReplaceAKeyWhereItIsWhileAnotherIndexIsFull() {
    // given
    fixture.broker.appendKeyed(topic, OTHER, "k=old");
    keys.fullPartition = HASHED;

    // when
    send(1, "new", 0);

    // then
    assertThat(answers()).containsExactly(produced(1, OTHER, 1));
  }

  @Test
  void shouldCreateAKeyOutsideThePartitionOfItsHashOnlyBehindItsTombstone() {
    // given
    fixture.broker.appendKeyed(topic, OTHER, "k=old");

    // when
    fixture.send(new ProduceIf(1L, "t", List.of(SessionFixture.plain("k", "v")), -1L, null, 0));

    // then
    assertThat(answers()).hasSize(1);
    assertThat(fixture.broker.produces.get(0).entries().get(0).clientCondition())
        .contains(new ClientCondition.KeyOffset(KeyResult.DELETED));
  }
}
