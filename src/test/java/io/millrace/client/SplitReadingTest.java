package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.message.AncestorBoundary;
import io.millrace.protocol.stream.message.Assigned;
import io.millrace.protocol.stream.message.PartitionAncestors;
import io.millrace.protocol.stream.message.Pause;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Records;
import io.millrace.protocol.stream.message.Resume;
import io.millrace.protocol.stream.message.Revoked;
import io.millrace.protocol.stream.message.Seek;
import io.millrace.protocol.stream.message.Sought;
import io.millrace.protocol.stream.message.StartOffset;
import io.millrace.protocol.stream.message.StreamPartition;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that reads partition 0, its child 2 with the boundary 10, and the unrelated 1. */
class SplitReadingTest {
  private static final String TOPIC_ID = ModelStreams.TOPIC_ID.toString();
  private static final TopicPartition PARENT = TopicPartition.of("t", 0);
  private static final TopicPartition CHILD = TopicPartition.of("t", 2);
  private static final PartitionAncestors SPLIT =
      new PartitionAncestors(1, "t", 2, List.of(new AncestorBoundary(0, 10L)));

  private final SimulatedLoop loop = new SimulatedLoop();
  private final ScriptedBroker broker = new ScriptedBroker(loop, SplitReadingTest::answer);
  private final Consumer consumer =
      new Consumer(
          ConsumerSettings.of(Map.of("group.id", "g", "enable.auto.commit", "false")),
          loop,
          broker,
          new Random(1));
  private final List<String> handled = new ArrayList<>();

  private static List<? extends SpecificRecord> answer(SpecificRecord message) {
    if (message instanceof Seek seek) {
      return List.of(
          new Sought(
              seek.getRequestId(),
              1,
              seek.getOffsets().stream()
                  .map(each -> at(each.getPartition(), each.getOffset()))
                  .toList()));
    }
    return message instanceof Subscribe ? List.of(new Subscribed(1, List.of())) : List.of();
  }

  private static Position at(int partition, long offset) {
    return new Position("t", TOPIC_ID, partition, offset, 0);
  }

