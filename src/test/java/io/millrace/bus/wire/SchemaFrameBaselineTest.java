package io.millrace.bus.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.CoordinatorKind;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.model.schema.SchemaBasis;
import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SchemaError;
import io.millrace.model.schema.SchemaMode;
import io.millrace.model.schema.SchemaReference;
import io.millrace.model.schema.SchemaReply;
import io.millrace.model.schema.SchemaRequest;
import io.millrace.model.schema.SubjectConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Requests to the schema coordinator between nodes, as every later release must read them. */
class SchemaFrameBaselineTest {
  private static final Path BASELINE = Path.of("src/test/resources/schemas/schema-frames.txt");

  private final BusCodec codec = new BusCodec(CoordinatorWireTest.STANDING);

  private static Stream<BusMessage> messages() {
    SchemaContent content =
        new SchemaContent("JSON", "{}", List.of(new SchemaReference("n", "s", 3)), "{}", "");
    SchemaBasis basis = new SchemaBasis("FULL", List.of(1, 2));
    return Stream.concat(
        Stream.of(
                new SchemaRequest.Register("s", content, 4, 5, basis),
                new SchemaRequest.Delete("s", 6, true),
                new SchemaRequest.SetConfig("s", new SubjectConfig("NONE", true)),
                new SchemaRequest.SetConfig("s", null),
                new SchemaRequest.SetMode("s", SchemaMode.IMPORT, true),
                new SchemaRequest.SetMode("s", null, false),
                new SchemaRequest.SetValidation("s", false))
            .map(
                request ->
                    new CoordinatorRequest.Ask(
                        5,
                        CoordinatorWireTest.LOOP,
                        CoordinatorKind.SCHEMA,
                        0,
                        request,
                        3_000_000_000L)),
        Stream.of(SchemaReply.registered(7, 8), SchemaReply.refused(SchemaError.REFERENCED, "why"))
            .map(
                reply ->
                    new ReplyBatch(
                        List.of(new CoordinatorReply.Answered(5, CoordinatorKind.SCHEMA, reply)))));
  }

  @Test
  void shouldCarryEveryRequestAndReplyAsEarlierReleasesDo() throws IOException {
    assertThat(messages())
        .allSatisfy(
            message ->
                assertThat(codec.decodeFromWire(0, WireFrames.encoded(codec, message)))
                    .isEqualTo(message));
    assertThat(
            messages()
                .map(one -> HexFormat.of().formatHex(WireFrames.encoded(codec, one).getBytes())))
        .as("a record that was released never changes; append a line to %s for a new one", BASELINE)
        .containsExactlyElementsOf(Files.readAllLines(BASELINE));
  }
}
