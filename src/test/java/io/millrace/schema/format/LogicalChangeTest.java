package io.millrace.schema.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes that Avro's rules accept: their values, their fallback and their warnings. */
final class LogicalChangeTest {
  /** A type such as {@code long}, {@code int date} or {@code bytes decimal 12 2}. */
  private static String type(String words) {
    String[] parts = words.split(" ");
    return switch (parts.length) {
      case 1 -> "'" + words + "'";
      case 2 -> "{'type':'%s','logicalType':'%s'}".formatted((Object[]) parts);
      default ->
          "{'type':'%s','logicalType':'%s','precision':%s,'scale':%s}".formatted((Object[]) parts);
    };
  }

  private static ParsedSchema record(String fields) throws InvalidSchemaException {
    return Schemas.parse(
        SchemaFormat.AVRO, "{'type':'record','name':'R','fields':[" + fields + "]}");
  }

  private static ParsedSchema withField(String words) throws InvalidSchemaException {
    return record("{'name':'f','type':['null'," + type(words) + "]}");
  }

  private static List<String> warnings(ParsedSchema... versions) {
    return SchemaWarnings.of(
        versions[versions.length - 1],
        IntStream.range(1, versions.length).boxed().toList(),
        number -> versions[number - 1]);
  }

  private static String read(ParsedSchema writer, ParsedSchema reader, String value) {
    ByteBuffer json = UTF_8.encode("{\"f\":\"" + value + "\"}");
    try {
      return UTF_8
          .decode(reader.resolve(writer, json, VisibleFields.ALL, Schemas.MAX_BYTES))
          .toString();
    } catch (IOException e) {
      return e.getMessage();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          bytes decimal 12 2 | bytes decimal 12 4 | 12.50 | "12.5000" | false
          bytes decimal 12 4 | bytes decimal 12 2 | -12.5000 | "-12.50" | false
          bytes decimal 12 4 | bytes decimal 12 2 | 12.3456 | no exact value as decimal(12,2) | false
          bytes decimal 4 2 | bytes decimal 4 3 | 12.50 | no exact value as decimal(4,3) | false
          bytes decimal 12 2 | bytes decimal 3 2 | 12.50 | "12.50" | false
          bytes decimal 4 2 | bytes decimal 12 2 | 12.50 | "12.50" | true
          string | bytes decimal 12 2 | 12.50 | cannot be read as decimal(12,2) | false
          bytes decimal 12 2 | string | 0.65 | cannot be read as string | false
          long timestamp-micros | long timestamp-millis | 2026-01-31T12:00:00.001Z | "2026-01-31T12:00:00.001Z" | false
          long timestamp-micros | long timestamp-millis | 2026-01-31T12:00:00.000001Z | no exact value | false
          long timestamp-millis | long timestamp-nanos | 2300-01-01T00:00:00Z | no exact value | false
          long timestamp-millis | long local-timestamp-millis | 2026-01-31T12:00:00Z | cannot be read | false
          int date | long timestamp-millis | 2026-01-31 | is written as date, and cannot be read | false
          int time-millis | long time-micros | 12:00:01 | "12:00:01" | false
          int time-millis | long time-micros | 90000000 | cannot be read | false
          long | long timestamp-millis | 1000 | "1970-01-01T00:00:01Z" | true
          long timestamp-millis | long | 1970-01-01T00:00:01Z | "1000" | true
          string uuid | bytes | ab | "YWI=" | true
          """)
  void shouldReadTheWrittenValueOrFail(
      String written, String wanted, String value, String result, boolean fallsBack)
      throws Exception {
    // given
    ParsedSchema writer = withField(written);
    ParsedSchema reader = withField(wanted);

    // then
    assertThat(reader.problemsReading(writer)).isEmpty();
    assertThat(read(writer, reader, value)).contains(result);
    assertThat(reader.allowsFallbackTo(writer)).isEqualTo(fallsBack);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          bytes decimal 12 2 | bytes decimal 12 4 | from decimal(12,2) to decimal(12,4); Millrace's readers convert
          long time-micros | int time-millis | from time-micros to time-millis; Millrace's readers convert
          int date | long timestamp-millis | from date to timestamp-millis; Millrace's readers report an error
          bytes decimal 12 2 | bytes decimal 6 2 | from decimal(12,2) to decimal(6,2); older values
          long | long timestamp-millis | from long to timestamp-millis; readers get the stored number
          string | bytes | from string to bytes; a text
          """)
  void shouldWarnOnceOfAChangedType(String older, String newer, String warning) throws Exception {
    assertThat(warnings(withField(older), withField(older), record(""), withField(newer)))
        .singleElement()
        .asString()
        .startsWith("compared with version 2, 'f' changes " + warning);
  }

  @ParameterizedTest
  @CsvSource({
    "int,long",
    "int date,int date",
    "bytes decimal 6 2,bytes decimal 12 2",
    "string,string uuid"
  })
  void shouldNotWarnOfAChangeThatKeepsEveryValue(String older, String newer) throws Exception {
    assertThat(warnings(withField(older), withField(newer))).isEmpty();
  }

  @Test
  void shouldWarnOfARenameThatGivesOldReadersTheDefault() throws Exception {
    // given
    ParsedSchema renamed =
        record("{'name':'buyer','aliases':['winner'],'type':'string','default':'nobody'}");

    // then
    assertThat(warnings(record("{'name':'winner','type':'string','default':'nobody'}"), renamed))
        .containsExactly(
            "compared with version 1, 'winner' is renamed to 'buyer'; readers of the old name get its default in place of the written value");
    assertThat(warnings(record("{'name':'winner','type':'string'}"), renamed, renamed)).isEmpty();
  }
}
