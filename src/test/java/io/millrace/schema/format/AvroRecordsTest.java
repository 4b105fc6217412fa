package io.millrace.schema.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvroRecordsTest {
  private static final int MAX_BYTES = 10_000;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'long' | 0a | '5'",
        "'int' | 0a | 5",
        "'double' | 000000000000f87f | 'NaN'",
        "'float' | cdcccc3d | 0.1",
        "'bytes' | 0001ff | 'AAH/'",
        "['null','long'] | 00 | null",
        "['null','long'] | 020a | '5'",
        "['long','string'] | 000a | {'long':'5'}",
        "{'type':'bytes','logicalType':'decimal','precision':6,'scale':2} | 0404e2 | '12.50'",
        "{'type':'fixed','name':'F','size':3,'logicalType':'decimal','precision':6,'scale':2} |"
            + " fffb1e | '-12.50'",
        "{'type':'int','logicalType':'date'} | 00 | '1970-01-01'",
        "{'type':'int','logicalType':'time-millis'} | 02 | '00:00:00.001'",
        "{'type':'int','logicalType':'time-millis'} | 01 | '-1'",
        "{'type':'long','logicalType':'timestamp-micros'} | 01 | '1969-12-31T23:59:59.999999Z'",
        "{'type':'long','logicalType':'local-timestamp-millis'} | 00 | '1970-01-01T00:00'",
        "{'type':'long','logicalType':'timestamp-micros'} | ffffffffffffffffff01 |"
            + " '-290308-12-21T19:59:05.224192Z'",
        "{'type':'map','values':'int'} | 0402620202610400 | {'b':1,'a':2}",
      })
  void shouldShowAValueAndBringItBack(String schema, String hex, String json) throws Exception {
    // given
    ParsedSchema parsed = parse(schema);
    byte[] bytes = HexFormat.of().parseHex(hex);

    // when
    String shown = toJson(parsed, bytes);

    // then
    assertThat(shown).isEqualTo(json.replace('\'', '"'));
    assertThat(parsed.fromJson(json(shown), MAX_BYTES)).isEqualTo(bytes);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'long' | 5.0 | 0a",
        "'int' | 1e2 | c801",
        "'double' | '12.5' | 0000000000002940",
        "'float' | '-2e0' | 000000c0",
        "{'type':'int','logicalType':'date'} | '19700103' | 04",
        "{'type':'int','logicalType':'date'} | 2 | 04",
        "{'type':'long','logicalType':'time-micros'} | '1000000' | 80897a",
      })
  void shouldTakeNumbersAsSpreadsheetsWriteThem(String schema, String json, String hex)
      throws Exception {
    assertThat(parse(schema).fromJson(json(json), MAX_BYTES))
        .isEqualTo(HexFormat.of().parseHex(hex));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'int' | 5.5 | the value must be a 64-bit integer",
        "'long' | 1e19 | the value must be a 64-bit integer",
        "'double' | 'n/a' | the value must be a number, NaN, Infinity",
        "'double' | '1e999' | the value must be a number, NaN, Infinity",
        "'double' | NaN | Non-standard token 'NaN'",
        "'int' | 'x' | the value must be a 64-bit integer",
        "{'type':'record','name':'R','fields':[{'name':'a','type':{'type':'array','items':'int'}}]}"
            + " | {'a':[1,true]} | 'a[1]' must be a 64-bit integer",
        "{'type':'record','name':'R','fields':[{'name':'a','type':'int'}]} | {} | 'a' is missing",
        "{'type':'record','name':'R','fields':[{'name':'a','type':'int','default':1}]} | {'b':1} |"
            + " has members that the schema does not: b",
        "['int','string'] | 1 | names the type: [int, string]",
        "{'type':'bytes','logicalType':'decimal','precision':4,'scale':2} | '1.234' | 2 decimal"
            + " places",
        "{'type':'bytes','logicalType':'decimal','precision':4,'scale':2} | '1e-2000000000' | too"
            + " long",
        "{'type':'bytes','logicalType':'decimal','precision':4,'scale':2} | '1e2000000000' | too"
            + " long",
        "{'type':'long','logicalType':'timestamp-millis'} | '2026-01-01T00:00:00.0001Z' | more"
            + " digits",
        "'string' | '\\ud800' | not valid Unicode",
        "'string' | ` ` | is empty",
        "'float' | '6.4e41' | the value must be a 32-bit number",
        "{'type':'int','logicalType':'date'} | '46053' | is no date such as 2026-01-31",
        "{'type':'int','logicalType':'date'} | '31012026' | is no date such as 2026-01-31",
        "{'type':'int','logicalType':'time-millis'} | '0730' | is no time such as 12:00:00",
        "{'type':'long','logicalType':'time-micros'} | '073000' | is no time such as 12:00:00",
      })
  void shouldSayWhatTheSchemaDoesNotAllow(String schema, String json, String problem)
      throws Exception {
    // given
    ParsedSchema parsed = parse(schema);
    JsonValue value = json(json);

    // when // then
    assertThatThrownBy(() -> parsed.fromJson(value, MAX_BYTES))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(problem);
  }

  @Test
  void shouldShowADecimalWithMoreDigitsThanItsPrecision() throws Exception {
    // given
    ParsedSchema parsed = parse("{'type':'bytes','logicalType':'decimal','precision':2,'scale':1}");

    // when // then
    assertThat(toJson(parsed, HexFormat.of().parseHex("0404e2"))).isEqualTo("\"125.0\"");
    assertThatThrownBy(() -> parsed.fromJson(json("'125.0'"), MAX_BYTES))
        .hasMessageContaining("more than 2 digits");
  }

  @Test
  void shouldTakeTheDefaultOfAMissingField() throws Exception {
    // given
    ParsedSchema parsed =
        parse(
            "{'type':'record','name':'R','fields':[{'name':'a','type':['null','int'],'default':null},{'name':'b','type':'string','default':'x'}]}");

    // when // then
    assertThat(parsed.fromJson(json("{}"), MAX_BYTES)).containsExactly(0, 2, 'x');
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'int' | 0a00 | 1 bytes follow",
        "'int' | 80 | end",
        "'string' | 02ff | UTF-8",
        "['int'] | 02 | no 1",
      })
  void shouldRefuseOtherBytes(String schema, String hex, String problem) throws Exception {
    // given
    ParsedSchema parsed = parse(schema);

    // when // then
    assertThatThrownBy(() -> toJson(parsed, HexFormat.of().parseHex(hex)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(problem);
  }

  @Test
  void shouldRefuseValuesThatGrowBeyondTheLimits() throws Exception {
    // given
    ParsedSchema list =
        parse("{'type':'record','name':'N','fields':[{'name':'next','type':['null','N']}]}");
    ParsedSchema wide =
        parse(
            "{'type':'array','items':{'type':'record','name':'R','fields':[{'name':'"
                + "x".repeat(500)
                + "','type':'int'}]}}");
    byte[] many = new byte[102];
    many[0] = (byte) 0xC8;
    many[1] = 1;

    // when // then
    assertThatThrownBy(() -> toJson(list, HexFormat.of().parseHex("02".repeat(1_000) + "00")))
        .hasMessageContaining("nesting");
    assertThatThrownBy(() -> toJson(wide, many)).hasMessageContaining("more than 10000 bytes");
  }

  private static ParsedSchema parse(String schema) throws InvalidSchemaException {
    return SchemaFormat.AVRO.parse(new SchemaSource(schema.replace('\'', '"'), List.of(), false));
  }

  private static String toJson(ParsedSchema schema, byte[] bytes) throws IOException {
    ByteBuffer value = ByteBuffer.wrap(bytes);
    return UTF_8.decode(schema.toJson(value, value, MAX_BYTES).json()).toString();
  }

  private static JsonValue json(String text) {
    return new JsonValue(UTF_8.encode(text.replace('\'', '"')));
  }
}
