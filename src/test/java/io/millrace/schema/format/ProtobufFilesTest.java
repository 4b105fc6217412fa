package io.millrace.schema.format;

import static io.millrace.schema.format.SchemaFormat.PROTOBUF;
import static io.millrace.schema.format.Schemas.decode;
import static io.millrace.schema.format.Schemas.encode;
import static io.millrace.schema.format.Schemas.parse;
import static io.millrace.schema.format.Schemas.proto3;
import static io.millrace.schema.format.Schemas.reference;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.millrace.testing.LongRun;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Protobuf files as compilers and serializers send them. */
class ProtobufFilesTest {
  private static final String TRIP =
      """
      package travel;
      message Trip {
        map<string, int32> seats = 1;
        message Booked { string code = 1; }
        message Missed { string cause = 1; }
      }
      """;

  /** As protoc compiles it: the entry of the map is the first nested message. */
  private static ParsedSchema compiledTrip() throws Exception {
    return compiled(TRIP);
  }

  private static ParsedSchema compiled(String text) throws Exception {
    FileDescriptorProto.Builder file = descriptor(proto3(text)).toBuilder();
    DescriptorProto.Builder trip = file.getMessageTypeBuilder(0);
    DescriptorProto entry = trip.getNestedType(2);
    trip.removeNestedType(2).addNestedType(0, entry);
    return parse(PROTOBUF, Base64.getEncoder().encodeToString(file.build().toByteArray()));
  }

  private static FileDescriptorProto descriptor(ParsedSchema schema) throws Exception {
    return FileDescriptorProto.parseFrom(Base64.getDecoder().decode(schema.serializedText()));
  }

  @Test
  void shouldCountTheEntriesOfMapsAsTheDescriptorDoes() throws Exception {
    // when
    ParsedSchema stored = parse(PROTOBUF, compiledTrip().canonicalText());

    // then
    assertThat(decode(stored, "040002 0a0178")).isEqualTo("{'code':'x'}");
    assertThat(decode(stored, "00 0a050a01611002")).isEqualTo("{'seats':{'a':2}}");
    assertThat(stored.problemsReading(proto3(TRIP))).isEmpty();
    assertThat(proto3(TRIP).problemsReading(stored)).isEmpty();
  }

