package io.millrace.bus.request;

import io.millrace.model.NodeId;
import io.millrace.model.ReplyRoute;

/**
 * All addresses of the event bus. Each has exactly one consumer: {@link
 * io.millrace.bus.TypedBus#consume} refuses a second one. Replies go to the sender's reply address.
 *
 * <p>An address of scope CLUSTER is {@code node.<key>.<service>}. The key is the node's id, or
 * {@code d-<directory id>} while it has no id.
 */
public final class Addresses {
  /** The addresses of a node's gateways. The count is fixed, so senders need not know its loops. */
  public static final int GATEWAY_ADDRESSES = 16;

  private static final String NODE_PREFIX = "node.";

  private Addresses() {}

  /** Requests for the partitions of one shard; consumed by its LogVerticle. */
  public static Address<ShardRequest> shard(int shard) {
    return new Address<>("shard." + shard + ".requests", Scope.LOCAL, ShardRequest.class);
  }

  /** New images for one shard, answered once it has applied them; consumed by its LogVerticle. */
  public static Address<ImageUpdate> shardImages(int shard) {
    return new Address<>("shard." + shard + ".images", Scope.LOCAL, ImageUpdate.class);
  }

  /** Changes of metadata; consumed by the node's MetadataVerticle. */
  public static Address<MetadataRequest> metadata() {
    return new Address<>("metadata.requests", Scope.LOCAL, MetadataRequest.class);
  }

  /** Requests to this node's coordinators of one kind; consumed by their CoordinatorHost. */
  public static Address<CoordinatorRequest> coordinators(CoordinatorKind kind) {
    return new Address<>(kind.service() + ".requests", Scope.LOCAL, CoordinatorRequest.class);
  }

  /** Fetches of followers from the partitions of one shard; consumed by its LogVerticle. */
  public static Address<ReplicaFetchRequest> shardReplicas(int shard) {
    return new Address<>("shard." + shard + ".replicas", Scope.LOCAL, ReplicaFetchRequest.class);
  }

  /**
   * Fetches of followers from the partitions that a node leads; consumed by its
   * ReplicationVerticle.
   */
  public static Address<ReplicaFetchRequest> replicas(NodeId node) {
    return node(keyOf(node), "replicas", ReplicaFetchRequest.class);
  }

  /**
   * Replies and notifications to one event loop; consumed by its {@link io.millrace.bus.LoopBus}.
   */
  public static Address<ReplyBatch> loop(int loop) {
    return new Address<>("loop." + loop + ".mail", Scope.LOCAL, ReplyBatch.class);
  }

  /** Replies of other nodes to one event loop; consumed by its {@link io.millrace.bus.LoopBus}. */
  public static Address<ReplyBatch> nodeLoop(String key, int loop) {
    return node(key, "loop." + loop + ".mail", ReplyBatch.class);
  }

  /** The same for replies that take another connection than that for forwarded records. */
  public static Address<ReplyBatch> nodeLoop(String key, int loop, ReplyRoute route) {
    return node(key, "loop." + loop + route.addressSuffix(), ReplyBatch.class);
  }

  /**
   * Requests of other nodes for the partitions of a node, in any shard; consumed by its first
   * NodeGateway.
   */
  public static Address<ShardRequest> shards(NodeId node) {
    return shards(node, 0);
  }

  /**
   * The same for any of its gateways. Earlier releases have only the first of these addresses.
   *
   * @param number below {@link #GATEWAY_ADDRESSES}
   */
  public static Address<ShardRequest> shards(NodeId node, int number) {
    return node(keyOf(node), number == 0 ? "shards" : "shards." + number, ShardRequest.class);
  }

  /** Requests to another node's coordinators of one kind; consumed by their CoordinatorHost. */
  public static Address<CoordinatorRequest> nodeCoordinators(NodeId node, CoordinatorKind kind) {
    return node(keyOf(node), kind.service(), CoordinatorRequest.class);
  }

  /** Requests for this node's reports on itself; consumed by its NodeReportVerticle. */
  public static Address<NodeReportRequest> reports() {
    return new Address<>("reports.requests", Scope.LOCAL, NodeReportRequest.class);
  }

  /** The same from other nodes; consumed by its NodeReportVerticle. */
  public static Address<NodeReportRequest> nodeReports(NodeId node) {
    return node(keyOf(node), "reports", NodeReportRequest.class);
  }

  /** Requests for backups; consumed by the node's BackupRequestVerticle. */
  public static Address<BackupRequest> backups() {
    return new Address<>("backups.requests", Scope.LOCAL, BackupRequest.class);
  }

  /** The same from other nodes; consumed by its BackupRequestVerticle. */
  public static Address<BackupRequest> nodeBackups(NodeId node) {
    return node(keyOf(node), "backups", BackupRequest.class);
  }

  /** Requests for a node's identity; consumed by its HelloVerticle. */
  public static Address<HelloRequest> hello(String key) {
    return node(key, "hello", HelloRequest.class);
  }

  /** Raft messages to the members of the metadata log on a node; consumed by its MetadataLinks. */
  public static Address<RaftEnvelope> raft(NodeId node) {
    return node(keyOf(node), "raft", RaftEnvelope.class);
  }

  /** Fetches of nodes that follow the metadata log; consumed by the node's MetadataLinks. */
  public static Address<MetadataFetchRequest> metadataFetch(NodeId node) {
    return node(keyOf(node), "metadata.fetch", MetadataFetchRequest.class);
  }

  /** Messages on a detour, to a node or through it; consumed by its Relay. */
  public static Address<RelayEnvelope> relay(NodeId node) {
    return node(keyOf(node), "relay", RelayEnvelope.class);
  }

  /**
   * The probes and receipts of detours, which must not wait behind records; consumed by its Relay.
   */
  public static Address<RelayEnvelope> probes(NodeId node) {
    return node(keyOf(node), "probes", RelayEnvelope.class);
  }

  /** The key of a node with an id. */
  public static String keyOf(NodeId node) {
    return node.toString();
  }

  /** The key of a node without an id. */
  public static String keyOfDirectory(String directoryId) {
    return "d-" + directoryId;
  }

  /** The address of a node's service, for messages between nodes. */
  private static <M> Address<M> node(String key, String service, Class<M> type) {
    return new Address<>(NODE_PREFIX + key + "." + service, Scope.CLUSTER, type);
  }

  /** The node's key in an address of scope CLUSTER; empty for other addresses. */
  public static String nodeKey(String address) {
    int end = address.indexOf('.', NODE_PREFIX.length());
    return address.startsWith(NODE_PREFIX) && end > 0
        ? address.substring(NODE_PREFIX.length(), end)
        : "";
  }

  /**
   * Requests to the controller on a node, refused if the node is not the controller; consumed by
   * its MetadataVerticle.
   */
  public static Address<ControllerRequest> controller(NodeId node) {
    return node(keyOf(node), "controller", ControllerRequest.class);
  }
}
