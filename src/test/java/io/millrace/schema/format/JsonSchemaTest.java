package io.millrace.schema.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonSchemaTest {
  private static final int MAX_BYTES = 10_000;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://json-schema.org/draft-04/schema#",
        "http://json-schema.org/draft-06/schema#",
        "http://json-schema.org/draft-07/schema#",
        "http://json-schema.org/draft-07/schema",
        "https://json-schema.org/draft/2019-09/schema",
        "https://json-schema.org/draft/2020-12/schema"
      })
  void shouldKnowAllDrafts(String draft) throws Exception {
    // given
    String text =
        "{'$schema':'" + draft + "','type':'object','properties':{'a':{'type':'integer'}}}";
    ParsedSchema schema = parse(text);

    // when // then
    assertThat(schema.canonicalText()).isEqualTo(text.replace('\'', '"'));
    assertThat(schema.fromJson(json("{'a': 1}"), MAX_BYTES))
        .isEqualTo("{\"a\": 1}".getBytes(UTF_8));
    assertThatThrownBy(() -> schema.fromJson(json("{'a':'x'}"), MAX_BYTES))
        .hasMessageContaining("integer");
    assertThatThrownBy(() -> parse(text.replace("integer", "nonsense")))
        .isInstanceOf(InvalidSchemaException.class);
  }

  @Test
  void shouldSortWhatHasNoOrder() throws Exception {
    // given
    ParsedSchema one =
        parse("\uFEFF// Names\r\n{'type':['string','null'],'required':['b','a'], 'minimum': 1.0}");
    ParsedSchema other = parse("{'minimum':1.0,'required':['a','b'],'type':['null','string']}");

    // when // then
    assertThat(one.canonicalText())
        .isEqualTo("{\"type\":[\"string\",\"null\"],\"required\":[\"b\",\"a\"],\"minimum\":1.0}");
    assertThat(one.normalizedText()).isEqualTo(other.normalizedText());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "address.json",
        "http://shop/address.json#",
        "http://shop/address.json#/definitions/city"
      })
  void shouldFindReferencesByNameOrId(String ref) throws Exception {
    // given
    SchemaSource.Reference address =
        new SchemaSource.Reference(
            "address.json",
            "{'$id':'http://shop/address.json','type':'string','definitions':{'city':{'type':'string'}}}"
                .replace('\'', '"'));
    String text = "{'$id':'http://shop/order.json','items':{'$ref':'" + ref + "'}}";
    ParsedSchema schema =
        SchemaFormat.JSON.parse(new SchemaSource(text.replace('\'', '"'), List.of(address), false));

    // when // then
    assertThat(schema.fromJson(json("['a']"), MAX_BYTES)).isNotEmpty();
    assertThatThrownBy(() -> schema.fromJson(json("[1]"), MAX_BYTES))
        .hasMessageContaining("string");
  }

  @ParameterizedTest
  @ValueSource(strings = {"draft-04/schema#", "draft-07/schema#", "draft/2020-12/schema"})
  void shouldCheckValuesWhateverIdsTheSchemaAndItsPartsHave(String draft) throws Exception {
    List<String> ids = List.of("", "/shop/%s/1.0.0", "%s.json", "a/%s", "urn:x:%s", "http://x/%s");
    for (String outer : ids) {
      for (String inner : ids) {
        // given
        String partId = inner.formatted("to");
        String part =
            "{%s'required':['city'],'properties':{'city':{'$ref':'#/definitions/text'}},'definitions':{'text':{'type':'string'}}}"
                .formatted(idMember(draft, partId));
        String head =
            "{'$schema':'%s://json-schema.org/%s',%s'definitions':{'text':{'type':'string'}"
                .formatted(
                    draft.contains("2020") ? "https" : "http",
                    draft,
                    idMember(draft, outer.formatted("order")));
        String referring = head + ",'to':" + part + "},'properties':{'to':{'$ref':'%s'}}}";
        for (String text :
            List.of(
                head + "},'properties':{'to':" + part + "}}",
                referring.formatted("#/definitions/to"),
                referring.formatted(partId.isEmpty() ? "#/definitions/to" : partId))) {
          ParsedSchema schema = parse(text);

          // when // then
          assertThatCode(() -> schema.fromJson(json("{'to':{'city':'Bern'}}"), MAX_BYTES))
              .as(text)
              .doesNotThrowAnyException();
          assertThatThrownBy(() -> schema.fromJson(json("{'to':{'city':7}}"), MAX_BYTES), text)
              .hasMessageContaining("/to/city");
        }
      }
    }
  }

  private static String idMember(String draft, String id) {
    return id.isEmpty() ? "" : "'%s':'%s',".formatted(draft.contains("04") ? "id" : "$id", id);
  }

  @Test
  void shouldRefuseASchemaThatCannotCheckValues() throws Exception {
    // given: the part has a draft of its own, in which this keyword is a number
    String text =
        "{'$schema':'http://json-schema.org/draft-04/schema#','items':{'id':'http://x/a','$schema':'http://json-schema.org/draft-07/schema#','minimum':1,'exclusiveMinimum':true}}";
    ParsedSchema stored =
        SchemaFormat.JSON.parse(new SchemaSource(text.replace('\'', '"'), List.of(), true));

    // when // then
    assertThatThrownBy(() -> parse(text)).isInstanceOf(InvalidSchemaException.class);
    assertThatThrownBy(() -> stored.fromJson(json("[2]"), MAX_BYTES))
        .isInstanceOf(InvalidValueException.class);
  }

  @Test
  void shouldSayWhereAValueIsWrong() throws Exception {
    // given
    ParsedSchema schema =
        parse("{'properties':{'at':{'type':'string','format':'date-time'}},'required':['at']}");

    // when // then
    assertThat(schema.fromJson(json("{'at':'2026-01-31T12:00:00Z'}"), MAX_BYTES)).isNotEmpty();
    assertThatThrownBy(() -> schema.fromJson(json("{}"), MAX_BYTES))
        .hasMessage("the value is not as the schema says: required property 'at' not found");
    assertThatThrownBy(() -> schema.fromJson(json("{'at':'noon'}"), MAX_BYTES))
        .hasMessageContaining("the value is not as the schema says: /at: ");
  }

  @Test
  void shouldCheckPatternsInLinearTime() throws Exception {
    // given
    ParsedSchema slow = parse("{'pattern':'^(a+)+$'}");
    ParsedSchema lookahead = parse("{'pattern':'^(?=.*a)b'}");

    // when // then
    assertThatThrownBy(() -> slow.fromJson(json("'" + "a".repeat(5_000) + "b'"), MAX_BYTES))
        .isInstanceOf(IOException.class);
    assertThat(lookahead.fromJson(json("'ba'"), MAX_BYTES)).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'a' : 1.50} | {'a' : 1.50}",
        "`{'a':\n12345678901234567890.10}` | {'a':12345678901234567890.10}"
      })
  void shouldShowAValueAsItIsButOnOneLine(String value, String shown) throws Exception {
    // given
    ByteBuffer bytes = json(value).json();

    // when // then
    assertThat(UTF_8.decode(parse("{}").toJson(bytes, bytes, MAX_BYTES).json()).toString())
        .isEqualTo(shown.replace('\'', '"'));
  }

  @Test
  void shouldEndWithSchemasThatReferToThemselvesTwice() throws Exception {
    // given
    StringBuilder parts = new StringBuilder("'a0':{}");
    for (int at = 1; at < 40; at++) {
      String ref = "{'$ref':'#/definitions/a" + (at - 1) + "'}";
      parts.append(",'a").append(at).append("':{'allOf':[" + ref + "," + ref + "]}");
    }
    ParsedSchema schema = parse("{'definitions':{" + parts + "},'$ref':'#/definitions/a39'}");

    // when // then
    assertThatThrownBy(() -> schema.fromJson(json("1"), MAX_BYTES))
        .hasMessageContaining("refers to its parts too often");
    assertThat(schema.problemsReading(schema)).isEmpty();
  }

  private static JsonValue json(String text) {
    return new JsonValue(UTF_8.encode(text.replace('\'', '"')));
  }

  private static ParsedSchema parse(String text) throws InvalidSchemaException {
    return SchemaFormat.JSON.parse(new SchemaSource(text.replace('\'', '"'), List.of(), false));
  }
}
