package io.millrace.input;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OtlpRequestTest {
  private static final int MAX_BYTES = 2_000;
  private static final String ITEMS =
      IntStream.range(0, 1_000).mapToObj("{'n':%s}"::formatted).collect(Collectors.joining(", "));

  private static List<String> divide(String json) {
    ByteBuffer body = StandardCharsets.UTF_8.encode("  " + json.replace('\'', '"'));
    return OtlpRequest.divide(body.position(2).slice(), MAX_BYTES).stream()
        .map(part -> StandardCharsets.UTF_8.decode(part).toString().replace('"', '\''))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'resourceLogs':[{'resource':{'a':[1]},'scopeLogs':[{'logRecords':[~],'scope':{}}],'schemaUrl':'ü'}]}",
        "{'resourceSpans': [ {'scopeSpans':[{'spans':[ ~ ]}]} ] }",
        "{'resourceMetrics':[{'scopeMetrics':[{'metrics':[{'name':'m','sum':{'dataPoints':[~],'isMonotonic':true}}]}]}]}",
        "{'resourceLogs':[~]}"
      })
  void shouldKeepEachItemOnceWithItsResourceAndScope(String layout) {
    // given
    String head = layout.substring(0, layout.indexOf('~'));
    String tail = layout.substring(head.length() + 1);

    // when
    List<String> parts = divide(head + ITEMS + tail);

    // then
    assertThat(parts)
        .hasSize(7)
        .allSatisfy(
            part -> assertThat(part).startsWith(head).endsWith(tail).hasSizeLessThan(MAX_BYTES));
    assertThat(
            parts.stream()
                .map(part -> part.substring(head.length(), part.length() - tail.length()))
                .collect(Collectors.joining(", ")))
        .isEqualTo(ITEMS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'orders':[~]}",
        "[~]",
        "{'resourceLogs':[~, 1]}",
        "{'resourceLogs':[{'body':[~]}]}",
        "{'tooLargeToCopy':[~],'resourceLogs':[~]}",
        "{'resourceLogs':[{},{}]}"
      })
  void shouldLeaveOtherValuesWhole(String layout) {
    // given
    String json = layout.replace("~", ITEMS);

    // then
    assertThat(divide(json)).containsExactly(json);
  }
}
