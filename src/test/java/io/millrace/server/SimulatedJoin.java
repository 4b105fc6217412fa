package io.millrace.server;

import io.millrace.bus.LoopBus;
import io.millrace.bus.client.BusHelloClient;
import io.millrace.bus.client.RemoteControllerClient;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.ControllerReply;
import io.millrace.cluster.HostPort;
import io.millrace.cluster.JoinDecision;
import io.millrace.metadata.MemberId;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.NodeIdentity;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.BrokerListener;
import io.millrace.model.image.ClusterImage;
import io.millrace.node.ClusterStart;
import io.millrace.testing.SimulatedTime;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The course of {@link JoinStep} with the program's decisions, but without discovery and without
 * blocking: every running node is a seed.
 */
final class SimulatedJoin {
  private static final long ANSWER_MS = 1_500;
  private static final long PAUSE_MS = 500;

  private final OperatorWorld world;
  private final OperatedNode node;
  private final ClusterStart start;
  private final LoopBus calls;
  private final boolean bootstrap;
  private @Nullable ClusterIdentity identity;

  SimulatedJoin(
      OperatorWorld world,
      OperatedNode node,
      ClusterStart start,
      LoopBus calls,
      boolean bootstrap) {
    this.world = world;
    this.node = node;
    this.start = start;
    this.calls = calls;
    this.bootstrap = bootstrap;
  }

  String key() {
    return Addresses.keyOfDirectory(start.directoryId());
  }

  Optional<ClusterIdentity> identity() {
    return Optional.ofNullable(identity);
  }

  /** The answer to another node that asks who this one is. */
  NodeIdentity hello(ClusterImage image) {
    Collection<BrokerImage> brokers = image.brokers().isEmpty() ? start.brokers() : image.brokers();
    return new NodeIdentity(
        start.clusterId(),
        Optional.of(node.id()),
        start.directoryId(),
        image.controller(),
        image.voters(),
        identity().map(mine -> mine.founder().key()).orElse(""),
        brokers.stream()
            .filter(broker -> broker.endpoint(BrokerListener.BUS).isPresent())
            .map(
                broker ->
                    new NodeIdentity.Broker(
                        broker.id(), broker.directoryId(), broker.incarnation(), "node", 7801))
            .toList());
  }

  /** Completes when the node may open the metadata log. */
  Future<ClusterIdentity> join() {
    return askAll().compose(this::decide);
  }

  private Future<ClusterIdentity> decide(Map<HostPort, NodeIdentity> answers) {
    // The lowest seed, which founds a cluster when nobody knows of one, never answers.
    JoinDecision found =
        JoinDecision.decide(
            start.clusterId(),
            bootstrap,
            address(node),
            List.of(new HostPort("absent", 1)),
            answers);
    JoinDecision decision = start.rejoins() ? found.toRejoin() : found;
    if (decision instanceof JoinDecision.Wait) {
      return later(this::join);
    } else if (decision instanceof JoinDecision.Join join) {
      return allocate(join).compose(given -> given ? settle(join) : later(this::join));
    }
    return settle(decision)
        .compose(
            settled ->
                decision instanceof JoinDecision.Resume
                    ? awaitPeers()
                    : Future.succeededFuture(settled));
  }

  private Future<ClusterIdentity> settle(JoinDecision decision) {
    return SimulatedVertx.attempt(
        () ->
            identity =
                ClusterIdentity.settle(
                    decision,
                    start,
                    node.id().value(),
                    (join, wanted) -> new NodeId(wanted),
                    world.random()));
  }

  /** Asks some node for this one's id; completes with whether it was given. */
  private Future<Boolean> allocate(JoinDecision.Join join) {
    return new RemoteControllerClient(calls)
        .send(
            join.via()
                .controller()
                .filter(known -> world.random().nextBoolean())
                .orElseGet(() -> world.pick(world.others(node)).id()),
            new ControllerCommand.AllocateNodeId(
                join.clusterId(), start.directoryId(), node.id().value()),
            deadline())
        .transform(
            reply ->
                reply.result() instanceof ControllerReply.Refused refused
                        && refused.error() != ErrorCode.NOT_CONTROLLER
                        && !refused.error().retriable()
                    ? Future.failedFuture(new StreamException(refused.error(), refused.reason()))
                    : Future.succeededFuture(reply.result() instanceof ControllerReply.Answered));
  }

  private Future<ClusterIdentity> awaitPeers() {
    return askAll()
        .compose(
            answers -> {
              if (!start.mayOpenLog(answers.values())) {
                return later(this::awaitPeers);
              }
              world.history().onOpeningLog(new MemberId(node.id(), start.directoryId()));
              return Future.succeededFuture(identity);
            });
  }

  private Future<Map<HostPort, NodeIdentity>> askAll() {
    Map<HostPort, NodeIdentity> answers = new LinkedHashMap<>();
    List<Future<NodeIdentity>> asked = new ArrayList<>();
    for (OperatedNode other : world.others(node)) {
      other
          .process()
          .flatMap(NodeProcess::joining)
          .ifPresent(
              running ->
                  asked.add(
                      new BusHelloClient(calls)
                          .ask(running.key(), deadline())
                          .andThen(
                              answer -> {
                                if (answer.succeeded()) {
                                  answers.put(address(other), answer.result());
                                }
                              })));
    }
    return Future.join(asked).transform(all -> Future.succeededFuture(answers));
  }

  private Future<ClusterIdentity> later(Supplier<Future<ClusterIdentity>> again) {
    return calls.later(PAUSE_MS).compose(over -> again.get());
  }

  private long deadline() {
    return node.monotonicNanos() + ANSWER_MS * SimulatedTime.MS;
  }

  private static HostPort address(OperatedNode node) {
    return new HostPort("node" + node.id(), 7800);
  }
}
