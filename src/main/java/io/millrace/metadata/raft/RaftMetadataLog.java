package io.millrace.metadata.raft;

import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftNodeStatus;
import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataState;
import io.millrace.metadata.Proposal;
import io.millrace.metadata.codec.MetadataRecordCodec;
import io.millrace.metadata.file.MetadataDirectory;
import io.millrace.metadata.file.NioMetadataDirectory;
import io.millrace.metadata.file.ProposalBytes;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.config.RaftSettings;
import io.millrace.model.config.ServerSettings;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata log on a member of its Raft group. An entry is committed when a majority of voters
 * has fsynced it. The log continues from the state in its directory; a learner applies entries
 * without a vote.
 *
 * <p>While the disk is full the member pauses, does not lead, and refuses requests with DISK_FULL;
 * it resumes by itself. Any other disk error, and any entry that cannot be applied, is final:
 * {@link Listener#onFailure} is called, nothing more is sent or acknowledged, and the process must
 * stop.
 *
 * <p>Threading: the owner executor's thread, but for {@link #open}. The Raft library and its files
 * have their own thread.
 */
public final class RaftMetadataLog implements MetadataLog {
  private static final Logger LOGGER = LoggerFactory.getLogger(RaftMetadataLog.class);

  private final RaftConfig config;
  private final RaftReplica replica;
  private final RaftReplica.Dependencies dependencies;
  private final ProposalBytes bytes;
  private final OwnerInbox inbox;
  private final Fuse fuse;
  private final int maxPending;
  private final Set<Request<?>> pending = new LinkedHashSet<>();
  private CompletionStage<?> lastChange = CompletableFuture.completedFuture(null);
  private volatile boolean isStarted;
  private @Nullable StreamException ended;
  private @Nullable CompletableFuture<Void> closing;

  private RaftMetadataLog(
      RaftConfig config,
      MetadataDirectory directory,
      RaftTransport transport,
      RaftReplica.Dependencies dependencies,
      Executor owner)
      throws IOException {
    this.config = config;
    this.dependencies = dependencies;
    this.bytes = new ProposalBytes(new MetadataRecordCodec());
    this.maxPending = config.settings().get(ServerSettings.METADATA_PENDING_MAX);
    this.inbox = new OwnerInbox(owner, this::onFailure);
    this.fuse = new Fuse(this::onFailure);
    FileLogMigration.run(directory, config);
    this.replica = new RaftReplica(config, directory, transport, dependencies, bytes, inbox, fuse);
  }

  /**
   * Opens the log of this member, or creates it, and starts to take part. The log of a single-node
   * cluster is converted. Blocks; may be called on any thread.
   *
   * @param owner runs listeners and completes stages; all other methods are called there
   * @throws StreamException STORAGE_ERROR if the log is damaged or cannot be read; it then was not
   *     changed
   */
  public static RaftMetadataLog open(
      RaftConfig config, MetadataDirectory directory, RaftTransport transport, Executor owner) {
    RaftReplica.Dependencies dependencies =
        new RaftReplica.Dependencies(
            RaftLoop.thread("metadata-raft"),
            new MonotonicClock(System::nanoTime),
            new SecureRandom());
    try {
      return open(config, directory, transport, dependencies, owner);
    } catch (IOException e) {
      dependencies.scheduler().stop();
      throw NioMetadataDirectory.unusable(
          config.directory(), e, ". If the other nodes work, run 'millrace node rejoin'");
    }
  }

  static RaftMetadataLog open(
      RaftConfig config,
      MetadataDirectory directory,
      RaftTransport transport,
      RaftReplica.Dependencies dependencies,
      Executor owner)
      throws IOException {
    RaftMetadataLog log = new RaftMetadataLog(config, directory, transport, dependencies, owner);
    CompletionStage<?> started = log.replica.start();
    started.whenComplete(log::onStarted);
    return log;
  }

  private void onStarted(@Nullable Object started, @Nullable Throwable error) {
    if (error != null) {
      fuse.blow(error);
    } else {
      isStarted = true;
    }
  }

  /** The members as this one knows them; empty at first. */
  public LogMembers members() {
    return inbox.members();
  }

  /** Whether this member removed itself as the leader, and so has stopped. Thread-safe. */
  boolean hasLeft() {
    return replica.node().getStatus() == RaftNodeStatus.TERMINATED;
  }

  /**
   * Ends a sole voter that sees a later or skipped term elsewhere. No such leader has its entries,
   * and none would write to it before it elects itself. Thread-safe.
   *
   * @return whether the term is possible
   */
  boolean admitsTerm(long observedTerm) {
    boolean isForked =
        (observedTerm > replica.node().getTerm().getTerm()
                || replica.skipped().contains(observedTerm))
            && isSoleVoter();
    if (isForked) {
      onFork();
    }
    return !isForked;
  }

  /** False during the start, which replays former memberships. Thread-safe. */
  boolean isSoleVoter() {
    return isStarted
        && RaftMember.idsOf(replica.node().getEffectiveMembers().getVotingMembers())
            .equals(Set.of(config.self()));
  }

  /** Ends this member, since the cluster follows other entries. Thread-safe. */
  void onFork() {
    if (!fuse.isBlown()) {
      fuse.blow(CommitWatch.noteLoss(config, "a controller"));
    }
  }

  /** See {@link RaftLink#takeDeferredVote}. */
  boolean takeDeferredVote() {
    return replica.link().takeDeferredVote();
  }

  /** Notes a committed state that was read from another node. Thread-safe. */
  void onObserved(MetadataState observed) {
    Set<NodeId> voters = observed.cluster().voters();
    if (!voters.isEmpty() && !voters.contains(config.self().nodeId())) {
      replica.link().onRemovedIn(observed.controllerTerm());
    }
  }

  /** Whether it is the leader, or has heard from one within the election timeout. Thread-safe. */
  boolean hasLeader() {
    return replica.node().getTerm().getLeaderEndpoint() != null;
  }

  /** The committed entries of this member, for observers. Thread-safe. */
  public MetadataSource source() {
    return request -> {
      CompletableFuture<MetadataSource.Fetched> answer = new CompletableFuture<>();
      replica.loop().submit(() -> answer.complete(replica.feed().fetch(request)));
      return answer;
    };
  }

  @Override
  public CompletionStage<Outcome> propose(Proposal proposal) {
    byte[] encoded = bytes.encode(proposal);
    if (encoded.length > RaftConfig.MAX_PROPOSAL_BYTES) {
      return CompletableFuture.failedFuture(
          ProposalBytes.tooLarge(encoded.length, RaftConfig.MAX_PROPOSAL_BYTES));
    }
    if (pending.size() >= maxPending) {
      return CompletableFuture.failedFuture(ProposalBytes.tooMany(maxPending));
    }
    return replicate(new RaftOperation.Proposed(encoded), ordered -> (Outcome) ordered.getResult());
  }

  @Override
  public CompletionStage<MetadataState> readBarrier() {
    // Appends a barrier entry: when it is committed, the result of all earlier proposals is known.
    return replicate(new RaftOperation.Barrier(), ordered -> inbox.state());
  }

  /** The reason to refuse requests now; null if there is none. */
  private @Nullable StreamException refusal() {
    return ended == null && replica.isDiskFull() ? new StreamException(ErrorCode.DISK_FULL) : ended;
  }

  private <T> CompletionStage<T> replicate(
      RaftOperation operation, Function<Ordered<Object>, T> result) {
    StreamException refusal = refusal();
    return refusal == null
        ? pending(replica.node().replicate(operation), result)
        : CompletableFuture.failedFuture(refusal);
  }

  /** A pending request, which is equal only to itself. */
  private static final class Request<T> {
    final CompletableFuture<T> result = new CompletableFuture<>();
  }

  /** Completes with the stage's result on the owner's thread; fails when this log ends. */
  private <R, T> CompletionStage<T> pending(CompletionStage<R> stage, Function<R, T> result) {
    Request<T> request = new Request<>();
    pending.add(request);
    stage.whenComplete(
        (value, error) ->
            inbox.run(
                () -> {
                  pending.remove(request);
                  if (error == null) {
                    request.result.complete(result.apply(value));
                  } else {
                    request.result.completeExceptionally(LogErrors.of(error));
                  }
                }));
    return request.result;
  }

  @Override
  public CompletionStage<Void> confirmLeadership() {
    StreamException refusal = refusal();
    if (refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    CompletionStage<Ordered<Object>> confirmed =
        replica
            .node()
            .query(
                new RaftOperation.Barrier(),
                QueryPolicy.LINEARIZABLE,
                Optional.empty(),
                Optional.empty());
    return pending(confirmed, ordered -> null);
  }

  @Override
  public CompletionStage<Void> changeMembers(LogMembers members) {
    if (ended != null) {
      return CompletableFuture.failedFuture(ended);
    }
    if (members.voters().isEmpty()) {
      return CompletableFuture.failedFuture(
          new StreamException(
              ErrorCode.INVALID_REQUEST, "a metadata log must have at least one voter"));
    }
    MembershipChange change =
        new MembershipChange(
            replica,
            dependencies.clock(),
            config.self(),
            members,
            config.settings().get(RaftSettings.LEARNER_TIMEOUT_MS));
    CompletionStage<?> before = lastChange;
    CompletionStage<Void> changed = pending(change.done(), done -> null);
    lastChange = changed;
    before.whenComplete((value, error) -> replica.loop().submit(change::begin));
    return changed;
  }

  @Override
  public void resign() {
    if (ended == null && inbox.depose()) {
      LOGGER.info("this node resigns as leader of the metadata log");
      replica.resign();
    }
  }

  @Override
  public void subscribe(Listener listener) {
    listener.onFounders(config.initialMembers().voters());
    inbox.subscribe(listener);
  }

  /** Thread-safe. */
  private void onFailure(Throwable cause) {
    inbox.run(
        () -> {
          if (ended == null) {
            LOGGER.error("metadata log failed; shutting down", cause);
            end(new StreamException(ErrorCode.STORAGE_ERROR, "metadata log failed", cause));
            inbox.failed(cause);
          }
        });
  }

  private void end(StreamException error) {
    ended = error;
    List<Request<?>> failed = List.copyOf(pending);
    pending.clear();
    failed.forEach(request -> request.result.completeExceptionally(error));
  }

  @Override
  public CompletionStage<Void> close() {
    if (closing == null) {
      CompletableFuture<Void> closed = new CompletableFuture<>();
      closing = closed;
      if (ended == null) {
        end(new StreamException(ErrorCode.SHUTTING_DOWN));
      }
      replica.close(
          error ->
              inbox.run(
                  () -> {
                    if (error == null) {
                      closed.complete(null);
                    } else {
                      closed.completeExceptionally(error);
                    }
                  }));
    }
    return closing;
  }
}
