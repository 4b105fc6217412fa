package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GroupSettingRulesTest {
  private final GroupSettingRules rules =
      new GroupSettingRules(new NodeSettings(BrokerSettings.of(Map.of()), ClusterImage::empty));

  @Test
  void shouldWriteWhatEarlierReleasesCannotReadOnceAllNodesCan() {
    // given
    Map<String, String> changes =
        Map.of(OwnShareSettings.AUTOMATIC.name(), "share.isolation.level");

    // then
    assertThat(rules.alter(version(Feature.AUTOMATIC_QUEUE_SETTINGS.version()), "g", changes))
        .isInstanceOf(RuleResult.Grant.class);
    assertThat(rules.alter(version(Feature.OLDEST_VERSION), "g", changes))
        .isInstanceOfSatisfying(
            RuleResult.Deny.class,
            denied -> {
              assertThat(denied.code()).isEqualTo(ErrorCode.INVALID_CONFIG);
              assertThat(denied.sentence()).contains("upgrade them first");
            });
  }

  private static MetadataState version(int metadataVersion) {
    return new MetadataState(ClusterImage.empty().withMetadataVersion(metadataVersion), 0, 0, 0);
  }
}
