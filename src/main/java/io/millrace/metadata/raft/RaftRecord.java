package io.millrace.metadata.raft;

import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.millrace.metadata.MemberId;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A record of a member's journal. The member writes its state there before it sends a message that
 * depends on it.
 *
 * <pre>
 *   record := 1 member | votes uint8           who it is
 *           | 2 view                           the members that the group began with
 *           | 3 term int32 | voted-for member  its term, and its vote in it
 *           | 4 entry
 *           | 5 chunk
 *           | 6 index int64                    entries from this one on are void
 *           | 7 index int64                    the parts of this snapshot are void
 * </pre>
 *
 * Members, views, entries and chunks are those of {@link RaftBytesWriter}.
 */
sealed interface RaftRecord {
  record Self(RaftMember member, boolean votes) implements RaftRecord {}

  record InitialMembers(RaftGroupMembersView view) implements RaftRecord {}

  record Term(int term, @Nullable RaftMember votedFor) implements RaftRecord {}

  record Entry(LogEntry entry) implements RaftRecord {}

  record Chunk(SnapshotChunk chunk) implements RaftRecord {}

  record EntriesTruncated(long fromIndex) implements RaftRecord {}

  record ChunksDeleted(long snapshotIndex) implements RaftRecord {}

  /** Reads one record and advances the buffer past it. */
  static RaftRecord read(ByteBuffer bytes, MemberId self) throws UnreadableRaftBytesException {
    RaftBytesReader in = new RaftBytesReader(bytes, self);
    int kind = in.int8();
    return switch (kind) {
      case 1 -> new Self(in.member(), in.bool());
      case 2 -> new InitialMembers(in.view());
      case 3 -> new Term(in.natural32(), in.memberOrNone());
      case 4 -> new Entry(in.entry());
      case 5 -> new Chunk(in.chunk());
      case 6 -> new EntriesTruncated(in.natural64());
      case 7 -> new ChunksDeleted(in.natural64());
      default ->
          throw new UnreadableRaftBytesException(
              "unknown kind of record: " + kind + "; run the newer release that wrote it");
    };
  }

  /** The record's bytes. */
  default byte[] toBytes() {
    RaftBytesWriter out = new RaftBytesWriter();
    switch (this) {
      case Self self -> out.int8(1).member(self.member()).bool(self.votes());
      case InitialMembers initial -> out.int8(2).view(initial.view());
      case Term term -> out.int8(3).int32(term.term()).member(term.votedFor());
      case Entry entry -> out.int8(4).entry(entry.entry());
      case Chunk chunk -> out.int8(5).chunk(chunk.chunk());
      case EntriesTruncated truncated -> out.int8(6).int64(truncated.fromIndex());
      case ChunksDeleted deleted -> out.int8(7).int64(deleted.snapshotIndex());
    }
    return out.toBytes();
  }
}
