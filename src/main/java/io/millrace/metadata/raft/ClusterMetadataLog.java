package io.millrace.metadata.raft;

import io.millrace.metadata.EntryLimit;
import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataState;
import io.millrace.metadata.Proposal;
import io.millrace.metadata.file.MetadataDirectory;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.RecoveryEpochs;
import io.millrace.model.StreamException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata log on a node of a multi-node cluster, whether the node is a member of the Raft
 * group or an observer:
 *
 * <pre>
 *   observer --(a leader writes to it)--> member --(it was removed)--> observer
 * </pre>
 *
 * A leader sends nothing to a removed member, which therefore learns of its removal from the image:
 * when that names other members, and no leader is heard. A wrong conclusion does no harm, since
 * votes and entries stay in the directory and the next message of a leader opens the member again,
 * as does a request for its vote, without which there may never be a leader.
 *
 * <p>Initial members, and nodes that were members when they stopped, begin as members. A member
 * also keeps observing, at a lower rate, so that it still sees new commits if it loses its leader.
 * Both ways lead to the same states, and the listener sees each index once. They are in one class,
 * since each begins by what the other has seen.
 *
 * <p>A voter that returns in a later term holds back what it observes, until a leader has matched
 * its entries. Otherwise it would serve, and cut its logs, by a history that {@link CommitWatch} is
 * about to refuse.
 *
 * <p>Threading: the owner's thread, but for {@link #source}.
 */
public final class ClusterMetadataLog implements MetadataLog {
  private static final Logger LOGGER = LoggerFactory.getLogger(ClusterMetadataLog.class);
  private static final long OBSERVER_INTERVAL_MS = 100;
  private static final long MEMBER_INTERVAL_MS = 1_000;
  private static final long CHECK_INTERVAL_MS = 1_000;
  private static final int CHECKS_TO_CLOSE = 5;

  /** The longest wait for a leader's match, which a member with a full disk never gets. */
  private static final long MATCH_WAIT_MS = 15_000;

  /** Opens the replicated log as a member of it; the stage completes on the owner's thread. */
  @FunctionalInterface
  interface MemberOpener {
    CompletionStage<RaftMetadataLog> open(RaftTransport transport);
  }

  private final RaftConfig config;
  private final RaftTransport transport;
  private final boolean beginsAsMember;
  private final MemberOpener opener;
  private final ObserverMetadataLog.OwnerThread owner;
  private final ObserverMetadataLog observer;
  private final StateComparison comparison;
  private final List<ByteBuffer> earlyMessages = new ArrayList<>();
  private MetadataState state = MetadataState.empty();
  private boolean opening;
  private boolean wasMember;
  private volatile boolean awaitsMatch;
  private @Nullable MetadataState heldBack;
  private @Nullable StreamException ended;
  private @Nullable Listener listener;
  private volatile boolean hasClosedMember;
  private volatile @Nullable RaftMetadataLog member;
  private volatile @Nullable Consumer<ByteBuffer> memberInbox;

  /**
   * Reads the directory and creates the log, which starts with {@link #subscribe}. Blocks; may be
   * called on any thread.
   *
   * @param observed fetches committed entries from voters on other nodes
   * @param worker runs what blocks
   * @throws StreamException STORAGE_ERROR if the directory cannot be read, INVALID_CONFIG if it has
   *     the metadata of another cluster
   */
  public static ClusterMetadataLog open(
      RaftConfig config,
      MetadataDirectory directory,
      RaftTransport transport,
      MetadataSource observed,
      ObserverMetadataLog.OwnerThread owner,
      Executor worker) {
    MemberOpener opener =
        memberTransport -> {
          CompletableFuture<RaftMetadataLog> opened = new CompletableFuture<>();
          worker.execute(
              () -> {
                try {
                  RaftMetadataLog log =
                      RaftMetadataLog.open(config, directory, memberTransport, owner::execute);
                  owner.execute(() -> opened.complete(log));
                } catch (RuntimeException e) {
                  owner.execute(() -> opened.completeExceptionally(e));
                }
              });
          return opened;
        };
    return new ClusterMetadataLog(
        config, transport, FileLogMigration.isMember(directory, config), opener, observed, owner);
  }

  /**
   * @param beginsAsMember whether this node was a member when it stopped, or is an initial member
   */
  ClusterMetadataLog(
      RaftConfig config,
      RaftTransport transport,
      boolean beginsAsMember,
      MemberOpener opener,
      MetadataSource observed,
      ObserverMetadataLog.OwnerThread owner) {
    this.config = config;
    this.transport = transport;
    this.beginsAsMember = beginsAsMember;
    this.awaitsMatch = beginsAsMember && config.history().lastCommit().index() > 0;
    this.comparison = new StateComparison(config.self());
    this.opener = opener;
    this.owner = owner;
    this.observer =
        new ObserverMetadataLog(
            observed, owner, () -> followsLeader() ? MEMBER_INTERVAL_MS : OBSERVER_INTERVAL_MS);
  }

