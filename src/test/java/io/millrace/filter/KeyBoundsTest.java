package io.millrace.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.access.Scope;
import io.millrace.model.keys.KeyRanges;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeyBoundsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          key = 'a' AND value.n > 1                   |    |             | a encoded
          key IN ('b', 'ab') OR key LIKE 'a%'         |    |             | a* b encoded
          key STARTS WITH 'a' AND key IN ('ab', 'b')  |    |             | ab encoded
          key = 'a' OR value.n > 1                    |    |             | any
          NOT key = 'a'                               |    |             | any
          key IN ('a', 7)                             |    |             | any
          key.id = 'a'                                |    |             | any
          value.n > 1                                 | a/ |             | a/*
          key IN ('a/1', 'b/1')                       | a/ |             | a/1 encoded
          key = 'a/1'                                 | a/ | value.n > 1 | a/*
          key = 'a/1'                                 |    | key > 'b'   | any
          """)
  void shouldNarrowOnlyByStoredBytesThatTheTicketShows(
      String asked, String prefix, String allowed, String expected) {
    // given
    Scope ticket =
        new Scope(
            Set.of("t"),
            Set.of(),
            prefix == null ? Set.of() : Set.of(prefix),
            allowed == null ? "" : allowed);

    // when
    Optional<KeyRanges> keys = Query.of(asked, null).within(ticket).keyRanges();

    // then
    assertThat(keys.map(KeyBoundsTest::text).orElse("any")).isEqualTo(expected);
  }

  private static String text(KeyRanges keys) {
    return keys.ranges().stream()
        .map(
            range ->
                new String(range.bytes().array(), StandardCharsets.UTF_8)
                    + (range.isPrefix() ? "*" : ""))
        .collect(Collectors.joining(" ", "", keys.withEncoded() ? " encoded" : ""));
  }
}
