package io.millrace.schema.format;

import static io.millrace.schema.format.SchemaFormat.JSON;
import static io.millrace.schema.format.Schemas.encode;
import static io.millrace.schema.format.Schemas.parse;
import static io.millrace.schema.format.Schemas.reference;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The verdicts and messages in which the library is adapted. */
class JsonSchemaKeywordTest {
  private static final String V4 = "'$schema':'http://json-schema.org/draft-04/schema#',";
  private static final String V7 = "'$schema':'http://json-schema.org/draft-07/schema#',";
  private static final String V2019 = "'$schema':'https://json-schema.org/draft/2019-09/schema',";
  private static final String V2020 = "'$schema':'https://json-schema.org/draft/2020-12/schema',";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'$defs':{'a':{'properties':{'b':'string'}}},'$ref':'#/$defs/a' | {'b':1}",
        V4 + "'$defs':{'a':false},'items':{'$ref':'#/$defs/a'} | [1]",
        "'items':{'$ref':'other.json#/title'} | [1]",
        V2020 + "'$defs':{'a':{}},'items':{'$id':'part','$ref':'#/$defs/a'} | [1]"
      })
  void shouldAllowWhatStoredSchemasAllowed(String members, String value) throws Exception {
    ParsedSchema schema =
        parse(JSON, "{" + members + "}", reference("other.json", "{'title':'t'}"));
    assertThat(encode(schema, value)).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'items':{'multipleOf':100} | [1] | /0: must be multiple of 100",
        "'not':{} | 1 | must not be valid to the schema \"/not\" : {}",
        "'additionalProperties':false | {'#text':1} | property '#text' is not defined in the"
            + " schema and the schema does not allow additional properties"
      })
  void shouldNameTheFault(String members, String value, String fault) throws Exception {
    ParsedSchema schema = parse(JSON, "{" + members + "}");
    assertThatThrownBy(() -> encode(schema, value))
        .hasMessage("the value is not as the schema says: " + fault);
  }

  @ParameterizedTest
  @ValueSource(strings = {"part.yaml", "part.yml"})
  void shouldReadAReferenceAsJsonWhateverItsName(String name) throws Exception {
    ParsedSchema schema =
        parse(JSON, "{'items':{'$ref':'" + name + "'}}", reference(name, "{'type':'string'}"));
    assertThat(encode(schema, "['a']")).isNotEmpty();
    assertThatThrownBy(() -> encode(schema, "[1]")).hasMessageContaining("string expected");
  }

  @ParameterizedTest
  @ValueSource(strings = {V4, V7, V2019, V2020})
  void shouldLimitReferencesInEveryDraft(String draft) throws Exception {
    // given: a value leads through two million references
    StringBuilder parts = new StringBuilder("'a0':{}");
    for (int at = 1; at <= 20; at++) {
      String ref = "{'$ref':'#/definitions/a" + (at - 1) + "'}";
      parts.append(",'a").append(at).append("':{'allOf':[" + ref + "," + ref + "]}");
    }
    ParsedSchema schema =
        parse(JSON, "{" + draft + "'definitions':{" + parts + "},'$ref':'#/definitions/a20'}");

    // when // then
    assertThatThrownBy(() -> encode(schema, "1"))
        .hasMessageContaining("refers to its parts too often");
  }

  @Test
  void shouldAllowMoreReferencesInTheLaterDrafts() throws Exception {
    // given
    String members = "'definitions':{'a':{}},'items':{'$ref':'#/definitions/a'}}";
    String value = "[" + "1,".repeat(2_100) + "1]";

    // when // then
    assertThat(encode(parse(JSON, "{" + V2020 + members), value)).isNotEmpty();
    assertThatThrownBy(() -> encode(parse(JSON, "{" + V7 + members), value))
        .hasMessageContaining("refers to its parts too often");
  }
}
