package io.millrace.metadata;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Acl;
import io.millrace.model.control.HeartbeatReply;
import io.millrace.model.control.HeartbeatRequest;
import io.millrace.model.control.IsrChange;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The controller's supervision of brokers: fences those whose sessions end and unfences those that
 * return. It also finishes a failover whose later parts were lost, here or by a former controller.
 *
 * <p>A heartbeat is answered only after a majority of the voters has confirmed, by a request sent
 * after the heartbeat arrived, that this node still is the controller. So the next controller
 * starts the broker's session after the broker sent the heartbeat from which its lease counts, and
 * fences it only when that lease has ended.
 *
 * <p>Threading: the owner thread of the log; times are monotonic and given.
 */
public final class BrokerSupervisor {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerSupervisor.class);

  private static final String FAIL_OVER = "move partitions off stopped nodes";

  /** The longest wait for replicas that catch up, since an offline one never does. */
  private static final long CATCH_UP_NANOS = 30_000_000_000L;

  private final ControllerDriver driver;
  private final BrokerSessions sessions;
  private final LeadershipConfirmation rounds;
  private final StateReports states = new StateReports();
  private final int sessionTimeoutMs;
  private ClusterImage image = ClusterImage.empty();
  private boolean leading;
  private boolean isFailoverDue;
  private int failoversUnderWay;
  private final List<Applied> waiting = new ArrayList<>();

  /** A caller that waits until all brokers have applied an image. */
  private record Applied(long imageVersion, long untilNanos, CompletableFuture<Void> done) {}

  /**
   * @param overdueMs a broker is probed after so long without a heartbeat
   */
  public BrokerSupervisor(ControllerDriver driver, int sessionTimeoutMs, int overdueMs) {
    this.driver = driver;
    this.sessions = new BrokerSessions(sessionTimeoutMs, overdueMs);
    this.rounds = driver.leadershipConfirmation();
    this.sessionTimeoutMs = sessionTimeoutMs;
  }

  /** This node became the controller, with this committed state. */
  public void onLeading(ClusterImage committed, long nowNanos) {
    leading = true;
    isFailoverDue = true;
    image = committed;
    sessions.onElected(committed, nowNanos);
    states.clear();
    driver.onTime(nowNanos);
  }

  public void onDeposed() {
    leading = false;
    rounds.onDeposed();
    waiting.forEach(one -> one.done().complete(null));
    waiting.clear();
  }

  public boolean isLeading() {
    return leading;
  }

  /** The committed metadata changed to this image. */
  public void onImage(ClusterImage committed, long nowNanos) {
    isFailoverDue |=
        committed.brokers().stream()
            .anyMatch(now -> now.fenced() && !image.broker(now.id()).equals(Optional.of(now)));
    image = committed;
    if (leading) {
      sessions.onImage(committed, nowNanos);
    }
  }

  /**
   * Completes when all brokers that are not fenced have applied the image of this version, or after
   * the time of a session: a broker that is cut off is fenced by then.
   */
  public CompletionStage<Void> applied(long imageVersion, long nowNanos) {
    return applied(imageVersion, nowNanos, sessionTimeoutMs);
  }

  /** As {@link #applied(long, long)}, with another time limit. */
  public CompletionStage<Void> applied(long imageVersion, long nowNanos, long limitMs) {
    Applied one =
        new Applied(imageVersion, nowNanos + limitMs * 1_000_000L, new CompletableFuture<>());
    waiting.add(one);
    completeApplied(nowNanos);
    return one.done();
  }

  private void completeApplied(long nowNanos) {
    for (Applied one : List.copyOf(waiting)) {
      List<NodeId> behind = leading ? sessions.behind(one.imageVersion()) : List.of();
      if (behind.isEmpty() || one.untilNanos() - nowNanos <= 0) {
        if (!behind.isEmpty()) {
          LOG.warn(
              "brokers do not follow the metadata; topics, users, ACLs and settings are outdated there: nodeIds={}",
              behind);
        }
        waiting.remove(one);
        one.done().complete(null);
      }
    }
  }

  /**
   * Called with each change of in-sync replicas. A leader that hands over unasked is stopping, and
   * must not get its partitions back.
   */
  public void onProposed(NodeId sender, IsrChange change, long nowNanos) {
    if (change.isHandoverBy(sender)
        && image
            .partition(change.partition())
            .filter(partition -> partition.isLedBy(sender) && partition.nextLeader().isEmpty())
            .isPresent()) {
      sessions.onLeaving(nowNanos);
    }
  }

  /**
   * Whether no broker came or went for so long, while this node was the controller, and the running
   * ones have caught up.
   */
  public boolean isCalm(long forNanos, long nowNanos) {
    long calmNanos = nowNanos - sessions.changedNanos() - forNanos;
    return leading && calmNanos >= 0 && (calmNanos >= CATCH_UP_NANOS || !isCatchingUp());
  }

  private boolean isCatchingUp() {
    return image.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .filter(partition -> partition.leader().isPresent())
        .anyMatch(
            partition ->
                partition.replicas().stream()
                    .anyMatch(
                        node ->
                            !partition.inSyncReplicas().contains(node)
                                && !partition.addingReplicas().contains(node)
                                && image.broker(node).filter(BrokerImage::isUsable).isPresent()));
  }

  /**
   * Handles a heartbeat. The stage completes when this node was confirmed as the controller at a
   * time after this call. One that only renews a running lease waits for the next {@link #tick}.
   *
   * @return fails with NOT_CONTROLLER, STALE_BROKER_EPOCH if it must register again, or
   *     POLICY_VIOLATION if its settings do not fit the cluster's
   */
  public CompletionStage<HeartbeatReply> onHeartbeat(HeartbeatRequest report, long nowNanos) {
    if (!leading) {
      return CompletableFuture.failedFuture(new StreamException(ErrorCode.NOT_CONTROLLER));
    }
    Optional<BrokerImage> known = known(report);
    if (known.isEmpty()) {
      return CompletableFuture.failedFuture(unknown(report));
    }
    BrokerImage broker = known.get();
    boolean isRoutine =
        !report.wantsToStop()
            && sessions.isRoutine(report.nodeId(), report.imageVersion(), nowNanos);
    sessions.onHeartbeat(report.nodeId(), report.incarnation(), nowNanos);
    sessions.onApplied(report.nodeId(), report.imageVersion());
    states.add(report.nodeId(), report.stateBytes(), report.stateLimitBytes());
    completeApplied(nowNanos);
    driver.onTime(nowNanos);
    driver.inform(controller -> controller.brokers().onHeartbeat(broker, report));
    CompletionStage<Boolean> decided = decided(report, broker);
    // A broker that starts is answered once it leads; a running one needs its lease regardless.
    CompletionStage<?> elected = propose("elect leaders", BrokerDecisions::elections);
    return (broker.fenced() ? decided.thenCombine(elected, (mayStop, done) -> mayStop) : decided)
        .thenCombine(
            isRoutine ? rounds.confirmWithOthers() : rounds.confirm(nowNanos),
            (mayStop, confirmed) -> answer(report, mayStop));
  }

  /**
   * Handles a heartbeat with all its components, like {@link #onHeartbeat}. The broker's retention
   * is proposed first, so that it is known when the broker is unfenced.
   */
  public CompletionStage<HeartbeatReply> onStatus(
      HeartbeatRequest report, long nowNanos, long wallClockMs) {
    propose("record the retention of nodes", brokers -> brokers.declarations(report, wallClockMs));
    return onHeartbeat(report, nowNanos);
  }

  /**
   * Proposes records if there are any; those that are lost are found again at the next heartbeat.
   */
  private CompletionStage<Integer> propose(
      String action, Function<BrokerDecisions, List<MetadataRecord>> rule) {
    List<MetadataRecord> records = driver.read(controller -> rule.apply(controller.brokers()));
    return records.isEmpty()
        ? CompletableFuture.completedFuture(0)
        : driver.attempt(action, controller -> controller.brokers().propose(records));
  }

  private Optional<BrokerImage> known(HeartbeatRequest report) {
    return image
        .broker(report.nodeId())
        .filter(broker -> broker.incarnation() == report.incarnation());
  }

  private static StreamException unknown(HeartbeatRequest report) {
    RuleResult.Deny<?> stale = BrokerRules.staleBroker(report.nodeId(), report.incarnation());
    return new StreamException(stale.code(), stale.sentence());
  }

  /** Carries out what the heartbeat asks for; completes with whether the broker may stop. */
  private CompletionStage<Boolean> decided(HeartbeatRequest report, BrokerImage broker) {
    if (report.wantsToStop()) {
      return failOver(brokers -> brokers.fence(List.of(broker))).thenApply(fenced -> true);
    }
    if (broker.fenced() && report.isReady()) {
      if (report.imageVersion() > 0
          && !report.requiresLogin()
          && image.access().acls().contains(Acl.LOGIN_REQUIRED)) {
        return CompletableFuture.failedFuture(openBroker(broker));
      }
      return driver
          .attempt(
              "unfence node " + broker.id(),
              controller -> controller.brokers().unfence(broker.id(), broker.incarnation()))
          .thenApply(unfenced -> false);
    }
    return CompletableFuture.completedFuture(false);
  }

  private static StreamException openBroker(BrokerImage broker) {
    return new StreamException(
        ErrorCode.POLICY_VIOLATION,
        "the cluster requires clients to authenticate: start node "
            + broker.id()
            + " with security.mode=enforce, or run 'millrace cluster require-login --cancel'");
  }

  /**
   * Builds the answer from the present state, which may differ from that at the heartbeat's
   * arrival. A broker that is about to be fenced gets no lease any more, or it would lead beside
   * its successors.
   */
  private HeartbeatReply answer(HeartbeatRequest report, boolean mayStop) {
    if (!leading) {
      throw new StreamException(ErrorCode.NOT_CONTROLLER);
    }
    BrokerImage broker = known(report).orElseThrow(() -> unknown(report));
    StateReports.Totals state = states.totalsFor(broker.id(), image);
    return new HeartbeatReply(
        sessionTimeoutMs,
        broker.fenced() || driver.read(controller -> controller.brokers().isEnding(broker)),
        sessions.sinceVersion(broker.id()).orElse(image.version()),
        mayStop && broker.fenced(),
        driver.read(controller -> controller.brokers().positionsWanted(broker)),
        state.otherBytes(),
        state.smallestLimitBytes());
  }

  /** Reports a hint that a broker may be gone; ignored unless this node is the controller. */
  public void onHint(NodeId node) {
    sessions.onHint(node);
  }

  /** Reports the result of a probe that {@link #tick} asked for. */
  public void onProbed(BrokerImage broker, boolean refused, long nowNanos) {
    sessions.onProbed(broker, refused, nowNanos);
  }

  /**
   * Fences brokers that are gone, and starts the next confirmation of leadership for waiting
   * heartbeats; call this often.
   *
   * @return the brokers to probe
   */
  public List<BrokerImage> tick(long nowNanos) {
    if (!leading) {
      return List.of();
    }
    rounds.tick(nowNanos);
    driver.onTime(nowNanos);
    completeApplied(nowNanos);
    BrokerSessions.Due due = sessions.due(nowNanos);
    if (!due.expired().isEmpty()) {
      // Repeated at every tick until it is committed; a repeated decision changes nothing.
      failOver(brokers -> brokers.fence(due.expired()));
    } else if (isFailoverDue && failoversUnderWay == 0) {
      isFailoverDue = !BrokerRules.failOver(driver.committed()).records().isEmpty();
      if (isFailoverDue) {
        failOver(BrokerDecisions::failOver);
      }
    }
    return due.probe();
  }

  private CompletionStage<Integer> failOver(Function<BrokerDecisions, Decision<Integer>> decision) {
    CompletionStage<Integer> done =
        driver.attempt(FAIL_OVER, controller -> decision.apply(controller.brokers()));
    failoversUnderWay++;
    done.whenComplete((count, error) -> failoversUnderWay--);
    return done;
  }
}
