package io.millrace.filter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class LikePatternTest {
  @Test
  void shouldMatchEveryShortTextAsARegularExpressionDoes() {
    // given
    List<String> texts = words("a", "é", "🛫", "%");
    List<String> patterns = words("a", "é", "%", "_", "\\%");
    List<String> expressions = words("a", "é", ".*", ".", "%");

    for (int at = 0; at < patterns.size(); at++) {
      // when
      LikePattern like = new LikePattern(patterns.get(at));
      Pattern model = Pattern.compile(expressions.get(at));

      // then
      assertThat(texts.stream().filter(text -> like.matches(TestRecords.utf8(text))).toList())
          .as(patterns.get(at))
          .isEqualTo(texts.stream().filter(model.asMatchPredicate()).toList());
    }
  }

  /** All sequences of up to four of these parts. */
  private static List<String> words(String... parts) {
    List<String> words = List.of("");
    for (int length = 1; length <= 4; length++) {
      List<String> longer = new ArrayList<>(List.of(""));
      for (String part : parts) {
        words.forEach(word -> longer.add(part + word));
      }
      words = longer;
    }
    return words;
  }
}
