package io.millrace.endpoint.kafka.admin;

import io.millrace.endpoint.kafka.admin.DescribedSetting.Level;
import io.millrace.model.config.OwnGroupSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.GroupImage;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** The settings of single groups as Kafka clients see them. */
final class GroupConfigs {
  private final SettingValues broker;

  GroupConfigs(SettingValues broker) {
    this.broker = broker;
  }

  /** All settings of a group, with the broker's where it has none of its own. */
  List<DescribedSetting> of(GroupImage group) {
    return group.settings().settings().stream()
        .map(setting -> DescribedSetting.of(setting.name(), setting, false, levels(group, setting)))
        .toList();
  }

  private List<Level> levels(GroupImage group, Setting<?> setting) {
    List<Level> levels = new ArrayList<>();
    String own = group.settings().given().get(setting.name());
    if (own != null) {
      levels.add(new Level(setting.name(), own, ConfigSource.GROUP_CONFIG));
    }
    String brokerName = OwnGroupSettings.brokerWide(setting);
    String given = broker.given().get(brokerName);
    if (given != null) {
      levels.add(new Level(brokerName, given, ConfigSource.STATIC_BROKER_CONFIG));
    }
    levels.add(new Level(brokerName, setting.defaultText(), ConfigSource.DEFAULT_CONFIG));
    return levels;
  }
}
