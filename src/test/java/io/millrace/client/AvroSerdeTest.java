package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Timestamp;
import io.millrace.model.ErrorCode;
import io.millrace.protocol.stream.message.Ping;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.record.RecordHeader;
import io.millrace.schema.format.SchemaPrefix;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.util.ClassSecurityValidator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;

/** Avro's own objects. The messages of the stream protocol stand for generated classes. */
final class AvroSerdeTest {
  private static final Subscribed VALUE =
      new Subscribed(500, List.of(new Position("orders", "id", 2, 41L, 3)));

  private final FakeRegistry registry =
      new FakeRegistry(withoutDocs(SchemaDefinition.avro(Subscribed.class)));
  private final Serde<Subscribed> serde = registry.values(Subscribed.class);

  private static String withoutDocs(SchemaDefinition schema) {
    return new JsonObject(schema.toJson())
        .getString("schema")
        .replaceAll(",\"doc\":\"[^\"]*\"", "");
  }

  private static ConsumerRecord received(byte[] value, RecordHeader... headers) {
    return new ConsumerRecord("t", 0, 0, 0, null, ByteBuffer.wrap(value), List.of(headers));
  }

  @Test
  void shouldWriteAGeneratedClassWithItsOwnVersionAndReadOthersAsThat() throws IOException {
    // given
    registry.add(registry.version(1).replace("leaderEpoch", "term"));
    String json =
        "{'streamId':1,'positions':[{'topic':'a','topicId':'b','partition':2,'nextOffset':3,'term':9}]}";
    byte[] newer = registry.values(Serde.text(), null).serialize("t", json.replace('\'', '"'));

    // when
    byte[] own = serde.serialize("t", VALUE);

    // then
    assertThat(registry.version(1)).doesNotContain("avro.java.string");
    assertThat(own).startsWith(0, 0, 0, 0, 1);
    assertThat(received(own).value(serde)).isEqualTo(VALUE);
    assertThat(received(newer).value(serde).getPositions())
        .containsExactly(new Position("a", "b", 2, 3L, -1));
    assertThat(ClassSecurityValidator.getGlobal().isTrusted(Ping.class)).isFalse();
  }

