package io.millrace.cli.setup;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The arguments of a run of {@code cluster setup} that changes the existing folders.
 *
 * @param settings valid broker settings for all nodes
 * @param unset the settings that return to their defaults
 * @param removed the ids of the nodes that have left the cluster
 */
public record SetupChange(Map<String, String> settings, List<String> unset, List<Integer> removed) {
  /** The settings that change, without those that the setup decides. */
  List<String> names() {
    return Stream.concat(settings.keySet().stream(), unset.stream())
        .filter(name -> !NodeSettings.isDecided(name, settings.get(name)))
        .distinct()
        .sorted()
        .toList();
  }
}
