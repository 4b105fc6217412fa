package io.millrace.server;

import io.millrace.bus.BusLimits;
import io.millrace.bus.LoopBus;
import io.millrace.bus.client.BusHelloClient;
import io.millrace.bus.client.RemoteControllerClient;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.ControllerReply;
import io.millrace.cluster.ClusterNode;
import io.millrace.cluster.JoinDecision;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.NodeIdentity;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client for the requests of a node that is joining a cluster and has no node id yet: it asks
 * other nodes for their identity, and the controller for a node id.
 *
 * <p>Threading: the starting thread, which waits for the replies.
 */
final class JoinClient {
  private static final Logger LOG = LoggerFactory.getLogger(JoinClient.class);
  private static final long ANSWER_MS = 1_500;

  /** The pause of {@link #awaitPeers}, whose rounds measure a wait that protects records. */
  private static final long PAUSE_MS = 500;

  /** The first pauses of a new node, since nodes that start together are soon ready. */
  private static final long SHORT_PAUSE_MS = 50;

  private static final int SHORT_PAUSES = 200;

  private static final long TELL_EVERY_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final int TELL_EVERY = 6;

  private final VertxStep loops;
  private final ClusterNode node;
  private final BusLimits limits;
  private long pauses;

  /** The reason of the last controller that has refused a node id for now. */
  private Optional<String> refusal = Optional.empty();

  JoinClient(VertxStep loops, ClusterNode node, BusLimits limits) {
    this.loops = loops;
    this.node = node;
    this.limits = limits;
  }

  void pause() throws Exception {
    pause(pauses++ < SHORT_PAUSES ? SHORT_PAUSE_MS : PAUSE_MS);
  }

  private void pause(long ms) throws Exception {
    loops.startWait().await(loops.vertx().timer(ms, TimeUnit.MILLISECONDS), "waiting to ask again");
  }

  /** Asks the node with this key for its identity; empty if it does not answer. */
  Optional<NodeIdentity> hello(String key) {
    return answerOf(
        key,
        () -> {
          NodeIdentity identity =
              request(
                  loop -> new BusHelloClient(loop).ask(key, deadline()), "asking a node who it is");
          node.learn(identity);
          node.clusters().onAnswer(identity);
          return identity;
        });
  }

