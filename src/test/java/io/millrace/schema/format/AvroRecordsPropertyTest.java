package io.millrace.schema.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;

class AvroRecordsPropertyTest {
  private static final int BLOCK_BYTES = 64;

  @Property(tries = 2_000)
  void shouldBringBackTheSameBytes(@ForAll long seed) throws Exception {
    // given
    RandomAvro random = new RandomAvro(seed);
    Schema schema = random.record(3);
    byte[] bytes = encode(schema, random.value(schema));
    ParsedSchema parsed =
        SchemaFormat.AVRO.parse(new SchemaSource(schema.toString(), List.of(), false));

    // when
    ByteBuffer value = ByteBuffer.wrap(bytes);
    JsonValue json = parsed.toJson(value, value, 1 << 20);
    byte[] back = parsed.fromJson(json, 1 << 20);

    // then
    assertThat(back).as(() -> schema + "\n" + UTF_8.decode(json.json())).isEqualTo(bytes);
  }

  /** With arrays and maps in blocks that say how long they are. */
  @Property(tries = 500)
  void shouldBringBackTheSameValueOfAnEncoderThatWritesBlocks(@ForAll long seed) throws Exception {
    // given
    RandomAvro random = new RandomAvro(seed);
    Schema schema = random.record(3);
    Object value = random.value(schema);
    ByteArrayOutputStream blocks = new ByteArrayOutputStream();
    write(
        schema,
        value,
        new EncoderFactory().configureBlockSize(BLOCK_BYTES).blockingBinaryEncoder(blocks, null));
    ParsedSchema parsed =
        SchemaFormat.AVRO.parse(new SchemaSource(schema.toString(), List.of(), false));

    // when
    ByteBuffer bytes = ByteBuffer.wrap(blocks.toByteArray());
    byte[] back = parsed.fromJson(parsed.toJson(bytes, bytes, 1 << 20), 1 << 20);

    // then
    assertThat(back).as(schema::toString).isEqualTo(encode(schema, value));
  }

  @Property(tries = 2_000)
  void shouldResolveOrRefuseAValueForAnyReader(@ForAll long seed) throws Exception {
    // given
    RandomAvro random = new RandomAvro(seed);
    Schema schema = random.schema(2);
    ParsedSchema writer =
        SchemaFormat.AVRO.parse(new SchemaSource(schema.toString(), List.of(), false));
    ParsedSchema reader =
        SchemaFormat.AVRO.parse(
            new SchemaSource(new RandomAvro(31 * seed).schema(2).toString(), List.of(), false));
    ByteBuffer value = ByteBuffer.wrap(encode(schema, random.value(schema)));
    ByteBuffer json = writer.toJson(value, value, 1 << 20).json();

    // when
    Throwable failure =
        catchThrowable(() -> reader.resolve(writer, json, VisibleFields.ALL, 1 << 20));

    // then
    assertThat(Stream.ofNullable(failure)).allMatch(IOException.class::isInstance);
  }

  private static byte[] encode(Schema schema, Object value) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    write(schema, value, EncoderFactory.get().binaryEncoder(bytes, null));
    return bytes.toByteArray();
  }

  private static void write(Schema schema, Object value, BinaryEncoder encoder) throws IOException {
    new GenericDatumWriter<>(schema).write(value, encoder);
    encoder.flush();
  }
}
