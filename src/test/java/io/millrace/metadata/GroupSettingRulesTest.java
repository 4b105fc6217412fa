package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GroupSettingRulesTest {
  private final GroupSettingRules rules =
      new GroupSettingRules(new NodeSettings(BrokerSettings.of(Map.of()), ClusterImage::empty));

  @Test
  void shouldWriteWhatEarlierReleasesCannotReadOnceAllNodesCan() {
    // given
    Map<String, String> changes = Map.of("consumer.session.timeout.ms", "50000");

    // then
    assertThat(rules.alter(version(6), "g", changes)).isInstanceOf(RuleResult.Grant.class);
    assertThat(rules.alter(version(5), "g", changes))
        .isInstanceOfSatisfying(
            RuleResult.Deny.class,
            denied -> {
              assertThat(denied.code()).isEqualTo(ErrorCode.INVALID_CONFIG);
              assertThat(denied.sentence()).contains("upgrade them first");
            });
  }

  @ParameterizedTest
  @CsvSource({"consumer.assignment.interval.ms, 0", "consumer.assignor.offload.enable, false"})
  void shouldKeepAHintOnceAllNodesKnowIt(String name, String value) {
    assertThat(rules.alter(version(7), "g", Map.of(name, value)))
        .isInstanceOf(RuleResult.Grant.class);
    assertThat(rules.alter(version(6), "g", Map.of(name, value)))
        .isInstanceOf(RuleResult.Deny.class);
  }

  private static MetadataState version(int metadataVersion) {
    return new MetadataState(ClusterImage.empty().withMetadataVersion(metadataVersion), 0, 0, 0);
  }
}
