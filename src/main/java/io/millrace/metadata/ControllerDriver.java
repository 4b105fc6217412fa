package io.millrace.metadata;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.control.DecisionFailure;
import io.millrace.model.control.SingleLogElection;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.QuorumImage;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The link between the controller and the metadata log: proposes the controller's decisions and
 * completes requests once they are committed. An answer that depends on pending proposals waits for
 * them; if one of those is lost, the request fails with LEADER_NOT_AVAILABLE and may be retried.
 *
 * <p>Invariant: no two proposals of a term have the same predecessor, unless the log has reached a
 * state in which the first can no longer be accepted. Otherwise a proposal that was based on the
 * second could be accepted after the first, which has the same number. So nothing is decided while
 * there are {@link LostProposals}. The start of a term is in this class for the same reason:
 * nothing is decided before it either. Below the {@link VersionFloor}, the start ends with the
 * raise of the metadata version.
 *
 * <p>Threading: the owner thread of the log; stages complete there.
 */
public final class ControllerDriver implements MetadataLog.Listener {
  private static final long NO_TERM = -1;

  private final NodeId nodeId;
  private final MetadataLog log;
  private final Controller controller;
  private final Consumer<MetadataState> onState;
  private final Consumer<Throwable> onFailure;
  private final CompletableFuture<MetadataLog.Outcome> firstElection = new CompletableFuture<>();
  private final QuorumReconciler quorum;
  private final LostProposals lost;
  private final FailedDecisions failed = new FailedDecisions();
  private LeadershipListener leadership = LeadershipListener.NOBODY;
  private boolean leading;
  private long electedTerm = NO_TERM;
  private boolean isTermStartPending;
  private boolean isBelowFloor;

  /** Listener for changes of the controller role of this node. */
  public interface LeadershipListener {
    /** A listener that does nothing. */
    LeadershipListener NOBODY =
        new LeadershipListener() {
          @Override
          public void onLeading() {}

          @Override
          public void onDeposed() {}
        };

    /** This node's term as controller has begun. */
    void onLeading();

    void onDeposed();
  }

  /**
   * Creates a driver; call {@link #start} next.
   *
   * @param nodeId this node, which is the controller while it leads the log
   * @param onState gets every committed state, before the stages that depend on it complete
   * @param onFailure called when the log has failed permanently
   */
  public ControllerDriver(
      NodeId nodeId,
      MetadataLog log,
      Controller controller,
      Consumer<MetadataState> onState,
      Consumer<Throwable> onFailure) {
    this.nodeId = nodeId;
    this.log = log;
    this.controller = controller;
    this.onState = onState;
    this.onFailure = onFailure;
    this.quorum = new QuorumReconciler(log, controller.brokers()::onMembers);
    this.lost = new LostProposals(log, () -> leading, controller::onProposalLost);
    controller.parts().setLimit(log.entryLimit());
  }

  /** Sets the listener; call this before {@link #start}. */
  public void setLeadershipListener(LeadershipListener newLeadership) {
    leadership = newLeadership;
  }

  /** Whether this node's term as controller has begun and not ended. */
  public boolean isLeading() {
    return leading;
  }

  /**
   * Changes the log's voters and learners to those that it should have. Happens by itself when the
   * metadata names others; call this periodically to repeat what failed.
   */
  public void reconcileQuorum() {
    if (leading) {
      quorum.keep(controller.committed().cluster());
    }
  }

  /** Confirmations from the log that this node still leads. */
  LeadershipConfirmation leadershipConfirmation() {
    return new LeadershipConfirmation(log);
  }

  /** Begins to follow the log. */
  public void start() {
    log.subscribe(this);
  }

  /**
   * Initializes the cluster if needed, and registers this node as its broker. For a single-node
   * cluster: waits for the node's first election.
   *
   * @return the registered broker, after {@code onState} has seen it; topics can be created from
   *     here on, and the node leads its partitions again, in later epochs
   */
  public CompletionStage<BrokerImage> join(Membership membership) {
    return firstElection
        .thenCompose(elected -> raiseToFloor())
        .thenCompose(begun -> execute(decider -> decider.initialize(membership.clusterId())))
        .thenCompose(founded -> execute(decider -> decider.registerBroker(membership.nodeId())))
        .thenCompose(
            broker ->
                execute(decider -> decider.brokers().raiseVersion())
                    .thenCompose(raised -> execute(Controller::makeKeys))
                    .thenCompose(made -> execute(decider -> decider.declareRetention(broker.id())))
                    .thenCompose(declared -> execute(decider -> decider.brokers().keepRows()))
                    .thenApply(kept -> broker));
  }

