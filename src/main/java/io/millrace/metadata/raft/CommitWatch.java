package io.millrace.metadata.raft;

import io.microraft.impl.log.RaftLog;
import io.microraft.impl.state.RaftState;
import io.microraft.model.log.BaseLogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;
import io.millrace.model.ErrorCode;
import io.millrace.model.RecoveryEpochs;
import io.millrace.model.StreamException;
import java.util.Optional;

/**
 * The check that a leader has the entries that this member has seen committed. A leader lacks them
 * only if a voter with an older copy of its disk has elected it. The library would drop them
 * without a word, or stay with a state that no other member has.
 *
 * <p>Threading: the thread of Raft.
 */
final class CommitWatch {
  private final RaftConfig config;
  private MemberHistory.Commit last;

  CommitWatch(RaftConfig config) {
    this.config = config;
    this.last = config.history().lastCommit();
  }

  /** Notes the member's commit index, if it has grown. */
  void follow(RaftState state) {
    if (state.commitIndex() > last.index()) {
      last = new MemberHistory.Commit(state.commitIndex(), state.term());
      config.history().onCommit(last);
    }
  }

  /** The error that ends this member, if the message shows that committed entries are lost. */
  Optional<StreamException> lossShownBy(RaftMessage message, RaftLog log) {
    return replacesCommitted(message)
            || hasCommittedOthers(message, log)
            || followsOtherEntry(message, log)
        ? Optional.of(noteLoss(config, "node " + RaftMember.idOf(message.getSender()).nodeId()))
        : Optional.empty();
  }

  /** Notes for later starts that this leader lacks the member's entries; returns its error. */
  static StreamException noteLoss(RaftConfig config, String leader) {
    config.history().onFork();
    return new StreamException(
        ErrorCode.DATA_DIRECTORY_INVALID,
        String.format(
            "the cluster has lost metadata that this node has in %s: this or another voter was"
                + " restored from a snapshot of its disk, and %s was elected without these"
                + " entries. Later topics, settings, users, ACLs and records may be missing"
                + " there. To continue without them, run 'millrace node rejoin' here, which keeps"
                + " these files",
            config.directory(), leader));
  }

  private boolean replacesCommitted(RaftMessage message) {
    if (message instanceof AppendEntriesRequest append) {
      return isOther(append.getPreviousLogIndex(), append.getPreviousLogTerm())
          || append.getLogEntries().stream()
              .anyMatch(entry -> isOther(entry.getIndex(), entry.getTerm()));
    }
    return message instanceof InstallSnapshotRequest snapshot
        && isOther(snapshot.getSnapshotIndex(), snapshot.getSnapshotTerm());
  }

  /**
   * Whether a leader from before a skip of terms has sent this. It may lead a fork that has skipped
   * fewer, and an answer would depose it. A leader that is merely outdated steps down by itself.
   */
  boolean isFromBeforeSkip(RaftMessage message, RaftLog log) {
    long ledTerm = Math.min(last.term(), log.lastLogOrSnapshotTerm());
    return (message instanceof AppendEntriesRequest || message instanceof InstallSnapshotRequest)
        && RecoveryEpochs.areSkipped(message.getTerm(), ledTerm);
  }

  /** Whether a leader has committed an index at which this member's entry is of a later term. */
  private boolean hasCommittedOthers(RaftMessage message, RaftLog log) {
    long index = Math.min(committedBy(message), last.index());
    return termAt(index, log).filter(own -> own > message.getTerm()).isPresent();
  }

  /**
   * Whether the entry before an append is committed here in another term. A leader that was elected
   * since must have that entry, also before it knows of any commit.
   */
  private boolean followsOtherEntry(RaftMessage message, RaftLog log) {
    return message instanceof AppendEntriesRequest append
        && append.getPreviousLogIndex() <= last.index()
        && (append.getPreviousLogIndex() <= append.getCommitIndex()
            || append.getTerm() > last.term())
        && termAt(append.getPreviousLogIndex(), log)
            .filter(own -> own != append.getPreviousLogTerm())
            .isPresent();
  }

  private static Optional<Integer> termAt(long index, RaftLog log) {
    if (index <= 0) {
      return Optional.empty();
    }
    BaseLogEntry own = index == log.snapshotIndex() ? log.snapshotEntry() : log.getLogEntry(index);
    return Optional.ofNullable(own).map(BaseLogEntry::getTerm);
  }

  private static long committedBy(RaftMessage message) {
    if (message instanceof InstallSnapshotRequest snapshot) {
      return snapshot.getSnapshotIndex();
    }
    return message instanceof AppendEntriesRequest append ? append.getCommitIndex() : 0;
  }

  private boolean isOther(long index, int term) {
    return index > 0 && index <= last.index() && term > last.term();
  }
}
