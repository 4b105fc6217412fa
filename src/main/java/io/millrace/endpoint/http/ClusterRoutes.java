package io.millrace.endpoint.http;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.bus.report.ClientReport;
import io.millrace.bus.report.LoadReport;
import io.millrace.bus.report.MemoryUse;
import io.millrace.bus.report.Reports;
import io.millrace.bus.report.StoreReport;
import io.millrace.bus.report.Traffic;
import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.NodeState;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.admin.AdminServices;
import io.millrace.endpoint.admin.ClusterAdmin;
import io.millrace.endpoint.admin.MaintenanceAdmin;
import io.millrace.endpoint.session.SessionServices;
import io.millrace.model.ErrorCode;
import io.millrace.model.MovePlan;
import io.millrace.model.MoveProgress;
import io.millrace.model.NodeId;
import io.millrace.model.PlannedTraffic;
import io.millrace.model.StreamException;
import io.millrace.model.config.ClusterSettings;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ReplicationSummary;
import io.millrace.model.image.ReplicationSummary.NodeShare;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Routes that show the cluster as this node knows it and change it: {@code /v1/cluster}. */
final class ClusterRoutes implements HttpRoutes {
  private final SessionServices services;
  private final AdminServices admin;
  private final NodeState state;

  ClusterRoutes(SessionServices services, AdminServices admin, NodeState state) {
    this.services = services;
    this.admin = admin;
    this.state = state;
  }

  @Override
  public void mount(Resources resources) {
    resources
        .at("/v1/cluster")
        .on(HttpMethod.GET, Needs.to(DESCRIBE, CLUSTER), this::describe)
        .end();
    resources.at("/v1/cluster/moves").on(HttpMethod.GET, MaintenanceAdmin.NEEDS, this::moves).end();
    resources
        .at("/v1/cluster/plan")
        .on(HttpMethod.GET, MaintenanceAdmin.TO_PLAN, this::plan)
        .taking("action", "node")
        .end();
    resources
        .at("/v1/cluster/brokers/:node/can-stop")
        .on(HttpMethod.GET, MaintenanceAdmin.NEEDS, this::canStop)
        .end();
    resources
        .at("/v1/cluster/rebalance")
        .on(HttpMethod.POST, Needs.to(ALTER, CLUSTER), this::rebalance)
        .end();
    resources
        .at("/v1/cluster/brokers/:node/drain")
        .on(
            HttpMethod.GET,
            Needs.to(ALTER, CLUSTER),
            (context, access) -> remove(context, access, false))
        .on(
            HttpMethod.POST,
            Needs.to(ALTER, CLUSTER),
            (context, access) -> remove(context, access, false))
        .on(HttpMethod.DELETE, Needs.to(ALTER, CLUSTER), this::cancelDrain)
        .end();
    resources
        .at("/v1/cluster/brokers/:node/forget")
        .on(
            HttpMethod.GET,
            Needs.to(ALTER, CLUSTER),
            (context, access) -> remove(context, access, true))
        .on(
            HttpMethod.POST,
            Needs.to(ALTER, CLUSTER),
            (context, access) -> remove(context, access, true))
        .end();
  }

  private void moves(RoutingContext context, ClientAccess access) {
    JsonReply.answer(
        context,
        new MaintenanceAdmin(admin, access)
            .moves()
            .map(
                all ->
                    new JsonObject()
                        .put("count", all.count())
                        .put("bytesLeft", JsonReply.number(all.bytesLeft()))
                        .put("bytesPerSecond", all.bytesPerSecond())
                        .put(
                            "moves",
                            new JsonArray(
                                all.moves().stream().map(ClusterRoutes::move).toList()))));
  }

  private static JsonObject move(MoveProgress.Move move) {
    return new JsonObject()
        .put("topic", move.topic())
        .put("partition", move.partition())
        .put("adding", new JsonArray(move.adding()))
        .put("removing", new JsonArray(move.removing()))
        .put("state", move.state())
        .put("bytesLeft", JsonReply.number(move.bytesLeft()))
        .put("bytesPerSecond", move.bytesPerSecond())
        .put("waitsFor", move.waitsFor());
  }

