package io.millrace.cli.config;

import io.millrace.cli.apply.DefaultRetention;
import io.millrace.cli.common.AdminSession;
import io.millrace.client.Admin;
import io.millrace.client.SettingsAdmin;
import io.millrace.client.TopicDetails;
import io.millrace.model.DeletionPreview;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.LiveSettings;
import io.millrace.model.config.SettingSource;
import io.millrace.model.config.SettingsReport;
import io.millrace.model.config.TableRetention;
import io.millrace.model.config.TopicSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The tables that keep their rows automatically, and follow a default retention once it is
 * confirmed. The command changes each of them itself, so the server cuts none that was not named.
 */
final class WaitingTables {
  private final Admin admin;
  private final List<TopicName> tables = new ArrayList<>();
  private final List<DeletionPreview> previews = new ArrayList<>();
  private final List<String> lines = new ArrayList<>();

  private WaitingTables(Admin admin) {
    this.admin = admin;
  }

  /** Finds those for which this change of the cluster's settings is a confirmation. */
  static WaitingTables find(Admin admin, Map<String, String> changes) throws InterruptedException {
    WaitingTables found = new WaitingTables(admin);
    if (!AdminSession.await(admin.settings().marksAutomaticSettings())) {
      return found;
    }
    String next = LiveSettings.checked(changes, false).get(DefaultRetention.NAME);
    if ("".equals(next)) {
      Optional<SettingsReport.Value> now = found.givenDefault();
      // Nodes report only the value in force, not the one that lies below it.
      next =
          now.map(value -> value.source() == SettingSource.START ? value.text() : "").orElse(null);
    }
    if (next != null && !next.equals("-1")) {
      for (TopicDetails topic : AdminSession.await(admin.listTopics())) {
        if (TableRetention.isAutomatic(topic.settings())) {
          found.add(new TopicName(topic.name()), next);
        }
      }
    }
    return found;
  }

  /**
   * @param retentionMs the new default; empty if it is not known yet
   */
  private void add(TopicName table, String retentionMs) throws InterruptedException {
    Map<String, String> change =
        Map.of(TopicSettings.RETENTION_MS.name(), retentionMs.isEmpty() ? "0" : retentionMs);
    try {
      List<DeletionPreview> losses =
          AdminSession.await(admin.previews().ofTopicSettings(table, change));
      previews.addAll(retentionMs.isEmpty() ? List.of() : losses);
    } catch (StreamException e) {
      if (e.code() != ErrorCode.TOPIC_AUTHORIZATION_FAILED
          && e.code() != ErrorCode.POLICY_VIOLATION) {
        throw e;
      }
      lines.add("table %s keeps its rows: %s".formatted(table, e.getMessage()));
      return;
    }
    tables.add(table);
    lines.add(
        "table %s has no retention of its own, so its rows expire by %s"
            .formatted(
                table,
                retentionMs.isEmpty()
                    ? "the default in the nodes' files, if they have one"
                    : "this default"));
  }

  private Optional<SettingsReport.Value> givenDefault() throws InterruptedException {
    return AdminSession.unless(
            ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
            admin.settings().describe(SettingsAdmin.CLUSTER, List.of(DefaultRetention.NAME)))
        .flatMap(report -> DefaultRetention.given(report.settings()));
  }

  /** A sentence on each table. */
  List<String> lines() {
    return lines;
  }

  /** These previews, and those of the records that the tables lose at once. */
  List<DeletionPreview> with(List<DeletionPreview> others) {
    List<DeletionPreview> all = new ArrayList<>(others);
    all.addAll(previews);
    return all;
  }

  /** Makes the tables follow the default, if the change has left a given one. */
  void follow(Consumer<String> report) throws InterruptedException {
    if (tables.isEmpty() || givenDefault().isEmpty()) {
      return;
    }
    for (TopicName table : tables) {
      AdminSession.await(admin.alterTopic(table, TableRetention.DEFAULT));
      report.accept("table " + table + " follows the default");
    }
  }
}
