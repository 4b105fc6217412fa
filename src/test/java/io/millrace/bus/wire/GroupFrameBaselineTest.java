package io.millrace.bus.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.CoordinatorKind;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Holds the frames of requests about groups to those of earlier releases, so that nodes understand
 * each other while a cluster is upgraded.
 */
class GroupFrameBaselineTest {
  private static final Path BASELINE = Path.of("src/test/resources/schemas/group-frames.txt");

  @Test
  void shouldWriteWhatEarlierReleasesWrite() throws IOException {
    // given
    List<String> released = Files.readAllLines(BASELINE);

    // when
    List<String> now =
        Stream.concat(
                CoordinatorWireTest.requests().map(GroupFrameBaselineTest::frame),
                CoordinatorWireTest.responses().map(GroupFrameBaselineTest::frame))
            .toList();

    // then
    assertThat(now)
        .as("a record that was released never changes; append a line to %s for a new one", BASELINE)
        .containsExactlyInAnyOrderElementsOf(released);
  }

  private static String frame(GroupRequest<?> request) {
    return line(
        request,
        new CoordinatorRequest.Ask(
            5, CoordinatorWireTest.LOOP, CoordinatorKind.GROUP, 17, request, 3_000_000_000L));
  }

  private static String frame(GroupReply response) {
    return line(
        response,
        new ReplyBatch(List.of(new CoordinatorReply.Answered(5, CoordinatorKind.GROUP, response))));
  }

  private static String line(Object what, BusMessage message) {
    Buffer frame = Buffer.buffer();
    new BusCodec(CoordinatorWireTest.STANDING).encodeToWire(frame, message);
    return what.getClass().getSimpleName() + " " + HexFormat.of().formatHex(frame.getBytes());
  }
}
