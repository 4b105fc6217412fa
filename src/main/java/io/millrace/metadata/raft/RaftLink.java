package io.millrace.metadata.raft;

import io.microraft.RaftEndpoint;
import io.microraft.RaftNodeStatus;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.RaftState;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.microraft.transport.Transport;
import io.millrace.metadata.MemberId;
import io.millrace.model.config.RaftSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The link between the Raft library and the transport: encodes and decodes messages, bounds the
 * queue of received ones, and works around faults of the library:
 *
 * <ul>
 *   <li>nothing is sent once the fuse has blown;
 *   <li>a member without a vote sends no vote requests, since the library would count its own vote;
 *   <li>the messages of elections pass through {@link Candidacy};
 *   <li>a member takes the later term for which its pre-vote was refused;
 *   <li>parts of a snapshot that the leader does not have are deleted, see {@link SnapshotInstall};
 *   <li>a member that is far behind reports where its log ends, see {@link RefusedAppend};
 *   <li>a founder, which cannot be a learner, is probed before it becomes a voter again.
 * </ul>
 *
 * <p>Threading: the thread of Raft, but for {@link #receive}.
 */
final class RaftLink implements Transport {
  private static final Logger LOGGER = LoggerFactory.getLogger(RaftLink.class);

  private final MemberId self;
  private final RaftTransport transport;
  private final RaftLoop loop;
  private final Fuse fuse;
  private final long maxWaitingBytes;
  private final VoterWait voterWait;
  private final CommitWatch commits;
  private final AtomicLong waitingBytes = new AtomicLong();
  private final Map<MemberId, Boolean> answeredProbes = new HashMap<>();
  private final AtomicBoolean hasDeferredVote = new AtomicBoolean();
  private @Nullable RaftNodeImpl node;
  private @Nullable Candidacy candidacy;
  private volatile long removedInTerm;

  RaftLink(RaftConfig config, RaftTransport transport, RaftLoop loop, Fuse fuse, Clock clock) {
    this.self = config.self();
    this.transport = transport;
    this.loop = loop;
    this.fuse = fuse;
    this.maxWaitingBytes = config.settings().get(RaftSettings.INBOUND_BYTES);
    this.voterWait = new VoterWait(config.history().voterWaitMs(), clock);
    this.commits = new CommitWatch(config);
  }

  /** Sets the node; call this before it starts. */
  void attach(RaftNodeImpl newNode, Candidacy newCandidacy) {
    node = newNode;
    candidacy = newCandidacy;
  }

  @Override
  public void send(RaftEndpoint target, RaftMessage message) {
    if (fuse.isBlown() || (asksForVote(message) && !votes())) {
      return;
    }
    if (node != null) {
      commits.follow(node.state());
    }
    RaftMessage sent =
        node != null && message instanceof AppendEntriesFailureResponse answer
            ? RefusedAppend.by(node, answer)
            : message;
    transport.send(
        ((RaftMember) target).getId(), ByteBuffer.wrap(RaftMessageEncoding.encode(sent)));
  }

  /** Sends an append without entries, which changes no log, to a node that is no member. */
  void probe(MemberId outsider) {
    answeredProbes.put(outsider, false);
    if (node != null && node.state().leaderState() != null) {
      send(
          new RaftMember(outsider),
          RaftBytesReader.MODELS
              .createAppendEntriesRequestBuilder()
              .setGroupId(node.getGroupId())
              .setSender(node.getLocalEndpoint())
              .setTerm(node.state().term())
              .setLogEntries(List.of())
              .build());
    }
  }

  /** Whether the node has answered an append since its last {@link #probe}. */
  boolean hasAnswered(MemberId outsider) {
    return answeredProbes.getOrDefault(outsider, false);
  }

  private static boolean asksForVote(RaftMessage message) {
    return message instanceof VoteRequest || message instanceof PreVoteRequest;
  }

  private boolean votes() {
    return node != null
        && RaftMember.idsOf(node.getEffectiveMembers().getVotingMembers()).contains(self);
  }

  /** Always true: lost messages are sent again. */
  @Override
  public boolean isReachable(RaftEndpoint endpoint) {
    return true;
  }

  /** Queues a received message, or drops it if the queue is full. Thread-safe. */
  void receive(ByteBuffer message) {
    int size = message.remaining();
    if (waitingBytes.addAndGet(size) > maxWaitingBytes) {
      waitingBytes.addAndGet(-size);
      return;
    }
    loop.submit(
        () -> {
          waitingBytes.addAndGet(-size);
          handle(message);
        });
  }

  private void handle(ByteBuffer bytes) {
    RaftNodeImpl receiver = node;
    if (receiver == null || candidacy == null) {
      return;
    }
    RaftMessage message;
    try {
      message = RaftMessageDecoding.decode(bytes, self);
    } catch (UnreadableRaftBytesException e) {
      LOGGER.warn("dropping an invalid message to member {}: {}", self, e.getMessage());
      return;
    }
    commits.lossShownBy(message, receiver.state().log()).ifPresent(fuse::blow);
    if (fuse.isBlown() || commits.isFromBeforeSkip(message, receiver.state().log())) {
      return;
    } else if (!voterWait.admits(receiver, message)) {
      hasDeferredVote.set(true);
      return;
    } else if (electsOutdated(receiver, message)) {
      return;
    }
    if ((message instanceof AppendEntriesSuccessResponse
            || message instanceof AppendEntriesFailureResponse)
        && !receiver.state().isKnownMember(message.getSender())
        && answeredProbes.replace(RaftMember.idOf(message.getSender()), true) != null) {
      return;
    }
    if (message instanceof PreVoteResponse refusal && isOfLaterTerm(receiver, refusal)) {
      receiver.toFollower(refusal.getTerm());
      receiver.runPreVote();
      return;
    }
    if (message instanceof InstallSnapshotRequest snapshot) {
      forgetLater(receiver, snapshot);
    }
    candidacy.deliver(
        message instanceof RefusedAppend refused ? refused.rewind(receiver) : message);
  }

  /**
   * Whether a voter is beyond the term that this member wants to begin; other answers repeat that
   * term. If that voter's log is shorter, each would refuse the other for ever.
   */
  private static boolean isOfLaterTerm(RaftNodeImpl receiver, PreVoteResponse answer) {
    RaftState state = receiver.state();
    return !RaftNodeStatus.isTerminal(receiver.getStatus())
        && state.preCandidateState() != null
        && state.isKnownMember(answer.getSender())
        && answer.getTerm() - 1 > state.term();
  }

  /**
   * Notes a term whose leader has committed a state in which this node is no voter. Thread-safe.
   */
  void onRemovedIn(long term) {
    removedInTerm = term;
  }

  /**
   * Whether the message would help to elect a log from before that term, as former voters could
   * among themselves.
   */
  private boolean electsOutdated(RaftNodeImpl receiver, RaftMessage message) {
    if (message instanceof PreVoteRequest ask) {
      return ask.getLastLogTerm() < removedInTerm;
    } else if (message instanceof VoteRequest ask) {
      return ask.getLastLogTerm() < removedInTerm;
    }
    return message instanceof PreVoteResponse
        && receiver.state().log().lastLogOrSnapshotTerm() < removedInTerm;
  }

  /** Whether {@link VoterWait} has held a vote back since the last call. Thread-safe. */
  boolean takeDeferredVote() {
    return hasDeferredVote.getAndSet(false);
  }

  private void forgetLater(RaftNodeImpl receiver, InstallSnapshotRequest snapshot) {
    try {
      SnapshotInstall.forgetLater(receiver.state(), snapshot);
    } catch (IOException e) {
      fuse.blow(e);
    }
  }
}
