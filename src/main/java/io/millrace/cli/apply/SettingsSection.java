package io.millrace.cli.apply;

import io.millrace.client.Admin;
import io.millrace.client.SettingsAdmin;
import io.millrace.model.ErrorCode;
import io.millrace.model.config.LiveSettings;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.config.RetentionSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingSource;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.SettingsReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The settings of the whole cluster. Those of single nodes are not in the file. */
final class SettingsSection implements Section {
  private final Optional<YamlValue> source;
  private final Map<String, String> wanted = new TreeMap<>();

  /** The brokers' values before the file's are set, and afterwards. */
  record InForce(Map<String, String> before, Map<String, String> after) {}

  SettingsSection(YamlValue root) {
    source = root.find("settings");
    for (YamlValue entry : root.entries("settings")) {
      entry
          .check(() -> LiveSettings.checked(SettingChanges.given(entry), false))
          .forEach(
              (name, value) -> {
                if (wanted.put(name, value) != null) {
                  throw entry.invalid(name + " is given twice, under two names");
                }
              });
    }
  }

  static Map<String, Object> export(Admin admin, Consumer<String> warnings) {
    describe(admin).forEach(each -> warnOfRetention(each, warnings));
    return SettingChanges.exported(stored(admin));
  }

  /** Warns of a value from the nodes' start, without which another cluster would keep less. */
  private static void warnOfRetention(SettingsReport.Entry entry, Consumer<String> warnings) {
    if (!entry.clusterValue().isEmpty()) {
      return;
    }
    RetentionSettings.longerThan(
            Map.of(),
            entry.values().stream().map(value -> Map.of(entry.name(), value.text())).toList())
        .keySet()
        .forEach(
            name ->
                warnings.accept(
                    "the file lacks %s=%s, which the nodes got at their start; a cluster without it keeps less"
                        .formatted(name, entry.values().get(0).text())));
  }

  private static List<SettingsReport.Entry> describe(Admin admin) {
    return admin.settings().describe(SettingsAdmin.CLUSTER, List.of()).await().settings();
  }

  private static Map<String, String> stored(Admin admin) {
    return describe(admin).stream()
        .filter(each -> !each.clusterValue().isEmpty())
        .collect(Collectors.toMap(SettingsReport.Entry::name, SettingsReport.Entry::clusterValue));
  }

  /** Whether the nodes were given a default retention, as far as the caller may see. */
  static boolean hasRetention(Admin admin) {
    return Replies.unless(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, () -> describe(admin))
        .flatMap(DefaultRetention::given)
        .isPresent();
  }

  /** The values in force; empty for a caller who may not see them. */
  Optional<InForce> inForce(Admin admin) {
    return Replies.unless(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, () -> describe(admin))
        .map(
            all -> {
              Map<String, String> before = new HashMap<>();
              all.forEach(
                  each ->
                      each.values()
                          .forEach(value -> before.putIfAbsent(each.name(), value.text())));
              all.stream()
                  .filter(SettingsSection::isBuiltInOfQueues)
                  .forEach(each -> before.remove(each.name()));
              if (DefaultRetention.given(all).isEmpty()) {
                before.remove(DefaultRetention.NAME); // Tables ignore the built-in one.
              }
              return new InForce(before, new SettingChanges(before, withValues()).after());
            });
  }

  /** Whether this is a default that nobody has given, and that new queues therefore ignore. */
  private static boolean isBuiltInOfQueues(SettingsReport.Entry entry) {
    return OwnShareSettings.OF_NEW_QUEUES.containsKey(entry.name().replaceFirst("^group\\.", ""))
        && entry.values().stream().allMatch(value -> value.source() == SettingSource.DEFAULT);
  }

  /** The defaults of topics or groups among the brokers' values. */
  static SettingValues defaults(
      SettingValues none, Function<Setting<?>, String> brokerWide, Map<String, String> ofBrokers) {
    return none.with(
        none.settings().stream()
            .collect(
                Collectors.toMap(
                    Setting::name, each -> ofBrokers.getOrDefault(brokerWide.apply(each), ""))));
  }

  private Map<String, String> withValues() {
    return new SettingChanges(Map.of(), wanted).after();
  }

  @Override
  public void plan(Cluster cluster, Plan plan) {
    source.ifPresent(at -> at.run(() -> plan(cluster.admin(), at, plan)));
  }

  private void plan(Admin admin, YamlValue at, Plan plan) {
    SettingChanges set = SettingChanges.between(stored(admin), withValues(), false);
    SettingChanges removed = plan.settings("its settings", set.after(), wanted);
    if (!set.isEmpty()) {
      plan.check(() -> alter(admin, set, true));
      plan.add(Plan.Stage.SETTINGS, at, "~ settings", set.lines(), () -> alter(admin, set, false));
    }
    if (!removed.isEmpty()) {
      plan.check(
          () -> alter(admin, SettingChanges.between(set.before(), wanted, plan.prunes()), true));
      plan.add(
          Plan.Stage.REMOVED_SETTINGS,
          at,
          "- settings",
          removed.lines(),
          () -> alter(admin, removed, false));
    }
    // Brokers report only the value in force, not the one that lies below it.
    removed
        .ofRetention()
        .forEach(
            name ->
                plan.addDeletion(
                    "without %s the nodes' own value applies, which may delete records"
                        .formatted(name)));
    if (!set.ofRetention().isEmpty()
        && plan
            .check(() -> admin.previews().ofClusterSettings(set.changes()).await())
            .orElse(List.of())
            .stream()
            .anyMatch(each -> each.topic().isEmpty())) {
      plan.addDeletion("the settings delete records of topics that you may not describe");
    }
  }

  private static int alter(Admin admin, SettingChanges changes, boolean validateOnly) {
    return admin.settings().alter(SettingsAdmin.CLUSTER, changes.changes(), validateOnly).await();
  }
}
