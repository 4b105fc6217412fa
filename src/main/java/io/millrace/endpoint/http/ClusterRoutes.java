package io.millrace.endpoint.http;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.NodeReportClient.NodeReports;
import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.NodeState;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.session.SessionServices;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.config.ClusterSettings;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ReplicationSummary;
import io.millrace.model.image.ReplicationSummary.NodeShare;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** Routes that show the cluster as this node knows it and change it: {@code /v1/cluster}. */
final class ClusterRoutes implements HttpRoutes {
  private static final List<String> SIZES =
      List.of("startedMs", "diskBytes", "usedBytes", "recordsBytes");
  private static final List<String> RATES =
      List.of(
          "cpu",
          "recordsInPerSecond",
          "bytesInPerSecond",
          "recordsOutPerSecond",
          "bytesOutPerSecond");

  private final SessionServices services;
  private final MetadataClient metadata;
  private final NodeState state;

  ClusterRoutes(SessionServices services, NodeState state) {
    this.services = services;
    this.metadata = services.metadata();
    this.state = state;
  }

  @Override
  public void mount(Resources resources) {
    resources
        .at("/v1/cluster")
        .on(HttpMethod.GET, Needs.to(DESCRIBE, CLUSTER), this::describe)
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

  private void rebalance(RoutingContext context, ClientAccess access) {
    access
        .controller()
        .execute(new ControllerCommand.Rebalance())
        .onSuccess(
            answer ->
                JsonReply.send(
                    context,
                    200,
                    new JsonObject().put("moves", ((ControllerResult.Done) answer).count())))
        .onFailure(context::fail);
  }

  /** Drains or forgets a broker; any request but a POST only tells what that would do. */
  private void remove(RoutingContext context, ClientAccess access, boolean forget) {
    NodeId node = node(context);
    boolean dryRun = !context.request().method().equals(HttpMethod.POST);
    access
        .controller()
        .removeNode(node, forget, dryRun)
        .onSuccess(
            report ->
                JsonReply.send(
                    context,
                    200,
                    new JsonObject()
                        .put("nodeId", node.value())
                        .put(
                            forget ? "forgotten" : "draining",
                            !dryRun
                                || metadata
                                    .image()
                                    .broker(node)
                                    .filter(broker -> !forget && broker.draining())
                                    .isPresent())
                        .put("replicas", report.replicas())
                        .put("voters", report.voters())
                        .put("reducedTopics", new JsonArray(report.reducedTopics()))
                        .put("warnings", new JsonArray(report.warnings()))))
        .onFailure(context::fail);
  }

  private void cancelDrain(RoutingContext context, ClientAccess access) {
    NodeId node = node(context);
    access
        .controller()
        .execute(new ControllerCommand.DrainBroker(node, false))
        .onSuccess(
            done ->
                JsonReply.send(
                    context,
                    200,
                    new JsonObject()
                        .put("nodeId", node.value())
                        .put("draining", false)
                        .put(
                            "replicas",
                            ReplicationSummary.of(metadata.image()).of(node).replicas())))
        .onFailure(context::fail);
  }

  /** The broker named in the path. */
  private static NodeId node(RoutingContext context) {
    String number = context.pathParam("node");
    try {
      return new NodeId(Integer.parseInt(number));
    } catch (NumberFormatException | StreamException e) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "'" + number + "' is not a broker id", e);
    }
  }

  private void describe(RoutingContext context, ClientAccess access) {
    access.require(DESCRIBE);
    services
        .reports()
        .ask("load", "")
        .onSuccess(loads -> JsonReply.send(context, 200, description(access, loads)))
        .onFailure(context::fail);
  }

  private JsonObject description(ClientAccess access, NodeReports loads) {
    ClusterImage image = metadata.image();
    ReplicationSummary summary = ReplicationSummary.of(image, metadata.unserved());
    long lapsedMs = services.lease().lapsedMs();
    JsonArray brokers = new JsonArray();
    for (BrokerImage broker : image.brokers()) {
      JsonObject described = broker(broker, summary.of(broker.id()));
      JsonObject load = loads.byNode().get(broker.id());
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
        .put("leaseLapsedMs", JsonReply.number(lapsedMs))
        .put("controller", lapsedMs > 0 ? -1 : image.controller().map(NodeId::value).orElse(-1))
        .put("voters", ids(image.voters()))
        .put("learners", ids(image.learners()))
        .put("brokers", brokers)
        .put("missing", ids(loads.missing()))
        .put("topicCount", access.topics(DESCRIBE).size())
        .put("partitionCount", image.partitionCount())
        .put("offlinePartitionCount", summary.offline())
        .put("underReplicatedPartitionCount", summary.underReplicated());
  }

  /** What all nodes support, and the console has a section for. */
  private static JsonArray features(ClusterImage image) {
    JsonArray features = new JsonArray();
    if (image.hasTransactions()) {
      features.add("transactions");
    }
    if (image.hasAccessControl()) {
      features.add("schemas").add("users");
    }
    return features;
  }

  private static JsonObject broker(BrokerImage broker, NodeShare share) {
    JsonObject endpoints = new JsonObject();
    broker
        .endpoints()
        .forEach(
            each -> endpoints.put(each.listener().name().toLowerCase(Locale.ROOT), each.address()));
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

  private static JsonObject withLoad(JsonObject broker, JsonObject load) {
    SIZES.forEach(name -> broker.put(name, JsonReply.number(load.getLong(name, 0L))));
    RATES.forEach(name -> broker.put(name, load.getDouble(name, 0.0)));
    return broker;
  }

  private static JsonArray ids(Collection<NodeId> nodes) {
    return new JsonArray(nodes.stream().map(NodeId::value).sorted().toList());
  }
}
