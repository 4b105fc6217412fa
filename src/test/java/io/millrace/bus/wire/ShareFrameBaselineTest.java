package io.millrace.bus.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.CoordinatorKind;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.group.ShareOffset;
import io.millrace.model.share.SharePage;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Requests about the state of queues between nodes, as every later release must read them. */
class ShareFrameBaselineTest {
  private static final Path BASELINE = Path.of("src/test/resources/schemas/share-frames.txt");
  private static final ShareOffset OFFSET = CoordinatorWireTest.SHARE_OFFSET;
  private static final List<SharePage> PAGES =
      List.of(
          new SharePage(3, OpaqueBytes.of(new byte[] {1, 2})), new SharePage(4, OpaqueBytes.EMPTY));

  private final BusCodec codec = new BusCodec(CoordinatorWireTest.STANDING);

  static Stream<BusMessage> messages() {
    PartitionId partition = OFFSET.partition();
    return Stream.of(
        ask(new ShareStateRequest.Load("g", partition, 4, ShareStateRequest.Load.NO_START)),
        ask(new ShareStateRequest.LoadMore("g", partition, 8, 70)),
        ask(new ShareStateRequest.Write("g", partition, 8, 2, OFFSET.progress(), PAGES)),
        ask(new ShareStateRequest.Describe("g")),
        ask(new ShareStateRequest.Reset("g", Map.of(partition, 12L))),
        ask(new ShareStateRequest.Delete("g", Set.of(partition.topicId()))),
        answer(
            new ShareStateReply.Loaded(
                ErrorCode.NONE, "", 8, Optional.of(OFFSET.progress()), PAGES, true, false)),
        answer(ShareStateReply.Loaded.failed(ErrorCode.FENCED_STATE_EPOCH, "why")),
        answer(new ShareStateReply.Written(ErrorCode.NONE, "", true)),
        answer(new ShareStateReply.Offsets(ErrorCode.NONE, "", List.of(OFFSET))),
        ask(new ShareStateRequest.FindNeeded(17, Set.of(partition))),
        ask(new ShareStateRequest.Read("g", partition, 3)));
  }

  private static BusMessage ask(ShareStateRequest<?> request) {
    return new CoordinatorRequest.Ask(
        5, CoordinatorWireTest.LOOP, CoordinatorKind.SHARE, 17, request, 3_000_000_000L);
  }

  private static BusMessage answer(ShareStateReply reply) {
    return new ReplyBatch(List.of(new CoordinatorReply.Answered(5, CoordinatorKind.SHARE, reply)));
  }

  @ParameterizedTest
  @MethodSource("messages")
  void shouldCarryEveryRequestAndReplyAsAWhole(BusMessage message) {
    // when
    BusMessage read = codec.decodeFromWire(0, WireFrames.encoded(codec, message));

    // then
    assertThat(read).isEqualTo(message);
    WireFrames.assertReadOnlyAsAWhole(codec, message);
  }

  @Test
  void shouldWriteWhatEarlierReleasesWrite() throws IOException {
    // when
    List<String> now =
        messages()
            .map(one -> HexFormat.of().formatHex(WireFrames.encoded(codec, one).getBytes()))
            .toList();

    // then
    assertThat(now)
        .as("a record that was released never changes; append a line to %s for a new one", BASELINE)
        .containsExactlyElementsOf(Files.readAllLines(BASELINE));
  }
}
