package io.millrace.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.TopicSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The mistakes that are found without a cluster, and the order of changes to retention. */
class ClusterFileTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "/|1: the file is empty",
        "topics:/topic:|2: unknown key 'topic'",
        "topics:/ a:/ a:|3: a is given twice, first in line 2",
        "topics:/ a b:|2: ",
        "topics:/ __consumer_offsets:|2: __consumer_offsets belongs to the server",
        "topics:/ a:/  partitions: 0|3: partitions is '0'",
        "topics:/ a:/  settings:/   retention.ms: 7x|4: retention.ms is '7x'",
        "topics:/ a:/  settings:/   retention.ms:|4: retention.ms must have a single value",
        "topics:/\ta:|2: not YAML",
        "topics:/ a\u0001:|2: not YAML",
        "topics: {a: }/---/topics: {a: }|3: a is given twice",
        "settings:/ tcp.port: 1|2: tcp.port needs a restart",
        "settings:/ log.retention.ms: 1/ topic.defaults.retention.ms: 2|3: topic.defaults.retention.ms is given twice",
        "users:/ ann:/  password: x|3: unknown key 'password'",
        "users:/ ann:/  password-variable: X|3: the variable X is not set",
        "users:/ ann:/  password-file: x|3: there is no file x",
        "acls:|1: acls must be a list",
        "acls:/- {principal: 'User:a', operations: read}|2: an ACL needs exactly one of",
        "quotas:/- user: a/  producer_byte_rate: 0|3: producer_byte_rate is '0'",
        "links:/ east:|2: a link needs the setting bootstrap.servers",
        "links:/ e:/  settings:/   bootstrap.servers: localhost:1/   topics: '*'|5: topics",
      })
  void shouldNameTheLineOfAMistake(String lines, String message) {
    assertThatThrownBy(() -> new ClusterFile("f", lines.replace('/', '\n'), new NoSurroundings()))
        .isInstanceOf(StreamException.class)
        .hasMessageStartingWith("f:" + message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"null", "~", "010", "*", "<<", "a: b #c", " é🙂\n\tx \n", "a\r\nb", "${X}"})
  void shouldReadBackAnyTextThatItWrites(String text) {
    // when
    String yaml = ClusterFile.toYaml(Map.of(text, text));

    // then
    assertThat(yaml).isASCII();
    assertThat(YamlValue.parse("f", yaml).require(text).text()).isEqualTo(text);
  }

  @Test
  void shouldNeverLeaveATopicWithLessRetentionBetweenTwoRequests() {
    // given
    Map<String, String> longTime = Map.of("retention.ms", "900");
    Map<String, String> shortTime = Map.of("retention.ms", "1");
    Map<String, String> large = Map.of("retention.bytes", "-1");

    // when
    RetentionSteps pinned = steps(Map.of(), longTime, longTime, shortTime);
    RetentionSteps unpinned = steps(longTime, Map.of(), shortTime, longTime);
    RetentionSteps both =
        steps(large, longTime, Map.of("retention.ms", "900", "retention.bytes", "1"), shortTime);

    // then
    assertThat(pinned.safeStage()).contains(Plan.Stage.TOPICS_BEFORE_DEFAULTS);
    assertThat(unpinned.safeStage()).contains(Plan.Stage.TOPICS);
    assertThat(both.safeStage()).isEmpty();
    assertThat(List.of(pinned, unpinned, both)).allMatch(each -> each.losses().isEmpty());
  }

  private static RetentionSteps steps(
      Map<String, String> own,
      Map<String, String> nextOwn,
      Map<String, String> defaults,
      Map<String, String> nextDefaults) {
    return new RetentionSteps(
        new TopicName("orders"),
        SettingChanges.between(own, nextOwn, true),
        TopicSettings.of(defaults),
        TopicSettings.of(nextDefaults));
  }
}
