package io.millrace.cli.setup;

import io.millrace.model.config.Setting;
import java.util.Map;
import java.util.Objects;

/**
 * A node of a setup.
 *
 * @param isFounder true for the nodes of the first run, one of which may create the cluster, and
 *     for those that have replaced them
 * @param own the settings in which it differs from other nodes: its ports and its data directory
 */
record PlannedNode(int id, Host host, boolean isFounder, Map<String, String> own) {
  PlannedNode {
    own = Map.copyOf(own);
  }

  String folder() {
    return "node-" + id;
  }

  /** The port; -1 if the listener is off. */
  int port(Setting<Integer> setting) {
    return setting.parse(Objects.requireNonNullElse(own.get(setting.name()), "-1"));
  }

  String address(Setting<Integer> port) {
    return host.inUrl() + ":" + port(port);
  }
}
