package io.millrace.bus.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.TimeSource;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ShapeFactoryTest {
  private static final int HEADER_BYTES = 6;

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"MAIL", "VOID"})
  void shouldWriteWhatTheSchemaSays(WireKind kind) throws IOException {
    // given
    Schema schema = kind.envelope();
    Buffer frame = Buffer.buffer();

    // when
    new BusCodec(TimeSource.SYSTEM).encodeToWire(frame, WireSamples.of(kind));

    // then
    byte[] envelope = frame.getBytes(HEADER_BYTES, HEADER_BYTES + frame.getInt(2));
    assertThat(rewritten(schema, envelope)).isEqualTo(envelope);
  }

  /** The bytes as Avro itself reads and writes them. */
  private static byte[] rewritten(Schema schema, byte[] bytes) throws IOException {
    BinaryDecoder in = DecoderFactory.get().binaryDecoder(bytes, null);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    BinaryEncoder encoder = EncoderFactory.get().directBinaryEncoder(out, null);
    new GenericDatumWriter<>(schema)
        .write(new GenericDatumReader<>(schema).read(null, in), encoder);
    assertThat(in.isEnd()).isTrue();
    return out.toByteArray();
  }

  record Known(int first, long second) {}

  record Longer(int first, long second, Optional<String> third) {
    Longer(int first, long second) {
      this(first, second, Optional.empty());
    }
  }

  private static Schema schema(String... fields) {
    return new Schema.Parser()
        .parse(
            "{'type': 'record', 'name': 'Sent', 'fields': [%s]}"
                .formatted(String.join(",", fields))
                .replace('\'', '"'));
  }

  @Test
  void shouldRefuseAFieldThatNoComponentFills() {
    // given
    Schema schema =
        schema(
            "{'name': 'first', 'type': 'int'}",
            "{'name': 'second', 'type': 'long'}",
            "{'name': 'third', 'type': 'int'}");

    // when // then
    assertThatThrownBy(() -> ShapeFactory.message(schema, Known.class))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("third");
  }

  @Test
  void shouldRefuseAFieldOfAnotherType() {
    // given
    Schema schema =
        schema("{'name': 'first', 'type': 'int'}", "{'name': 'second', 'type': 'string'}");

    // when // then
    assertThatThrownBy(() -> ShapeFactory.message(schema, Known.class))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("long");
  }

  @Test
  void shouldRefuseAComponentWithoutAFieldUnlessTheRecordCanDoWithoutIt() {
    // given
    Schema one = schema("{'name': 'first', 'type': 'int'}");
    Schema two = schema("{'name': 'second', 'type': 'long'}", "{'name': 'first', 'type': 'int'}");

    // when // then
    assertThatThrownBy(() -> ShapeFactory.message(one, Known.class))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("Known");
    assertThat(ShapeFactory.message(two, Longer.class)).isNotNull();
  }
}