  private static Records record(int partition, long offset, String value) {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 256);
    builder.append(0, null, value.getBytes(StandardCharsets.UTF_8), List.of());
    ByteBuffer batch = builder.build().putLong(0, offset);
    return new Records(
        1,
        "t",
        TOPIC_ID,
        partition,
        offset,
        offset + 1,
        0,
        1L,
        (long) batch.remaining(),
        false,
        batch);
  }

  private void tell(SpecificRecord... messages) {
    List.of(messages).forEach(broker::tell);
    loop.runFor(250);
    assertThat(loop.reported()).isEmpty();
  }

  private void join() {
    loop.runUntil(consumer.subscribe(Subscription.topics("t"))::isComplete, 1_000);
    tell(new Assigned(1, "m", 1, List.of(at(0, 0), at(1, 0), at(2, 0))));
  }

  private BlockingConsumer joinPolling() {
    BlockingConsumer polling = BlockingConsumer.of(consumer);
    join();
    return polling;
  }

  /** Returns the end of the work on the value "slow". */
  private Promise<Void> joinProcessing() {
    Promise<Void> slow = Promise.promise();
    consumer.process(
        new ProcessOptions().concurrency(3),
        record -> {
          handled.add(record.valueText());
          return record.valueText().equals("slow") ? slow.future() : Future.succeededFuture();
        });
    join();
    return slow;
  }

  private List<String> poll(BlockingConsumer polling) throws InterruptedException {
    loop.runFor(10);
    return polling.poll(Duration.ZERO).stream().map(ConsumerRecord::valueText).toList();
  }

  private void assertChildWasAskedForAgain() {
    List<Seek> seeks = broker.received(Seek.class);
    assertThat(seeks.get(seeks.size() - 1).getOffsets()).contains(new StartOffset("t", 2, 0L));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3})
  void shouldHoldAChildBehindItsPausedParent(int arrived) throws InterruptedException {
    // given
    BlockingConsumer polling = joinPolling();
    List<SpecificRecord> messages =
        List.of(
            record(0, 8, "a"), SPLIT, record(2, 0, "b"), record(2, 1, "c"), record(1, 0, "other"));
    messages.stream().limit(arrived).forEach(this::tell);

    // when
    polling.pause(Set.of(PARENT));
    messages.stream().skip(arrived).forEach(this::tell);

    // then
    assertThat(poll(polling)).containsExactly("other");
    assertThat(broker.received(Pause.class)).hasSize(2);
    polling.resume(Set.of(PARENT));
    assertThat(poll(polling)).containsExactly("a", "b", "c");
    assertThat(broker.received(Resume.class)).hasSize(2);
  }

  @Test
  void shouldNotHoldAChildForRecordsAfterTheBoundary() throws InterruptedException {
    // given
    BlockingConsumer polling = joinPolling();
    polling.pause(Set.of(PARENT));

    // when
    tell(SPLIT, record(0, 10, "later"), record(2, 0, "b"));

    // then
    assertThat(poll(polling)).containsExactly("b");
  }

  @Test
  void shouldNotHoldAChildForDroppedRecords() throws InterruptedException {
    // given
    BlockingConsumer polling = joinPolling();
    tell(record(0, 8, "a"), SPLIT, record(2, 0, "b"));
    polling.pause(Set.of(PARENT));
    tell(record(2, 1, "c"));

    // when
    tell(new Revoked(1, List.of(new StreamPartition("t", 0)), 1_000, false));

    // then
    assertThat(poll(polling)).containsExactly("b", "c");
  }

  @Test
  void shouldKeepAResumedChildBehindItsParent() throws InterruptedException {
    // given
    BlockingConsumer polling = joinPolling();
    tell(record(0, 8, "a"), SPLIT, record(2, 0, "b"));
    polling.pause(Set.of(CHILD));

    // when
    polling.resume(Set.of(CHILD));

    // then
    assertThat(poll(polling)).containsExactly("a", "b");
  }

  @Test
  void shouldNotWaitForOffsetsWithoutRecords() {
    // given
    joinProcessing();

    // when
    tell(record(0, 8, "a"), record(0, 10, "slow"), SPLIT, record(2, 0, "b"));

    // then
    assertThat(handled).containsExactlyInAnyOrder("a", "slow", "b");
  }

  @Test
  void shouldFetchABlockedChildAgainAfterASeekOfItsParent() {
    // given
    Promise<Void> slow = joinProcessing();
    tell(record(0, 8, "slow"), record(0, 9, "a"), SPLIT, record(2, 0, "b"), record(1, 0, "other"));

    // when
    consumer.seek(StartPosition.offsets(Map.of(PARENT, 9L)));
    loop.schedule(10, slow::complete);
    loop.runFor(500);

    // then
    assertChildWasAskedForAgain();
    tell(record(0, 9, "a"), record(2, 0, "b"));
    assertThat(handled).containsExactly("slow", "other", "a", "b");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldFetchAnUnpolledChildAgainAfterASeekOfItsParent(boolean crossesTheSeek)
      throws InterruptedException {
    // given
    BlockingConsumer polling = joinPolling();
    if (!crossesTheSeek) {
      tell(SPLIT, record(2, 0, "b"));
    }

    // when
    Future<Void> sought = consumer.seek(StartPosition.offsets(Map.of(PARENT, 9L)));
    tell(SPLIT, record(2, crossesTheSeek ? 0 : 1, "under way"));

    // then
    assertThat(sought.succeeded()).isTrue();
    assertChildWasAskedForAgain();
    tell(record(0, 9, "a"), record(2, 0, "b"));
    assertThat(poll(polling)).containsExactly("a", "b");
  }
}
