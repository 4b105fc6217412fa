package io.millrace.cli.access;

import static io.millrace.model.config.SecuritySettings.SECURITY_ADMIN_PASSWORD_APPLY;
import static io.millrace.model.config.SecuritySettings.SECURITY_ADMIN_PASSWORD_FILE;

import io.millrace.cli.common.AdminSession;
import io.millrace.client.Admin;
import io.millrace.client.SettingsAdmin;
import io.millrace.model.StreamException;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingsReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The nodes' files that would undo a change of the password of admin at their next start. */
final class AdminPasswordFiles {
  private AdminPasswordFiles() {}

  /** A warning for each such node. A failure is a warning too, since the change may be urgent. */
  static List<String> warnings(Admin admin) throws InterruptedException {
    SettingsReport report;
    try {
      report = AdminSession.await(admin.settings().describe(SettingsAdmin.CLUSTER, List.of()));
    } catch (StreamException e) {
      return List.of(unknown("the nodes", String.valueOf(e.getMessage())));
    }
    Map<Integer, String> applies = byNode(report, SECURITY_ADMIN_PASSWORD_APPLY);
    List<String> warnings = new ArrayList<>();
    byNode(report, SECURITY_ADMIN_PASSWORD_FILE)
        .forEach(
            (node, file) -> {
              if (!file.isEmpty() && !"changed".equals(applies.get(node))) {
                warnings.add(
                    "at its next start, node %s gives admin the password in %s; write the new password into that file, or set %s=changed"
                        .formatted(node, file, SECURITY_ADMIN_PASSWORD_APPLY.name()));
              }
            });
    report.missing().forEach(node -> warnings.add(unknown("node " + node, "no answer")));
    return Collections.unmodifiableList(warnings);
  }

  private static String unknown(String nodes, String cause) {
    return "cannot check %s for a %s, which could replace this password at a start: %s"
        .formatted(nodes, SECURITY_ADMIN_PASSWORD_FILE.name(), cause);
  }

  private static Map<Integer, String> byNode(SettingsReport report, Setting<?> setting) {
    Map<Integer, String> texts = new TreeMap<>();
    report.settings().stream()
        .filter(entry -> entry.name().equals(setting.name()))
        .flatMap(entry -> entry.values().stream())
        .forEach(value -> value.nodes().forEach(node -> texts.put(node, value.text())));
    return texts;
  }
}
