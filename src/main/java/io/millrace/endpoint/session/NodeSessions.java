package io.millrace.endpoint.session;

import io.millrace.bus.report.ConnectionReport;
import io.millrace.bus.report.ConnectionReport.Connection;
import io.millrace.bus.report.ConnectionReport.Subscription;
import io.millrace.diagnosis.SplitRisk;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.access.Identity;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.Position;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of all event loops of this node, for its {@link ConnectionReport} and its {@link
 * ClientBalancer}.
 *
 * <p>Threading: thread-safe. Each loop looks at its own sessions, and results complete on any.
 */
public final class NodeSessions {
  private static final long OFFSETS_WAIT_MS = 500;
  private static final int MAX_SUBSCRIPTIONS = 20;
  private static final int MAX_CLIENT_ID = 100;
  private static final int MAX_AT_RISK = 20;

  private final List<SessionLoop> loops = new CopyOnWriteArrayList<>();

  public void add(SessionLoop loop) {
    loops.add(loop);
  }

  /** The subscriptions that wait for their turn to start or to read. */
  public int waitingSubscriptions() {
    return loops.stream().mapToInt(loop -> loop.queues().waiting()).sum();
  }

  /** The longest time for which some have been waiting on one loop without a break. */
  public long overloadedMs() {
    return loops.stream().mapToLong(loop -> loop.queues().overloadedMs()).max().orElse(0);
  }

  /** The connections whose user, subject, client id or address contains a text. */
  public CompletionStage<ConnectionReport> list(@Nullable String issuer, String search) {
    return onEachLoop(loop -> list(loop, issuer, search)).thenApply(ConnectionReport::merge);
  }

  /** Closes the connections with a subject's tickets, as if those had expired. */
  public CompletionStage<ConnectionReport> disconnect(@Nullable String issuer, String subject) {
    return close(
        issuer,
        identity -> identity.holder().subject().equals(subject),
        ErrorCode.CREDENTIAL_EXPIRED,
        (issuer == null ? "an administrator" : "its issuer") + " has disconnected this subject");
  }

  /** Closes the connections with one ticket, as they would be once its end is stored. */
  public CompletionStage<ConnectionReport> endTicket(String issuer, String ticketId) {
    return close(
        issuer,
        identity -> identity.ticketId().equals(ticketId),
        ErrorCode.AUTHENTICATION_FAILED,
        ClientAccess.REVOKED);
  }

  private CompletionStage<ConnectionReport> close(
      @Nullable String issuer, Predicate<Identity> isMeant, ErrorCode code, String reason) {
    return onEachLoop(
            loop -> {
              List<StreamSession> own =
                  connections(loop, issuer).filter(each -> isMeant.test(each.identity())).toList();
              own.forEach(each -> each.login().refuse(code, reason));
              return Future.succeededFuture(new ConnectionReport(own.size(), List.of()));
            })
        .thenApply(ConnectionReport::merge);
  }

  /** Some of the readers of a topic that its split would affect, with at least one of each risk. */
  public CompletionStage<List<SplitRisk.Client>> risksOfSplit(TopicImage topic) {
    return onEachLoop(
            loop -> {
              Map<SplitRisk, Integer> counts = new EnumMap<>(SplitRisk.class);
              return Future.succeededFuture(
                  loop.connections()
                      .flatMap(each -> each.routing.risksOfSplit(topic))
                      .distinct()
                      .filter(each -> counts.merge(each.risk(), 1, Integer::sum) <= MAX_AT_RISK)
                      .toList());
            })
        .thenApply(parts -> parts.stream().flatMap(List::stream).distinct().toList());
  }

  /** Runs a task on every loop, and collects the results. */
  <T> CompletionStage<List<T>> onEachLoop(Function<SessionLoop, Future<T>> task) {
    List<Future<T>> parts = new ArrayList<>();
    for (SessionLoop loop : loops) {
      Promise<SessionLoop> turn = Promise.promise();
      parts.add(turn.future().compose(task));
      loop.tasks().later(() -> turn.complete(loop));
    }
    return Future.all(parts).map(all -> all.<T>list()).toCompletionStage();
  }

  /** The connections with an issuer's tickets, or all for null. */
  private static Stream<StreamSession> connections(SessionLoop loop, @Nullable String issuer) {
    return loop.connections()
        .filter(
            each ->
                issuer == null
                    || (each.identity().scope() != null
                        && each.identity().principal().name().equals(issuer)));
  }

  private static Future<ConnectionReport> list(
      SessionLoop loop, @Nullable String issuer, String search) {
    List<StreamSession> found =
        connections(loop, issuer)
            .filter(
                each ->
                    Stream.of(
                            each.identity().principal().name(),
                            each.identity().holder().subject(),
                            each.origin().clientId(),
                            each.peer())
                        .anyMatch(text -> text.contains(search)))
            .toList();
    List<StreamSession> listed = found.stream().limit(ConnectionReport.MAX_LISTED).toList();
    List<PartitionId> partitions =
        listed.stream()
            .flatMap(NodeSessions::streams)
            .flatMap(positions -> positions.keySet().stream())
            .distinct()
            .toList();
    Future<List<OffsetResult>> asked =
        partitions.isEmpty()
            ? Future.succeededFuture(List.of())
            : loop.clients()
                .endOffsets(partitions, Isolation.UNCOMMITTED, loop.inMs(OFFSETS_WAIT_MS));
    return asked.map(
        results -> {
          Map<PartitionId, Long> ends = new HashMap<>();
          for (int at = 0; at < results.size(); at++) {
            if (results.get(at).error() == ErrorCode.NONE) {
              ends.put(partitions.get(at), results.get(at).offset());
            }
          }
          return new ConnectionReport(
              found.size(), listed.stream().map(each -> describe(each, ends)).toList());
        });
  }

  private static Stream<Map<PartitionId, Position>> streams(StreamSession session) {
    return session.streams().all().stream().limit(MAX_SUBSCRIPTIONS).map(OpenStream::positions);
  }

  private static Connection describe(StreamSession session, Map<PartitionId, Long> ends) {
    SessionLoop loop = session.loop();
    String clientId = session.origin().clientId();
    return new Connection(
        loop.services().nodeId().getAsInt(),
        session.identity().principal().name(),
        session.identity().holder().subject(),
        clientId.substring(0, Math.min(MAX_CLIENT_ID, clientId.length())),
        session.peer(),
        loop.time().wallClockMs() - session.liveness.ageMs(loop.nowNanos()),
        streams(session)
            .flatMap(positions -> lags(positions, ends))
            .limit(MAX_SUBSCRIPTIONS)
            .toList());
  }

  private static Stream<Subscription> lags(
      Map<PartitionId, Position> positions, Map<PartitionId, Long> ends) {
    Map<String, Long> byTopic = new TreeMap<>();
    positions.forEach(
        (partition, position) -> {
          Long end = ends.get(partition);
          byTopic.merge(
              position.getTopic(),
              end == null ? -1 : Math.max(0, end - position.getNextOffset()),
              (sum, lag) -> sum < 0 || lag < 0 ? -1 : sum + lag);
        });
    return byTopic.entrySet().stream()
        .map(topic -> new Subscription(topic.getKey(), topic.getValue()));
  }
}
