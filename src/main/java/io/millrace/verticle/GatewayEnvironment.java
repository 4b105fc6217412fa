package io.millrace.verticle;

import io.millrace.bus.Admission;
import io.millrace.bus.BusLimits;
import io.millrace.bus.LatestImage;
import io.millrace.bus.TypedBus;
import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.memory.MemoryPlan;
import java.util.List;
import java.util.function.Consumer;

/**
 * The dependencies of {@link NodeGateway}.
 *
 * @param admissions the admission limits of the log shards, shared by all senders
 * @param latest the newest image on this node
 * @param onImage receives that image and every newer one
 */
public record GatewayEnvironment(
    MemoryPlan memory,
    NodeId self,
    TypedBus bus,
    BusLimits limits,
    List<Admission> admissions,
    LatestImage latest,
    Consumer<ClusterImage> onImage,
    TimeSource time) {}
