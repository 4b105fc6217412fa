package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.SettingsAdmin;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.handler.AdminHandler.Call;
import io.millrace.model.NodeId;
import io.millrace.model.config.SettingsReport;
import io.millrace.protocol.stream.message.AlterSettings;
import io.millrace.protocol.stream.message.DescribeSettings;
import io.millrace.protocol.stream.message.SettingDescription;
import io.millrace.protocol.stream.message.SettingOnNodes;
import io.millrace.protocol.stream.message.SettingsAltered;
import io.millrace.protocol.stream.message.SettingsDescribed;
import java.util.Optional;

/** The handlers of requests that describe and change broker settings. */
final class SettingsHandlers {
  private static final int CLUSTER = -1;

  private SettingsHandlers() {}

  static Call<?> describe(SessionLoop loop, DescribeSettings message, ClientAccess access) {
    return new Call<>(
        () -> admin(loop, access).describe(node(message.getNodeId()), message.getNames()),
        report ->
            new SettingsDescribed(
                message.getRequestId(),
                report.settings().stream().map(SettingsHandlers::description).toList(),
                report.missing()));
  }

  static Call<?> alter(SessionLoop loop, AlterSettings message, ClientAccess access) {
    return new Call<>(
        () ->
            admin(loop, access)
                .alter(node(message.getNodeId()), message.getSettings(), message.getValidateOnly()),
        changed -> new SettingsAltered(message.getRequestId(), changed));
  }

  private static SettingsAdmin admin(SessionLoop loop, ClientAccess access) {
    return new SettingsAdmin(loop.admin(), access);
  }

  private static Optional<NodeId> node(int id) {
    return id == CLUSTER ? Optional.empty() : Optional.of(ClusterHandlers.node(id));
  }

  private static SettingDescription description(SettingsReport.Entry entry) {
    return new SettingDescription(
        entry.name(),
        entry.scope().name(),
        entry.accepts(),
        entry.documentation(),
        entry.defaultValue(),
        entry.clusterValue(),
        entry.values().stream()
            .map(
                value ->
                    new SettingOnNodes(
                        value.nodes(), value.text(), value.source().name(), value.origin()))
            .toList());
  }
}
