package io.millrace.cli;

import io.millrace.client.Admin;
import io.millrace.client.GroupDetails;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.OwnGroupSettings;
import io.millrace.model.group.GroupType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** The notes of {@code group set} on settings that the group's members do not use. */
final class GroupSettingNotes {
  private static final String CLASSIC = GroupType.CLASSIC.toString();

  private GroupSettingNotes() {}

  /** Describes the group. A failure is only a note, since the settings are already stored. */
  static List<String> ask(Admin admin, String group, Collection<String> names)
      throws InterruptedException {
    try {
      return AdminSession.unless(ErrorCode.GROUP_ID_NOT_FOUND, admin.describeGroup(group))
          .map(details -> of(details, names))
          .orElse(List.of("this group does not exist yet"));
    } catch (StreamException e) {
      return List.of("cannot check whether the group uses these settings: " + e.code());
    }
  }

  static List<String> of(GroupDetails group, Collection<String> names) {
    List<String> notes = new ArrayList<>();
    for (String name : names) {
      if (OwnGroupSettings.isOnlyStored(name)) {
        notes.add(name + " has no effect; it is only stored for Kafka's tools");
      } else if (!typeOf(name).equals(group.type())) {
        notes.add("%s has no effect while this is a %s group".formatted(name, group.type()));
      }
    }
    boolean hasClassic =
        group.type().equals(CLASSIC)
            || group.members().stream().anyMatch(member -> member.type().equals(CLASSIC));
    if (hasClassic) {
      notes.add("classic members use their own session.timeout.ms and heartbeat.interval.ms");
    }
    return notes;
  }

  /** The type of the groups that use a setting. */
  private static String typeOf(String name) {
    return Stream.of(GroupType.CONSUMER, GroupType.STREAMS)
        .filter(type -> name.startsWith(type + "."))
        .findFirst()
        .orElse(GroupType.SHARE)
        .toString();
  }
}
