package io.millrace.schema.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Resolution for readers whose ticket hides fields, and its refusals. */
final class AvroResolverTest {
  private static final String WRITER =
      """
      {'type':'record','name':'R','fields':[
        {'name':'item','type':'string'},
        {'name':'secret','type':{'type':'enum','name':'E','symbols':['A','B']}},
        {'name':'n','type':['int','long']},
        {'name':'home','type':['null',{'type':'record','name':'H','fields':[{'name':'city','type':'string'}]}]}]}
      """;
  private static final String READER =
      """
      {'type':'record','name':'R','fields':[
        {'name':'product','aliases':['item'],'type':'string','default':'none'},
        {'name':'item','type':'string','default':'new'},
        {'name':'secret','type':{'type':'enum','name':'E','symbols':['A']},'default':'A'},
        {'name':'n','type':['long','string']},
        {'name':'currency','type':'string','default':'EUR'},
        {'name':'address','aliases':['home'],'type':['null',{'type':'record','name':'H','fields':[
          {'name':'city','type':'string','default':'?'},{'name':'zip','type':'int','default':7}]}]},
        {'name':'work','type':'H','default':{'city':'Ulm','zip':1}}]}
      """;
  private static final String VALUE =
      "{'item':'tea','secret':'B','n':{'int':1},'home':{'city':'Rome'}}";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "item | {'product':'tea','item':'new'}",
        "product | {}",
        "currency | {'currency':'EUR'}",
        "home | {'address':{'city':'Rome','zip':7}}",
        "home.zip | {'address':{'zip':7}}",
        "home.other | {}",
        "address.city | {}",
        "work.zip | {'work':{'zip':1}}",
        "n.int | {'n':{'long':'1'}}",
        "n.long | {}",
        "secret.part | {}"
      })
  void shouldShowOnlyWhatIsVisibleAsWritten(String path, String expected) throws Exception {
    // given
    VisibleFields visible = new VisibleFields(List.of(List.of((Object[]) path.split("\\."))));

    // then
    assertThat(resolve(WRITER, READER, VALUE, visible)).isEqualTo(expected);
  }

  @Test
  void shouldNameTheFieldThatCannotBeResolved() {
    assertThatThrownBy(() -> resolve(WRITER, READER, VALUE, VisibleFields.ALL))
        .hasMessageStartingWith("'secret' is \"B\", which its enum lacks");
    assertThatThrownBy(() -> resolve("['null','long']", "['null','int']", "'1'", VisibleFields.ALL))
        .hasMessageContaining("is written as long");
  }

  @Test
  void shouldConvertBetweenTextsAndBytes() throws Exception {
    assertThat(resolve("'string'", "['null','bytes']", "'hi'", VisibleFields.ALL))
        .isEqualTo("'aGk='");
    assertThat(resolve("'bytes'", "'string'", "'aGk='", VisibleFields.ALL)).isEqualTo("'hi'");
  }

  @Test
  void shouldBoundWhatDefaultsAdd() {
    // given
    String list = "{'type':'array','items':{'type':'record','name':'R','fields':[%s]}}";
    String large = "{'name':'a','type':'string','default':'" + "x".repeat(1_000) + "'}";

    // then
    assertThatThrownBy(
            () ->
                resolve(
                    list.formatted(""),
                    list.formatted(large),
                    "[{}" + ",{}".repeat(20) + "]",
                    VisibleFields.ALL))
        .isInstanceOf(ValueTooLargeException.class);
  }

  private static String resolve(String writer, String reader, String json, VisibleFields visible)
      throws Exception {
    ByteBuffer value = UTF_8.encode(json.replace('\'', '"'));
    return UTF_8
        .decode(parse(reader).resolve(parse(writer), value, visible, 10_000))
        .toString()
        .replace('"', '\'');
  }

  private static ParsedSchema parse(String text) throws InvalidSchemaException {
    return SchemaFormat.AVRO.parse(new SchemaSource(text.replace('\'', '"'), List.of(), false));
  }
}
