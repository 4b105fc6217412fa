package io.millrace.metadata;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.image.BrokerImage;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The identity of a node: its cluster id and node id. The metadata log records it first, the data
 * directory second: a directory without an identity beside a log that has one means that the first
 * start was interrupted between the two.
 *
 * @param clusterId 22 characters of URL-safe base64
 */
public record Membership(String clusterId, NodeId nodeId) {

  /**
   * Determines the identity of a node that has a metadata log of its own.
   *
   * @param inDirectory the identity in the data directory, empty if there is none yet
   * @param configuredNodeId {@code node.id}, -1 to choose
   * @param recovered the state of the metadata log
   * @param random generates the id of a new cluster; must be secure
   * @throws StreamException CLUSTER_ID_MISMATCH, STORAGE_ERROR or INVALID_CONFIG if these
   *     contradict each other
   */
  public static Membership decide(
      Optional<Membership> inDirectory,
      int configuredNodeId,
      MetadataState recovered,
      RandomGenerator random) {
    String clusterId = clusterId(inDirectory, recovered, random);
    return new Membership(clusterId, nodeId(inDirectory, configuredNodeId, recovered));
  }

  private static String clusterId(
      Optional<Membership> inDirectory, MetadataState recovered, RandomGenerator random) {
    if (inDirectory.isEmpty()) {
      return recovered.isInitialized() ? recovered.cluster().clusterId() : newClusterId(random);
    }
    String known = inDirectory.get().clusterId();
    if (!recovered.isInitialized()) {
      throw new StreamException(
          ErrorCode.STORAGE_ERROR,
          "the data directory belongs to cluster "
              + known
              + ", but its metadata log is empty, so the log was lost or removed; put the"
              + " directory 'metadata' back, or save the records with 'millrace log export'");
    }
    if (!recovered.cluster().clusterId().equals(known)) {
      throw new StreamException(
          ErrorCode.CLUSTER_ID_MISMATCH,
          String.format(
              "the data directory belongs to cluster %s, but its metadata log to cluster %s; one of"
                  + " the two was copied from another cluster, restore the right one",
              known, recovered.cluster().clusterId()));
    }
    return known;
  }

  private static NodeId nodeId(
      Optional<Membership> inDirectory, int configuredNodeId, MetadataState recovered) {
    Optional<NodeId> known =
        inDirectory
            .map(Membership::nodeId)
            .or(() -> recovered.cluster().brokers().stream().findFirst().map(BrokerImage::id));
    if (known.isEmpty()) {
      return new NodeId(Math.max(configuredNodeId, 0));
    }
    if (configuredNodeId >= 0 && configuredNodeId != known.get().value()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          String.format(
              "node.id is %s, but the data directory was written by node %s; remove node.id from"
                  + " the configuration, or correct data.dir",
              configuredNodeId, known.get()));
    }
    return known.get();
  }

  /** Generates the id of a new cluster. */
  public static String newClusterId(RandomGenerator random) {
    String id;
    do {
      id = new TopicId(random.nextLong(), random.nextLong()).toString();
    } while (id.startsWith("-"));
    return id;
  }
}
