package io.millrace.bus.wire;

import static io.millrace.bus.wire.CoordinatorWireTest.LOOP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.CoordinatorKind;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.group.OpaqueBytes;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The addresses of coordinators and their messages beside requests and responses, as released nodes
 * use them. Each kind's requests and responses have a baseline of their own.
 */
class CoordinatorFrameBaselineTest {
  private static final Path BASELINE = Path.of("src/test/resources/schemas/coordinator-frames.txt");

  private static final List<BusMessage> MESSAGES =
      List.of(
          new CoordinatorRequest.AwaitLoaded(1, LOOP, 4),
          new CoordinatorRequest.Forget(2, LOOP),
          new CoordinatorRequest.ListGroups(
              3, LOOP, Set.of(GroupState.STABLE), Set.of(GroupType.CLASSIC)),
          new CoordinatorReply.Loaded(1),
          new CoordinatorReply.Listed(
              3,
              List.of(new GroupReply.Listed("g", "connect", GroupState.EMPTY, GroupType.CONSUMER))),
          new CoordinatorReply.Failed(4, ErrorCode.NOT_COORDINATOR, "elsewhere"));

  private final BusCodec codec = new BusCodec(CoordinatorWireTest.STANDING);

  @Test
  void shouldWriteWhatEarlierReleasesWrite() throws IOException {
    assertThat(MESSAGES)
        .map(message -> HexFormat.of().formatHex(WireFrames.encoded(codec, message).getBytes()))
        .containsExactlyElementsOf(Files.readAllLines(BASELINE));
  }

  @Test
  void shouldReadWhatEarlierReleasesWrite() throws IOException {
    assertThat(Files.readAllLines(BASELINE))
        .map(line -> codec.decodeFromWire(0, Buffer.buffer(HexFormat.of().parseHex(line))))
        .containsExactlyElementsOf(MESSAGES);
  }

  @ParameterizedTest
  @CsvSource({
    "GROUP, node.3.coordinators",
    "TRANSACTION, node.3.transactions",
    "SCHEMA, node.3.schemas"
  })
  void shouldListenWhereEarlierReleasesSend(CoordinatorKind kind, String address) {
    assertThat(Addresses.nodeCoordinators(new NodeId(3), kind).value()).isEqualTo(address);
  }

  @Test
  void shouldRefuseAKindOfALaterRelease() {
    assertThatThrownBy(
            new CoordinatorWire.Question(1, LOOP, 99, 0, 0, OpaqueBytes.EMPTY)::toMessage)
        .isInstanceOf(StreamException.class)
        .hasMessageContaining("unknown coordinator request 99");
    assertThatThrownBy(
            new CoordinatorWire.Answer(1, 99, ErrorCode.NONE, "", OpaqueBytes.EMPTY)::toMessage)
        .isInstanceOf(StreamException.class)
        .hasMessageContaining("unknown coordinator reply 99");
  }
}
