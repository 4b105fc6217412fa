package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.ErrorCode;
import io.millrace.testing.LogLines;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The versions with which the serdes of plain classes write and read. */
final class SerdeVersionsTest {
  private static final String FAX = ",{'name':'fax','type':'string','default':'none'}";
  private static final String EMAIL = ",{'name':'email','type':'string','default':''}";
  private static final Old OLD = new Old(1, "123");

  record Old(int id, String fax) {}

  record New(int id, String email) {}

  record Misspelt(int id, int creditCents, List<Line> lines) {}

  record Line(String sku, int unitCount) {}

  enum Kind {
    OTHER,
    CARD
  }

  record Paid(int id, Kind kind, String fax) {}

  private static String payment(String fields) {
    return "{'type':'record','name':'Payment','fields':[{'name':'id','type':'int'}" + fields + "]}";
  }

  private static <T> int idOf(Serde<T> serde, T value) throws IOException {
    return ByteBuffer.wrap(serde.serialize("t", value)).getInt(1);
  }

  private static <T> T read(Serde<T> serde, FakeRegistry registry, String json) throws IOException {
    return serde.deserialize(
        "t",
        List.of(),
        registry.values(Serde.text(), null).serialize("t", json.replace('\'', '"')));
  }

  @Test
  void shouldFallBackToAnEarlierVersionWithOneWarningAndKeepTheBytes() throws IOException {
    // given
    FakeRegistry registry = new FakeRegistry(payment(FAX), payment(EMAIL));
    Serde<Old> serde = registry.values(Old.class);
    try (LogLines log = new LogLines(SchemaSerde.class)) {
      byte[] first = serde.serialize("t", OLD);

      // when
      registry.add(payment(EMAIL + FAX));
      registry.requests = 0;
      byte[] again = serde.serialize("t", OLD);

      // then
      assertThat(again).isEqualTo(first).startsWith(0, 0, 0, 0, 1);
      assertThat(registry.requests).isZero();
      assertThat(log.all()).singleElement().asString().contains("version 1 of t-value");
    }
  }

  @Test
  void shouldKeepItsVersionAfterAnInvalidValue() throws IOException {
    // given
    FakeRegistry registry = new FakeRegistry(payment(FAX));
    Serde<Old> serde = registry.values(Old.class);
    serde.serialize("t", OLD);
    registry.add(payment(",{'name':'email','type':'string'}"));

    // when
    assertThatThrownBy(() -> serde.serialize("t", new Old(1, null)))
        .isInstanceOf(IOException.class);

    // then
    assertThat(idOf(serde, OLD)).isOne();
  }

