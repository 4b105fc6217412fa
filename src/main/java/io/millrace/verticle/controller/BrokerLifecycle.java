package io.millrace.verticle.controller;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.control.HeartbeatReply;
import io.millrace.model.control.HeartbeatRequest;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.limit.StateMemory;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's registration as a broker: registers with the controller, sends periodic heartbeats,
 * and extends the lease with their replies. It registers again when the controller no longer knows
 * the registration.
 *
 * <pre>
 *   unregistered --Registered--> registered, fenced --answer, not fenced--> active
 *        ^                                                                    |
 *        +------------------------- STALE_BROKER_EPOCH ------------------------+
 * </pre>
 *
 * <p>Threading: the metadata verticle's context, which calls {@link #onHeartbeatDue} at each
 * interval.
 */
final class BrokerLifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerLifecycle.class);
  private static final int REGISTER_TIMEOUT_MS = 5_000;
  private static final long NOT_REGISTERED = -1;

  private final String clusterId;
  private final BrokerRegistration registration;
  private final ControllerChannel controller;
  private final BrokerLease lease;
  private final Function<List<PartitionId>, Future<Map<PartitionId, ReplicaPosition>>> positions;
  private final TimeSource time;
  private final int heartbeatTimeoutMs;
  private final boolean requiresLogin;
  private final Promise<Void> active = Promise.promise();
  private final Promise<Void> applied = Promise.promise();
  private final Promise<Void> stopped = Promise.promise();
  private Runnable onRegistered = () -> {};
  private Consumer<Throwable> onSuperseded = cause -> {};
  private volatile long incarnation = NOT_REGISTERED;
  private boolean registering;
  private boolean naming;
  private boolean registeredBefore;
  private ClusterImage appliedImage = ClusterImage.empty();
  private boolean wantsToStop;
  private boolean isHeld;
  private boolean withholdsHeartbeats;
  private long lastAnsweredNanos;
  private long sessionNanos;
  private Map<PartitionId, ReplicaPosition> positionsToReport = Map.of();
  private Map<String, String> retention = Map.of();
  private StateMemory state = new StateMemory(0);
  private String refusal = "";

  /**
   * @param registration the first registration; later ones of this process are never unclean
   * @param positions reads the log positions of partitions on this node
   * @param requiresLogin whether clients must log in here
   */
  BrokerLifecycle(
      String clusterId,
      BrokerRegistration registration,
      ControllerChannel controller,
      BrokerLease lease,
      Function<List<PartitionId>, Future<Map<PartitionId, ReplicaPosition>>> positions,
      TimeSource time,
      int heartbeatTimeoutMs,
      boolean requiresLogin) {
    this.clusterId = clusterId;
    this.registration = registration;
    this.controller = controller;
    this.lease = lease;
    this.positions = positions;
    this.time = time;
    this.heartbeatTimeoutMs = heartbeatTimeoutMs;
    this.requiresLogin = requiresLogin;
    this.lastAnsweredNanos = time.monotonicNanos();
    active.future().onFailure(applied::tryFail);
  }

  /** Completes when this node is unfenced for the first time. */
  Future<Void> active() {
    return active.future();
  }

  /**
   * Keeps this node fenced until {@link #release}.
   *
   * @return completes when the shards have applied this node's registration
   */
  Future<Void> hold() {
    isHeld = true;
    return applied.future();
  }

  /** Asks to be unfenced; completes as {@link #active} does. */
  Future<Void> release() {
    isHeld = false;
    onHeartbeatDue();
    return active();
  }

  /** Stops the heartbeats, so that this node is fenced, or resumes them at once. */
  void withholdHeartbeats(boolean withholds) {
    withholdsHeartbeats = withholds;
    if (!withholds) {
      onHeartbeatDue();
    }
  }

  boolean withholdsHeartbeats() {
    return withholdsHeartbeats;
  }

  /** Fails the start; false if it is over. */
  boolean failStart(Throwable cause) {
    return active.tryFail(cause);
  }

  /** Sets the settings that decide what this node deletes, which its heartbeats declare. */
  void declareRetention(Map<String, String> settings) {
    retention = settings;
  }

  /** Sets the budget whose figures heartbeats carry, and which gets those of the cluster. */
  void shareBudget(StateMemory memory) {
    state = memory;
  }

  /** Sets the listener for each successful registration. */
  void onRegistered(Runnable listener) {
    onRegistered = listener;
  }

  /** Sets the listener that ends a running node whose directory turns out to be an older copy. */
  void onSuperseded(Consumer<Throwable> listener) {
    onSuperseded = listener;
  }

  /**
   * Whether an image includes the present registration, so that its leaderships of this node are
   * current.
   */
  boolean isRegisteredIn(ClusterImage image) {
    long life = incarnation;
    return life != NOT_REGISTERED
        && image
            .broker(registration.nodeId())
            .filter(broker -> broker.incarnation() == life)
            .isPresent();
  }

  /** The broker epoch of the present registration, -1 before the first; read by any thread. */
  long incarnation() {
    return incarnation;
  }

  /** Called when the shards have applied this image. */
  void onImageApplied(ClusterImage image) {
    boolean becomesReady = isRegisteredIn(image) && !isRegisteredIn(appliedImage);
    boolean hasGrown = isReady() && image.partitionCount() > appliedImage.partitionCount();
    appliedImage = image;
    lease.onImageApplied(image.version());
    if (becomesReady) {
      readPositions(leaderless(image)); // Unasked, so that it leads as soon as it is unfenced.
      applied.tryComplete();
    }
    nameListeners();
    if (hasGrown && incarnation != NOT_REGISTERED) {
      sendHeartbeat(); // The creator of the partitions waits for it.
    }
  }

  /** Whether the cluster could know this node's listeners by their names, and does not. */
  private boolean lacksListenerNames() {
    return isRegisteredIn(appliedImage)
        && hasNames(registration.endpoints())
        && !hasNames(appliedImage.broker(registration.nodeId()).orElseThrow().endpoints());
  }

  private static boolean hasNames(List<BrokerEndpoint> endpoints) {
    return endpoints.stream().anyMatch(endpoint -> !endpoint.name().isEmpty());
  }

  /** Names follow the registration, whose message has no field for them. */
  private void nameListeners() {
    if (naming || !lacksListenerNames()) {
      return;
    }
    naming = true;
    controller
        .send(
            new ControllerCommand.NameListeners(
                registration.nodeId(), incarnation, registration.endpoints()),
            REGISTER_TIMEOUT_MS)
        .onComplete(done -> naming = false)
        .onFailure(error -> LOG.warn("cannot register the listeners yet: {}", error.getMessage()));
  }

  private List<PartitionId> leaderless(ClusterImage image) {
    List<PartitionId> leaderless = new ArrayList<>();
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.leader().isEmpty() && partition.replicas().contains(registration.nodeId())) {
          leaderless.add(topic.partitionId(partition.partition()));
        }
      }
    }
    return leaderless;
  }

  /**
   * Hands over this node's leaderships; completes when that is done, or when the lease has lapsed
   * because no controller answers.
   */
  Future<Void> beginControlledShutdown() {
    wantsToStop = true;
    onHeartbeatDue();
    return stopped.future();
  }

  /** Registers or sends a heartbeat; called at each heartbeat interval. */
  void onHeartbeatDue() {
    if (wantsToStop && time.monotonicNanos() - lastAnsweredNanos > sessionNanos) {
      stopped.tryComplete();
    }
    if (incarnation == NOT_REGISTERED) {
      register();
    } else {
      nameListeners();
      sendHeartbeat();
    }
  }

  private void register() {
    if (registering) {
      return;
    }
    registering = true;
    NodeId node = registration.nodeId();
    BrokerRegistration now =
        new BrokerRegistration(
            node,
            registration.directoryId(),
            registration.rack(),
            BrokerEndpoint.unnamed(registration.endpoints()),
            registration.supportedVersion(),
            registration.unclean() && !registeredBefore,
            registration.life(),
            registration.synced());
    controller
        .execute(new ControllerCommand.RegisterBroker(clusterId, now), REGISTER_TIMEOUT_MS)
        .onComplete(done -> registering = false)
        .onSuccess(
            registered -> {
              incarnation = registered.incarnation();
              registeredBefore = true;
              LOG.info(
                  "registered with the controller: nodeId={} brokerEpoch={}", node, incarnation);
              onRegistered.run();
            })
        .onFailure(this::onRegistrationFailed);
  }

  /**
   * Fails the start for an error that a retry cannot change; otherwise the next heartbeat retries.
   * An older copy ends also after its start, since it must not vote.
   */
  private void onRegistrationFailed(Throwable error) {
    LOG.warn(
        "cannot register with the controller yet: nodeId={} cause={}",
        registration.nodeId(),
        error.getMessage());
    if (!(error instanceof StreamException known) || known.code().retriable()) {
      return;
    }
    if (!active.future().succeeded()) {
      active.tryFail(error);
    } else if (known.code() == ErrorCode.DATA_DIRECTORY_INVALID) {
      Consumer<Throwable> once = onSuperseded;
      onSuperseded = cause -> {};
      once.accept(error);
    }
  }

  private void sendHeartbeat() {
    if (withholdsHeartbeats && !wantsToStop) {
      return;
    }
    long sentAt = time.monotonicNanos();
    long life = incarnation;
    heartbeat(life)
        .onSuccess(
            answer -> {
              if (life == incarnation) {
                onAnswered(answer, sentAt);
              }
            })
        .onFailure(error -> onHeartbeatFailed(error, life));
  }

  /** A node begins to lead only when the clients of all its listeners can be told its address. */
  private boolean isReady() {
    return isRegisteredIn(appliedImage)
        && !isHeld
        && !(lacksListenerNames()
            && appliedImage.broker(registration.nodeId()).orElseThrow().fenced());
  }

  private Future<HeartbeatReply> heartbeat(long life) {
    HeartbeatRequest report =
        new HeartbeatRequest(
            registration.nodeId(),
            life,
            isReady(),
            wantsToStop,
            positionsToReport,
            appliedImage.version(),
            requiresLogin,
            time.wallClockMs(),
            retention,
            state.coordinatedBytes(),
            state.ownLimitBytes());
    ControllerCommand<ControllerResult.BrokerStatus> status =
        positionsToReport.isEmpty()
            ? new ControllerCommand.BrokerStatus(report)
            : new ControllerCommand.BrokerPositions(report);
    return controller.execute(status, heartbeatTimeoutMs).map(ControllerResult.BrokerStatus::reply);
  }

  private void onAnswered(HeartbeatReply answer, long sentAtNanos) {
    if (sentAtNanos - lastAnsweredNanos < 0) {
      return; // A later heartbeat was answered first.
    }
    lastAnsweredNanos = sentAtNanos;
    sessionNanos = TimeUnit.MILLISECONDS.toNanos(answer.sessionTimeoutMs());
    if (answer.isFenced()) {
      lease.end();
    } else {
      lease.grant(sentAtNanos, answer.sessionTimeoutMs(), answer.leaseVersion());
      active.tryComplete();
    }
    if (answer.smallestStateLimitBytes() > 0) {
      state.setCluster(answer.otherStateBytes(), answer.smallestStateLimitBytes());
    }
    if (answer.mayStop()) {
      stopped.tryComplete();
    }
    readPositions(answer.positionsWanted());
  }

  /** Reads positions for the controller, and sends new ones at once: an election waits for them. */
  private void readPositions(List<PartitionId> wanted) {
    if (wanted.isEmpty()) {
      positionsToReport = Map.of();
      return;
    }
    positions
        .apply(wanted)
        .onSuccess(
            found -> {
              boolean isNews = !positionsToReport.entrySet().containsAll(found.entrySet());
              positionsToReport = found;
              if (isNews && incarnation != NOT_REGISTERED) {
                sendHeartbeat();
              }
            })
        .onFailure(
            error ->
                LOG.warn("cannot read log positions for the controller: {}", error.getMessage()));
  }

  /** A broker that the controller refuses does not start; a running one stays fenced. */
  private void onRefused(String reason) {
    if (!active.tryFail(new StreamException(ErrorCode.POLICY_VIOLATION, reason))
        && !reason.equals(refusal)) {
      LOG.warn("the controller keeps this broker fenced: {}", reason);
    }
    refusal = reason;
  }

  private void onHeartbeatFailed(Throwable error, long life) {
    if (error instanceof StreamException known && known.code() == ErrorCode.POLICY_VIOLATION) {
      onRefused(String.valueOf(known.getMessage()));
    }
    boolean isUnknown =
        error instanceof StreamException known && known.code() == ErrorCode.STALE_BROKER_EPOCH;
    if (isUnknown && life == incarnation) {
      LOG.warn(
          "the controller no longer knows this broker, registering again: nodeId={}",
          registration.nodeId());
      lease.end();
      incarnation = NOT_REGISTERED;
    }
  }
}
