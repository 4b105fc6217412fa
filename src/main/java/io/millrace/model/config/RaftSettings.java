package io.millrace.model.config;

import java.util.List;

/** The settings of a cluster's metadata log. */
public final class RaftSettings {
  /** The largest entry of the log. */
  public static final int MAX_ENTRY_BYTES = 512 * 1024;

  public static final Setting<Integer> HEARTBEAT_INTERVAL_MS =
      Setting.integer("metadata.raft.heartbeat.interval.ms", 1_000, 1_000, 60_000)
          .doc("Interval of the controller's heartbeats to the voters; in whole seconds.");
  public static final Setting<Integer> LEADER_TIMEOUT_MS =
      Setting.integer("metadata.raft.leader.timeout.ms", 2_000, 1_000, 600_000)
          .doc(
              "Time without a heartbeat of the controller after which voters elect a new one; in"
                  + " whole seconds.");
  public static final Setting<Integer> ELECTION_TIMEOUT_MS =
      Setting.integer("metadata.raft.election.timeout.ms", 500, 100, 60_000)
          .doc("How long a candidate waits for votes before it starts another election.");
  public static final Setting<Integer> SNAPSHOT_ENTRIES =
      Setting.integer("metadata.raft.snapshot.entries", 2_000, 10, 100_000)
          .doc(
              "Number of committed entries of the metadata log after which a snapshot replaces"
                  + " them.");
  public static final Setting<Integer> LEARNER_TIMEOUT_MS =
      Setting.integer("metadata.raft.learner.timeout.ms", 30_000, 1_000, 3_600_000)
          .doc("How long a new voter may take to catch up before its promotion is abandoned.");
  public static final Setting<Integer> INBOUND_BYTES =
      Setting.integer(
              "metadata.raft.inbound.bytes", 8 * 1024 * 1024, 1024 * 1024, 1024 * 1024 * 1024)
          .doc(
              "Maximum size of messages from other voters waiting to be processed; more are"
                  + " dropped, and sent again.");

  public static final Setting<Integer> BATCH_BYTES =
      Setting.integer("metadata.raft.batch.bytes", MAX_ENTRY_BYTES, 1, MAX_ENTRY_BYTES)
          .doc(
              "Size above which the controller commits a change of many partitions in parts; a part has at least one partition.");
  public static final Setting<Integer> VOTER_WAIT_MS =
      Setting.integer("metadata.raft.voter.wait.ms", 5_000, 0, Integer.MAX_VALUE)
          .doc(
              "How long a voter waits at startup for voters that are down, before it takes part"
                  + " in a controller election.");

  public static final Setting<Boolean> TRUST_COPY =
      Setting.bool("metadata.raft.trust.copy", false)
          .doc(
              "Whether a node with a copied data directory continues without unreachable voters"
                  + " or its object store; data only they have is lost.");

  static final List<Setting<?>> ALL = Setting.constantsOf(RaftSettings.class);

  private RaftSettings() {}
}
