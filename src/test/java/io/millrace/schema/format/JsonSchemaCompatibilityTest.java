package io.millrace.schema.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.LongRun;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonSchemaCompatibilityTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        // Types and values
        "{'type':'integer'} | {'type':'number'} | ``",
        "{'type':'number'} | {'type':'integer'} | the schema cannot be number, as in the records",
        "{'type':'string'} | {'type':['string','null']} | ``",
        "{} | {'type':'string'} | the schema cannot be array or boolean or null or number or"
            + " object, as in the records",
        "{'enum':['a']} | {'enum':['a','b']} | ``",
        "{'enum':['a','b']} | {'enum':['a']} | the schema lacks values of the records: ['b']",
        "{'const':'a'} | {'type':'string','enum':['a','b']} | ``",
        "{'type':'string'} | {'enum':['a']} | the schema allows single values only, unlike the"
            + " records",
        // Bounds
        "{'type':'integer','maximum':5} | {'type':'integer','maximum':6} | ``",
        "{'type':'integer','maximum':5} | {'type':'integer','maximum':4} | the schema has maximum"
            + " 4, unlike the records",
        "{'type':'integer','exclusiveMaximum':5} | {'type':'integer','maximum':5} | ``",
        "{'type':'integer','minimum':5} | {'type':'integer','exclusiveMinimum':5} | the schema has"
            + " exclusiveMinimum 5, unlike the records",
        "{'type':'integer','multipleOf':6} | {'type':'integer','multipleOf':3} | ``",
        "{'type':'integer'} | {'type':['integer','string'],'maxLength':3} | ``",
        "{'type':'string','maxLength':3} | {'type':'string','maxLength':2} | the schema has"
            + " maxLength 2, unlike the records",
        "{'type':'string'} | {'type':'string','pattern':'a'} | the schema has pattern 'a', unlike"
            + " the records",
        "{'type':'string','format':'date'} | {'type':'string'} | ``"
      })
  void shouldCompareTypesAndBounds(String written, String reading, String problem) {
    // when // then
    assertProblem(written, reading, problem);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        // Properties
        "{'type':'object','additionalProperties':false} |"
            + " {'type':'object','additionalProperties':false,'properties':{'a':{'type':'string'}}}"
            + " | ``",
        "{'type':'object'} | {'type':'object','properties':{'a':{}}} | ``",
        "{'type':'object'} | {'type':'object','properties':{'a':{'type':'string'}}} | 'a' is new,"
            + " and the records may have anything there, since their schema allows additional"
            + " properties",
        "{'type':'object','additionalProperties':{'type':'integer'}} |"
            + " {'type':'object','properties':{'a':{'type':'string'}}} | 'a' cannot be integer, as"
            + " in the records",
        "{'type':'object','properties':{'a':{}}} | {'type':'object'} | ``",
        "{'type':'object','properties':{'a':{}},'additionalProperties':false} |"
            + " {'type':'object','additionalProperties':false} | 'a' is not allowed, but the"
            + " records may have it",
        "{'type':'object'} | {'type':'object','additionalProperties':false} | '*' is not allowed,"
            + " but the records may have it",
        "{'type':'object'} | {'type':'object','required':['a']} | the schema requires a, which the"
            + " records may lack",
        "{'type':'object','additionalProperties':false} |"
            + " {'type':'object','properties':{'a':{'default':1}},'required':['a']} | ``",
        "{'type':'object','patternProperties':{'^a':{'type':'string'}}} |"
            + " {'type':'object','patternProperties':{'^a':{'type':'integer'}}} | '^a' cannot be"
            + " string, as in the records",
        // Items
        "{'type':'array','items':{'type':'integer'}} | {'type':'array','items':{'type':'string'}} |"
            + " '[]' cannot be integer, as in the records",
        "{'type':'array','items':[{'type':'integer'}],'additionalItems':false} |"
            + " {'type':'array','items':{'type':'integer'}} | ``",
        // Combinations
        "{'type':'string'} | {'anyOf':[{'type':'integer'},{'type':'string'}]} | ``",
        "{'oneOf':[{'type':'integer'},{'type':'string'}]} | {'type':'string'} | the schema cannot"
            + " be integer, as in the records",
        "{'oneOf':[{'type':'integer'},{'type':'string'}]} |"
            + " {'oneOf':[{'type':'string'},{'type':'integer'},{'type':'null'}]} | ``",
        "{'allOf':[{'type':'string'},{'maxLength':3}]} | {'type':'string','maxLength':4} | ``",
        "{'not':{'type':['string','null']}} | {'not':{'type':'string'}} | ``",
        "{'not':{'type':'string'}} | {'not':{'type':'integer'}} | the schema excludes other values"
            + " than in the records",
        // References
        "{'definitions':{'d':{'type':'integer'}},'$ref':'#/definitions/d'} | {'type':'integer'} |"
            + " ``",
        "{'definitions':{'d':{'type':'integer'}},'$ref':'#/definitions/d'} |"
            + " {'definitions':{'d':{'type':'string'}},'$ref':'#/definitions/d'} | the schema"
            + " cannot be integer, as in the records",
        "{'type':'object','properties':{'next':{'$ref':'#'}}} |"
            + " {'type':'object','properties':{'next':{'$ref':'#'}},'title':'List'} | ``",
        // Without a rule
        "{'if':{'type':'string'},'then':{'maxLength':3}} |"
            + " {'if':{'type':'string'},'then':{'maxLength':3}} | ``",
        "{'if':{'type':'string'},'then':{'maxLength':3}} |"
            + " {'if':{'type':'string'},'then':{'maxLength':4}} | the schema has another then, and"
            + " what that changes has no rule",
        "{'type':'object'} | {'type':'object','unevaluatedProperties':false} | the schema has"
            + " another unevaluatedProperties, and what that changes has no rule",
        "{'title':'a'} | {'title':'b','x-owner':'me'} | ``"
      })
  void shouldCompareSchemasInSchemas(String written, String reading, String problem) {
    // when // then
    assertProblem(written, reading, problem);
  }

  private static void assertProblem(String written, String reading, String problem) {
    assertThat(parse(reading).problemsReading(parse(written)))
        .containsExactlyElementsOf(
            problem.isEmpty()
                ? List.of()
                : List.of(problem.startsWith("'") ? problem : problem.replace('\'', '"')));
  }

  @Test
  @LongRun
  void shouldGiveUpOnTooManyAlternatives() {
    // given
    String choice = "{'anyOf':[{'minLength':1},{'minLength':2},{'minLength':3}]}";
    String all = "{'allOf':[" + (choice + ",").repeat(20) + choice + "]}";

    // when // then
    assertThat(parse("{'maxLength':1}").problemsReading(parse(all)))
        .contains("the schemas have too many alternatives to compare");
  }

  @Test
  void shouldCompareManyKindsOfEvents() {
    // given
    StringBuilder events = new StringBuilder();
    for (int event = 0; event < 100; event++) {
      events.append("{'type':'object','properties':{'kind':{'const':'k" + event + "'}");
      for (int field = 0; field < 20; field++) {
        events.append(",'f" + field + "':{'type':'string'}");
      }
      events.append("},'required':['kind']},");
    }
    ParsedSchema before = parse("{'oneOf':[" + events + "{'type':'null'}]}");
    ParsedSchema after = parse("{'oneOf':[" + events + "{'type':'null'},{'type':'string'}]}");

    // when // then
    assertThat(after.problemsReading(before)).isEmpty();
    assertThat(before.problemsReading(after)).isNotEmpty();
  }

  private static ParsedSchema parse(String text) {
    try {
      return SchemaFormat.JSON.parse(new SchemaSource(text.replace('\'', '"'), List.of(), false));
    } catch (InvalidSchemaException e) {
      throw new AssertionError(e);
    }
  }
}
