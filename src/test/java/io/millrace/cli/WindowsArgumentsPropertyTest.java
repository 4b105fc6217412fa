package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;

class WindowsArgumentsPropertyTest {
  @Example
  void shouldSplitAsWindowsDoes() {
    assertThat(WindowsArguments.split(" a  \"b c\"\t* \"\" C:\\d\\ \"e\"\"f\" g\\\"h \"open "))
        .containsExactly("a", "b c", "*", "", "C:\\d\\", "e\"f", "g\"h", "open ");
  }

  @Property
  void shouldSplitAnyLineIntoWordsThatSurviveQuoting(
      @ForAll @Chars({'"', '\\', ' ', '\t', 'a', '東'}) String line) {
    // given
    List<String> words = WindowsArguments.split(line);

    // when
    List<String> quoted =
        words.stream()
            .map(
                word ->
                    '"' + word.replaceAll("(\\\\+)(?=\"|$)", "$1$1").replace("\"", "\\\"") + '"')
            .toList();

    // then
    assertThat(WindowsArguments.split(String.join(" ", quoted))).isEqualTo(words);
  }
}
