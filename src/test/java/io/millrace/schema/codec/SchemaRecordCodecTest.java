package io.millrace.schema.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SchemaMode;
import io.millrace.model.schema.SchemaReference;
import io.millrace.model.schema.SubjectConfig;
import io.millrace.schema.SchemaKey;
import io.millrace.schema.SchemaKey.Kind;
import io.millrace.schema.SchemaRecord;
import io.millrace.schema.SchemaValue;
import io.millrace.schema.SchemaVersion;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchemaRecordCodecTest {
  private final SchemaRecordCodec codec = new SchemaRecordCodec();

  private Optional<SchemaRecord> decode(String key, String value) {
    return codec.decode(
        ByteBuffer.wrap(key.getBytes(UTF_8)),
        value == null ? null : ByteBuffer.wrap(value.getBytes(UTF_8)));
  }

  private static SchemaVersion version(String subject, int number, int id, SchemaContent content) {
    return new SchemaVersion(subject, number, id, content);
  }

  private static SchemaContent avro(String text) {
    return new SchemaContent("AVRO", text, List.of(), "", "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          {"keytype":"SCHEMA","subject":"s","version":1,"magic":1} | {"subject":"s","version":1,"id":7,"schema":"\\"int\\"","deleted":false}
          {"keytype":"SCHEMA","subject":"s","version":2,"magic":1} | {"subject":"s","version":2,"id":8,"schemaType":"JSON","references":[{"name":"n","subject":"r","version":3}],"metadata":{"properties":{"a":"b"}},"ruleSet":{"domainRules":[{"name":"x"}]},"schema":"{}","deleted":true,"ts":5}
          {"keytype":"CONFIG","subject":null,"magic":0} | {"compatibilityLevel":"FULL"}
          {"keytype":"CONFIG","subject":"s","magic":0} | {"compatibilityLevel":null,"normalize":true}
          {"keytype":"CONFIG","subject":"s","magic":0} | {"compatibilityLevel":null,"validateNewSchemas":false}
          {"keytype":"MODE","subject":":.c:","magic":0} | {"mode":"IMPORT"}
          {"keytype":"DELETE_SUBJECT","subject":"s","magic":0} | {"subject":"s","version":2}
          {"keytype":"NOOP","magic":0} | {"highestIds":{".":9}}
          """)
  void shouldWriteWhatConfluentsRegistryWrites(String key, String value) {
    // when
    SchemaRecord record = decode(key, value).orElseThrow();

    // then
    assertThat(new String(codec.key(record), UTF_8)).isEqualTo(key);
    assertThat(record.foreignKey().size()).isZero();
    assertThat(new String(codec.value(record), UTF_8)).isEqualTo(value);
  }

  @Test
  void shouldReadSchemasAndSettings() {
    assertThat(
            decode(
                    "{\"keytype\":\"SCHEMA\",\"subject\":\"s\",\"version\":2,\"magic\":1}",
                    "{\"id\":8,\"schemaType\":\"PROTOBUF\",\"schema\":\"x\",\"references\":"
                        + "[{\"name\":\"n\",\"subject\":\"r\",\"version\":3}],\"metadata\":"
                        + "{\"sensitive\":[\"b\",\"a\"],\"properties\":{\"k\":\"v\"},\"tags\":{}}}")
                .orElseThrow()
                .value())
        .isEqualTo(
            version(
                "s",
                2,
                8,
                new SchemaContent(
                    "PROTOBUF",
                    "x",
                    List.of(new SchemaReference("n", "r", 3)),
                    "{\"properties\":{\"k\":\"v\"},\"sensitive\":[\"a\",\"b\"]}",
                    "")));
    assertThat(decode("{\"keytype\":\"CONFIG\",\"magic\":0}", "{\"compatibilityLevel\":\"NONE\"}"))
        .map(SchemaRecord::value)
        .contains(new SchemaValue.Config(new SubjectConfig("NONE", false)));
    assertThat(decode("{\"keytype\":\"MODE\",\"magic\":0}", "{\"mode\":\"READONLY_OVERRIDE\"}"))
        .map(SchemaRecord::value)
        .contains(new SchemaValue.Mode(SchemaMode.READONLY));
  }

  @Test
  void shouldKeepTheKeysOfOtherRegistriesAsTheyAre() {
    // given
    String karapace = "{\"keytype\": \"SCHEMA\", \"subject\": \"s\", \"version\": 1, \"magic\": 1}";
    String redpanda =
        "{\"keytype\":\"SCHEMA\",\"subject\":\"s\",\"version\":1,\"magic\":1,\"seq\":5,\"node\":2}";

    // when
    SchemaRecord first =
        decode(karapace, "{\"subject\":\"s\",\"version\":1,\"id\":1,\"schema\":\"\\\"int\\\"\"}")
            .orElseThrow();
    SchemaRecord second = decode(redpanda, null).orElseThrow();

    // then
    assertThat(first.key()).isEqualTo(new SchemaKey(Kind.SCHEMA, "s", 1)).isEqualTo(second.key());
    assertThat(first.value()).isEqualTo(version("s", 1, 1, avro("\"int\"")));
    assertThat(new String(codec.key(first), UTF_8)).isEqualTo(karapace);
    assertThat(new String(codec.key(second), UTF_8)).isEqualTo(redpanda);
    assertThat(second.sequence()).isEqualTo(5);
    assertThat(codec.value(second)).isNull();
  }

  @Test
  void shouldSkipWhatItDoesNotKnow() {
    assertThat(decode("{\"keytype\":\"CONTEXT\",\"context\":\".c\",\"magic\":0}", "{}")).isEmpty();
    assertThat(decode("not JSON", "{}")).isEmpty();
    assertThat(decode("{\"keytype\":\"SCHEMA\",\"subject\":\"s\",\"version\":1}", "{\"id\":1}"))
        .isEmpty();
    assertThat(decode("{\"keytype\":\"NOOP\",\"magic\":0}", "{}"))
        .map(SchemaRecord::value)
        .contains(new SchemaValue.HighestIds(Map.of()));
  }
}
