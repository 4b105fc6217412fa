package io.millrace.link;

import io.millrace.model.config.LinkSettings;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.group.NamePattern;
import io.millrace.model.link.LinkImage;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The choice of a link among its source's groups and queues. */
public final class MirrorGroups {
  private final NamePattern names;
  private final NamePattern excluded;

  public MirrorGroups(LinkImage link) {
    this.names = NamePattern.of(link.settings().get(LinkSettings.GROUPS));
    this.excluded =
        NamePattern.of(LinkSettings.anyOf(link.settings().get(LinkSettings.GROUPS_EXCLUDE)));
  }

  public boolean isWanted(String group) {
    return whyLeftOut(group).isEmpty();
  }

  /** The reason why a group or queue of this name is not copied; empty if it is. */
  public Optional<String> whyLeftOut(String group) {
    if (!names.matches(group)) {
      return Optional.of("it does not match the link's groups");
    }
    return !excluded.text().isEmpty() && excluded.matches(group)
        ? Optional.of("it matches groups.exclude")
        : Optional.empty();
  }

  /** The settings of a queue's copy, whose dead letters go to the topic of the mirror's name. */
  public static Map<String, String> settingsHere(LinkImage link, Source.Queue queue) {
    Map<String, String> settings = new TreeMap<>(queue.settings());
    settings.computeIfPresent(
        OwnShareSettings.DEAD_LETTER_TOPIC.name(),
        (name, topic) -> link.settings().get(LinkSettings.PREFIX) + topic);
    return settings;
  }
}
