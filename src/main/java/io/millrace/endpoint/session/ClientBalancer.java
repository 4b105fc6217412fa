package io.millrace.endpoint.session;

import io.millrace.bus.report.ClientReport;
import io.millrace.bus.report.Reports;
import io.millrace.model.config.ControllerSettings;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.BrokerListener;
import io.vertx.core.Future;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The spreading of this node's clients over the cluster. In each round it compares the counts of
 * all nodes, for TCP and HTTP separately, and asks the clients that it has not asked for longest.
 *
 * <p>Threading: thread-safe. Each loop looks at its own sessions, and any loop begins a round.
 */
public final class ClientBalancer {
  static final long ROUND_MS = 3_000;

  private final NodeSessions sessions;
  private final AtomicLong dueNanos = new AtomicLong();

  private record Candidate(StreamSession session, boolean isTcp, long restedMs) {}

  public ClientBalancer(NodeSessions sessions) {
    this.sessions = sessions;
  }

  /** Lets a loop begin rounds; called on it. */
  public void add(SessionLoop loop) {
    dueNanos.set(loop.inMs(ROUND_MS));
    loop.timers().routineAt(loop.inMs(ROUND_MS), () -> onTimer(loop));
  }

  public CompletionStage<ClientReport> report() {
    return onEachLoop(
            loop ->
                Stream.of(
                    loop.connections()
                        .map(session -> session.routing.count())
                        .reduce(
                            new ClientReport(0, 0, 0, loop.services().socketMemory().isNearLimit()),
                            ClientReport::plus)))
        .thenApply(parts -> parts.stream().reduce(ClientReport.NONE, ClientReport::plus));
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
    Map<Integer, Integer> counts = new HashMap<>();
    Set<Integer> open = new HashSet<>();
    reports
        .byNode()
        .forEach(
            (node, report) -> {
              if (report.isFull() && node.value() != self) {
                return; // It keeps the clients that it has, and the other nodes share the rest.
              }
              counts.put(
                  node.value(), listener == BrokerListener.TCP ? report.tcp() : report.http());
              if (loop.image()
                  .broker(node)
                  .filter(BrokerImage::isUsable)
                  .flatMap(broker -> broker.endpoint(listener))
                  .isPresent()) {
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
