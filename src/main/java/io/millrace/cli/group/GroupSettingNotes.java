package io.millrace.cli.group;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.Escapes;
import io.millrace.client.Admin;
import io.millrace.client.GroupDetails;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.OwnGroupSettings;
import io.millrace.model.group.GroupType;
import io.millrace.model.share.QueueDescription;
import io.millrace.model.system.ShellCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The notes on a group's settings that its members do not use, or that outlast its deletion. */
public final class GroupSettingNotes {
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

  /**
   * The note on the settings that a deleted group or queue has left; empty if there are none, or
   * the user may not see them. A failure is only a note, since the group is deleted.
   */
  public static Optional<String> afterDeletion(Admin admin, String group)
      throws InterruptedException {
    String name = Escapes.show(group);
    Map<String, String> left;
    try {
      left = stored(admin, group);
    } catch (StreamException e) {
      return Optional.of(
          "note: cannot check whether settings of %s stay: %s".formatted(name, e.code()));
    }
    if (left.isEmpty()) {
      return Optional.empty();
    }
    String unset =
        ShellCommand.of("millrace queue unset", group) + " " + String.join(" ", left.keySet());
    return Optional.of(
        "note: these settings stay, and apply to the next group or queue named %s: %s; to remove them, run: %s"
            .formatted(name, Escapes.show(left.toString()), Escapes.show(unset)));
  }

  /** The own settings of a queue, or of a name that no group has. */
  public static Map<String, String> stored(Admin admin, String group) throws InterruptedException {
    return AdminSession.unless(ErrorCode.GROUP_ID_NOT_FOUND, admin.queues().describe(group))
        .map(QueueDescription::settings)
        .orElse(Map.of());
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
