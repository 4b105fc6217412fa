package io.millrace.model.config;

import io.millrace.model.collection.JsonMap;
import java.util.List;
import java.util.Map;

/**
 * Broker settings with their values on the nodes of a cluster.
 *
 * @param settings ordered by name
 * @param missing the nodes that did not answer; only values that are set for them alone are known
 */
public record SettingsReport(List<Entry> settings, List<Integer> missing) {
  public SettingsReport {
    settings = List.copyOf(settings);
    missing = List.copyOf(missing);
  }

  /**
   * One setting.
   *
   * @param accepts a description of the accepted values
   * @param clusterValue the value that is set for the cluster, even if no node goes by it; empty
   *     for none
   * @param values those in force; none for a logger that has no level of its own
   */
  public record Entry(
      String name,
      SettingScope scope,
      String accepts,
      String documentation,
      String defaultValue,
      String clusterValue,
      List<Value> values) {
    public Entry {
      values = List.copyOf(values);
    }
  }

  /**
   * A value that is in force on some nodes.
   *
   * @param origin the file, variable or flag of a value from the start; empty if there is none
   */
  public record Value(List<Integer> nodes, String text, SettingSource source, String origin) {
    public Value {
      nodes = List.copyOf(nodes);
    }
  }

  /** The report as members of a JSON object, as HTTP and the command line show it. */
  public Map<String, Object> toJson() {
    return JsonMap.of(
        "settings", settings.stream().map(SettingsReport::json).toList(), "missing", missing);
  }

  private static Map<String, Object> json(Entry entry) {
    return JsonMap.of(
        "name", entry.name(),
        "scope", EnumNames.spelled(entry.scope()),
        "accepts", entry.accepts(),
        "text", entry.documentation(),
        "default", entry.defaultValue(),
        "clusterValue", entry.clusterValue(),
        "values", entry.values().stream().map(SettingsReport::json).toList());
  }

  private static Map<String, Object> json(Value value) {
    return JsonMap.of(
        "nodes", value.nodes(),
        "value", value.text(),
        "source", EnumNames.spelled(value.source()),
        "origin", value.origin());
  }
}