  private void plan(RoutingContext context, ClientAccess access) {
    Optional<NodeId> node =
        Optional.ofNullable(context.request().getParam("node")).map(ClusterRoutes::parseNode);
    String action = context.request().getParam("action", "current");
    MaintenanceAdmin maintenance = new MaintenanceAdmin(admin, access);
    Future<MovePlan> plan = maintenance.plan(action, node);
    Future<List<PlannedTraffic>> traffic = maintenance.planTraffic(action, node);
    JsonReply.answer(
        context,
        Future.all(plan, traffic)
            .map(
                both ->
                    new JsonObject(plan.result().fields(JsonReply::number))
                        .put(
                            "traffic",
                            new JsonArray(
                                traffic.result().stream().map(ClusterRoutes::toJson).toList()))));
  }

  private static JsonObject toJson(PlannedTraffic node) {
    return new JsonObject()
        .put("nodeId", node.nodeId())
        .put("bytesPerSecond", JsonReply.number(node.bytesPerSecond()))
        .put("bytesPerSecondAfter", JsonReply.number(node.bytesPerSecondAfter()));
  }

  private void canStop(RoutingContext context, ClientAccess access) {
    NodeId node = node(context);
    JsonReply.answer(
        context,
        new MaintenanceAdmin(admin, access)
            .objectionsToStop(node, services.settings())
            .map(
                reasons ->
                    new JsonObject()
                        .put("nodeId", node.value())
                        .put("canStop", reasons.isEmpty())
                        .put("reasons", new JsonArray(reasons))));
  }

  private void rebalance(RoutingContext context, ClientAccess access) {
    JsonReply.answer(
        context,
        new ClusterAdmin(admin, access)
            .rebalance()
            .map(moves -> new JsonObject().put("moves", moves)));
  }

  /** Drains or forgets a broker; any request but a POST only tells what that would do. */
  private void remove(RoutingContext context, ClientAccess access, boolean forget) {
    NodeId node = node(context);
    boolean dryRun = !context.request().method().equals(HttpMethod.POST);
    JsonReply.answer(
        context,
        new ClusterAdmin(admin, access)
            .remove(node, forget, dryRun)
            .map(
                report ->
                    new JsonObject()
                        .put("nodeId", node.value())
                        .put(
                            forget ? "forgotten" : "draining",
                            !dryRun || (!forget && isDraining(node)))
                        .put("replicas", report.replicas())
                        .put("voters", report.voters())
                        .put("reducedTopics", new JsonArray(report.reducedTopics()))
                        .put("warnings", new JsonArray(report.warnings()))));
  }

  private boolean isDraining(NodeId node) {
    return services.clients().image().broker(node).filter(BrokerImage::draining).isPresent();
  }

  private void cancelDrain(RoutingContext context, ClientAccess access) {
    NodeId node = node(context);
    JsonReply.answer(
        context,
        new ClusterAdmin(admin, access)
            .setDraining(node, false)
            .map(
                replicas ->
                    new JsonObject()
                        .put("nodeId", node.value())
                        .put("draining", false)
                        .put("replicas", replicas)));
  }

  /** The broker named in the path. */
  static NodeId node(RoutingContext context) {
    return parseNode(context.pathParam("node"));
  }