  /**
   * The committed entries of this node as a member, for observers. Until a leader has matched them,
   * they may be of a history that the others have lost. Thread-safe.
   */
  public MetadataSource source() {
    return request -> {
      RaftMetadataLog current = member;
      return current == null || awaitsMatch
          ? CompletableFuture.failedFuture(LogErrors.notLeader())
          : current.source().fetch(request);
    };
  }

  /** The members, as far as this node knows them as a member. */
  LogMembers members() {
    RaftMetadataLog current = member;
    return current == null ? new LogMembers(Set.of(), Set.of()) : current.members();
  }

  @Override
  public void subscribe(Listener newListener) {
    if (listener != null) {
      throw new IllegalStateException("a listener is already set");
    }
    listener = newListener;
    transport.onReceive(this::receive);
    newListener.onFounders(config.initialMembers().voters());
    newListener.onState(state);
    observer.subscribe(new SourceListener(null));
    if (beginsAsMember) {
      openMember();
    }
  }

  /** On any thread. */
  private void receive(ByteBuffer message) {
    Consumer<ByteBuffer> inbox = memberInbox;
    if (inbox != null) {
      inbox.accept(message);
    } else if (isFromLeader(message) || (hasClosedMember && asksForVote(message))) {
      owner.execute(
          () -> {
            // Only the first message is kept: the leader sends the others again.
            if (earlyMessages.isEmpty()) {
              earlyMessages.add(message);
            }
            openMember();
          });
    }
  }

  /**
   * Whether a leader sent this message, which it does only to members; vote requests may also reach
   * others.
   */
  private static boolean isFromLeader(ByteBuffer message) {
    return kind(message) == RaftMessageEncoding.APPEND
        || kind(message) == RaftMessageEncoding.SNAPSHOT;
  }

  private static boolean asksForVote(ByteBuffer message) {
    return kind(message) == RaftMessageEncoding.PRE_VOTE
        || kind(message) == RaftMessageEncoding.VOTE;
  }

  private static int kind(ByteBuffer message) {
    return message.remaining() < 2 ? 0 : message.get(message.position() + 1);
  }

  private void openMember() {
    if (opening || member != null || ended != null) {
      return;
    }
    opening = true;
    opener
        .open(
            new RaftTransport() {
              @Override
              public void send(String memberKey, ByteBuffer message) {
                transport.send(memberKey, message);
              }

              @Override
              public void onReceive(Consumer<ByteBuffer> handler) {
                memberInbox = handler;
              }
            })
        .whenComplete(this::onOpened);
  }

  private void onOpened(@Nullable RaftMetadataLog opened, @Nullable Throwable error) {
    if (!beginsAsMember && isDiskFull(error)) {
      LOGGER.warn(
          "node {} cannot become a member of the metadata log while its disk is full",
          config.self());
      memberInbox = null;
      owner.after(CHECK_INTERVAL_MS, () -> opening = false); // The leader will write again.
      return;
    }
    opening = false;
    if (opened == null) {
      if (error != null) {
        fail(error);
      }
      return;
    }
    if (ended != null) {
      opened.close();
      return;
    }
    member = opened;
    opened.onObserved(state);
    opened.subscribe(new SourceListener(opened));
    owner.after(CHECK_INTERVAL_MS, () -> checkRemoval(opened, 0));
    Consumer<ByteBuffer> inbox = memberInbox;
    if (inbox != null) {
      earlyMessages.forEach(inbox);
    }
    earlyMessages.clear();
  }

  private static boolean isDiskFull(@Nullable Throwable error) {
    return error != null
        && (error instanceof MetadataDirectory.DiskFullException || isDiskFull(error.getCause()));
  }

  private void fail(Throwable cause) {
    if (ended == null) {
      ended = new StreamException(ErrorCode.STORAGE_ERROR, "metadata log failed", cause);
      if (listener != null) {
        listener.onFailure(cause);
      }
    }
  }

  private boolean followsLeader() {
    RaftMetadataLog current = member;
    return wasMember && current != null && current.hasLeader();
  }

  /**
   * Several checks must agree: a member that was added again first reads that it had been removed.
   */
  private void checkRemoval(RaftMetadataLog checked, int removedBefore) {
    if (member != checked || ended != null) {
      return;
    }
    // A member that was opened for a vote stays until it may vote, or its wait would begin anew.
    boolean owesVote = hasClosedMember && checked.takeDeferredVote();
    int removedChecks = wasMember && !owesVote && isRemoved(checked) ? removedBefore + 1 : 0;
    if (removedChecks == CHECKS_TO_CLOSE) {
      closeMember(checked);
    } else {
      owner.after(CHECK_INTERVAL_MS, () -> checkRemoval(checked, removedChecks));
    }
  }

  private boolean isRemoved(RaftMetadataLog checked) {
    if (checked.hasLeft() || !checked.members().contains(config.self())) {
      return true;
    }
    Set<NodeId> voters = state.cluster().voters();
    NodeId self = config.self().nodeId();
    return !checked.hasLeader()
        && !voters.isEmpty()
        && !voters.contains(self)
        && !state.cluster().learners().contains(self);
  }

