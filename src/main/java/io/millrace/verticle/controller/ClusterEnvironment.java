package io.millrace.verticle.controller;

import io.millrace.metadata.RegistrationRecord;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.image.BrokerEndpoint;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The dependencies of {@link ClusterMetadataVerticle}, in addition to {@link MetadataEnvironment}.
 *
 * @param registration this node's registration as a broker
 * @param record the durable record of its registrations
 * @param founds whether this node creates the cluster: the metadata log is new and has no other
 *     member
 * @param busOfDirectory the address at which a data directory is discovered, by its id
 * @param probe tests whether a connection to the address is refused; fails or returns false for any
 *     other outcome
 * @param hints receives the listener to call, on any thread, for every sign that a node may be gone
 * @param metrics registry of the cluster metrics
 * @param positions reads the log positions of partitions on this node; partitions that it does not
 *     have are left out
 */
public record ClusterEnvironment(
    BrokerRegistration registration,
    RegistrationRecord record,
    boolean founds,
    Function<String, Optional<BrokerEndpoint>> busOfDirectory,
    Function<BrokerEndpoint, Future<Boolean>> probe,
    Consumer<Consumer<NodeId>> hints,
    Metrics metrics,
    Function<List<PartitionId>, Future<Map<PartitionId, ReplicaPosition>>> positions) {}
