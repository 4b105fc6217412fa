package io.millrace.server;

import io.millrace.cluster.JoinDecision;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.Membership;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.config.ServerSettings;
import io.millrace.node.ClusterStart;
import java.util.random.RandomGenerator;

/**
 * The identity of a node in its cluster. It is written into the data directory before any other
 * node learns of it, and never changes.
 *
 * @param self the id of this node's replica of the metadata log, whether it is a member of the log
 *     or not
 * @param founder the member that the log began with
 */
record ClusterIdentity(Membership membership, MemberId self, MemberId founder) {
  /** Allocates the node id of a data directory. */
  @FunctionalInterface
  interface NodeIds {
    /**
     * Asks until the cluster answers.
     *
     * @param wanted the id to ask for, -1 for any
     * @throws StreamException if it refuses for good
     */
    NodeId allocate(JoinDecision.Join join, int wanted) throws Exception;
  }

  /** Whether the metadata log began with this node. */
  boolean isFounder() {
    return founder.equals(self);
  }

  /**
   * Returns the identity that follows from the join decision; a new one is first written into the
   * data directory.
   *
   * @param configured {@code node.id}, -1 if it is not set
   * @throws StreamException INVALID_CONFIG if node.id is not that of the data directory
   */
  static ClusterIdentity settle(
      JoinDecision decision,
      ClusterStart start,
      int configured,
      NodeIds ids,
      RandomGenerator random)
      throws Exception {
    int wanted = start.nodeId().map(NodeId::value).orElse(configured);
    if (configured >= 0 && configured != wanted) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          String.format(
              "%s is %s, but the data directory was written by node %s; leave it out, or name the"
                  + " right data directory",
              ServerSettings.NODE_ID, configured, wanted));
    }
    if (decision instanceof JoinDecision.Join join) {
      start.joined(join.clusterId(), ids.allocate(join, wanted), founderOf(join));
    } else if (decision instanceof JoinDecision.Found) {
      NodeId first = new NodeId(Math.max(wanted, 0));
      start.joined(
          Membership.newClusterId(random), first, new MemberId(first, start.directoryId()));
    }
    NodeId node = start.nodeId().orElseThrow();
    return new ClusterIdentity(
        new Membership(start.clusterId().orElseThrow(), node),
        new MemberId(node, start.directoryId()),
        start.founder());
  }

  private static MemberId founderOf(JoinDecision.Join join) {
    return MemberId.parse(join.via().founder())
        .orElseThrow(
            () ->
                new StreamException(
                    ErrorCode.INVALID_CONFIG,
                    String.format(
                        "the node that was asked does not say who created cluster %s ('%s'); run"
                            + " the same release on all nodes",
                        join.clusterId(), join.via().founder())));
  }
}
