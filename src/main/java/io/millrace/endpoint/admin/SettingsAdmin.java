package io.millrace.endpoint.admin;

import io.millrace.bus.report.Reports;
import io.millrace.bus.report.StartReport;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.NodeId;
import io.millrace.model.access.Operation;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.LiveSettings;
import io.millrace.model.config.LoggerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingLevel;
import io.millrace.model.config.SettingSource;
import io.millrace.model.config.SettingsReport;
import io.millrace.model.config.SettingsReport.Entry;
import io.millrace.model.config.SettingsReport.Value;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeRetention;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.StoredSettings;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The operations that describe and change broker settings. An empty node stands for the cluster.
 */
public final class SettingsAdmin {
  private static final Setting<LoggerSettings.LogLevel> ROOT_LEVEL =
      LoggerSettings.of(LoggerSettings.ROOT);

  private final AdminServices services;
  private final ClientAccess access;

  public SettingsAdmin(AdminServices services, ClientAccess access) {
    this.services = services;
    this.access = access;
  }

  /**
   * Describes settings, with the value on each node and its source.
   *
   * @param names here or in Kafka; empty for all settings, and the loggers that have a level
   */
  public Future<SettingsReport> describe(Optional<NodeId> node, Collection<String> names) {
    access.require(Operation.DESCRIBE_CONFIGS);
    node.ifPresent(services.image()::requireBroker);
    List<Setting<?>> named = names.stream().<Setting<?>>map(LiveSettings::require).toList();
    return StartReport.ask(services.clients().reports())
        .map(starts -> new Description(services.image(), node, starts).of(named));
  }

  /**
   * Changes settings, all of them or none; an empty text removes a value.
   *
   * @return the number of values that change
   */
  public Future<Integer> alter(
      Optional<NodeId> node, Map<String, String> changes, boolean validateOnly) {
    access.require(Operation.ALTER_CONFIGS);
    if (changes.keySet().stream().allMatch(name -> LoggerSettings.loggerOf(name).isEmpty())) {
      return access.controller().alterBrokerSettings(node, changes, validateOnly);
    }
    return StartReport.ask(services.clients().reports())
        .compose(
            starts -> {
              Set<String> loggers = new HashSet<>();
              starts.byNode().values().forEach(start -> loggers.addAll(start.loggers()));
              LoggerSettings.checkKnown(changes, loggers);
              return access.controller().alterBrokerSettings(node, changes, validateOnly);
            });
  }

  /** The values of some nodes in one image. */
  private static final class Description {
    private final StoredSettings stored;
    private final Reports<StartReport> starts;
    private final List<NodeId> nodes;
    private final Map<NodeId, NodeRetention> retention;
    private final Map<NodeId, NodeSettings> inForce = new HashMap<>();

    Description(ClusterImage image, Optional<NodeId> only, Reports<StartReport> starts) {
      this.stored = image.storedSettings();
      this.starts = starts;
      this.retention = image.retention();
      this.nodes =
          only.map(List::of)
              .orElseGet(() -> image.brokers().stream().map(BrokerImage::id).toList());
      starts
          .byNode()
          .forEach(
              (node, start) ->
                  inForce.put(node, NodeSettings.of(start.settings(), () -> node, () -> image)));
    }

    SettingsReport of(List<Setting<?>> named) {
      Map<String, Setting<?>> settings = new TreeMap<>();
      (named.isEmpty() ? all() : named).forEach(setting -> settings.put(setting.name(), setting));
      return new SettingsReport(
          settings.values().stream().map(this::entry).toList(),
          nodes.stream().filter(node -> !inForce.containsKey(node)).map(NodeId::value).toList());
    }

    private List<Setting<?>> all() {
      List<Setting<?>> all = new ArrayList<>(BrokerSettings.all());
      all.add(ROOT_LEVEL);
      Set<String> names = new HashSet<>(stored.ofCluster().keySet());
      nodes.forEach(node -> names.addAll(stored.of(Optional.of(node)).keySet()));
      names.forEach(name -> LiveSettings.named(name).ifPresent(all::add));
      return all;
    }

    private Entry entry(Setting<?> setting) {
      Map<Value, List<Integer>> byValue = new LinkedHashMap<>();
      for (NodeId node : nodes) {
        value(setting, node)
            .ifPresent(
                value ->
                    byValue.computeIfAbsent(value, first -> new ArrayList<>()).add(node.value()));
      }
      List<Value> values = new ArrayList<>();
      byValue.forEach(
          (value, ids) -> values.add(new Value(ids, value.text(), value.source(), value.origin())));
      return new Entry(
          setting.name(),
          setting.scope(),
          setting.range(),
          setting.documentation(),
          isInherited(setting) ? "" : setting.defaultText(),
          stored.ofCluster().getOrDefault(setting.name(), ""),
          values);
    }

    /** Whether it is the level of a logger, which without one has that of its package. */
    private static boolean isInherited(Setting<?> setting) {
      return LoggerSettings.loggerOf(setting.name()).isPresent()
          && !setting.name().equals(ROOT_LEVEL.name());
    }

    /**
     * The value on one node, as yet without a list of nodes; empty if it has none, or it is not
     * known.
     */
    private Optional<Value> value(Setting<?> setting, NodeId node) {
      NodeSettings settings = inForce.get(node);
      StartReport start = starts.byNode().get(node);
      if (settings == null || start == null) {
        return Optional.ofNullable(stored.of(Optional.of(node)).get(setting.name()))
            .map(text -> new Value(List.of(), text, SettingSource.NODE, ""));
      }
      SettingLevel level = settings.levels(setting).get(0);
      boolean isDefault = level.source() == SettingSource.DEFAULT;
      if (isDefault && isInherited(setting)) {
        return Optional.empty();
      }
      if (isDefault
          && setting.name().equals(ROOT_LEVEL.name())
          && !start.rootLevel().equals(level.text())) {
        level = new SettingLevel(SettingSource.START, start.rootLevel());
      }
      String origin =
          level.source() == SettingSource.START
              ? start.origins().getOrDefault(setting.name(), "")
              : "";
      if (level.source() == SettingSource.OTHER_NODE
          && retention.containsKey(node)
          && retention.get(node).unconfirmed().containsKey(setting.name())) {
        origin = "an earlier start keeps more";
      }
      return Optional.of(new Value(List.of(), level.text(), level.source(), origin));
    }
  }
}