  private static NodeId parseNode(String number) {
    try {
      return new NodeId(Integer.parseInt(number));
    } catch (NumberFormatException | StreamException e) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "'" + number + "' is not a broker id", e);
    }
  }

  private void describe(RoutingContext context, ClientAccess access) {
    ClusterAdmin cluster = new ClusterAdmin(admin, access);
    Future<Reports<LoadReport>> loads = cluster.loads();
    Future<Map<NodeId, StoreReport>> stores = cluster.stores();
    Future<Reports<ClientReport>> clients = new MaintenanceAdmin(admin, access).clients();
    JsonReply.answer(
        context,
        Future.all(loads, stores, clients)
            .map(
                all ->
                    description(
                        cluster.status(), loads.result(), stores.result(), clients.result())));
  }

  private JsonObject description(
      ClusterAdmin.Status status,
      Reports<LoadReport> loads,
      Map<NodeId, StoreReport> stores,
      Reports<ClientReport> clients) {
    ClusterImage image = status.image();
    ReplicationSummary summary = status.replication();
    JsonArray brokers = new JsonArray();
    for (BrokerImage broker : image.brokers()) {
      JsonObject described = broker(broker, summary.of(broker.id()));
      LoadReport load = loads.byNode().get(broker.id());
      StoreReport store = stores.get(broker.id());
      if (store != null) {
        JsonObject remote = new JsonObject();
        store.figures().forEach((name, value) -> remote.put(name, JsonReply.number(value)));
        described.put("remote", remote);
      }
      ClientReport count = clients.byNode().get(broker.id());
      if (count != null) {
        described.put("clients", count.connected()).put("followingClients", count.following());
      }
      brokers.add(load == null ? described : withLoad(described, load));
    }
    return new JsonObject()
        .put("clusterId", image.clusterId())
        .put("name", services.settings().get(ClusterSettings.CLUSTER_NAME))
        .put("nodeId", services.nodeId().getAsInt())
        .put("state", state.toString())
        .put("serverVersion", services.serverVersion())
        .put("metadataVersion", JsonReply.number(image.version()))
        .put("features", features(image))
        .put("leaseLapsedMs", JsonReply.number(status.leaseLapsedMs()))
        .put("controller", status.controller())
        .put("voters", ids(image.voters()))
        .put("learners", ids(image.learners()))
        .put("brokers", brokers)
        .put("missing", ids(loads.missing()))
        .put("topicCount", status.topicCount())
        .put("partitionCount", image.partitionCount())
        .put("offlinePartitionCount", summary.offline())
        .put("underReplicatedPartitionCount", summary.underReplicated());
  }

  /** The sections of the console that this cluster has. */
  private static JsonArray features(ClusterImage image) {
    JsonArray features = JsonArray.of("transactions", "schemas", "users", "config", "links");
    if (image.brokers().size() > 1) {
      features.add("plans");
    }
    return features;
  }

  private JsonObject broker(BrokerImage broker, NodeShare share) {
    JsonObject endpoints = new JsonObject();
    services.addressesOf(broker).forEach(endpoints::put);
    return new JsonObject()
        .put("nodeId", broker.id().value())
        .put("incarnation", JsonReply.number(broker.incarnation()))
        .put("fenced", broker.fenced())
        .put("draining", broker.draining())
        .put("rack", broker.rack().orElse(""))
        .put("endpoints", endpoints)
        .put("leads", share.leads())
        .put("replicas", share.replicas())
        .put("outOfSync", share.outOfSync());
  }

  private static JsonObject toJson(MemoryUse memory) {
    JsonArray budgets = new JsonArray();
    for (MemoryUse.Part part : memory.budgets()) {
      budgets.add(
          new JsonObject()
              .put("name", part.name())
              .put("kind", part.kind())
              .put("usedBytes", JsonReply.number(part.usedBytes()))
              .put("limitBytes", JsonReply.number(part.limitBytes())));
    }
    return new JsonObject()
        .put("heapBytes", JsonReply.number(memory.heapBytes()))
        .put("budgets", budgets);
  }

  private static JsonObject withLoad(JsonObject broker, LoadReport load) {
    if (!load.memory().budgets().isEmpty()) {
      broker.put("memory", toJson(load.memory()));
    }
    Traffic traffic = load.traffic();
    return broker
        .put("startedMs", JsonReply.number(load.startedMs()))
        .put("diskBytes", JsonReply.number(load.diskBytes()))
        .put("usedBytes", JsonReply.number(load.usedBytes()))
        .put("recordsBytes", JsonReply.number(traffic.sizeBytes()))
        .put("cpu", load.cpu())
        .put("recordsInPerSecond", traffic.recordsInPerSecond())
        .put("bytesInPerSecond", traffic.bytesInPerSecond())
        .put("recordsOutPerSecond", traffic.recordsOutPerSecond())
        .put("bytesOutPerSecond", traffic.bytesOutPerSecond());
  }

  private static JsonArray ids(Collection<NodeId> nodes) {
    return new JsonArray(nodes.stream().map(NodeId::value).sorted().toList());
  }
}
