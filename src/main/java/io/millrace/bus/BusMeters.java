package io.millrace.bus;

import io.millrace.model.Metrics;
import java.util.Locale;

/**
 * The metrics of the bus between nodes: response times of other nodes, and messages that failed.
 * Messages within the node are not measured.
 *
 * <p>Threading: any thread.
 */
public final class BusMeters {
  /** The metrics of a single-node cluster, which measure nothing. */
  static final BusMeters NONE = new BusMeters(Metrics.NONE);

  private final Metrics metrics;
  private final Metrics.Timer shards;
  private final Metrics.Timer replicas;
  private final Metrics.Timer controller;
  private final Metrics.Counter noRoom;
  private final Metrics.Counter noRoute;
  private final Metrics.Counter lost;
  private final Metrics.Counter dropped;
  private final Metrics.Counter unreadable;

  BusMeters(Metrics metrics) {
    this.metrics = metrics;
    this.shards = roundTrip(metrics, "shards");
    this.replicas = roundTrip(metrics, "replicas");
    this.controller = roundTrip(metrics, "controller");
    this.noRoom = refused(metrics, "no room");
    this.noRoute = refused(metrics, "no route");
    this.lost =
        metrics.counter(
            "millrace.bus.peer.lost",
            "Messages to other nodes that were accepted and then not written to a connection.");
    this.dropped =
        metrics.counter(
            "millrace.bus.peer.dropped",
            "Replies to other nodes that were dropped because the limit of bytes in flight was"
                + " reached for too long.");
    this.unreadable =
        metrics.counter(
            "millrace.bus.peer.unreadable",
            "Messages of other nodes that could not be decoded and were dropped.");
  }

  private static Metrics.Timer roundTrip(Metrics metrics, String service) {
    return metrics.timer(
        "millrace.bus.peer.round.trip",
        "Latency of requests to other nodes, until the first reply. For appends with acks=all"
            + " this includes replication; for replica fetches it excludes the leader's wait for"
            + " new records.",
        "service",
        service);
  }

  private static Metrics.Counter refused(Metrics metrics, String reason) {
    return metrics.counter(
        "millrace.bus.peer.refused",
        "Messages to other nodes that were rejected, counting each attempt: too many bytes in"
            + " flight to the node, or its address is unknown.",
        "reason",
        reason);
  }

  /**
   * Registers a gauge of the bytes in flight to another node; those of one lane add up.
   *
   * @return the registration, which removes the gauge
   */
  Metrics.Registration show(Admission inFlight, Lane lane) {
    return metrics.gauge(
        "millrace.bus.peer.inflight.bytes",
        "Bytes of messages to other nodes that are not written to a connection yet.",
        inFlight::bytes,
        "lane",
        lane.name().toLowerCase(Locale.ROOT));
  }

  public void onShardAnswer(long nanos) {
    shards.recordNanos(nanos);
  }

  public void onReplicaAnswer(long nanos) {
    replicas.recordNanos(nanos);
  }

  public void onControllerAnswer(long nanos) {
    controller.recordNanos(nanos);
  }

  void onNoRoom() {
    noRoom.add(1);
  }

  void onNoRoute() {
    noRoute.add(1);
  }

  void onLost() {
    lost.add(1);
  }

  void onUnreadable() {
    unreadable.add(1);
  }

  /** Counts a dropped reply to another node. */
  public void onDropped() {
    dropped.add(1);
  }
}
