package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.message.GetMetadata;
import io.millrace.protocol.stream.message.LocateKeys;
import io.millrace.protocol.stream.message.MetadataReply;
import io.millrace.protocol.stream.message.PartitionDescription;
import io.millrace.protocol.stream.message.TopicDescription;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.Test;

/** Records of an indexed topic whose keys the broker cannot locate. */
class KeyLocatorTest {
  private final SimulatedLoop loop = new SimulatedLoop();
  private final ScriptedBroker broker = new ScriptedBroker(loop, KeyLocatorTest::answer);
  private final Producer producer =
      new Producer(ProducerSettings.of(Map.of()), Partitioners.BY_KEY, loop, broker, new Random(7));

  private static List<? extends SpecificRecord> answer(SpecificRecord message) {
    if (message instanceof GetMetadata asked) {
      List<PartitionDescription> partitions =
          Stream.of(0, 1)
              .map(number -> new PartitionDescription(number, 0, 0, List.of(0), List.of(0)))
              .toList();
      return List.of(
          new MetadataReply(
              asked.getRequestId(),
              "scripted",
              List.of(
                  new TopicDescription(
                      "users", "id", 0, partitions, Map.of("key.index.enable", "true")))));
    }
    return message instanceof LocateKeys asked
        ? List.of(
            ModelBroker.error(
                asked.getRequestId(), new StreamException(ErrorCode.KEY_INDEX_BEHIND)))
        : List.of();
  }

  @Test
  void shouldAskAgainUntilTheTimeIsUpAndThenNameTheReason() {
    // given
    Future<?> sent = producer.send(ProducerRecord.ofText("users", "ann", null));
    Future<?> flushed = producer.flush();

    // when
    loop.runFor(1_000);
    broker.cut();
    loop.runFor(118_000);
    boolean hasEndedEarly = sent.isComplete() || flushed.isComplete();
    loop.runFor(2_000);

    // then
    assertThat(hasEndedEarly).isFalse();
    assertThat(((StreamException) sent.cause()).code()).isEqualTo(ErrorCode.KEY_INDEX_BEHIND);
    assertThat(flushed.succeeded()).isTrue();
    assertThat(producer.bufferedBytes()).isZero();
  }
}
