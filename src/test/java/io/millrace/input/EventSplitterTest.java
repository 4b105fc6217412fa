package io.millrace.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In the bodies of these tests, ' stands for a double quote and ~ for a line feed. */
class EventSplitterTest {
  private static List<String> split(EventFormat format, String keyField, String body) {
    byte[] bytes = body.replace('\'', '"').replace('~', '\n').getBytes(StandardCharsets.UTF_8);
    return EventSplitter.split(bytes, format, keyField, 10).stream()
        .map(event -> (event.key() == null ? "" : text(event.key()) + "=") + text(event.value()))
        .toList();
  }

  private static String text(ByteBuffer bytes) {
    return StandardCharsets.UTF_8.decode(bytes).toString().replace('"', '\'').replace('\n', '~');
  }

  @ParameterizedTest
  @EnumSource
  void shouldKeepTheBytesOfValuesHoweverTheLinesEnd(EventFormat format) {
    String first = "{'a': 1.50, 'a':'\\u00fc', 'n':12345678901234567890123}";

    for (String body : List.of("%s~%s", "%s~%s~", "\ufeff%s\r~%s\r~", "~%s~~\r~%s~~")) {
      assertThat(split(format, null, body.formatted(first, "{'city':'Zürich'}")))
          .containsExactly(first, "{'city':'Zürich'}");
    }
    assertThat(split(format, null, "~")).isEmpty();
    assertThat(split(format, null, "")).isEmpty();
  }

  @Test
  void shouldTakeTheElementsOfOneArray() {
    assertThat(split(EventFormat.JSON, null, " [ {~'a':1~} ,7 , 'x',null,[1]]~"))
        .containsExactly("{~'a':1~}", "7", "'x'", "null", "[1]");
    assertThat(split(EventFormat.JSON, null, "[]")).isEmpty();
  }

  @Test
  void shouldTakeAnyValueAsALine() {
    assertThat(split(EventFormat.NDJSON, null, "[1,2]~7\r~ 'x' ~true~8"))
        .containsExactly("[1,2]", "7", "'x'", "true", "8");
    assertThat(split(EventFormat.LINES, null, "\tat Main.java ~{"))
        .containsExactly("\tat Main.java ", "{");
  }

  @Test
  void shouldKeepALineThatIsNotUtf8() {
    byte[] line = {'Z', (byte) 0xfc, 'r', 0, 'i'};

    assertThat(EventSplitter.split(line, EventFormat.LINES, null, 1).get(0).value())
        .isEqualTo(ByteBuffer.wrap(line));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          id   | {'x':{'id':1},'id':'\\u00fc😀'} | ü😀=
          id   | {'id':1.50}                    | 1.50=
          id   | {'id':{ 'a' : 1 }}             | {'a':1}=
          id   | {'id':null}                    | ``
          u.id | {'id':1,'u':{'id':2}}          | 2=
          u.id | {'u.id':1,'u':{'id':2}}        | 1=
          """)
  void shouldTakeTheKeyFromAField(String field, String event, String key) {
    for (EventFormat format : EventFormat.values()) {
      assertThat(split(format, field, event)).containsExactly(key + event);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          NDJSON |    | {}~~{'a':1~{}                 | line 3 is not JSON
          NDJSON |    | {}~oops~{}                    | line 2 is not JSON
          NDJSON |    | {}~{'a':'b                    | line 2 is not JSON
          NDJSON |    | {}~{} {}                      | line 2 has more than one
          NDJSON |    | {}~{~}                        | line 2 is not a whole JSON value
          JSON   |    | [{},~{},~{'a':}]              | event 3 (line 3) is not JSON
          JSON   |    | [{},{}                        | event 3 (line 1) is not JSON
          JSON   |    | [1,2]~[3,4]                   | application/x-ndjson
          JSON   |    | 'text'                        | is not a JSON object
          LINES  | id | {'id':1}~7                    | line 2 is not a JSON object
          NDJSON | id | {'id':1}~{'ID':2}             | line 2 has no field 'id' to be its key; did you mean 'ID'?
          NDJSON | id | {'id':'\\ud800'}              | line 1 has a key that is not valid Unicode
          """)
  void shouldNameTheBadLine(EventFormat format, String field, String body, String message) {
    assertThatThrownBy(() -> split(format, field, body))
        .hasMessageContaining(message)
        .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_RECORD);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void shouldRefuseWideEncodingsByName(String encoding) {
    byte[] body = "{}\n{}\n".getBytes(Charset.forName(encoding));

    assertThatThrownBy(() -> EventSplitter.split(body, EventFormat.LINES, null, 10))
        .hasMessageContaining("send it as UTF-8");
  }

  @Test
  void shouldLimitTheNumberOfEvents() {
    assertThat(split(EventFormat.LINES, null, "a~".repeat(10))).hasSize(10);
    assertThatThrownBy(() -> split(EventFormat.LINES, null, "a~".repeat(11)))
        .hasMessageContaining("more than 10 events");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          NDJSON | {'k':1}~{'k':~ ~{}~{'k':2}            | line 2, line 4
          LINES  | ü~{'k':1}~{'k':3} x~{'k':2}~{'k':'    | line 1, line 3, line 5
          NDJSON | {'k':1}~{'k':3} {'k':4}~[]~{'k':2}    | line 2, line 3
          JSON   | [[{'k':3}],{'k':1},~'x',{},{'k':2}]   | event 1, event 3, event 4
          JSON   | {'k':1}{'a':{}}{'k':2}                | event 2
          """)
  void shouldSkipOnlyTheInvalidEvents(EventFormat format, String body, String places) {
    // given
    byte[] bytes = body.replace('\'', '"').replace('~', '\n').getBytes(StandardCharsets.UTF_8);
    List<String> skipped = new ArrayList<>();

    // when
    var events =
        EventSplitter.split(bytes, format, "k", 10, refusal -> skipped.add(refusal.getMessage()));

    // then
    assertThat(events).map(event -> text(event.value())).containsExactly("{'k':1}", "{'k':2}");
    assertThat(skipped)
        .zipSatisfy(
            List.of(places.split(", ")),
            (message, place) -> assertThat(message).startsWith(place + " "));
  }
}
