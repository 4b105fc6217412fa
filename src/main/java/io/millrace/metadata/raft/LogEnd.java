package io.millrace.metadata.raft;

import io.microraft.impl.state.RaftState;

/** The last entry of a voter's log, by which elections compare logs. */
record LogEnd(int term, long index) {
  static LogEnd of(RaftState state) {
    return new LogEnd(state.log().lastLogOrSnapshotTerm(), state.log().lastLogOrSnapshotIndex());
  }

  boolean isAfter(LogEnd other) {
    return term != other.term ? term > other.term : index > other.index;
  }
}
