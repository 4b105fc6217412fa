package io.millrace.endpoint.session;

import io.millrace.bus.report.ClientReport;
import io.millrace.bus.report.Reports;
import io.millrace.model.NodeId;
import io.millrace.model.config.ControllerSettings;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.BrokerListener;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The spreading of this node's clients over the cluster. In each round it compares the counts of
 * all nodes, for TCP and HTTP separately, and asks the clients that it has not asked for longest. A
 * node that stops asks all members of groups.
 *
 * <p>Threading: thread-safe. Each loop looks at its own sessions, and any loop begins a round.
 */
public final class ClientBalancer {
  static final long ROUND_MS = 3_000;

  /** The time for which a node is starting: its replicas rejoin, and its leaderships return. */
  static final long STARTING_MS = 20_000;

  /** The longest that a stop waits for members to move. */
  private static final long LEAVE_MS = 2_000;

  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final NodeSessions sessions;
  private final AtomicLong dueNanos = new AtomicLong();
  private volatile long startedNanos;

  private record Candidate(StreamSession session, boolean isTcp, long restedMs) {}

  public ClientBalancer(NodeSessions sessions) {
    this.sessions = sessions;
  }

  /** Lets a loop begin rounds; called on it. */
  public void add(SessionLoop loop) {
    startedNanos = loop.inMs(STARTING_MS);
    dueNanos.set(loop.inMs(ROUND_MS));
    loop.timers().routineAt(loop.inMs(ROUND_MS), () -> onTimer(loop));
  }

  public CompletionStage<ClientReport> report() {
    return onEachLoop(
            loop ->
                Stream.of(
                    loop.connections()
                        .map(session -> session.routing.count())
                        .reduce(withoutClients(loop), ClientReport::plus)))
        .thenApply(parts -> parts.stream().reduce(ClientReport.NONE, ClientReport::plus));
  }

  private ClientReport withoutClients(SessionLoop loop) {
    return new ClientReport(
        0, 0, 0, loop.services().socketMemory().isNearLimit(), loop.nowNanos() - startedNanos < 0);
  }

  /**
   * Asks the members of groups to move, since this node is about to stop. With a lost connection,
   * they would read again from their committed offsets.
   *
   * @return completes when they have left, or after {@link #LEAVE_MS}
   */
  public CompletionStage<?> moveMembers() {
    return sessions.onEachLoop(ClientBalancer::moveMembers);
  }

  private static Future<Void> moveMembers(SessionLoop loop) {
    List<StreamSession> asked = new ArrayList<>();
    if (loop.settings().get(ControllerSettings.CLUSTER_BALANCE_CLIENTS_ENABLE)) {
      for (StreamSession session : loop.connections().toList()) {
        List<Integer> targets = session.routing.isMovableMember() ? others(session) : List.of();
        if (!targets.isEmpty()) {
          session.routing.askToMove(targets);
          asked.add(session);
        }
      }
    }
    Promise<Void> left = Promise.promise();
    awaitLeaving(loop, asked, loop.inMs(LEAVE_MS), left);
    return left.future();
  }

  /** The other nodes that take clients on a session's listener. */
  private static List<Integer> others(StreamSession session) {
    int self = session.loop().services().nodeId().getAsInt();
    BrokerListener listener = session.routing.isTcp() ? BrokerListener.TCP : BrokerListener.HTTP;
    return session.loop().image().brokers().stream()
        .filter(broker -> broker.id().value() != self && takesClients(broker, listener))
        .map(broker -> broker.id().value())
        .toList();
  }

  private static boolean takesClients(BrokerImage broker, BrokerListener listener) {
    return broker.isUsable() && broker.endpoint(listener).isPresent();
  }

  private static void awaitLeaving(
      SessionLoop loop, List<StreamSession> asked, long deadlineNanos, Promise<Void> left) {
    asked.removeIf(StreamSession::isClosed);
    if (asked.isEmpty() || loop.nowNanos() - deadlineNanos >= 0) {
      left.complete();
    } else {
      loop.tasks().afterReading(LOOK_NANOS, () -> awaitLeaving(loop, asked, deadlineNanos, left));
    }
  }

  private <T> CompletionStage<List<T>> onEachLoop(Function<SessionLoop, Stream<T>> task) {
    return sessions
        .onEachLoop(loop -> Future.succeededFuture(task.apply(loop).toList()))
        .thenApply(parts -> parts.stream().flatMap(List::stream).toList());
  }

  private void onTimer(SessionLoop loop) {
    long due = dueNanos.get();
    if (loop.nowNanos() - due >= 0
        && dueNanos.compareAndSet(due, loop.inMs(ROUND_MS))
        && loop.image().brokers().size() > 1
        && loop.settings().get(ControllerSettings.CLUSTER_BALANCE_CLIENTS_ENABLE)) {
      loop.tasks()
          .await(onEachLoop(ClientBalancer::candidates))
          .onSuccess(all -> compare(loop, all));
    }
    loop.timers().routineAt(loop.inMs(ROUND_MS), () -> onTimer(loop));
  }

  private static Stream<Candidate> candidates(SessionLoop loop) {
    return loop.connections()
        .filter(session -> session.routing.mayBeAsked())
        .map(
            session -> new Candidate(session, session.routing.isTcp(), session.routing.restedMs()));
  }

  private static void compare(SessionLoop loop, List<Candidate> candidates) {
    if (!candidates.isEmpty()) {
      ClientReport.ask(loop.clients().reports())
          .onSuccess(
              reports -> {
                ask(
                    candidates.stream().filter(Candidate::isTcp),
                    surplus(loop, reports, BrokerListener.TCP));
                ask(
                    candidates.stream().filter(each -> !each.isTcp()),
                    surplus(loop, reports, BrokerListener.HTTP));
              });
    }
  }

  private static ClientSurplus surplus(
      SessionLoop loop, Reports<ClientReport> reports, BrokerListener listener) {
    int self = loop.services().nodeId().getAsInt();
    boolean mayKeep =
        loop.image().broker(new NodeId(self)).filter(it -> takesClients(it, listener)).isPresent();
    Map<Integer, Integer> counts = new HashMap<>();
    Set<Integer> open = new HashSet<>();
    reports
        .byNode()
        .forEach(
            (node, report) -> {
              if (node.value() != self && (report.isFull() || (report.isStarting() && mayKeep))) {
                return; // It keeps the clients that it has, and the other nodes share the rest.
              }
              counts.put(
                  node.value(), listener == BrokerListener.TCP ? report.tcp() : report.http());
              if (loop.image().broker(node).filter(it -> takesClients(it, listener)).isPresent()) {
                open.add(node.value());
              }
            });
    return ClientSurplus.of(self, counts, open);
  }

  private static void ask(Stream<Candidate> candidates, ClientSurplus surplus) {
    candidates
        .sorted(Comparator.comparingLong(Candidate::restedMs).reversed())
        .limit(surplus.clients())
        .map(Candidate::session)
        .forEach(
            session ->
                session.loop().tasks().later(() -> session.routing.askToMove(surplus.targets())));
  }
}
