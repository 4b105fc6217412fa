package io.millrace.model.config;

import java.util.List;

/** The settings of discovery and messages between the nodes of a cluster. */
public final class ClusterSettings {
  public static final Setting<String> CLUSTER_NAME =
      Setting.text("cluster.name", "")
          .doc("Display name of the cluster in the console. Use the same value on all nodes.");
  public static final Setting<List<String>> CLUSTER_SEEDS =
      Setting.list("cluster.seeds", List.of())
          .doc(
              "Discovery addresses (host:port) of some or all nodes, which may include this one;"
                  + " empty for a single-node cluster.");
  public static final Setting<Boolean> CLUSTER_BOOTSTRAP =
      Setting.bool("cluster.bootstrap", false)
          .doc(
              "Whether this node creates a new cluster, without waiting for seeds that are down, if its data directory is empty.");

  public static final Setting<Integer> CLUSTER_FOUND_WAIT_MS =
      Setting.integer("cluster.found.wait.ms", 15_000, 0, 3_600_000)
          .doc(
              "How long an empty node waits to be discovered by a running cluster before it"
                  + " creates one, if no other seed knows of a cluster.");
  public static final Setting<String> CLUSTER_HOST =
      Setting.text("cluster.host", "127.0.0.1")
          .doc(
              "Address at which other nodes reach this one; both cluster ports listen only there.");
  public static final Setting<Integer> CLUSTER_PORT =
      Setting.integer("cluster.port", 7_800, 0, 65_535)
          .doc("Port for discovery by other nodes; 0 for any free port.");
  public static final Setting<Integer> CLUSTER_BUS_PORT =
      Setting.integer("cluster.bus.port", 7_801, 0, 65_535)
          .doc("Port for messages from other nodes; 0 for any free port.");
  public static final Setting<Boolean> CLUSTER_PRIVATE_NETWORK =
      Setting.bool("cluster.private.network", false)
          .doc(
              "Confirms that only this cluster's nodes can reach cluster.host. Required beyond"
                  + " loopback: discovery has no TLS and no authentication.");
  public static final Setting<String> CLUSTER_TLS_CERTIFICATE =
      Setting.text("cluster.tls.certificate", "")
          .doc(
              "PEM file with this node's certificate; its common name is node.id. With key and"
                  + " ca it enables mutual TLS (mTLS) between nodes.");
  public static final Setting<String> CLUSTER_TLS_KEY =
      Setting.text("cluster.tls.key", "")
          .doc("PEM file with the private key of cluster.tls.certificate.");
  public static final Setting<String> CLUSTER_TLS_CA =
      Setting.text("cluster.tls.ca", "")
          .doc(
              "PEM file with the certificate authority that signs the certificates of this"
                  + " cluster's nodes, and no others.");
  public static final Setting<Long> BUS_PEER_INFLIGHT_BYTES =
      Setting.longInteger("bus.peer.inflight.bytes", 1_048_576, 65_536, Long.MAX_VALUE)
          .doc(
              "Maximum size of the send queue to each other node; further messages are rejected"
                  + " and retried.");
  public static final Setting<Integer> CLUSTER_FRAME_MAX_BYTES =
      Setting.integer("cluster.frame.max.bytes", 134_217_728, 1_048_576, Integer.MAX_VALUE)
          .doc("Maximum size of a message from another node; a larger one closes the connection.");

  static final List<Setting<?>> ALL = Setting.constantsOf(ClusterSettings.class);

  private ClusterSettings() {}
}