  /** Empty if the request fails. An interrupt is kept, so that the next pause ends the start. */
  static Optional<NodeIdentity> answerOf(String key, Callable<NodeIdentity> request) {
    try {
      return Optional.of(request.call());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (Exception e) {
      LOG.debug("node={} does not say who it is: {}", key, e.getMessage());
    }
    return Optional.empty();
  }

  /** Asks all nodes that have a route for their identity, until their answers are enough. */
  void awaitPeers(Predicate<List<NodeIdentity>> areEnough) throws Exception {
    for (int round = 1;
        !areEnough.test(request(this::askAll, "asking the other nodes who they are"));
        round++) {
      if (round % TELL_EVERY == 0) {
        LOG.info(
            "waiting for the other voters: {}",
            node.twinAdvice().orElse("a majority of them must run"));
      }
      pause(PAUSE_MS);
    }
  }

  /** Asks the discovered members whose cluster is not known yet; on an event loop. */
  void askUnknownMembers() {
    List<String> unknown = node.clusters().unknown();
    if (unknown.isEmpty()) {
      return;
    }
    LoopBus loop = LoopBus.open(loops.vertx(), loops.bus(), TimeSource.SYSTEM, limits);
    BusHelloClient client = new BusHelloClient(loop);
    List<Future<NodeIdentity>> calls = new ArrayList<>();
    for (String directoryId : unknown) {
      calls.add(
          client
              .ask(Addresses.keyOfDirectory(directoryId), deadline())
              .onSuccess(node.clusters()::onAnswer));
    }
    // A member that is silent stays unknown, and is asked again.
    Future.join(calls).onComplete(all -> loop.close());
  }

  /** A node that knows the controller is up to date, so nobody else is waited for then. */
  private Future<List<NodeIdentity>> askAll(LoopBus loop) {
    Promise<List<NodeIdentity>> result = Promise.promise();
    List<NodeIdentity> answers = new ArrayList<>();
    List<Future<NodeIdentity>> calls = new ArrayList<>();
    for (String key : node.routes().directories()) {
      calls.add(
          new BusHelloClient(loop)
              .ask(key, deadline())
              .andThen(
                  (answer, silence) -> {
                    if (silence == null) {
                      answers.add(answer);
                      node.clusters().onAnswer(answer);
                      answer
                          .controller()
                          .ifPresent(known -> result.tryComplete(List.copyOf(answers)));
                    }
                  }));
    }
    Future.join(calls).onComplete(all -> result.tryComplete(List.copyOf(answers)));
    return result.future();
  }

  /**
   * Asks the controller for a node id for this data directory until there is a reply.
   *
   * @param wanted the node id to ask for, -1 for any
   * @throws StreamException if the cluster refuses it for good
   */
  NodeId allocate(JoinDecision.Join join, int wanted) throws Exception {
    NodeIdentity via = join.via();
    ControllerCommand.AllocateNodeId command =
        new ControllerCommand.AllocateNodeId(join.clusterId(), node.self().directoryId(), wanted);
    long toldNanos = TimeSource.SYSTEM.monotonicNanos();
    while (true) {
      for (NodeId candidate : candidates(via, pauses < SHORT_PAUSES)) {
        Optional<NodeId> given = allocated(candidate, command);
        if (given.isPresent()) {
          return given.get();
        }
      }
      if (TimeSource.SYSTEM.monotonicNanos() - toldNanos >= TELL_EVERY_NANOS) {
        toldNanos = TimeSource.SYSTEM.monotonicNanos();
        LOG.info(
            "waiting for the controller of cluster {} to give a node id{}",
            join.clusterId(),
            node.twinAdvice().or(() -> refusal).map(reason -> ": " + reason).orElse(""));
      }
      pause();
      via = hello("d-" + via.directoryId()).orElse(via);
    }
  }

  /**
   * The nodes to ask for a node id.
   *
   * @param isEarly whether a node that knows no voter may have only just created the cluster. It
   *     drops requests until its controller runs, and each of them would cost its whole deadline.
   */
  static Set<NodeId> candidates(NodeIdentity via, boolean isEarly) {
    Set<NodeId> some = new LinkedHashSet<>();
    via.controller().ifPresent(some::add);
    some.addAll(via.voters());
    if (!some.isEmpty() || !isEarly) {
      via.nodeId().ifPresent(some::add);
    }
    return some;
  }

  private Optional<NodeId> allocated(NodeId candidate, ControllerCommand.AllocateNodeId command)
      throws Exception {
    ControllerReply reply;
    try {
      reply =
          request(
              loop -> new RemoteControllerClient(loop).send(candidate, command, deadline()),
              "asking for a node id");
    } catch (StreamException e) {
      LOG.debug("node={} gives no node id: {}", candidate, e.getMessage());
      return Optional.empty();
    }
    if (reply instanceof ControllerReply.Answered answered) {
      return Optional.of(command.resultOf(answered.result()).nodeId());
    }
    ControllerReply.Refused refused = (ControllerReply.Refused) reply;
    boolean mayChange = refused.error() == ErrorCode.NOT_CONTROLLER || refused.error().retriable();
    if (!mayChange) {
      throw new StreamException(refused.error(), refused.reason());
    } else if (refused.error() != ErrorCode.NOT_CONTROLLER) {
      refusal = Optional.of(refused.reason());
    }
    return Optional.empty();
  }

  private static long deadline() {
    return TimeSource.SYSTEM.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(ANSWER_MS);
  }

  private <T> T request(Function<LoopBus, Future<T>> message, String what) throws Exception {
    return loops
        .startWait()
        .await(
            loops.call(
                context -> {
                  LoopBus loop =
                      LoopBus.open(loops.vertx(), loops.bus(), TimeSource.SYSTEM, limits);
                  return message.apply(loop).onComplete(done -> loop.close());
                }),
            what);
  }
}