  private void closeMember(RaftMetadataLog from) {
    if (member == from) {
      LOGGER.info(
          "node {} was removed from the metadata log and continues as an observer", config.self());
      wasMember = false;
      hasClosedMember = true;
      member = null;
      memberInbox = null;
      // The member must be closed before it is opened again, or two would write to the same file.
      opening = true;
      from.close()
          .whenComplete(
              (closed, error) -> {
                opening = false;
                if (error != null) {
                  fail(error);
                }
              });
    }
  }

  private boolean needsMatch(MetadataState observed) {
    long ownTerm = config.history().lastCommit().term();
    return awaitsMatch
        && (observed.controllerTerm() > ownTerm
            || RecoveryEpochs.areSkipped(observed.controllerTerm(), ownTerm))
        && observed.cluster().voters().contains(config.self().nodeId());
  }

  private void holdBack(MetadataState observed) {
    if (heldBack == null) {
      owner.after(MATCH_WAIT_MS, this::endMatchWait);
    }
    heldBack = observed;
  }

  /** Ends this node, also after its removal; false while its member is still being opened. */
  private boolean endForFork() {
    RaftMetadataLog own = member;
    if (own != null) {
      own.onFork();
    } else if (hasClosedMember && ended == null) {
      fail(CommitWatch.noteLoss(config, "a controller"));
    }
    return own != null || hasClosedMember;
  }

  private void endMatchWait() {
    MetadataState observed = heldBack;
    awaitsMatch = false;
    heldBack = null;
    if (observed != null) {
      publish(observed);
    }
  }

  private void publish(MetadataState newState) {
    if (newState.index() > state.index() && ended == null) {
      state = newState;
      if (listener != null) {
        listener.onState(newState);
      }
    }
  }

  /** Listener of the member or the observer, which passes on only new states. */
  private final class SourceListener implements Listener {
    private final @Nullable RaftMetadataLog from;

    SourceListener(@Nullable RaftMetadataLog from) {
      this.from = from;
    }

    @Override
    public void onState(MetadataState newState) {
      RaftMetadataLog own = member;
      if (from == null
          && own != null
          && (!own.admitsTerm(newState.controllerTerm()) || own.isSoleVoter())) {
        return; // What a sole voter does not have is of a history that it has forgotten.
      } else if (awaitsMatch && comparison.showsFork(newState, from == null) && endForFork()) {
        return;
      }
      if (from == null && own != null) {
        own.onObserved(newState);
      }
      if (from == null && needsMatch(newState)) {
        holdBack(newState);
        return;
      }
      publish(newState);
      if (awaitsMatch
          && from != null
          && from.hasLeader()
          && newState.controllerTerm() >= config.history().lastCommit().term()) {
        endMatchWait();
      }
    }

    @Override
    public void onMembers(LogMembers members) {
      if (from != null && listener != null) {
        listener.onMembers(members);
        wasMember |= members.contains(config.self());
      }
    }

    @Override
    public void onElected(long term) {
      if (listener != null && ended == null) {
        listener.onElected(term);
      }
    }

    @Override
    public void onDeposed() {
      if (listener != null) {
        listener.onDeposed();
      }
    }

    @Override
    public void onFailure(Throwable cause) {
      RaftMetadataLog own = member;
      if (from == null && own != null && own.isSoleVoter()) {
        LOGGER.warn("the only voter ignores what it has read from another node", cause);
        observer.startOver();
      } else {
        if (from == null) {
          LOGGER.error("cannot follow the metadata log; shutting down", cause);
        }
        fail(cause);
      }
    }
  }

  private MetadataLog log() {
    RaftMetadataLog current = member;
    return current == null ? observer : current;
  }

  @Override
  public EntryLimit entryLimit() {
    return config.entryLimit();
  }

  @Override
  public CompletionStage<Outcome> propose(Proposal proposal) {
    return ended == null ? log().propose(proposal) : CompletableFuture.failedFuture(ended);
  }

  @Override
  public CompletionStage<MetadataState> readBarrier() {
    return ended == null ? log().readBarrier() : CompletableFuture.failedFuture(ended);
  }

  @Override
  public CompletionStage<Void> confirmLeadership() {
    return ended == null ? log().confirmLeadership() : CompletableFuture.failedFuture(ended);
  }

  @Override
  public CompletionStage<Void> changeMembers(LogMembers members) {
    return ended == null ? log().changeMembers(members) : CompletableFuture.failedFuture(ended);
  }

  @Override
  public void resign() {
    log().resign();
  }

  @Override
  public CompletionStage<Void> close() {
    if (ended == null) {
      ended = new StreamException(ErrorCode.SHUTTING_DOWN);
    }
    RaftMetadataLog closing = member;
    return observer
        .close()
        .thenCompose(
            closed -> closing == null ? CompletableFuture.completedFuture(null) : closing.close());
  }
}
