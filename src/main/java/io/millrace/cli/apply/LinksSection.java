package io.millrace.cli.apply;

import io.millrace.client.Admin;
import io.millrace.model.collection.JsonMap;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.NamePattern;
import io.millrace.model.link.LinkDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The links of a file. It never pauses, promotes or deletes one. */
final class LinksSection implements Section {
  private static final int MAX_PATTERN_INSTRUCTIONS = 20_000;
  private static final List<String> PATTERNS =
      Stream.of(
              LinkSettings.TOPICS,
              LinkSettings.GROUPS,
              LinkSettings.TOPICS_EXCLUDE,
              LinkSettings.GROUPS_EXCLUDE)
          .map(Setting::name)
          .toList();

  private record Link(
      YamlValue source, Map<String, String> settings, Map<String, String> overrides) {}

  private final List<Link> links;

  LinksSection(YamlValue section) {
    links = section.entries().stream().map(LinksSection::read).toList();
  }

  private static Link read(YamlValue entry) {
    entry.allow(List.of("settings", "overrides"));
    if (!entry.name().matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}")) {
      throw entry.invalid(
          "the name of a link is 1 to 64 of A-Z a-z 0-9 . _ - and begins with a letter or digit");
    }
    Map<String, String> settings =
        SettingChanges.read(entry.entries("settings"), LinkSettings.of(Map.of()));
    if (settings.getOrDefault(LinkSettings.BOOTSTRAP_SERVERS.name(), "").isEmpty()) {
      throw entry.invalid("a link needs the setting " + LinkSettings.BOOTSTRAP_SERVERS);
    }
    for (YamlValue setting : entry.entries("settings")) {
      if (PATTERNS.contains(setting.name())) {
        GroupError error =
            NamePattern.check(
                LinkSettings.anyOf(settings.getOrDefault(setting.name(), "")),
                MAX_PATTERN_INSTRUCTIONS);
        if (error.isError()) {
          throw setting.invalid(
              "%s: %s; '.*' stands for any text".formatted(setting.name(), error.reason()));
        }
      }
    }
    return new Link(
        entry,
        settings,
        SettingChanges.read(entry.entries("overrides"), TopicSettings.of(Map.of())));
  }

  /** The topics that a link still writes. */
  static Stream<String> mirrors(LinkDescription link) {
    return link.mirrors().stream()
        .filter(mirror -> !mirror.state().isEnded())
        .map(LinkDescription.Mirror::topic);
  }

  /** The links that have not ended: in another cluster, an ended one would copy again. */
  static Map<String, Object> export(List<LinkDescription> links) {
    Map<String, Object> all = new TreeMap<>();
    links.stream()
        .filter(link -> !link.state().isEnded())
        .forEach(
            link ->
                all.put(
                    link.name(),
                    JsonMap.of(
                        "settings",
                        SettingChanges.exported(link.settings()),
                        "overrides",
                        SettingChanges.exported(link.overrides()))));
    return all;
  }

  @Override
  public void plan(Cluster cluster, Plan plan) {
    List<LinkDescription> present = cluster.admin().links().list().await();
    plan.onUnnamed(
        "links", export(present).keySet(), links.stream().map(each -> each.source.name()).toList());
    for (Link link : links) {
      Optional<LinkDescription> stored =
          present.stream().filter(each -> each.name().equals(link.source.name())).findFirst();
      link.source.run(() -> plan(cluster.admin(), link, stored, plan));
    }
  }

  private static void plan(Admin admin, Link link, Optional<LinkDescription> stored, Plan plan) {
    String name = link.source.name();
    SettingChanges settings =
        plan.settings(
            "link " + name, stored.map(LinkDescription::settings).orElse(Map.of()), link.settings);
    SettingChanges overrides =
        plan.settings(
            "the overrides of link " + name,
            stored.map(LinkDescription::overrides).orElse(Map.of()),
            link.overrides);
    if (!overrides.isEmpty()) {
      TopicPlanner.validate(admin, name, 1, overrides.after());
    }
    if (stored.stream().flatMap(LinksSection::mirrors).findAny().isPresent()
        || LinkSettings.of(settings.after()).get(LinkSettings.REUSE)) {
      overrides
          .ofRetention()
          .forEach(
              setting ->
                  plan.addDeletion(
                      "the mirrors of link %s may delete records with another %s"
                          .formatted(name, setting)));
    }
    List<String> lines = new ArrayList<>(settings.lines());
    overrides.lines().forEach(line -> lines.add("override " + line));
    if (stored.isEmpty()) {
      plan.add(
          Plan.Stage.LINKS,
          link.source,
          "+ link " + name,
          lines,
          () -> admin.links().create(name, settings.changes(), overrides.changes()).await());
    } else if (settings.changes().containsKey(LinkSettings.PREFIX.name())) {
      throw link.source.invalid(
          "the prefix of a link cannot be changed, since its mirrors have their names");
    } else if (!lines.isEmpty()) {
      plan.add(
          Plan.Stage.LINKS,
          link.source,
          "~ link " + name,
          lines,
          () -> admin.links().alter(name, settings.changes(), overrides.changes()).await());
    }
  }
}