  @Test
  void shouldNotFallBackToAVersionThatIsDeletedUnreadableOrWithoutAField() {
    // given
    FakeRegistry deleted = new FakeRegistry(payment(FAX), payment(EMAIL));
    deleted.deleted.add(1);
    FakeRegistry unreadable =
        new FakeRegistry(payment(FAX), payment(",{'name':'email','type':'string'}"));
    FakeRegistry lossy = new FakeRegistry(payment(""), payment(EMAIL));

    // then
    for (FakeRegistry registry : List.of(deleted, unreadable, lossy)) {
      assertThatThrownBy(() -> ProducerRecord.of("t", "k", OLD, registry.values(Old.class)))
          .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_RECORD);
    }
  }

  @Test
  void shouldFallBackInProtobuf() throws IOException {
    // given
    String message = "syntax='proto3'; message M { int32 id=1; string %s; }";
    FakeRegistry registry =
        new FakeRegistry(message.formatted("fax=2"), message.formatted("email=3"));
    registry.format = "PROTOBUF";

    // then
    assertThat(idOf(registry.values(Old.class), OLD)).isOne();
    assertThat(idOf(registry.values(New.class), new New(1, "a"))).isEqualTo(2);
  }

  @Test
  void shouldGiveAnOldClassTheDefaultOfARemovedFieldWithoutAWarning() throws IOException {
    // given
    FakeRegistry registry = new FakeRegistry(payment(FAX), payment(EMAIL));

    // then
    try (LogLines log = new LogLines(SchemaRegistry.class)) {
      assertThat(read(registry.values(Old.class), registry, "{'id':1}"))
          .isEqualTo(new Old(1, "none"));
      assertThat(read(registry.values(JsonObject.class), registry, "{'id':1}"))
          .isEqualTo(JsonObject.of("id", 1, "email", ""));
      assertThat(log.all()).isEmpty();
    }
  }

  @Test
  void shouldReportARemovedFieldWithoutADefault() throws IOException {
    // given
    FakeRegistry registry =
        new FakeRegistry(payment(",{'name':'fax','type':'string'}"), payment(""));
    Serde<Old> withSchema = registry.values(Serde.json(Old.class), registry.version(1));

    // then
    assertThatThrownBy(() -> read(withSchema, registry, "{'id':1}"))
        .hasMessage("'fax' is not written, and has no default");
    try (LogLines log = new LogLines(SchemaRegistry.class)) {
      assertThat(read(registry.values(Old.class), registry, "{'id':1}").fax()).isNull();
      assertThat(log.all()).singleElement().asString().contains("removed from t-value: [fax]");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"AVRO", "PROTOBUF", "JSON"})
  void shouldWarnOnceOfFieldsThatNoVersionHas(String format) throws IOException {
    // given
    String schema =
        switch (format) {
          case "AVRO" ->
              payment(
                  ",{'name':'lines','type':{'type':'array','items':{'type':'record','name':'L','fields':[{'name':'sku','type':'string'}]}}}");
          case "JSON" -> "{'properties':{'id':{},'lines':{}}}";
          default ->
              "syntax='proto3'; message M { int32 id=1; repeated L lines=2; message L { string sku=1; } }";
        };
    FakeRegistry registry = new FakeRegistry(schema);
    registry.format = format;
    Serde<Misspelt> serde = registry.values(Misspelt.class);

    // when
    try (LogLines log = new LogLines(SchemaRegistry.class)) {
      read(serde, registry, "{'id':1,'lines':[]}");
      registry.add(schema);
      read(serde, registry, "{'id':1,'lines':[]}");

      // then
      assertThat(log.all())
          .singleElement()
          .asString()
          .contains(format.equals("JSON") ? "[creditCents]" : "[creditCents, lines.unitCount]");
    }
  }

  @Test
  void shouldWriteAndReadAsItsOwnSchema() throws IOException {
    // given
    String kind =
        ",{'name':'kind','type':{'type':'enum','name':'K','symbols':['OTHER','CARD'%s],'default':'OTHER'}}";
    FakeRegistry registry =
        new FakeRegistry(payment(kind.formatted("") + FAX), payment(kind.formatted(",'CASH'")));

    // when
    Serde<Paid> serde = registry.values(Serde.json(Paid.class), registry.version(1));

    // then
    assertThat(idOf(serde, new Paid(1, Kind.CARD, ""))).isOne();
    assertThat(read(serde, registry, "{'id':1,'kind':'CASH'}"))
        .isEqualTo(new Paid(1, Kind.OTHER, "none"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"AVRO", "PROTOBUF"})
  void shouldNotStoreATextAsOtherBytes(String format) throws IOException {
    // given
    String schema =
        format.equals("AVRO")
            ? payment(",{'name':'fax','type':'%s'}")
            : "syntax='proto3'; message M { int32 id=1; %s fax=2; }";
    FakeRegistry changed = new FakeRegistry(schema.formatted("string"), schema.formatted("bytes"));
    FakeRegistry binary = new FakeRegistry(schema.formatted("bytes"), schema.formatted("bytes"));
    changed.format = format;
    binary.format = format;
    Old uuid = new Old(1, "123e4567-e89b-12d3-a456-426614174000");

    // then
    assertThat(idOf(changed.values(Old.class), uuid)).isOne();
    assertThat(idOf(changed.values(Old.class), new Old(1, "+/8="))).isEqualTo(2);
    for (String text : List.of("order-17", "order17", "order14", "order17=")) {
      assertThatThrownBy(() -> idOf(changed.values(Old.class), new Old(1, text)), text)
          .hasMessageContaining("may be a text, as in version 1");
      assertThat(idOf(binary.values(Old.class), new Old(1, text))).isEqualTo(2);
    }
    assertThatThrownBy(() -> idOf(binary.values(Old.class), uuid))
        .hasMessageContaining("not a UUID");
    assertThat(
            binary
                .values(JsonObject.class)
                .serialize("t", JsonObject.of("id", 1, "fax", new byte[] {-5, -1})))
        .endsWith(-5, -1);
  }

  @Test
  void shouldRefuseATextBesideAFieldThatHasAlwaysBeenBytes() {
    // given
    String schema = payment(",{'name':'fax','type':'%s'},{'name':'hash','type':'bytes'}");
    FakeRegistry registry = new FakeRegistry(schema.formatted("string"), schema.formatted("bytes"));
    JsonObject value = JsonObject.of("id", 1, "fax", "order-17", "hash", "-_8");

    // then
    assertThatThrownBy(() -> idOf(registry.values(JsonObject.class), value))
        .hasMessageContaining("may be a text");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          long timestamp-millis | long timestamp-micros | 1767225600000 | either 1970-01-21T10:53:45.600Z or 2026-01-01T00:00:00Z
          long timestamp-millis | long timestamp-micros | "1767225600000" | timestamp-millis, the unit of version 1 (schema id 1); name a version
          long timestamp-nanos | long timestamp-millis | 1767225600000000000 | as timestamp-millis, the unit of version 2
          long local-timestamp-millis | long local-timestamp-nanos | 1767225600000 | all.at' is a number
          int date | long timestamp-millis | 20454 | or 2026-01-01
          long time-micros | int time-millis | 120000000 | or 00:02
          long timestamp-millis | long timestamp-micros | 1767225600000000 |
          long timestamp-millis | long timestamp-micros | "1970-01-21T10:53:45.600Z" |
          long timestamp-millis | long timestamp-micros | -5 |
          long timestamp-millis | long timestamp-micros | 1767225600000000000 |
          long timestamp-micros | long timestamp-micros | 1767225600000 |
          int time-millis | long time-micros | 43200000 |
          """)
  void shouldRefuseANumberThatIsPlausibleOnlyInAnOlderUnit(
      String older, String latest, String number, @Nullable String refusal) throws IOException {
    // given: 0 is implausible in every unit, and the other field has always had the latest one
    String type = "{'type':'%s','logicalType':'%s'}";
    String schema =
        payment(
            ",{'name':'same','type':{'type':'long','logicalType':'timestamp-micros'}},{'name':'all','type':{'type':'array','items':{'type':'record','name':'T','fields':[{'name':'at','type':['null',%s]}]}}}");
    Serde<JsonObject> serde =
        new FakeRegistry(
                schema.formatted(type.formatted((Object[]) older.split(" "))),
                schema.formatted(type.formatted((Object[]) latest.split(" "))))
            .values(JsonObject.class);
    JsonObject value =
        new JsonObject(
            "{\"id\":1,\"same\":1767225600000,\"all\":[{\"at\":0},{\"at\":%s}]}".formatted(number));

    // when // then
    if (refusal == null) {
      assertThat(idOf(serde, value)).isEqualTo(2);
    } else {
      assertThatThrownBy(() -> idOf(serde, value)).hasMessageContaining(refusal);
    }
  }

  @Test
  void shouldNotFallBackToAnotherScaleAndReadADecimalAsWritten() throws IOException {
    // given
    String price =
        ",{'name':'fax','type':{'type':'bytes','logicalType':'decimal','precision':9,'scale':%s}}";
    FakeRegistry registry = new FakeRegistry(payment(price.formatted(4)));
    Old exact = new Old(1, "12.3456");
    byte[] stored = registry.values(Old.class).serialize("t", exact);

    // when
    registry.add(payment(price.formatted(2)));

    // then
    assertThat(registry.values(Old.class).deserialize("t", List.of(), stored)).isEqualTo(exact);
    assertThatThrownBy(() -> idOf(registry.values(Old.class), exact))
        .hasMessageContaining("2 decimal places");
  }
}
