package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The comparison with Apache Kafka allows exactly the differences that the reference lists. */
class KafkaDifferencesTest {
  private static final Path REFERENCE = Path.of("docs/reference/kafka-protocol.md");
  private static final Path ALLOWED =
      Path.of("scripts/full.d/programs/beside/KnownDifferences.java");

  @Test
  void shouldHaveARowForEachAllowedDifferenceAndNoOther() throws IOException {
    // given
    String page = Files.readString(REFERENCE);
    int start = page.indexOf("## Differences in individual requests");
    String table = page.substring(page.indexOf("|---", start), page.indexOf("\n## ", start));

    // when
    List<String> rows = all("(?m)^\\| (.+?) \\|", table);

    // then
    assertThat(rows)
        .isNotEmpty()
        .containsExactlyElementsOf(all("\\brow\\(\"(.+?)\",", Files.readString(ALLOWED)));
  }

  private static List<String> all(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
