package io.millrace.model.control;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.ProcessIncarnation;
import java.util.List;
import java.util.Optional;

/**
 * A broker's registration, which it sends to the controller when it starts.
 *
 * @param directoryId identifies the broker's data directory
 * @param supportedVersion the highest metadata version that the broker can read
 * @param unclean whether the machine crashed, so that the broker's logs may lack acknowledged
 *     records
 * @param life the process that registers
 */
public record BrokerRegistration(
    NodeId nodeId,
    String directoryId,
    Optional<String> rack,
    List<BrokerEndpoint> endpoints,
    int supportedVersion,
    boolean unclean,
    ProcessIncarnation life) {
  public BrokerRegistration {
    endpoints = List.copyOf(endpoints);
  }

  /** The same registration for another process. */
  public BrokerRegistration of(ProcessIncarnation process) {
    return new BrokerRegistration(
        nodeId, directoryId, rack, endpoints, supportedVersion, unclean, process);
  }
}
