package io.millrace.schema.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.testing.LongRun;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvroSchemaTest {
  private static final SchemaSource.Reference ADDRESS =
      new SchemaSource.Reference(
          "a.Address",
          "{'type':'record','name':'a.Address','fields':[{'name':'country','type':{'type':'enum','name':'Country','symbols':['DE']}}]}"
              .replace('\'', '"'));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'type' : 'string'} | 'string'",
        "`\uFEFF// The name\r\n{'type' /* of it */ :\r\n'string'}` | 'string'",
        "{'fields':[],'name':'a.R','doc':'d','type':'record'} |"
            + " {'type':'record','name':'R','namespace':'a','doc':'d','fields':[]}",
        "{'type':'long','logicalType':'timestamp-millis'} |"
            + " {'type':'long','logicalType':'timestamp-millis'}",
      })
  void shouldIgnoreFormattingAlone(String text, String canonical) throws Exception {
    // when // then
    assertThat(parse(text).canonicalText()).isEqualTo(canonical.replace('\'', '"'));
  }

  @Test
  void shouldSortWhatHasNoOrder() throws Exception {
    // given
    ParsedSchema one =
        parse(
            "{'type':'record','name':'R','aliases':['B','A'],'z':1,'b':{'d':1,'c':2},'fields':[]}");
    ParsedSchema other =
        parse(
            "{'type':'record','name':'R','aliases':['A','B'],'b':{'c':2,'d':1},'z':1,'fields':[]}");

    // when // then
    assertThat(one.canonicalText()).isNotEqualTo(other.canonicalText());
    assertThat(one.normalizedText()).isEqualTo(other.normalizedText());
  }

  @Test
  void shouldKeepReferencesAsNames() throws Exception {
    // given
    String text =
        "{'type':'record','name':'User','fields':[{'name':'home','type':'a.Address'},{'name':'from','type':'a.Country'}]}"
            .replace('\'', '"');

    // when
    ParsedSchema schema = SchemaFormat.AVRO.parse(new SchemaSource(text, List.of(ADDRESS), false));

    // then
    assertThat(schema.canonicalText()).isEqualTo(text);
    assertThat(schema.normalizedText()).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'type':'record','name':'a-b','fields':[]} | a-b",
        "{'type':'record','name':'R','fields':[{'name':'f','type':'int','default':'x'}]} | default",
      })
  void shouldAcceptOldFaultsInStoredSchemasAlone(String text, String cause) throws Exception {
    // given
    String json = text.replace('\'', '"');

    // when // then
    assertThat(SchemaFormat.AVRO.parse(new SchemaSource(json, List.of(), true)).canonicalText())
        .isEqualTo(json);
    assertThatThrownBy(() -> parse(text))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageContaining(cause);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "`` | empty",
        "{'type':'string'} x | not JSON: line 1, column 19",
        "'a.Unknown' | not valid",
        "{'type':'record','name':'R'} | fields",
        "{'type':'record','name':'R','fields':[{'name':'f','type':'a.Unknown'}]} | a.Unknown",
        "['int','int'] | int",
        "7 | 7",
      })
  void shouldSayWhyATextIsNoSchema(String text, String cause) {
    // when // then
    assertThatThrownBy(() -> parse(text))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageContaining(cause);
  }

  @Test
  void shouldTakeANameInAnObjectForTheName() throws Exception {
    // given
    String text =
        "{'type':'record','name':'R','fields':[{'name':'a','type':['null',%s]},"
            + "{'name':'b','type':{'type':'map','values':%<s},'default':{}}]}";

    // when // then
    assertThat(parse(text.formatted("{'type':'R'}")).canonicalText())
        .isEqualTo(parse(text.formatted("'R'")).canonicalText());
  }

  @Test
  void shouldGiveAVerdictOnAChainOfRecordsThatFillsTheStack() throws Exception {
    // given
    ParsedSchema reader = chain(8_000);
    ParsedSchema writer = chain(8_000);
    // No class is to be loaded first on a full stack.
    assertThat(chain(2).problemsReading(chain(2))).isEmpty();
    FutureTask<List<String>> problems = new FutureTask<>(() -> reader.problemsReading(writer));

    // when: with the smallest stack
    new Thread(null, problems, "small stack", 1).start();

    // then
    assertThat(problems.get()).containsExactly("the schemas are nested too deeply to compare");
  }

  @Test
  @LongRun
  void shouldReadWriteAndCompareAUnionOfThousandsOfChainedRecords() throws Exception {
    // given
    ParsedSchema first = parse(union(8_000, ""));
    ParsedSchema second = parse(union(8_000, "{'name':'b','type':'int','default':1}"));
    ParsedSchema broken = parse(union(8_000, "{'name':'b','type':'int'}"));

    // when // then
    assertThat(second.problemsReading(first)).isEmpty();
    assertThat(broken.problemsReading(first))
        .containsExactly("the schemas have too many alternatives to compare");
    assertThat(second.normalizedText()).isEqualTo(second.canonicalText());
    assertThat(Schemas.decode(second, Schemas.encode(second, "{'R1':{'a':{}}}")))
        .isEqualTo("{'R1':{'a':{'b':1}}}");
    assertThatThrownBy(() -> Schemas.encode(chain(8_000), "{}")).hasMessageContaining("missing");
  }

  @Test
  void shouldResolveANameThatIsDefinedLater() throws Exception {
    // given
    String text =
        "{'type':'record','name':'R','fields':[{'name':'a','type':%s},{'name':'b','type':%s}]}";
    String type = "{'type':'record','name':'S','fields':[{'name':'r','type':['null','R']}]}";

    // when // then
    assertThat(parse(text.formatted("'S'", type)).canonicalText())
        .isEqualTo(Schemas.quoted(text.formatted(type, "'S'")));
  }

  @Test
  void shouldRefuseAChainOfNamesThatAreDefinedLater() {
    // given
    String record = "{'type':'record','name':'R%s','fields':[{'name':'a','type':'R%s'}]}";
    String chain =
        IntStream.range(0, 400)
            .mapToObj(at -> record.formatted(at, (at + 1) % 400))
            .collect(Collectors.joining(",", "[", "]"));

    // when // then
    assertThatThrownBy(() -> parse(chain))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageContaining("nesting is too deep");
  }

  private static ParsedSchema chain(int length) throws InvalidSchemaException {
    return Schemas.parse(
        SchemaFormat.AVRO, "'R" + length + "'", Schemas.reference("R" + length, union(length, "")));
  }

  /** Records of which each has the one before, and the first these fields. */
  private static String union(int length, String fields) {
    StringBuilder chain =
        new StringBuilder("[{'type':'record','name':'R0','fields':[" + fields + "]}");
    for (int at = 1; at <= length; at++) {
      chain.append(
          ",{'type':'record','name':'R%s','fields':[{'name':'a','type':'R%s'}]}"
              .formatted(at, at - 1));
    }
    return chain + "]";
  }

  @Test
  void shouldBeTheSameWithItsReferencesWrittenOut() throws Exception {
    // given
    String user = "{'type':'record','name':'User','fields':[{'name':'home','type':%s}]}";
    ParsedSchema stored = Schemas.parse(SchemaFormat.AVRO, user.formatted("'a.Address'"), ADDRESS);
    ParsedSchema writtenOut = parse(user.formatted(ADDRESS.text()));
    ParsedSchema other = parse(user.formatted(ADDRESS.text().replace("DE", "FR")));

    // when // then
    assertThat(writtenOut.isSame(stored, false)).isTrue();
    assertThat(writtenOut.isSame(stored, true)).isTrue();
    assertThat(other.isSame(stored, true)).isFalse();
    assertThat(stored.resolvedText()).isEqualTo(writtenOut.canonicalText());
  }

  @Test
  void shouldRefuseEndlessNesting() {
    // when // then
    assertThatThrownBy(() -> parse("{'type':'array','items':".repeat(10_000)))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageContaining("nesting");
  }

  private static ParsedSchema parse(String text) throws InvalidSchemaException {
    return SchemaFormat.AVRO.parse(new SchemaSource(text.replace('\'', '"'), List.of(), false));
  }
}
