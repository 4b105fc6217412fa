package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.GroupSettingsChanged;
import io.millrace.metadata.RuleResult.Deny;
import io.millrace.metadata.RuleResult.Grant;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.AutomaticSettings;
import io.millrace.model.config.GroupSettings;
import io.millrace.model.config.OwnGroupSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.GroupImage;
import io.millrace.model.image.NodeSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The rules for the settings of single groups, and the records that changes write. */
final class GroupSettingRules {
  private final NodeSettings broker;

  GroupSettingRules(NodeSettings broker) {
    this.broker = broker;
  }

  RuleResult<GroupImage> alter(MetadataState state, String groupId, Map<String, String> requested) {
    if (groupId.isEmpty()) {
      return new Deny<>(
          ErrorCode.INVALID_REQUEST,
          "the group id is empty; defaults for all groups are broker settings");
    }
    SettingValues now = state.cluster().group(groupId).settings();
    Map<String, String> changes;
    try {
      Map<String, String> all = new HashMap<>(requested);
      all.putAll(AutomaticSettings.OF_QUEUES.change(now, requested, List.of()));
      changes = now.effective(all);
      OwnGroupSettings.check(broker.ofGroup(new GroupImage(groupId, now.with(changes))));
    } catch (StreamException e) {
      return new Deny<>(e.code(), String.valueOf(e.getMessage()));
    }
    if (changes.isEmpty()) {
      return new Grant<>(List.of(), next -> next.cluster().group(groupId));
    }
    int most = broker.get(GroupSettings.GROUP_SETTINGS_MAX_GROUPS);
    if (now.given().isEmpty() && state.cluster().groups().size() >= most) {
      return new Deny<>(
          ErrorCode.POLICY_VIOLATION,
          most
              + " groups already have settings of their own ("
              + GroupSettings.GROUP_SETTINGS_MAX_GROUPS
              + "); reset the settings of groups that no longer exist");
    }
    return new Grant<>(
        List.of(new GroupSettingsChanged(groupId, changes)), next -> next.cluster().group(groupId));
  }
}
