package io.millrace.metadata.raft;

import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.persistence.RestoredRaftState;
import io.millrace.metadata.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The Raft state that the records of a member's journal add up to.
 *
 * <p>Invariant: entries have no gap, except one that a snapshot from another member covers.
 */
final class DurableRaftState {
  private RaftRecord.@Nullable Self self;
  private RaftRecord.@Nullable InitialMembers initialMembers;
  private RaftRecord.@Nullable Term term;
  private final NavigableMap<Long, LogEntry> entries = new TreeMap<>();
  private final NavigableMap<Long, NavigableMap<Integer, SnapshotChunk>> snapshots =
      new TreeMap<>();

  void apply(RaftRecord record) {
    switch (record) {
      case RaftRecord.Self newSelf -> self = newSelf;
      case RaftRecord.InitialMembers initial -> initialMembers = initial;
      case RaftRecord.Term newTerm -> term = newTerm;
      case RaftRecord.Entry entry -> entries.put(entry.entry().getIndex(), entry.entry());
      case RaftRecord.Chunk chunk ->
          snapshots
              .computeIfAbsent(chunk.chunk().getIndex(), index -> new TreeMap<>())
              .put(chunk.chunk().getSnapshotChunkIndex(), chunk.chunk());
      case RaftRecord.EntriesTruncated truncated ->
          entries.tailMap(truncated.fromIndex(), true).clear();
      case RaftRecord.ChunksDeleted deleted -> snapshots.remove(deleted.snapshotIndex());
    }
  }

  /** Whether the state already includes this record; initial members are recorded only once. */
  boolean has(RaftRecord record) {
    return record.equals(self)
        || (record instanceof RaftRecord.InitialMembers && initialMembers != null);
  }

  /** Drops everything that is older than the last complete snapshot. */
  void compact() {
    long last = lastCompleteSnapshot();
    snapshots.headMap(last, false).clear();
    entries.headMap(last, true).clear();
  }

  /** The index of the last snapshot that has all its parts; 0 if there is none. */
  private long lastCompleteSnapshot() {
    for (var snapshot : snapshots.descendingMap().entrySet()) {
      NavigableMap<Integer, SnapshotChunk> chunks = snapshot.getValue();
      if (chunks.size() == chunks.firstEntry().getValue().getSnapshotChunkCount()) {
        return snapshot.getKey();
      }
    }
    return 0;
  }

  /** The records that add up to this state, for a compacted journal. */
  List<byte[]> records() {
    List<RaftRecord> records = new ArrayList<>();
    addIfKnown(records, self);
    addIfKnown(records, initialMembers);
    addIfKnown(records, term);
    snapshots
        .values()
        .forEach(chunks -> chunks.values().forEach(c -> records.add(new RaftRecord.Chunk(c))));
    entries.values().forEach(entry -> records.add(new RaftRecord.Entry(entry)));
    return records.stream().map(RaftRecord::toBytes).toList();
  }

  private static void addIfKnown(List<RaftRecord> records, @Nullable RaftRecord record) {
    if (record != null) {
      records.add(record);
    }
  }

  /** The first voter of a member that has {@link #restored} state. */
  MemberId founder() {
    return RaftMember.idOf(
        Objects.requireNonNull(initialMembers).view().getVotingMembers().iterator().next());
  }

  /** The state to restore; empty for a new member. */
  Optional<RestoredRaftState> restored() {
    if (self == null || initialMembers == null) {
      return Optional.empty();
    }
    long from = lastCompleteSnapshot();
    boolean votes = votes(self, from);
    RaftRecord.Term known = term == null ? new RaftRecord.Term(0, null) : term;
    return Optional.of(
        new RestoredRaftState(
            RaftBytesReader.MODELS
                .createRaftEndpointPersistentStateBuilder()
                .setLocalEndpoint(self.member())
                .setVoting(votes)
                .build(),
            initial(initialMembers.view(), self.member(), votes),
            RaftBytesReader.MODELS
                .createRaftTermPersistentStateBuilder()
                .setTerm(known.term())
                .setVotedFor(known.votedFor())
                .build(),
            from == 0 ? null : snapshot(from),
            new ArrayList<>(entriesAfter(from))));
  }

  /** Whether this member has a vote according to the snapshot; later entries may change that. */
  private boolean votes(RaftRecord.Self known, long snapshotIndex) {
    return snapshotIndex == 0
        ? known.votes()
        : snapshot(snapshotIndex).getGroupMembersView().getVotingMembers().contains(known.member());
  }

  /**
   * The initial members, without this one if the snapshot removes its vote. The library would
   * otherwise apply that removal before its store is ready.
   */
  private static RaftGroupMembersView initial(
      RaftGroupMembersView known, RaftMember self, boolean votes) {
    if (votes || !known.getVotingMembers().contains(self)) {
      return known;
    }
    return RaftBytesReader.MODELS
        .createRaftGroupMembersViewBuilder()
        .setLogIndex(0)
        .setMembers(Set.of(RaftBytesReader.REMOVED))
        .setVotingMembers(Set.of(RaftBytesReader.REMOVED))
        .build();
  }

  private SnapshotEntry snapshot(long index) {
    List<SnapshotChunk> chunks =
        new ArrayList<>(Objects.requireNonNull(snapshots.get(index)).values());
    return RaftBytesReader.MODELS
        .createSnapshotEntryBuilder()
        .setIndex(index)
        .setTerm(chunks.get(0).getTerm())
        .setGroupMembersView(chunks.get(0).getGroupMembersView())
        .setSnapshotChunks(chunks)
        .build();
  }

  /** The entries after an index, up to the first gap. */
  private List<LogEntry> entriesAfter(long index) {
    List<LogEntry> behind = new ArrayList<>();
    for (LogEntry entry : entries.tailMap(index, false).values()) {
      if (entry.getIndex() != index + behind.size() + 1) {
        break;
      }
      behind.add(entry);
    }
    return behind;
  }
}
