package io.millrace.endpoint.session.handler;

import io.millrace.bus.report.ClientReport;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.ClusterOutlines;
import io.millrace.endpoint.admin.MaintenanceAdmin;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.handler.AdminHandler.Call;
import io.millrace.model.MovePlan;
import io.millrace.model.MoveProgress;
import io.millrace.model.NodeId;
import io.millrace.model.access.Operation;
import io.millrace.protocol.stream.message.CheckNodeStop;
import io.millrace.protocol.stream.message.ClientsCounted;
import io.millrace.protocol.stream.message.CountClients;
import io.millrace.protocol.stream.message.CountedClients;
import io.millrace.protocol.stream.message.DescribeMetadataVersion;
import io.millrace.protocol.stream.message.DescribeMoves;
import io.millrace.protocol.stream.message.DescribeOutline;
import io.millrace.protocol.stream.message.MetadataVersionDescribed;
import io.millrace.protocol.stream.message.MoveDescription;
import io.millrace.protocol.stream.message.MovesDescribed;
import io.millrace.protocol.stream.message.MovesPlanned;
import io.millrace.protocol.stream.message.NodeStopChecked;
import io.millrace.protocol.stream.message.OutlineDescribed;
import io.millrace.protocol.stream.message.PlanMoves;
import io.millrace.protocol.stream.message.PlannedNode;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/** The handlers of questions about moves, and about stopping a node. */
final class MaintenanceHandlers {
  private MaintenanceHandlers() {}

  static Call<?> describeMoves(SessionLoop loop, DescribeMoves message, ClientAccess access) {
    return new Call<>(
        () -> new MaintenanceAdmin(loop.admin(), access).moves(),
        all ->
            new MovesDescribed(
                message.getRequestId(),
                all.count(),
                all.bytesLeft(),
                all.bytesPerSecond(),
                all.moves().stream().map(MaintenanceHandlers::toMessage).toList()));
  }

  private static MoveDescription toMessage(MoveProgress.Move move) {
    return new MoveDescription(
        move.topic(),
        move.partition(),
        move.adding(),
        move.removing(),
        move.state(),
        move.bytesLeft(),
        move.bytesPerSecond(),
        move.waitsFor());
  }

  static Call<?> planMoves(SessionLoop loop, PlanMoves message, ClientAccess access) {
    return new Call<>(
        () ->
            new MaintenanceAdmin(loop.admin(), access)
                .plan(
                    message.getAction(),
                    Optional.of(message.getNodeId())
                        .filter(id -> id != -1)
                        .map(ClusterHandlers::node)),
        plan ->
            new MovesPlanned(
                message.getRequestId(),
                plan.moves(),
                plan.blocked(),
                plan.nodes().stream().map(MaintenanceHandlers::plannedNode).toList()));
  }

  private static PlannedNode plannedNode(MovePlan.Node node) {
    return new PlannedNode(
        node.nodeId(),
        node.capacityBytes(),
        node.sharesVolume(),
        node.usedBytes(),
        node.usedBytesAfter(),
        node.replicas(),
        node.replicasAfter(),
        node.bytesToCopy(),
        node.missingBytes(),
        node.bytesPerSecond(),
        node.throttleBytesPerSecond());
  }

  static Call<?> checkNodeStop(SessionLoop loop, CheckNodeStop message, ClientAccess access) {
    NodeId node = ClusterHandlers.node(message.getNodeId());
    return new Call<>(
        () ->
            new MaintenanceAdmin(loop.admin(), access)
                .objectionsToStop(node, loop.services().settings()),
        reasons -> new NodeStopChecked(message.getRequestId(), reasons));
  }

  /** Counts the clients of each node, without the one that asks. */
  static void countClients(
      StreamSession session, CountClients message, ByteBuf frame, ClientAccess access) {
    new Call<>(
            () -> new MaintenanceAdmin(session.loop().admin(), access).clients(),
            all ->
                new ClientsCounted(
                    message.getRequestId(),
                    all.byNode().entrySet().stream()
                        .map(each -> counted(session, each.getKey().value(), each.getValue()))
                        .toList()))
        .answer(Request.begin(session, message, frame.readableBytes()));
  }

  private static CountedClients counted(StreamSession asking, int node, ClientReport all) {
    ClientReport others =
        node == asking.loop().services().nodeId().getAsInt()
            ? all.minus(asking.routing.count())
            : all;
    return new CountedClients(node, others.connected(), Math.max(0, others.following()));
  }

  static Call<?> outline(SessionLoop loop, DescribeOutline message, ClientAccess access) {
    return new Call<>(
        () ->
            Future.succeededFuture(ClusterOutlines.outline(loop.admin().clients().image(), access)),
        all ->
            new OutlineDescribed(
                message.getRequestId(),
                all.nodes(),
                all.hasRegistry(),
                all.isPartial(),
                List.copyOf(all.automaticFactors()),
                List.copyOf(all.hiddenSettings())));
  }

  static Call<?> metadataVersion(
      SessionLoop loop, DescribeMetadataVersion message, ClientAccess access) {
    access.require(Operation.DESCRIBE);
    return new Call<>(
        () -> Future.succeededFuture(loop.image().metadataVersion()),
        version -> new MetadataVersionDescribed(message.getRequestId(), version));
  }
}