  @Test
  void shouldFindButNotReuseATextWhoseMessagesHaveOtherIndexes() throws Exception {
    // given
    ParsedSchema compiled = compiledTrip();

    // when // then
    assertThat(compiled.isSame(proto3(TRIP), true)).isFalse();
    assertThat(compiled.resembles(proto3(TRIP), false)).isTrue();
    assertThat(compiled.resembles(proto3(TRIP.replace("code", "key")), false)).isFalse();
    assertThat(compiled.isSame(parse(PROTOBUF, compiled.canonicalText()), false)).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "int32 a = 1; | /* Of a. */ int32 a = 1; | true | true",
        "M a = 1; | .p.M a = 1; | false | true",
        "int32 a = 1; int32 b = 2; | int32 b = 2; int32 a = 1; | false | true",
        "int32 a_b = 1; | int32 a_b = 1 [json_name = 'aB']; | false | true",
        "reserved 1, 2 to 3; | reserved 2 to 3; reserved 1 to 1; | false | true",
        "reserved 1; | reserved 2; | false | false",
        "int32 a = 1; | optional int32 a = 1; | false | false",
        "int32 a = 1; | oneof o { int32 a = 1; } | false | false",
        "map<int32, M> a = 1; | map<int64, M> a = 1; | false | false",
        "int32 a = 1; | int32 a = 1 [(secret) = true]; | false | false",
        "message A {} message B {} | message B {} message A {} | false | false"
      })
  void shouldBeTheSameApartFromCommentsAndWhatIsNormalized(
      String one, String other, boolean isSame, boolean isSameNormalized) throws Exception {
    // given
    ParsedSchema sent = proto3("package p; message M { " + one + " }");
    ParsedSchema stored = proto3("package p; message M { " + other + " }");

    // when // then
    assertThat(sent.isSame(stored, false)).isEqualTo(isSame);
    assertThat(sent.isSame(stored, true)).isEqualTo(isSameNormalized);
    assertThat(sent.resembles(stored, true)).isEqualTo(isSameNormalized);
  }

  @Test
  void shouldTellOtherIndexesExceptInTheTextThatEarlierReleasesStored() throws Exception {
    // given
    String trip = TRIP.replace("seats = 1;", "seats = 1; Booked booked = 2;");
    ParsedSchema withoutEntries = parse(PROTOBUF, proto3(trip).serializedText());

    // when // then
    assertThat(compiled(trip).hasOtherIndexes(proto3(trip))).isTrue();
    assertThat(compiled(trip).hasOtherIndexes(parse(PROTOBUF, withoutEntries.canonicalText())))
        .isFalse();
  }

  @Test
  void shouldNumberDescriptorsAndTextsAsAClientThatSkipsEntries() throws Exception {
    for (ParsedSchema sent :
        List.of(compiledTrip(), parse(PROTOBUF, compiledTrip().canonicalText()))) {
      // when
      ParsedSchema meant = parse(PROTOBUF, sent.textWithEntriesSkipped().orElseThrow());

      // then
      assertThat(decode(meant, "040002 0a0178")).isEqualTo("{'cause':'x'}");
      assertThat(meant.isSame(proto3(TRIP), true)).isTrue();
      assertThat(meant.textWithEntriesSkipped()).isEmpty();
    }
  }

  @Test
  void shouldGiveAClientThatSkipsEntriesOtherMessagesToCount() throws Exception {
    // when
    ParsedSchema served = parse(PROTOBUF, compiledTrip().serializedTextForEntriesSkipped());

    // then
    assertThat(descriptor(served).getMessageType(0).getNestedTypeList())
        .extracting(DescriptorProto::getName)
        .containsExactly("_SeatsEntry", "SeatsEntry", "Booked", "Missed");
    assertThat(parse(PROTOBUF, served.textWithEntriesSkipped().orElseThrow()).canonicalText())
        .isEqualTo(compiledTrip().canonicalText());
    assertThat(proto3(TRIP).serializedTextForEntriesSkipped())
        .isEqualTo(proto3(TRIP).serializedText());
  }

  @Test
  void shouldKeepTheTextOfMapsThatShiftNoMessage() throws Exception {
    // when
    ParsedSchema compiled = parse(PROTOBUF, proto3(TRIP).serializedText());

    // then
    assertThat(compiled.canonicalText()).contains("map<string, int32> seats = 1;");
    assertThat(decode(compiled, "040000 0a0178")).isEqualTo("{'code':'x'}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "google/type/money | google.type.Money | {'currencyCode':'EUR','units':'5'}",
        "google/type/datetime | google.type.DateTime | {'year':2026,'timeZone':{'id':'UTC'}}",
        "google/type/dayofweek | google.type.DayOfWeek | 'FRIDAY'",
        "confluent/type/decimal | confluent.type.Decimal | {'value':'AQ==','scale':2}",
        "confluent/types/decimal | confluent.type.Decimal | {'value':'AQ==','scale':2}"
      })
  void shouldKnowTheImportsForWhichSerializersSendNoReference(String file, String type, String json)
      throws Exception {
    // when
    ParsedSchema schema = proto3("import '" + file + ".proto'; message M { " + type + " a = 1; }");

    // then
    assertThat(decode(schema, encode(schema, "{'a':" + json + "}")))
        .isEqualTo("{'a':" + json + "}");
  }

  @Test
  void shouldPreferAReferenceToTheBuiltInFile() throws Exception {
    // when
    ParsedSchema schema =
        proto3(
            "import 'google/type/date.proto'; message M { google.type.Date a = 1; }",
            reference(
                "google/type/date.proto",
                "syntax = 'proto3'; package google.type; message Date { int32 era = 1; }"));

    // then
    assertThat(decode(schema, "00 0a020801")).isEqualTo("{'a':{'era':1}}");
  }

  @Test
  void shouldKeepDeclaredOptionsBesideUndeclaredOnes() throws Exception {
    // when
    ParsedSchema schema =
        proto3(
            """
            import 'confluent/meta.proto';
            option (owner) = 'me';
            message M {
              option (audit.level) = 2;
              string a = 1 [(confluent.field_meta).tags = 'PII', (rules).max = 3];
              oneof o { option (one) = true; E e = 2 [(rules) = { min: 1 }]; }
            }
            enum E { option (open) = true; A = 0 [(label) = 'a']; }
            service S { option (host) = 'h'; rpc Get(M) returns (M) { option (path) = '/'; } }
            """);

    // then
    assertThat(schema.canonicalText()).contains("(owner)", "(rules).max = 3");
    assertThat(descriptor(schema).getMessageType(0).getField(0).getOptions().toString())
        .contains("PII");
  }

  @Test
  void shouldReadGroups() throws Exception {
    // given
    String text =
        """
        message M {
          repeated group Hit = 1 { optional int32 rank = 2; }
          oneof o { int32 a = 3; group Miss = 4 { optional int32 why = 5; } }
        }
        """;

    // when
    ParsedSchema schema = parse(PROTOBUF, parse(PROTOBUF, text).canonicalText());

    // then
    assertThat(decode(schema, "00 0b10070c 23280124"))
        .isEqualTo("{'hit':[{'rank':7}],'miss':{'why':1}}");
    assertThat(encode(schema, "{'hit':[{'rank':7}]}")).asHexString().isEqualTo("000B10070C");
  }

  @Test
  void shouldImportAFileOfAnyName() throws Exception {
    // when
    ParsedSchema schema =
        proto3(
            "import 'schema.proto'; message M { N n = 1; }",
            reference("schema.proto", "syntax = 'proto3'; message N { int32 a = 1; }"));

    // then
    assertThat(decode(schema, "00 0a020801")).isEqualTo("{'n':{'a':1}}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "message N { optional int64 a = 1; } | message N { optional string a = 1; } | 'M.N.a' is"
            + " string, but int64 in the records",
        "message N { message O {} } | message N {} | the message M.N.O is missing",
        "oneof o { int32 a = 1; int32 b = 2; } | oneof o { int32 a = 1; } | 'M.o' lacks b, which"
            + " the records may have",
        "required int32 a = 1; | `` | 'M.a' is missing, but required in the records",
        "oneof o { int32 a = 1; int32 b = 2; } | oneof p { int32 a = 1; } | 'M.o' lacks b, which"
            + " the records may have",
        "oneof o { int32 a = 1; int32 b = 2; } | `` | ``",
        "map<string, int32> a = 1; | `` | ``"
      })
  void shouldCompareNestedMessagesAndRemovedFields(String written, String reading, String problem)
      throws Exception {
    // given
    ParsedSchema reader = parse(PROTOBUF, "message M { " + reading + " }");

    // when // then
    assertThat(
            String.join(
                "", reader.problemsReading(parse(PROTOBUF, "message M { " + written + " }"))))
        .isEqualTo(problem);
  }

  @Test
  @LongRun
  void shouldCompareALongChainOfMessages() throws Exception {
    // given
    String chain =
        IntStream.range(0, 5_000)
            .mapToObj(at -> "message M%s { M%s m = 1; }".formatted(at, at + 1))
            .collect(Collectors.joining());
    ParsedSchema reader = proto3(chain + "message M5000 { string a = 1; }");

    // when // then
    assertThat(reader.problemsReading(proto3(chain + "message M5000 { int32 a = 1; }")))
        .containsExactly("'M5000.a' is string, but int32 in the records");
  }

  @Test
  void shouldKeepMapsInTheValuesOfOptions() throws Exception {
    // given
    String text =
        """
        import 'confluent/meta.proto';
        import 'google/protobuf/descriptor.proto';
        message M {
          option (limits) = { by_role: { key: 'guest', value: 3 } };
          map<string, int32> free_seats = 1;
          string price = 2 [(confluent.field_meta) = {
            params: [{ key: 'scale', value: '2' }, { key: 'precision', value: '9' }] }];
          message Inner { string code = 1; }
        }
        message Limits { map<string, int32> by_role = 1; }
        extend google.protobuf.MessageOptions { Limits limits = 50000; }
        """;
    ParsedSchema plain =
        proto3("message M { map<string, int32> free_seats = 1; string price = 2; }");

    // when
    ParsedSchema stored = parse(PROTOBUF, proto3(text).canonicalText());

    // then
    DescriptorProto message = descriptor(stored).getMessageType(0);
    assertThat(message.getOptions().toByteString().toStringUtf8()).contains("guest");
    assertThat(message.getField(1).getOptions().toByteString().toStringUtf8())
        .contains("scale", "precision");
    assertThat(decode(stored, "00 0a050a01611002")).contains("{'a':2}");
    assertThat(decode(stored, "040000 0a0178")).isEqualTo("{'code':'x'}");
    assertThat(stored.problemsReading(plain)).isEmpty();
  }
}
