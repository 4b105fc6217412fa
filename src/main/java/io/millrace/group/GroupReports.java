package io.millrace.group;

import io.millrace.model.ErrorCode;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupReply.Listed;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The answers to requests that list and describe groups. */
final class GroupReports {
  private final Groups groups;
  private final Offsets offsets;
  private final FirstSubscriptions subscriptions;

  GroupReports(Groups groups, Offsets offsets, FirstSubscriptions subscriptions) {
    this.subscriptions = subscriptions;
    this.groups = groups;
    this.offsets = offsets;
  }

  Described describe(String groupId) {
    Group group = groups.find(groupId);
    if (group != null) {
      return group.describe();
    }
    return offsets.hasAny(groupId) || subscriptions.groupIds().contains(groupId)
        ? withoutMembers(groupId, GroupState.EMPTY, GroupError.NONE)
        : withoutMembers(groupId, GroupState.DEAD, GroupError.of(ErrorCode.GROUP_ID_NOT_FOUND));
  }

  private static Described withoutMembers(String groupId, GroupState state, GroupError error) {
    return new Described(error, groupId, GroupType.CLASSIC, state, 0, 0, "", "", "", List.of());
  }

  /** Lists all groups, including those that only have committed offsets or stored starts. */
  List<Listed> list() {
    List<Listed> listed = new ArrayList<>();
    for (Group group : groups.all()) {
      listed.add(new Listed(group.groupId(), group.protocolType(), group.state(), group.type()));
    }
    Set<String> stored = new HashSet<>(offsets.groupIds());
    stored.addAll(subscriptions.groupIds());
    for (String groupId : stored) {
      if (groups.find(groupId) == null) {
        listed.add(new Listed(groupId, "", GroupState.EMPTY, GroupType.CLASSIC));
      }
    }
    return listed;
  }
}
