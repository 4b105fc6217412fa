package io.millrace.schema.format;

import static io.millrace.schema.format.Schemas.decode;
import static io.millrace.schema.format.Schemas.parse;
import static io.millrace.schema.format.Schemas.quoted;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Cells of a table, which get their types from a schema. */
class ColumnTest {
  private static String stored(ParsedSchema schema, String row) throws IOException {
    return decode(schema, schema.fromRow(UTF_8.encode(quoted(row)), Schemas.MAX_BYTES));
  }

  private static ParsedSchema avro(String type) throws InvalidSchemaException {
    return parse(
        SchemaFormat.AVRO,
        "{'type':'record','name':'R','fields':[{'name':'a','type':" + type + "}]}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'boolean' | 'TRUE' | true",
        "'boolean' | 0 | false",
        "['null','double'] | '' | null",
        "['null','string'] | '' | ''",
        "'int','default':3 | '' | 3",
        "'int' | '5.0' | 5",
        "'int' | '007' | 7",
        "'double' | -0.0 | '-0.0'",
        "'string' | 1e2 | '1e2'",
        "['string','int','double'] | '2.5' | {'double':2.5}",
        "['string','int'] | '007' | {'string':'007'}",
        "{'type':'array','items':'int'} | '[1, 2]' | [1,2]",
        "['null',{'type':'int','logicalType':'date'}] | '' | null",
        "{'type':'long','logicalType':'timestamp-millis'} | '2026-01-31 12:00:00+00' | '2026-01-31T12:00:00Z'",
        "{'type':'long','logicalType':'timestamp-millis'} | '2026-01-31T17:30:00+0530' | '2026-01-31T12:00:00Z'",
        "{'type':'long','logicalType':'local-timestamp-millis'} | '2026-01-31 12:00:01' | '2026-01-31T12:00:01'",
        "{'type':'int','logicalType':'date'} | 20260131 | '2026-01-31'",
        "{'type':'long','logicalType':'timestamp-millis'} | 1769860800000 | '2026-01-31T12:00:00Z'"
      })
  void shouldReadACellByAvro(String type, String cell, String value) throws Exception {
    assertThat(stored(avro(type), "{'a':" + cell + "}")).isEqualTo("{'a':" + value + "}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'boolean' | 'maybe' | 'a' must be true or false",
        "'int' | '' | 'a' is missing",
        "{'type':'bytes','logicalType':'decimal','precision':5} | '1,5' | 'a' is no decimal number such as -1234.5: \"1,5\"",
        "{'type':'long','logicalType':'timestamp-millis'} | '2026-01-31 12:00:00' | 'a' is no time",
        "'long' | '1.23457E+11' | 'a' must be a 64-bit integer",
        "{'type':'array','items':'int'} | '[1],[2]' | 'a' is not JSON",
        "{'type':'int','logicalType':'date'} | 46053 | 'a' is no date",
        "{'type':'int','logicalType':'time-millis'} | 730 | 'a' is no time",
        "{'type':'long','logicalType':'timestamp-millis'} | '20260131' | 'a' is no time",
        "{'type':'long','logicalType':'timestamp-millis'} | 1769860800 | 'a' is no time",
        "{'type':'long','logicalType':'timestamp-millis'} | 20260131120000 | 'a' is no time"
      })
  void shouldRefuseACellThatMayMeanSomethingElse(String type, String cell, String problem) {
    assertThatThrownBy(() -> stored(avro(type), "{'a':" + cell + "}"))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith(problem);
  }

  @Test
  void shouldReadCellsByProtobuf() throws Exception {
    // given
    ParsedSchema schema =
        Schemas.proto3(
            """
            import 'google/protobuf/wrappers.proto';
            message M {
              bool is_paid = 1; optional int32 n = 2; oneof by { string mail = 3; string phone = 4; }
              google.protobuf.BoolValue sure = 5; E e = 6; E f = 7;
            }
            enum E { A = 0; B = 1; }
            """);

    // when // then
    assertThat(
            stored(
                schema,
                "{'is_paid':'true','n':'','mail':'','phone':1,'sure':'false','e':'1','f':'B'}"))
        .isEqualTo("{'isPaid':true,'phone':'1','sure':false,'e':'B','f':'B'}");
  }

  @Test
  void shouldReadCellsByAJsonSchema() throws Exception {
    // given
    ParsedSchema schema =
        parse(
            SchemaFormat.JSON,
            """
            {'definitions':{'flag':{'type':'boolean'}},'properties':{
              'a':{'$ref':'#/definitions/flag'},'b':{'type':'number'},'c':{'type':'integer'},
              'd':{'oneOf':[{'type':'null'},{'type':'string','format':'date'}]},'e':{'type':'string'}}}
            """);

    // when // then
    assertThat(stored(schema, "{'a':'true','b':'1.10','c':'','d':'','e':5,'f':'6','g':7}"))
        .isEqualTo("{'a':true,'b':1.10,'d':null,'e':'5','f':'6','g':7}");
  }
}