  /**
   * Passes a request to the controller and proposes its decision to the log.
   *
   * @return completes with the answer once it is durable and {@code onState} has seen it; fails
   *     with StreamException
   */
  public <T> CompletionStage<T> execute(Function<Controller, Decision<T>> request) {
    if (lost.isBarrierPending()) {
      return CompletableFuture.failedFuture(unresolved());
    }
    Decision<T> decision = request.apply(controller);
    if (decision instanceof Decision.Propose<T> propose) {
      return propose(propose.proposal()).thenApply(applied -> propose.result());
    } else if (decision instanceof Decision.Part<T> part) {
      return propose(part.proposal()).thenCompose(applied -> execute(same -> part.rest().get()));
    }
    CompletableFuture<T> answer = new CompletableFuture<>();
    if (controller.pendingProposals() == 0) {
      complete(answer, decision);
    } else {
      completeOnceCommitted(answer, decision);
    }
    return answer;
  }

  /**
   * Like {@link #execute}, for a decision that no user waits for. Its failure is logged, and listed
   * by {@link #failures}. A request that the rules refuse is no failure of the controller.
   *
   * @param action such as "register node 3"
   */
  public <T> CompletionStage<T> attempt(String action, Function<Controller, Decision<T>> request) {
    try {
      if (lost.isBarrierPending()) {
        failed.onPostponed(action);
        return CompletableFuture.failedFuture(unresolved());
      }
      Decision<T> decision = request.apply(controller);
      CompletionStage<T> result = execute(same -> decision);
      if (!(decision instanceof Decision.Refused<T> refused)
          || refused.code() == ErrorCode.THROTTLED) {
        result.whenComplete((done, error) -> onAttempted(action, error));
      }
      return result;
    } catch (RuntimeException e) {
      onAttempted(action, e);
      throw e;
    }
  }

  private void onAttempted(String action, @Nullable Throwable error) {
    if (error == null) {
      failed.onSuccess(action);
    } else if (leading) {
      failed.onFailure(action, error);
    }
  }

  /** The decisions whose last {@link #attempt} failed; callable on any thread. */
  public List<DecisionFailure> failures() {
    return failed.current();
  }

  /** See {@link BrokerDecisions#singleLogElections}. */
  public List<SingleLogElection> singleLogElections() {
    return controller.brokers().singleLogElections();
  }

  /** Passes on the monotonic time. */
  void onTime(long nowNanos) {
    failed.onTime(nowNanos);
    controller.brokers().onTime(nowNanos);
  }

  /**
   * Completes the answer once all pending proposals are committed. A read barrier is not enough: a
   * rejected proposal may be reported only after it.
   */
  private <T> void completeOnceCommitted(CompletableFuture<T> answer, Decision<T> decision) {
    long lostBefore = lost.count();
    long restsOn = controller.committed().lastProposal() + controller.pendingProposals();
    log.readBarrier()
        .whenComplete(
            (state, error) -> {
              if (error != null) {
                answer.completeExceptionally(error);
              } else if (lost.count() != lostBefore || state.lastProposal() < restsOn) {
                answer.completeExceptionally(leaderChanged());
              } else {
                complete(answer, decision);
              }
            });
  }

  /** Passes the controller information that it keeps in memory only. */
  public void inform(Consumer<Controller> news) {
    news.accept(controller);
  }

  /** The newest committed image. */
  public ClusterImage committed() {
    return controller.committed().cluster();
  }

  /** Reads the controller's state, without a decision. */
  public <T> T read(Function<Controller, T> reader) {
    return reader.apply(controller);
  }

  private static <T> void complete(CompletableFuture<T> answer, Decision<T> decision) {
    if (decision instanceof Decision.Refused<T> refused) {
      answer.completeExceptionally(new StreamException(refused.code(), refused.sentence()));
    } else {
      answer.complete(((Decision.Unchanged<T>) decision).result());
    }
  }

