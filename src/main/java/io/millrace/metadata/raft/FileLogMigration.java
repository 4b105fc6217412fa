package io.millrace.metadata.raft;

import io.microraft.model.log.RaftGroupMembersView;
import io.millrace.metadata.MetadataState;
import io.millrace.metadata.codec.MetadataRecordCodec;
import io.millrace.metadata.file.MetadataDirectory;
import io.millrace.metadata.file.ProposalBytes;
import io.millrace.metadata.file.SingleNodeLogFiles;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The conversion of a single-node cluster's metadata log to a replicated one: the state becomes the
 * first snapshot of the Raft log, in one file that is created atomically. The old log is valid
 * until that file has its final name, the new one from then on; the old files are deleted
 * afterwards, at this start or a later one.
 *
 * <p>The Raft term continues from the old log's controller term, so that new terms are larger than
 * that of any proposal.
 */
final class FileLogMigration {
  private static final Logger LOGGER = LoggerFactory.getLogger(FileLogMigration.class);
  private static final long SNAPSHOT_INDEX = 1;

  private FileLogMigration() {}

  /**
   * Whether this node is an initial member of the log, or was a member when it stopped. Blocks.
   *
   * @throws StreamException STORAGE_ERROR if the directory cannot be read, INVALID_CONFIG if it has
   *     the log of another cluster
   */
  static boolean isMember(MetadataDirectory directory, RaftConfig config) {
    try {
      boolean wasMember = RaftJournal.isIn(directory);
      if (!wasMember && !isOnlyFounder(config) && SingleNodeLogFiles.hasCluster(directory)) {
        throw cannotJoin(SingleNodeLogFiles.state(directory, new MetadataRecordCodec()));
      }
      return wasMember || config.isFounder();
    } catch (IOException e) {
      throw new StreamException(
          ErrorCode.STORAGE_ERROR,
          "the metadata log in " + config.directory() + " cannot be read: " + e.getMessage(),
          e);
    }
  }

  /**
   * Whether this node alone creates the log; several initial members must begin with empty logs.
   */
  private static boolean isOnlyFounder(RaftConfig config) {
    return config.initialMembers().voters().equals(Set.of(config.self()));
  }

  private static StreamException cannotJoin(MetadataState state) {
    return new StreamException(
        ErrorCode.INVALID_CONFIG,
        "this node already belongs to its own cluster, "
            + state.cluster().clusterId()
            + ", and cannot join another; start it with --bootstrap to create a cluster that keeps"
            + " its data, or with another, empty directory as data.dir");
  }

  /**
   * Converts the log of a single-node cluster, if there is one.
   *
   * @throws StreamException INVALID_CONFIG if the node is to join another cluster
   */
  static void run(MetadataDirectory directory, RaftConfig config) throws IOException {
    if (!SingleNodeLogFiles.areIn(directory)) {
      return;
    }
    if (!RaftJournal.isIn(directory)) {
      MetadataRecordCodec codec = new MetadataRecordCodec();
      MetadataState state = SingleNodeLogFiles.state(directory, codec);
      if (isOnlyFounder(config)) {
        LOGGER.info(
            "converting the single-node metadata log to a replicated one: last entry={}",
            state.index());
        RaftJournal.create(directory, config.self(), records(state, config, codec));
      } else if (state.isInitialized()) {
        throw cannotJoin(state);
      }
    }
    // The name may not be durable yet, if the previous process died after the rename.
    RaftJournal.confirmNames(directory);
    SingleNodeLogFiles.delete(directory);
  }

  private static List<byte[]> records(
      MetadataState state, RaftConfig config, MetadataRecordCodec codec) {
    RaftMember self = new RaftMember(config.self());
    RaftGroupMembersView founder =
        RaftBytesReader.MODELS
            .createRaftGroupMembersViewBuilder()
            .setLogIndex(0)
            .setMembers(Set.of(self))
            .setVotingMembers(Set.of(self))
            .build();
    int term = Math.max(1, Math.toIntExact(state.controllerTerm()));
    List<RaftRecord> records = new ArrayList<>();
    records.add(new RaftRecord.Self(self, true));
    records.add(new RaftRecord.InitialMembers(founder));
    records.add(new RaftRecord.Term(term, null));
    List<byte[]> chunks = SnapshotChunks.of(state, new ProposalBytes(codec));
    for (int i = 0; i < chunks.size(); i++) {
      records.add(
          new RaftRecord.Chunk(
              RaftBytesReader.MODELS
                  .createSnapshotChunkBuilder()
                  .setIndex(SNAPSHOT_INDEX)
                  .setTerm(term)
                  .setSnapshotChunkIndex(i)
                  .setSnapshotChunkCount(chunks.size())
                  .setGroupMembersView(founder)
                  .setOperation(new RaftOperation.ChunkBytes(chunks.get(i)))
                  .build()));
    }
    return records.stream().map(RaftRecord::toBytes).toList();
  }
}
