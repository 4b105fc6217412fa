package io.millrace.endpoint.kafka.admin;

import io.millrace.endpoint.kafka.admin.DescribedSetting.Level;
import io.millrace.model.config.OwnGroupSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.image.GroupImage;
import io.millrace.model.image.NodeSettings;
import java.util.List;

/** The settings of single groups as Kafka clients see them. */
final class GroupConfigs {
  private final NodeSettings broker;

  GroupConfigs(NodeSettings broker) {
    this.broker = broker;
  }

  /** All settings of a group, with the broker's where it has none of its own. */
  List<DescribedSetting> of(GroupImage group) {
    return group.settings().settings().stream()
        .map(setting -> DescribedSetting.of(setting.name(), setting, false, levels(group, setting)))
        .toList();
  }

  private List<Level> levels(GroupImage group, Setting<?> setting) {
    return Level.of(
        broker.levels(group, setting),
        setting.name(),
        OwnGroupSettings.brokerWide(setting),
        text -> text);
  }
}
