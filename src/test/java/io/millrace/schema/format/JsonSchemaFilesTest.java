package io.millrace.schema.format;

import static io.millrace.schema.format.SchemaFormat.JSON;
import static io.millrace.schema.format.Schemas.decode;
import static io.millrace.schema.format.Schemas.encode;
import static io.millrace.schema.format.Schemas.parse;
import static io.millrace.schema.format.Schemas.reference;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** JSON Schemas as generators and people write them. */
class JsonSchemaFilesTest {
  private static final String DRAFT = "'$schema':'https://json-schema.org/draft/2020-12/schema',";

  private static void assertTells(ParsedSchema schema, String valid, String invalid)
      throws Exception {
    assertThat(encode(schema, valid)).isNotEmpty();
    assertThatThrownBy(() -> encode(schema, invalid))
        .hasMessageContaining("is not as the schema says");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'$schema':'http://json-schema.org/schema#','type':'integer'} | 1 | 'a'",
        "{'$ref':'http://json-schema.org/draft-07/schema#'} | {'minLength':1} | {'minLength':-1}",
        "{'type':'object','examples':[{'$ref':'a.json'}],'default':{'$ref':'b'}} | {} | 1",
        "{'$id':'http://a/r','definitions':{'n':{'$id':'b/n','type':'null'}},'items':{'$id':'b/',"
            + "'$ref':'./n'},'$schema':'https://json-schema.org/draft/2020-12/schema'} | [null] | [1]",
        "{'enum':[{'$ref':'#/lost'}]} | {'$ref':'#/lost'} | 1",
        "{'properties':{'enum':{'$ref':'#a'}},'definitions':{'const':{'$id':'#a','type':'null'}}}"
            + " | {'enum':null} | {'enum':1}"
      })
  void shouldAcceptValidSchemas(String text, String valid, String invalid) throws Exception {
    assertTells(parse(JSON, text), valid, invalid);
    assertThat(parse(JSON, "{'title':'t'," + text.substring(1)).problemsReading(parse(JSON, text)))
        .isEmpty();
  }

  @Test
  void shouldMissAReferenceBelowAPropertyNamedLikeAKeyword() {
    assertThatThrownBy(() -> parse(JSON, "{'properties':{'default':{'$ref':'lost.json'}}}"))
        .hasMessageContaining("lost.json");
  }

  @ParameterizedTest
  @CsvSource({"../base/place.json", "https://shop.test/base/place.json"})
  void shouldResolveAReferenceAgainstTheId(String name) throws Exception {
    // given
    String text =
        "{'$id':'https://shop.test/sale/sale.json','items':{'$ref':'../base/place.json'}}";
    SchemaSource.Reference place = reference(name, "{'items':{'$ref':'./../zip.json'}}");

    // when
    ParsedSchema schema = parse(JSON, text, reference("./../zip.json", "{'type':'string'}"), place);
    ParsedSchema other = parse(JSON, text, reference("./../zip.json", "{'type':'null'}"), place);

    // then
    assertTells(schema, "[['a']]", "[[1]]");
    assertThat(other.problemsReading(schema))
        .containsExactly("'[][]' cannot be string, as in the records");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      value = {
        "^(?!tmp-)[a-z-]+$ ; a-b ; tmp-b",
        "^(?!tmp-)[a-z-]+$ ; a-b ; 1",
        "^(?=.*[0-9)])(?=.*(a|b)).{3,}$ ; xa1 ; xyz1",
        "^\\\\u0041[\\\\u0030-\\\\u0039]$ ; A1 ; Aa",
        "^\\\\ud83d\\\\ude00$ ; \\ud83d\\ude00 ; a",
        "^\\\\p{Letter}+$ ; é ; 1",
        "^[^]$ ; \\n ; ab",
        "^[a-c]{1,2000}$ ; abc ; abd"
      })
  void shouldCheckPatternsOfJavaScript(String pattern, String valid, String invalid)
      throws Exception {
    assertTells(
        parse(JSON, "{'pattern':'" + pattern + "'}"), "'" + valid + "'", "'" + invalid + "'");
  }

  @ParameterizedTest
  @CsvSource({
    "'{2,2500}', 2500, 2501",
    "'{2,2500}', 2, 1",
    "'{1001}', 1001, 1002",
    "'{1500,}', 4000, 1499"
  })
  void shouldCountLongRepetitions(String count, int valid, int invalid) throws Exception {
    assertTells(
        parse(JSON, "{'pattern':'^\\\\d" + count + "$'}"),
        "'" + "1".repeat(valid) + "'",
        "'" + "1".repeat(invalid) + "'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {"(a)\\\\1", "a(?!b)", "^(?!a)b|c", "a{1,99999999999}", "((a{900}){900}){900}"})
  void shouldRefuseValuesThatAPatternCannotJudge(String pattern) throws Exception {
    // given
    ParsedSchema schema = parse(JSON, "{'anyOf':[{'not':{'pattern':'" + pattern + "'}}]}");

    // when // then
    assertThatThrownBy(() -> encode(schema, "'a'"))
        .hasMessageContaining("cannot be checked: the pattern");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'properties':{'a':{}},'unevaluatedProperties':false |"
            + " 'properties':{'a':{},'b':{'type':'string'}},'unevaluatedProperties':false",
        "'allOf':[{'properties':{'a':{}}}],'unevaluatedProperties':false |"
            + " 'allOf':[{'properties':{'a':{},'b':{'type':'null'}}}],'unevaluatedProperties':false",
        "'prefixItems':[{}],'unevaluatedItems':false |"
            + " 'prefixItems':[{},{'type':'null'}],'unevaluatedItems':false",
        "'dependentRequired':{'a':['b','c']} | 'dependentRequired':{'a':['b']}",
        "'dependencies':{'a':['b'],'c':['d']} | 'dependencies':{'a':['b']}",
        "'required':['b'] | 'dependentRequired':{'a':['b']}",
        "'dependentSchemas':{'a':{'maxProperties':2}} | 'dependentSchemas':{'a':{'maxProperties':3}}",
        "'contains':{'type':'null'},'minContains':3 | 'contains':{'type':'null'},'minContains':2",
        "'contains':{'type':'null'} | 'contains':{'type':'null'},'minContains':0",
        "'contains':{'type':'null'},'maxContains':2 | 'contains':{'type':'null'},'maxContains':3"
      })
  void shouldLetASchemaBecomeLooserAndNotStricter(String strict, String loose) throws Exception {
    // given
    ParsedSchema before = parse(JSON, "{" + DRAFT + strict + "}");
    ParsedSchema after = parse(JSON, "{" + DRAFT + loose + "}");

    // when // then
    assertThat(after.problemsReading(before)).isEmpty();
    assertThat(before.problemsReading(after)).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'anyOf':[{'properties':{'b':{}}}],'unevaluatedProperties':false |"
            + " 'properties':{'b':{'type':'string'}}",
        "'additionalProperties':true,'unevaluatedProperties':false |"
            + " 'properties':{'b':{'type':'string'}}",
        "'contains':{'type':'integer'},'maxContains':2 | 'contains':{'type':'number'},'maxContains':2"
      })
  void shouldSeeWhatNeighbouringKeywordsLetThrough(String written, String reading)
      throws Exception {
    assertThat(
            parse(JSON, "{" + DRAFT + reading + "}")
                .problemsReading(parse(JSON, "{" + DRAFT + written + "}")))
        .isNotEmpty();
  }

  @Test
  void shouldGiveAVerdictOnALongChainOfDefinitions() throws Exception {
    // given
    String chain =
        IntStream.range(0, 3_000)
            .mapToObj(at -> "'d%s':{'items':{'$ref':'#/$defs/d%s'}},".formatted(at, at + 1))
            .collect(Collectors.joining("", "{'$ref':'#/$defs/d0','$defs':{", "'d3000':"));

    // when // then
    assertThat(parse(JSON, chain + "false}}").problemsReading(parse(JSON, chain + "true}}")))
        .containsExactly("the schemas are nested too deeply to compare");
  }

  @Test
  void shouldShowNumbersOfSeveralLinesAsTheyAreWritten() throws Exception {
    assertThat(decode(parse(JSON, "{}"), "[0.00000025,\n-0.0, 1e2]".getBytes(UTF_8)))
        .isEqualTo("[0.00000025,-0.0,1e2]");
  }
}
