package io.millrace.verticle.controller;

import io.millrace.bus.BusLimits;
import io.millrace.bus.LatestImage;
import io.millrace.bus.TypedBus;
import io.millrace.metadata.Membership;
import io.millrace.metadata.MetadataLog;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SettingValues;
import io.millrace.model.limit.StateMemory;
import io.vertx.core.Context;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The dependencies of the metadata verticles.
 *
 * @param log the open metadata log; its owner thread is the verticle's context, which is passed to
 *     {@code onOwner} first
 * @param membership this node's cluster id and node id
 * @param latest the holder of the newest image that the shards have applied
 * @param shards the number of log shards on this node
 * @param random the source of topic ids and of the placement of replicas
 * @param onOwner receives the verticle's context before the log is used
 * @param onFailure called once if the metadata log failed permanently, so that the node must stop
 * @param ignoresCase whether the node's disk takes names that differ in case for the same
 */
public record MetadataEnvironment(
    MetadataLog log,
    Membership membership,
    TypedBus bus,
    BusLimits limits,
    LatestImage latest,
    int shards,
    SettingValues settings,
    TimeSource time,
    RandomGenerator random,
    Consumer<Context> onOwner,
    Consumer<Throwable> onFailure,
    StateMemory memory,
    boolean ignoresCase) {}
