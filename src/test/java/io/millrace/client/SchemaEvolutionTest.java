package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Records of an old schema version, read by classes of the old version and of the latest. */
final class SchemaEvolutionTest {
  record Old(String item, String note) {}

  record New(String product, int quantity, String currency, LocalDate due) {}

  private static final String EVENT = "{'item':'tea','note':'green'}";

  private String format = "AVRO";
  private String written =
      """
      {'type':'record','name':'Ordered','fields':[
        {'name':'item','type':'string'},{'name':'note','type':'string'}]}
      """;
  private String latest =
      """
      {'type':'record','name':'Ordered','fields':[
        {'name':'product','aliases':['item'],'type':'string','default':'none'},
        {'name':'quantity','type':'int','default':1},
        {'name':'currency','type':['string','null'],'default':'EUR'},
        {'name':'due','type':{'type':'int','logicalType':'date'},'default':1},
        {'name':'required','type':'int'}]}
      """;
  private ErrorCode refusal;
  private int requests;

  @Test
  void shouldGiveANewClassDefaultsAndAliases() throws IOException {
    assertThat(read(serde(Serde.json(New.class)), EVENT))
        .isEqualTo(new New("tea", 1, "EUR", LocalDate.ofEpochDay(1)));
  }

  @Test
  void shouldGiveAnOldClassEveryWrittenField() throws IOException {
    assertThat(read(serde(Serde.json(Old.class)), EVENT)).isEqualTo(new Old("tea", "green"));
  }

  @Test
  void shouldServeAnOldClassWhoseMapperRefusesUnknownFields() throws IOException {
    // given
    ObjectMapper strict = new ObjectMapper();
    Serde<Old> json =
        Serde.of(strict::writeValueAsBytes, bytes -> strict.readValue(bytes, Old.class));

    // then
    assertThat(read(serde(json), EVENT)).isEqualTo(new Old("tea", "green"));
  }

  @Test
  void shouldResolveRecordsInArraysMapsAndUnions() throws IOException {
    // given
    written =
        """
        {'type':'record','name':'Node','fields':[
          {'name':'list','type':{'type':'array','items':'Node'},'default':[]},
          {'name':'map','type':{'type':'map','values':'Node'},'default':{}},
          {'name':'next','type':['null','Node'],'default':null}]}
        """;
    latest =
        """
        {'type':'record','name':'Tree','aliases':['Node'],'fields':[
          {'name':'list','type':['null',{'type':'array','items':'Tree'}]},
          {'name':'map','type':{'type':'map','values':'Tree'}},
          {'name':'last','aliases':['next'],'type':['Tree','null']},
          {'name':'n','type':'int','default':7}]}
        """;

    // then
    assertJson(
        "{'list':[{}],'map':{'a':{}},'next':{}}",
        "{'n':7,'list':[@],'map':{'a':@},'next':{'list':[],'map':{},'next':null},'last':@}"
            .replace("@", "{'n':7,'list':[],'map':{},'next':null,'last':null}"));
  }

  @Test
  void shouldAddNothingFromAnotherRecordType() throws IOException {
    // given
    latest = latest.replace("Ordered", "Paid");

    // then
    assertJson(EVENT, EVENT);
  }

  @Test
  void shouldResolveProtobufFieldsByTheirNumbers() throws IOException {
    // given
    format = "PROTOBUF";
    written = "syntax='proto3'; message M { string item=1; string note=2; }";
    latest =
        "syntax='proto3'; message M { string product=1; repeated int32 tags=3; string note=4; M next=5; }";

    // then
    assertJson(EVENT, "{'item':'tea','note':'green','product':'tea','tags':[]}");
  }

  @ParameterizedTest
  @EnumSource(names = {"NOT_FOUND", "TOPIC_AUTHORIZATION_FAILED"})
  void shouldReadWithoutTheSubjectAndAskOnce(ErrorCode code) throws IOException {
    // given
    refusal = code;
    Serde<Old> serde = serde(Serde.json(Old.class));

    // then
    assertThat(List.of(read(serde, EVENT), read(serde, EVENT)))
        .containsOnly(new Old("tea", "green"));
    assertThat(requests).isEqualTo(1);
  }

  @Test
  void shouldNotOmitDefaultsBecauseTheRegistryIsDown() throws IOException {
    // given
    Serde<New> serde = serde(Serde.json(New.class));
    refusal = ErrorCode.CONNECTION_LOST;
    assertThatThrownBy(() -> read(serde, EVENT)).hasFieldOrPropertyWithValue("code", refusal);

    // when
    refusal = null;

    // then
    assertThat(read(serde, EVENT).quantity()).isEqualTo(1);
  }

  private void assertJson(String event, String expected) throws IOException {
    assertThat(new JsonObject(read(serde(Serde.text()), event)))
        .isEqualTo(new JsonObject(quoted(expected)));
  }

  private <T> T read(Serde<T> serde, String event) throws IOException {
    Serde<String> writer =
        new Subjects(new RegistrySchemas(path -> answer(written)), false).serde(Serde.text(), null);
    return serde.deserialize("t", List.of(), writer.serialize("t", quoted(event)));
  }

  private <T> Serde<T> serde(Serde<T> json) {
    return new Subjects(new RegistrySchemas(this::get), false).serde(json, null);
  }

  private String get(String path) {
    if (!path.equals("/subjects/t-value/versions/latest")) {
      return answer(written);
    }
    requests++;
    if (refusal != null) {
      throw new StreamException(refusal, "refused");
    }
    return answer(latest);
  }

  private String answer(String schema) {
    return JsonObject.of("id", 1, "schemaType", format, "schema", quoted(schema)).encode();
  }

  private static String quoted(String text) {
    return text.replace('\'', '"');
  }
}