  @Test
  void shouldGiveAGeneratedClassATimeOfAnotherUnit() {
    // given
    FakeRegistry sales = new FakeRegistry(GeneratedSale.TEXT.replace("micros", "millis"));

    // when
    GeneratedSale read =
        received(new byte[] {0, 0, 0, 0, 1, 14, 0}).value(sales.values(GeneratedSale.class));

    // then
    assertThat(read.get("placed")).isEqualTo(Instant.ofEpochMilli(7));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0.00"})
  void shouldKeepDefaultsAndUnchangedDecimalsWhenItConvertsATime(String bytes) {
    // given: the written price 127 exceeds its precision, which Avro's reader accepts
    String decimal = "{'type':'bytes','logicalType':'decimal','precision':2,'scale':2}";
    String schema =
        "{'type':'record','name':'R','fields':[{'name':'at','type':{'type':'long','logicalType':'timestamp-%s'}},{'name':'price','type':%s}%s]}";
    String added = ",{'name':'fee','type':%s,'default':'%s'}".formatted(decimal, bytes);
    FakeRegistry sales = new FakeRegistry(schema.formatted("millis", decimal, ""));
    String own = schema.formatted("micros", decimal, added).replace('\'', '"');

    // when
    GenericRecord read =
        received(new byte[] {0, 0, 0, 0, 1, 14, 2, 127})
            .value(sales.values(Serde.json(GenericRecord.class), own));

    // then
    assertThat(read.get("at")).isEqualTo(7_000L);
    assertThat(read.get("price")).isEqualTo(ByteBuffer.wrap(new byte[] {127}));
    assertThat(read.get("fee")).isEqualTo(StandardCharsets.ISO_8859_1.encode(bytes));
  }

  @Test
  void shouldBlameAClassThatCannotReadItsOwnSchema() {
    // given
    Serde<GeneratedSale> sales = new FakeRegistry(GeneratedSale.TEXT).values(GeneratedSale.class);

    // then
    assertThatThrownBy(() -> received(new byte[] {0, 0, 0, 0, 1, 14, 2, 2, 5}).value(sales))
        .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_CONFIG)
        .hasMessageContaining("enableDecimalLogicalType");
    assertThatThrownBy(() -> received(new byte[] {0, 0, 0, 0, 1, 14, 2, 2}).value(sales))
        .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_RECORD);
  }

  @Test
  void shouldReadALastArrayWhoseItemsHaveGrown() {
    // given
    String schema =
        "{'type':'record','name':'R','fields':[{'name':'a','type':{'type':'array','items':'%s'}}]}";
    FakeRegistry grown = new FakeRegistry(schema.formatted("int"), schema.formatted("double"));

    // when
    GenericRecord read =
        received(new byte[] {0, 0, 0, 0, 1, 2, 14, 0})
            .value(grown.values(Serde.json(GenericRecord.class), grown.version(2)));

    // then
    assertThat(read).hasToString("{\"a\": [7.0]}");
  }

  @Test
  void shouldReadASchemaIdInAHeader() throws IOException {
    // given
    byte[] bytes = serde.serialize("t", VALUE);
    RecordHeader id = new RecordHeader(SchemaPrefix.VALUE_HEADER, ByteBuffer.wrap(bytes, 0, 5));

    // then
    assertThat(received(Arrays.copyOfRange(bytes, 5, bytes.length), id).value(serde))
        .isEqualTo(VALUE);
  }

  @Test
  void shouldWriteAGenericRecordWithItsSchemaAndLogicalTypes() throws IOException {
    // given
    registry.add(
        """
        {'type':'record','name':'Paid','fields':[
          {'name':'at','type':{'type':'long','logicalType':'timestamp-millis'}},
          {'name':'sum','type':['null',{'type':'bytes','logicalType':'decimal','precision':5,'scale':2}]}]}
        """);
    Serde<GenericRecord> generic = registry.values(GenericRecord.class);
    GenericRecord paid =
        new GenericRecordBuilder(new Schema.Parser().parse(registry.version(2)))
            .set("at", Instant.ofEpochMilli(7))
            .set("sum", new BigDecimal("1.25"))
            .build();

    // when
    byte[] bytes = generic.serialize("t", paid);

    // then
    assertThat(bytes).containsExactly(0, 0, 0, 0, 2, 14, 2, 2, 125);
    assertThat(generic.serialize("t", received(bytes).value(generic))).isEqualTo(bytes);
    assertThat(generic.serialize("t", VALUE)).isEqualTo(serde.serialize("t", VALUE));
  }

  @Test
  void shouldLeaveNothingOfARefusedValueInTheNext() throws IOException {
    // given
    byte[] before = serde.serialize("t", VALUE);

    // when
    assertThatThrownBy(() -> ProducerRecord.of("t", "k", new Subscribed(1, null), serde))
        .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_RECORD)
        .hasMessageContaining("positions");

    // then
    assertThat(serde.serialize("t", VALUE)).isEqualTo(before);
  }

  /** No prefix, too few and too many bytes, and an array and a text of a billion items. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "7b7d",
        "000000000102",
        "0000000001020000",
        "000000000102feffffff07",
        "00000000010202feffffff07"
      })
  void shouldBlameTheRecordForCorruptBytes(String hex) {
    assertThatThrownBy(() -> received(HexFormat.of().parseHex(hex)).value(serde))
        .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_RECORD);
  }

  @Test
  void shouldNotWriteWithASchemaThatIsNotRegistered() {
    // given
    registry.deleted.add(1);

    // then
    assertThatThrownBy(() -> ProducerRecord.of("t", "k", VALUE, serde))
        .hasFieldOrPropertyWithValue("code", ErrorCode.NOT_FOUND)
        .hasMessageContaining("register the schema");
  }

  @Test
  void shouldSayWhatToUseForAProtobufMessage() {
    assertThatThrownBy(() -> registry.values(Timestamp.class))
        .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_CONFIG)
        .hasMessageContaining("JsonFormat");
  }

  @Test
  void shouldUseTheAvroOfTheApplicationsClass() throws Exception {
    // given
    URL[] jars =
        Stream.of(
                Subscribed.class,
                Schema.class,
                ObjectMapper.class,
                JsonParser.class,
                JacksonAnnotation.class,
                Logger.class)
            .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
            .toArray(URL[]::new);
    byte[] bytes = serde.serialize("t", VALUE);

    // then
    try (var loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())) {
      assertThat(rewritten(registry.values(loader.loadClass(Subscribed.class.getName())), bytes))
          .isEqualTo(bytes);
    }
  }

  private static <T> byte[] rewritten(Serde<T> serde, byte[] bytes) throws IOException {
    return serde.serialize("t", received(bytes).value(serde));
  }

  @Test
  void shouldMakeTheClassThatItWasGivenWhenAnotherLoaderHasACopy() throws IOException {
    // given: a loader that defines the class again, as Spring Boot's DevTools do
    byte[] code;
    try (InputStream file = GeneratedSale.class.getResourceAsStream("GeneratedSale.class")) {
      code = file.readAllBytes();
    }
    Class<?> copy =
        new ClassLoader(GeneratedSale.class.getClassLoader()) {
          final Class<?> defined = defineClass(null, code, 0, code.length);
        }.defined;
    Serde<?> sales = new FakeRegistry(GeneratedSale.TEXT).values(copy);

    // when
    Object read = received(new byte[] {0, 0, 0, 0, 1, 14, 0}).value(sales);

    // then
    assertThat(read).isExactlyInstanceOf(copy);
    assertThat(((GenericRecord) read).get("placed")).isEqualTo(Instant.ofEpochSecond(0, 7_000));
  }
}
