package io.millrace.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonSpellingsTest {
  private static List<String> of(String json) {
    return JsonSpellings.of(UTF_8.encode(json.replace('\'', '"'))).stream()
        .map(bytes -> UTF_8.decode(bytes).toString().replace('"', '\''))
        .toList();
  }

  @Test
  void shouldListEachOrderOnceWhicheverIsGiven() {
    // when
    List<String> all = of("{'c': [2, 1.50], 'b': {'y':null,'x':'\\n'}, 'a': [{'n':1,'m':{}}]}");

    // then
    assertThat(all)
        .startsWith("{'a':[{'m':{},'n':1}],'b':{'x':'\\n','y':null},'c':[2,1.50]}")
        .hasSize(24)
        .doesNotHaveDuplicates()
        .allMatch(one -> of(one).equals(all));
  }

  @Test
  void shouldOnlySortManyMembers() {
    assertThat(of("{'e':1,'d':1,'c':1,'b':1,'a':1}"))
        .containsExactly("{'a':1,'b':1,'c':1,'d':1,'e':1}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "7", "text", "[", "{'a':", "{}{}", "{'a':1,'a':2}", "['\\ud800']"})
  void shouldHaveNoneForOtherTexts(String text) {
    assertThat(of(text)).isEmpty();
  }
}