  private CompletionStage<MetadataLog.Outcome> propose(Proposal proposal) {
    CompletableFuture<MetadataLog.Outcome> done = new CompletableFuture<>();
    log.propose(proposal)
        .whenComplete(
            (outcome, error) -> {
              if (outcome == MetadataLog.Outcome.APPLIED) {
                done.complete(outcome);
              } else {
                lost.add();
                done.completeExceptionally(error == null ? leaderChanged() : error);
              }
            });
    return done;
  }

  private static StreamException leaderChanged() {
    return new StreamException(
        ErrorCode.LEADER_NOT_AVAILABLE,
        "the controller changed before the request was committed in full; retry");
  }

  private static StreamException unresolved() {
    return new StreamException(
        ErrorCode.LEADER_NOT_AVAILABLE,
        "the controller is still resolving the result of an earlier change; retry shortly");
  }

  @Override
  public void onState(MetadataState state) {
    QuorumImage before = committed().quorum();
    controller.onCommitted(state);
    onState.accept(state);
    if (!before.equals(committed().quorum())) {
      reconcileQuorum();
    }
  }

  @Override
  public void onElected(long term) {
    electedTerm = term;
    begin(term);
  }

  private void begin(long term) {
    proposeStart(term, controller.onElected(nodeId, term));
  }

  /** Whether this node is elected, but decides nothing before {@link #raiseToFloor}. */
  boolean isBelowFloor() {
    return isBelowFloor;
  }

  /** Raises the metadata version to the floor, if the start of the term waits for that. */
  CompletionStage<?> raiseToFloor() {
    if (!isBelowFloor) {
      return CompletableFuture.completedFuture(MetadataLog.Outcome.APPLIED);
    }
    isBelowFloor = false;
    return proposeStart(electedTerm, controller.raiseToFloor());
  }

  private CompletionStage<?> proposeStart(long term, Proposal proposal) {
    return propose(proposal)
        .whenComplete(
            (outcome, error) -> {
              if (error == null) {
                onBegun();
              } else if (electedTerm == term) {
                // No decisions are allowed before the term has begun.
                controller.onDeposed();
                isTermStartPending = true;
                if (!isLostAnswer(error)) {
                  firstElection.completeExceptionally(error);
                }
              }
            });
  }

  /** Whether the proposal may have been committed although it failed. */
  private static boolean isLostAnswer(Throwable error) {
    return error instanceof StreamException known && known.code() == ErrorCode.LEADER_NOT_AVAILABLE;
  }

  private void onBegun() {
    isBelowFloor = controller.committed().isInitialized() && VersionFloor.excludes(committed());
    leading = !isBelowFloor;
    if (leading) {
      leadership.onLeading();
    }
    firstElection.complete(MetadataLog.Outcome.APPLIED);
  }

  /**
   * Retries the first proposal of the term, if it failed or its result is unknown while this node
   * leads the log. Call this periodically.
   */
  public void retryTermStart() {
    if (!isTermStartPending) {
      return;
    }
    isTermStartPending = false;
    long term = electedTerm;
    log.readBarrier()
        .whenComplete(
            (state, error) -> {
              if (electedTerm != term || leading) {
                return;
              }
              if (error != null) {
                isTermStartPending = true;
              } else if (state.controllerTerm() == term) {
                controller.onTermBegun();
                onBegun();
              } else {
                begin(term);
              }
            });
  }

  @Override
  public void onMembers(LogMembers members) {
    quorum.onMembers(members);
  }

  @Override
  public void onFounders(Set<MemberId> founders) {
    quorum.onFounders(founders);
  }

  @Override
  public void onDeposed() {
    controller.onDeposed();
    electedTerm = NO_TERM;
    isTermStartPending = false;
    isBelowFloor = false;
    lost.onDeposed();
    failed.clear();
    if (leading) {
      leading = false;
      leadership.onDeposed();
    }
  }

  @Override
  public void onFailure(Throwable cause) {
    onDeposed();
    firstElection.completeExceptionally(cause);
    onFailure.accept(cause);
  }
}
