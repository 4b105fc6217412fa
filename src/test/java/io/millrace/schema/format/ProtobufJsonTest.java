package io.millrace.schema.format;

import static io.millrace.schema.format.Schemas.decode;
import static io.millrace.schema.format.Schemas.encode;
import static io.millrace.schema.format.Schemas.proto3;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Protobuf's standard JSON mapping, and JSON that no message can hold. */
class ProtobufJsonTest {
  private static ParsedSchema schema;

  @BeforeAll
  static void parse() throws InvalidSchemaException {
    schema =
        proto3(
            """
            package google.test;
            import 'google/protobuf/any.proto';
            import 'google/protobuf/duration.proto';
            import 'google/protobuf/field_mask.proto';
            import 'google/protobuf/struct.proto';
            import 'google/protobuf/wrappers.proto';
            message M {
              protobuf.StringValue text = 1; protobuf.Int64Value count = 2;
              protobuf.Duration took = 3; protobuf.FieldMask mask = 4;
              protobuf.Struct doc = 5; protobuf.Value any_value = 6; protobuf.ListValue list = 7;
              protobuf.Any any = 8;
              oneof by { string mail = 9; string phone = 10; protobuf.NullValue none = 14; }
              float ratio = 11; map<bool, int32> flags = 12; map<int32, int32> counts = 13;
            }
            """);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "0a030a0161 | {'text':'a'}",
        "0a00 1200 | {'text':'','count':'0'}",
        "1a08 0801 1080cab5ee01 | {'took':'1.500s'}",
        "1a0b 10ffffffffffffffffff01 | {'took':'-0.000000001s'}",
        "220a 0a03615f62 0a03632e64 | {'mask':'aB,c.d'}",
        "2a09 0a07 0a0161 12022001 | {'doc':{'a':true}}",
        "2a00 | {'doc':{}}",
        "3202 0800 | {'anyValue':null}",
        "3a10 0a0911000000000000f83f 0a031a0161 | {'list':[1.5,'a']}",
        "7000 | {'none':null}",
        "4216 0a0f782f676f6f676c652e746573742e4d 12034a0161 |"
            + " {'any':{'@type':'x/google.test.M','mail':'a'}}",
        "4220 0a1a782f676f6f676c652e70726f746f6275662e4475726174696f6e 12020802 |"
            + " {'any':{'@type':'x/google.protobuf.Duration','value':'2s'}}",
        // The standard form would lose something, or be taken for the fields.
        "4208 0a03782f4e 120101 | {'any':{'typeUrl':'x/N','value':'AQ=='}}",
        "1a0d 0801 10ffffffffffffffffff01 | {'took':{'seconds':'1','nanos':-1}}",
        "2204 0a026142 | {'mask':{'paths':['aB']}}",
        "3209 11000000000000f87f | {'anyValue':{'numberValue':'NaN'}}",
        "2a07 0a05 0a0161 1200 | {'doc':{'fields':{'a':{}}}}",
        "3213 2a11 0a0f 0a09626f6f6c56616c7565 12022001 |"
            + " {'anyValue':{'structValue':{'fields':{'boolValue':{'boolValue':true}}}}}"
      })
  void shouldShowWellKnownTypesAndBringThemBack(String hex, String json) throws Exception {
    // when // then
    assertThat(decode(schema, "00" + hex)).isEqualTo(json);
    assertThat(HexFormat.of().formatHex(encode(schema, json)))
        .isEqualTo("00" + hex.replace(" ", ""));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'text':{'value':'a'}} | {'text':'a'}",
        "{'took':{'seconds':'2'}} | {'took':'2s'}",
        "{'doc':{'fields':{'a':{'stringValue':'b'}}}} | {'doc':{'a':'b'}}",
        "{'doc':{'fields':{'a':'b'}}} | {'doc':{'fields':{'a':'b'}}}",
        "{'list':{'values':[{'nullValue':'NULL_VALUE'}]}} | {'list':[null]}"
      })
  void shouldStillTakeWellKnownTypesByTheirFields(String given, String shown) throws Exception {
    assertThat(decode(schema, encode(schema, given))).isEqualTo(shown);
  }

  @ParameterizedTest
  @CsvSource({"0a025007", "2a0b0a090a016112042001 5007", "32025007"})
  void shouldKeepUnknownFieldsWithinWellKnownTypes(String hex) throws Exception {
    // given
    byte[] bytes = HexFormat.of().parseHex("00" + hex.replace(" ", ""));
    ByteBuffer value = ByteBuffer.wrap(bytes);

    // when
    JsonValue shown = schema.toJson(value, value, Schemas.MAX_BYTES);

    // then
    assertThat(schema.fromJson(shown, Schemas.MAX_BYTES)).isEqualTo(bytes);
  }

  @Test
  void shouldNotTrustTheNameOfAMessageAlone() throws Exception {
    // given
    ParsedSchema other = proto3("package google.protobuf; message Timestamp { string a = 1; }");
    ParsedSchema same = proto3("package google.protobuf; message BoolValue { bool value = 1; }");

    // when // then
    assertThat(decode(other, "00 0a0161")).isEqualTo("{'a':'a'}");
    assertThat(decode(same, "00 0801")).isEqualTo("true");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'mail':'a','phone':'1'} | 'phone' excludes 'mail'",
        "{'anyValue':1,'any_value':2} | 'any_value' excludes 'anyValue'",
        "{'ratio':'6.4e41'} | 'ratio' must be a 32-bit number",
        "{'flags':{'yes':1}} | 'flags' must be true or false",
        "{'counts':{'1':1,'01':2}} | 'counts' has the key 1 twice",
        "{'took':'1 hour'} | 'took' must be a duration such as 1.5s",
        "{'mask':'a_b'} | 'mask' must be paths",
        "{'any':{'@type':'x/N'}} | 'any' has a type that the schema lacks: x/N"
      })
  void shouldRefuseWhatWouldBeStoredAsAnotherValue(String json, String problem) {
    assertThatThrownBy(() -> encode(schema, json))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(problem);
  }
}
