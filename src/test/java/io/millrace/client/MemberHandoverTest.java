package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.message.AncestorBoundary;
import io.millrace.protocol.stream.message.Assigned;
import io.millrace.protocol.stream.message.Commit;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Identified;
import io.millrace.protocol.stream.message.Identify;
import io.millrace.protocol.stream.message.MoveHint;
import io.millrace.protocol.stream.message.PartitionAncestors;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Records;
import io.millrace.protocol.stream.message.Seek;
import io.millrace.protocol.stream.message.Sought;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member that has read offset 10 without committing it, and moves to another node. */
class MemberHandoverTest {
  private static final String TOPIC_ID = ModelStreams.TOPIC_ID.toString();

  private final SimulatedLoop loop = new SimulatedLoop();
  private final ScriptedBroker broker = new ScriptedBroker(loop, this::answer);
  private final List<String> events = new ArrayList<>();
  private final Consumer consumer =
      new Consumer(
          ConsumerSettings.of(Map.of("group.id", "g", "enable.auto.commit", "false")),
          loop,
          broker,
          new Random(9));
  private boolean answersSeeks = true;

  private List<? extends SpecificRecord> answer(SpecificRecord message) {
    if (message instanceof Subscribe subscribe) {
      return List.of(new Subscribed(subscribe.getStreamId(), List.of()));
    } else if (message instanceof Seek seek && answersSeeks) {
      return List.of(new Sought(seek.getRequestId(), seek.getStreamId(), List.of()));
    }
    return message instanceof Identify ? List.of(new Identified(0L, "scripted", 2, "")) : List.of();
  }

  private void tell(SpecificRecord message) {
    broker.tell(message);
    loop.runFor(200);
  }

  private void assign(int streamId, int epoch) {
    tell(new Assigned(streamId, "m", epoch, List.of(new Position("t", TOPIC_ID, 0, 10L, 0))));
  }

  @BeforeEach
  void beginMove() {
    consumer.handler(record -> events.add("read"));
    consumer.rebalanceListener(
        new RebalanceListener() {
          @Override
          public void onAssigned(Map<TopicPartition, Long> positions) {
            events.add("assigned");
          }

          @Override
          public void onLost(Set<TopicPartition> partitions) {
            events.add("lost");
          }
        });
    loop.runUntil(consumer.subscribe(Subscription.topics("t"))::isComplete, 1_000);
    assign(1, 4);
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 256);
    builder.append(0, null, new byte[1], List.of());
    ByteBuffer batch = builder.build().putLong(0, 10);
    tell(new Records(1, "t", TOPIC_ID, 0, 10L, 11L, 0, 1L, (long) batch.remaining(), false, batch));
    broker.received().clear();
    tell(new MoveHint(List.of(2)));
  }

  @Test
  void shouldKeepItsPartitionsAndContinueAfterWhatItHasRead() {
    // given
    consumer.commit();

    // when
    assign(2, 4);

    // then
    assertThat(events).containsExactly("assigned", "read");
    assertThat(broker.received())
        .hasExactlyElementsOfTypes(
            Identify.class, Subscribe.class, Seek.class, Credit.class, Commit.class);
    assertThat(broker.received(Subscribe.class).get(0).getCreditRecords()).isZero();
    assertThat(broker.received(Seek.class).get(0).getOffsets().get(0).getOffset()).isEqualTo(11);
  }

  @Test
  void shouldKeepTheAncestorsThatArriveDuringTheMove() {
    // when
    tell(new PartitionAncestors(2, "t", 1, List.of(new AncestorBoundary(0, 11L))));
    assign(2, 4);

    // then
    assertThat(consumer.stream().delivery().ancestry().children())
        .containsExactly(TopicPartition.of("t", 1));
  }

  @Test
  void shouldBeginAtTheCommittedOffsetsIfTheGroupHasRebalanced() {
    // when
    assign(2, 5);

    // then
    assertThat(events).containsExactly("assigned", "read", "lost", "assigned");
    assertThat(broker.received())
        .hasExactlyElementsOfTypes(Identify.class, Subscribe.class, Credit.class);
  }

  @Test
  void shouldConnectAgainIfTheSeekIsNotAnswered() {
    // given
    answersSeeks = false;

    // when
    assign(2, 4);
    loop.runFor(6_000);

    // then
    assertThat(events).containsExactly("assigned", "read", "lost");
    assertThat(broker.received(Subscribe.class).get(1).getCreditRecords()).isPositive();
  }

  @Test
  void shouldLeaveItsGroupIfItIsClosedMeanwhile() {
    // given
    consumer.close();
    loop.runFor(1);

    // when
    assign(2, 4);

    // then
    assertThat(broker.received())
        .map(Object::getClass)
        .map(Class::getSimpleName)
        .containsSubsequence("Seek", "Unsubscribe");
  }
}
