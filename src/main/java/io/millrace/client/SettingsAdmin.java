package io.millrace.client;

import io.millrace.model.config.SettingScope;
import io.millrace.model.config.SettingSource;
import io.millrace.model.config.SettingsReport;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.AlterSettings;
import io.millrace.protocol.stream.message.DescribeSettings;
import io.millrace.protocol.stream.message.SettingDescription;
import io.millrace.protocol.stream.message.SettingOnNodes;
import io.millrace.protocol.stream.message.SettingsAltered;
import io.millrace.protocol.stream.message.SettingsDescribed;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The requests of an {@link Admin} about broker settings, which take their names here or in Kafka.
 *
 * <p>Threading: as the admin client.
 */
public final class SettingsAdmin {
  /** In place of a node's id: the whole cluster. */
  public static final int CLUSTER = -1;

  private final AdminRequests requests;

  SettingsAdmin(AdminRequests requests) {
    this.requests = requests;
  }

  /**
   * Describes settings, with the value on each node and its source.
   *
   * @param nodeId one node, or {@link #CLUSTER} for all
   * @param names empty for all
   * @return fails with INVALID_CONFIG for an unknown name, or BROKER_NOT_FOUND
   */
  public Future<SettingsReport> describe(int nodeId, Collection<String> names) {
    List<String> asked = List.copyOf(names);
    return requests.ask(
        id -> new DescribeSettings(id, nodeId, asked),
        true,
        SettingsDescribed.class,
        reply ->
            new SettingsReport(
                reply.getSettings().stream().map(SettingsAdmin::entry).toList(),
                reply.getMissing()));
  }

  /**
   * Changes settings, all of them or none. A node's value wins over the cluster's, and that over
   * the one that the node was started with.
   *
   * @param nodeId one node, or {@link #CLUSTER}
   * @param changes values as users write them; an empty text removes one
   * @param validateOnly checks everything and changes nothing
   * @return the number of values that change, once the running nodes follow them; fails with
   *     INVALID_CONFIG and the reason, or BROKER_NOT_FOUND
   */
  public Future<Integer> alter(int nodeId, Map<String, String> changes, boolean validateOnly) {
    Map<String, String> asked = Map.copyOf(changes);
    return requests.ask(
        id -> new AlterSettings(id, nodeId, asked, validateOnly),
        true,
        SettingsAltered.class,
        SettingsAltered::getChanged);
  }

  private static SettingsReport.Entry entry(SettingDescription setting) {
    return new SettingsReport.Entry(
        setting.getName(),
        SettingScope.valueOf(setting.getScope()),
        setting.getAccepts(),
        setting.getDocumentation(),
        setting.getDefaultValue(),
        setting.getClusterValue(),
        setting.getValues().stream().map(SettingsAdmin::value).toList());
  }

  private static SettingsReport.Value value(SettingOnNodes value) {
    return new SettingsReport.Value(
        value.getNodes(),
        value.getValue(),
        SettingSource.valueOf(value.getSource()),
        value.getOrigin());
  }

  /** Whether topics have {@code automatic.settings}, which needs metadata version 16. */
  public Future<Boolean> marksAutomaticSettings() {
    return requests.isSupported(Features.AUTOMATIC_SETTINGS);
  }
}
