package io.millrace.metadata.raft;

import io.microraft.RaftEndpoint;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.persistence.RestoredRaftState;
import io.millrace.metadata.AppliedState;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.MetadataState;
import io.millrace.metadata.codec.MetadataRecordCodec;
import io.millrace.metadata.file.DamagedLogException;
import io.millrace.metadata.file.MetadataDirectory;
import io.millrace.metadata.file.ProposalBytes;
import io.millrace.metadata.file.StoredMetadata;
import io.millrace.metadata.file.WatchedDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The content of a stopped member's journal, committed or not. Reading it changes no file.
 *
 * @param founder the member that the log began with
 * @param voters after the last entry
 */
public record StoredJournal(StoredMetadata metadata, MemberId founder, Set<MemberId> voters) {
  /**
   * The number of other nodes without which this member can be part of no majority, even if the
   * others have gone on to remove one voter.
   */
  public int peersNeeded(MemberId self) {
    return voters.equals(Set.of(self)) ? 0 : Math.max(1, (voters.size() - 1) / 2);
  }

  /**
   * Reads the journal; empty if this node was not a member of the log. Blocks.
   *
   * @throws IOException if it is damaged, or of another member
   */
  public static Optional<StoredJournal> read(MetadataDirectory directory, MemberId self)
      throws IOException {
    List<RaftRecord> records = RaftJournal.read(directory, self, false);
    String name = WatchedDirectory.newestLog(directory.names()).orElse("");
    for (RaftRecord record : records) {
      if (record instanceof RaftRecord.Self owner && !owner.member().id().equals(self)) {
        throw new DamagedLogException(
            "%s was written by member %s, and this is %s"
                .formatted(name, owner.member().id(), self));
      }
    }
    Optional<StoredJournal> journal = of(records);
    Optional<String> damage = journal.flatMap(found -> found.metadata().damage());
    if (damage.isPresent()) {
      throw new DamagedLogException(name + ": " + damage.get());
    }
    return journal;
  }

  /** Reads the journal up to its first damage; empty if too little is left. Blocks. */
  public static Optional<StoredJournal> salvage(MetadataDirectory directory, MemberId self)
      throws IOException {
    return of(RaftJournal.read(directory, self, true));
  }

  private static Optional<StoredJournal> of(List<RaftRecord> records) {
    DurableRaftState stored = new DurableRaftState();
    records.forEach(stored::apply);
    return stored.restored().map(restored -> replay(restored, stored.founder()));
  }

  private static StoredJournal replay(RestoredRaftState restored, MemberId founder) {
    ProposalBytes bytes = new ProposalBytes(new MetadataRecordCodec());
    AppliedState applied = new AppliedState(MetadataState.empty());

    Optional<String> damage = Optional.empty();
    try {
      SnapshotEntry snapshot = restored.getSnapshotEntry();
      if (snapshot != null) {
        applied.restore(stateOf(snapshot, bytes));
      }
      for (LogEntry entry : restored.getLogEntries()) {
        if (entry.getOperation() instanceof RaftOperation.Proposed proposed) {
          applied.apply(bytes.decodeProposal(ByteBuffer.wrap(proposed.bytes())));
        }
      }
    } catch (IOException | IllegalStateException e) {
      damage = Optional.of(String.valueOf(e.getMessage()));
    }
    return new StoredJournal(
        new StoredMetadata(applied.state(), damage), founder, votersOf(restored));
  }

  /** The voters after the last entry. */
  static Set<MemberId> votersOf(RestoredRaftState restored) {
    SnapshotEntry snapshot = restored.getSnapshotEntry();
    Collection<RaftEndpoint> voters =
        (snapshot == null ? restored.getInitialGroupMembers() : snapshot.getGroupMembersView())
            .getVotingMembers();
    for (LogEntry entry : restored.getLogEntries()) {
      if (entry.getOperation() instanceof UpdateRaftGroupMembersOp change) {
        voters = change.getVotingMembers();
      }
    }
    return RaftMember.idsOf(voters);
  }

  private static MetadataState stateOf(SnapshotEntry snapshot, ProposalBytes bytes)
      throws IOException {
    List<byte[]> parts = new ArrayList<>();
    for (Object chunk : (List<?>) snapshot.getOperation()) {
      parts.add(((RaftOperation.ChunkBytes) ((SnapshotChunk) chunk).getOperation()).bytes());
    }
    return SnapshotChunks.state(parts, bytes);
  }
}
