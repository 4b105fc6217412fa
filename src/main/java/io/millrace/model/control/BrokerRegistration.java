package io.millrace.model.control;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.ProcessIncarnation;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A broker's registration, which it sends to the controller when it starts.
 *
 * @param directoryId identifies the broker's data directory
 * @param supportedVersion the highest metadata version that the broker can read
 * @param unclean whether the machine crashed, so that the broker's logs may lack acknowledged
 *     records
 * @param life the process that registers
 * @param synced the replicas of an unclean broker that had synced all that they confirmed, and so
 *     lack nothing
 */
public record BrokerRegistration(
    NodeId nodeId,
    String directoryId,
    Optional<String> rack,
    List<BrokerEndpoint> endpoints,
    int supportedVersion,
    boolean unclean,
    ProcessIncarnation life,
    Set<PartitionId> synced) {
  public BrokerRegistration {
    endpoints = List.copyOf(endpoints);
    synced = Collections.unmodifiableSet(new LinkedHashSet<>(synced));
  }

  /** A registration without synced replicas, as earlier releases send it. */
  public BrokerRegistration(
      NodeId nodeId,
      String directoryId,
      Optional<String> rack,
      List<BrokerEndpoint> endpoints,
      int supportedVersion,
      boolean unclean,
      ProcessIncarnation life) {
    this(nodeId, directoryId, rack, endpoints, supportedVersion, unclean, life, Set.of());
  }

  /** The same registration for another process. */
  public BrokerRegistration of(ProcessIncarnation process) {
    return new BrokerRegistration(
        nodeId, directoryId, rack, endpoints, supportedVersion, unclean, process, synced);
  }
}
