package io.millrace.cli.setup;

import static io.millrace.model.config.ClusterSettings.CLUSTER_PORT;
import static io.millrace.model.config.ClusterSettings.CLUSTER_SEEDS;

import io.millrace.model.StreamException;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.RetentionSettings;
import io.millrace.model.config.TopicDefaults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** The changes of the settings in the folders that a setup has already. */
final class FolderChanges {
  private final Path root;
  private final Function<Path, Map<String, String>> reader;
  private final FolderCheck check;
  private final Consumer<String> report;

  FolderChanges(
      Path root,
      Function<Path, Map<String, String>> reader,
      FolderCheck check,
      Consumer<String> report) {
    this.check = check;
    this.root = root;
    this.reader = reader;
    this.report = report;
  }

  /**
   * Changes these settings and the seeds in all folders, or in none if one of them cannot take it.
   *
   * @return the nodes that need a restart
   */
  List<PlannedNode> apply(SetupPlan before, SetupPlan plan, List<String> names) throws IOException {
    List<SettingsEdit> edits = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    List<PlannedNode> restarted = new ArrayList<>();
    Set<String> shortened = new LinkedHashSet<>();
    for (PlannedNode node : plan.nodes()) {
      if (Files.notExists(file(node))) {
        check.requireNoNewProblem(
            node, NodeSettings.values(before, node), NodeSettings.values(plan, node));
        notes.add(
            "missing: %s; change the copy on %s by hand".formatted(file(node), node.host().name()));
        continue;
      }
      SettingsEdit edit = new SettingsEdit(file(node), reader);
      Map<String, String> former = NodeSettings.values(before, node);
      Map<String, String> wanted = NodeSettings.values(plan, node);
      Map<String, String> earlier = edit.values();
      for (String name : names) {
        Optional<String> value = Optional.ofNullable(wanted.get(name));
        if (edit.has(name, value)) {
          continue;
        }
        String found = edit.values().get(name);
        if (found != null && !edit.has(name, Optional.ofNullable(former.get(name)))) {
          notes.add(
              "replaced: %s had its own %s%s"
                  .formatted(
                      edit.file(),
                      name,
                      BrokerSettings.isSecret(name)
                          ? ""
                          : ": " + BrokerSettings.withoutCredentials(found)));
        }
        edit.put(name, value);
        restarted.add(node);
      }
      RetentionSettings.shortenedDefaults(earlier, edit.values())
          .forEach(setting -> shortened.add(TopicDefaults.brokerWide(setting)));
      removeSeeds(edit, before, plan, node);
      check.requireNoNewProblem(node, earlier, edit.values());
      edits.add(edit);
    }
    for (SettingsEdit edit : edits) {
      report.accept((edit.save() ? "changed: " : "unchanged: ") + edit.file());
    }
    notes.forEach(report);
    if (!shortened.isEmpty()) {
      report.accept(
          ("warning: topics will retain less, which deletes records. After the restarts, preview"
                  + " that with 'millrace config unset %s --dry-run', and confirm it without --dry-run")
              .formatted(String.join(" ", shortened)));
    }
    return restarted.stream().distinct().toList();
  }

  /** The seeds of the plan replace the removed ones, so that a node never runs out of seeds. */
  private static void removeSeeds(
      SettingsEdit edit, SetupPlan before, SetupPlan plan, PlannedNode node) throws IOException {
    List<String> gone = new ArrayList<>(before.addresses(CLUSTER_PORT));
    gone.removeAll(plan.addresses(CLUSTER_PORT));
    Set<String> seeds =
        new LinkedHashSet<>(
            CLUSTER_SEEDS.parse(edit.values().getOrDefault(CLUSTER_SEEDS.name(), "")));
    if (seeds.removeAll(gone)) {
      plan.seedsOf(node).forEach(seed -> seeds.add(seed.address(CLUSTER_PORT)));
      edit.put(CLUSTER_SEEDS.name(), Optional.of(String.join(",", seeds)));
    }
  }

  /** Names the settings that were edited in these folders, since a new folder lacks those edits. */
  void reportEdits(SetupPlan plan, List<PlannedNode> nodes) throws IOException {
    for (PlannedNode node : nodes) {
      try {
        SettingsEdit edit = new SettingsEdit(file(node), reader);
        Map<String, String> planned = NodeSettings.values(plan, node);
        List<String> edited =
            edit.values().keySet().stream()
                .filter(name -> !NodeSettings.isDecided(name) && !node.own().containsKey(name))
                .filter(name -> !edit.has(name, Optional.ofNullable(planned.get(name))))
                .sorted()
                .toList();
        if (!edited.isEmpty()) {
          report.accept(
              "not copied: %s has its own %s; --set without a host gives a setting to all nodes"
                  .formatted(file(node), String.join(", ", edited)));
        }
      } catch (StreamException e) {
        report.accept("not compared with the new folders: " + e.getMessage());
      }
    }
  }

  /** Names what a start would refuse in each folder as it is now. */
  void reportProblems(SetupPlan plan) {
    for (PlannedNode node : plan.nodes()) {
      if (Files.exists(file(node))) {
        problems(node)
            .forEach(
                problem ->
                    report.accept(
                        "warning: node %s would not start with its folder: %s"
                            .formatted(node.id(), problem)));
      }
    }
  }

  private List<String> problems(PlannedNode node) {
    try {
      return check.problems(node, reader.apply(file(node)));
    } catch (StreamException e) {
      return String.valueOf(e.getMessage()).lines().toList();
    }
  }

  /** Names the user's own files that the settings expect in these folders, and that they lack. */
  void reportMissingFiles(SetupPlan plan, List<PlannedNode> nodes) {
    String inFolder = NodeSettings.inFolder("");
    for (PlannedNode node : nodes) {
      for (Map.Entry<String, String> setting : new TreeMap<>(plan.settings()).entrySet()) {
        if (setting.getKey().endsWith(".file") && setting.getValue().startsWith(inFolder)) {
          Path needed = file(node).resolveSibling(setting.getValue().substring(inFolder.length()));
          if (Files.notExists(needed)) {
            report.accept(
                "missing: %s, which %s names; add it, and copy it to the node"
                    .formatted(needed, setting.getKey()));
          }
        }
      }
    }
  }

  private Path file(PlannedNode node) {
    return root.resolve(node.folder()).resolve(NodeSettings.FILE);
  }
}
