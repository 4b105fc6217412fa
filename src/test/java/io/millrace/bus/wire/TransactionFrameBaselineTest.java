package io.millrace.bus.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.CoordinatorKind;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.transaction.ListedTransaction;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionPartition;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.model.transaction.TransactionState;
import io.millrace.model.transaction.TransactionVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Requests about transactions between nodes, as every later release must read them. */
class TransactionFrameBaselineTest {
  private static final Path BASELINE = Path.of("src/test/resources/schemas/transaction-frames.txt");
  private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(1L << 40, 32_766);
  private static final PartitionId PARTITION = new PartitionId(new TopicId(-5, 6), 7);

  private final BusCodec codec = new BusCodec(CoordinatorWireTest.STANDING);

  private static Stream<BusMessage> messages() {
    return Stream.concat(
        Stream.of(
                new TransactionRequest.InitProducerId("t", 60_000, ProducerIdAndEpoch.NONE),
                new TransactionRequest.AddPartitions(
                    "t", PRODUCER, List.of(new TransactionPartition(PARTITION, 9))),
                new TransactionRequest.VerifyPartition("t", PRODUCER, PARTITION),
                new TransactionRequest.EndTransaction(
                    "t", PRODUCER, true, TransactionVersion.V2, "c"),
                new TransactionRequest.Describe("t"),
                new TransactionRequest.ListTransactions())
            .map(
                request ->
                    new CoordinatorRequest.Ask(
                        5,
                        CoordinatorWireTest.LOOP,
                        CoordinatorKind.TRANSACTION,
                        17,
                        request,
                        3_000_000_000L)),
        Stream.of(
                new TransactionReply.Done(ErrorCode.PRODUCER_FENCED, "why"),
                new TransactionReply.ProducerGiven(PRODUCER, "c"),
                new TransactionReply.Described(
                    ErrorCode.NONE,
                    "",
                    TransactionState.ONGOING,
                    PRODUCER,
                    60_000,
                    17,
                    List.of(PARTITION)),
                new TransactionReply.Listed(
                    ErrorCode.NONE,
                    "",
                    List.of(new ListedTransaction("t", TransactionState.EMPTY, PRODUCER, -1))))
            .map(
                reply ->
                    new ReplyBatch(
                        List.of(
                            new CoordinatorReply.Answered(
                                5, CoordinatorKind.TRANSACTION, reply)))));
  }

  @Test
  void shouldCarryEveryRequestAndReply() {
    assertThat(messages())
        .allSatisfy(
            message ->
                assertThat(codec.decodeFromWire(0, WireFrames.encoded(codec, message)))
                    .isEqualTo(message));
  }

  @Test
  void shouldWriteWhatEarlierReleasesWrite() throws IOException {
    assertThat(messages().map(this::line))
        .as("a record that was released never changes; append a line to %s for a new one", BASELINE)
        .containsExactlyElementsOf(Files.readAllLines(BASELINE));
  }

  private String line(BusMessage message) {
    Object what =
        message instanceof CoordinatorRequest.Ask ask
            ? ask.request()
            : ((CoordinatorReply.Answered) ((ReplyBatch) message).replies().get(0)).response();
    return what.getClass().getSimpleName()
        + " "
        + HexFormat.of().formatHex(WireFrames.encoded(codec, message).getBytes());
  }
}
