package io.millrace.node;

import io.millrace.log.Disk;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.directory.NodeManifest;
import io.millrace.log.segment.PartitionMeta;
import io.millrace.metadata.Membership;
import io.millrace.metadata.MetadataState;
import io.millrace.metadata.SurvivorState;
import io.millrace.metadata.file.DamagedLogException;
import io.millrace.metadata.file.FrameFile;
import io.millrace.metadata.file.MetadataDirectory;
import io.millrace.metadata.file.SingleNodeLogFiles;
import io.millrace.metadata.file.StoredMetadata;
import io.millrace.metadata.file.WatchedDirectory;
import io.millrace.metadata.raft.StoredJournal;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * The recovery of a cluster from the disk of one node, or of a single node from what is readable of
 * its metadata. The result is a single node of a new cluster, which seeds turn into its founder.
 *
 * <p>Threading: one thread; blocks.
 */
public final class ForcedRecovery {

  /**
   * The losses that a recovery may bring.
   *
   * @param source the folder that the metadata was read from
   * @param lastEntry the index of its last readable entry
   * @param damage the sign that later entries existed; empty if there is none
   * @param outOfSync partitions whose copy here may lack acknowledged records
   * @param absent partitions without a copy here
   * @param unknownFolders folders of partitions that the metadata does not give to this node
   * @param otherNodes the other nodes of the former cluster
   */
  public record Report(
      Path source,
      long lastEntry,
      Optional<String> damage,
      int topics,
      int inSync,
      List<TopicPartition> outOfSync,
      List<TopicPartition> absent,
      List<String> unknownFolders,
      List<NodeId> otherNodes) {}

  private final StoppedNode node;
  private final NodeId self;
  private final MetadataState state;
  private final Set<PartitionId> held = new HashSet<>();
  private final Report report;

  private ForcedRecovery(StoppedNode node, Path source, StoredMetadata stored) throws IOException {
    this.node = node;
    this.self = node.identity().nodeId();
    this.state = stored.state();
    NodeDisk place = node.place();
    Set<String> folders = new TreeSet<>(place.disk().list(place.path()));
    folders.removeIf(name -> !DataDirectory.isPartitionName(name));
    List<TopicPartition> outOfSync = new ArrayList<>();
    List<TopicPartition> absent = new ArrayList<>();
    for (TopicImage topic : state.cluster().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        TopicPartition name = new TopicPartition(topic.name(), partition.partition());
        if (partition.replicas().contains(self)
            && folders.contains(name.toString())
            && isOf(topic, name)) {
          folders.remove(name.toString());
          held.add(topic.partitionId(partition.partition()));
          if (!partition.mayLead(self)) {
            outOfSync.add(name);
          }
        } else {
          absent.add(name);
        }
      }
    }
    Optional<String> damage = stored.damage().isPresent() ? stored.damage() : shortfall(source);
    this.report =
        new Report(
            source,
            state.index(),
            damage,
            state.cluster().topics().size(),
            held.size() - outOfSync.size(),
            outOfSync,
            absent,
            List.copyOf(folders),
            state.cluster().brokers().stream()
                .map(BrokerImage::id)
                .filter(id -> !id.equals(self))
                .toList());
  }

  /**
   * Reads what the node has, and changes nothing.
   *
   * @throws StreamException DATA_DIRECTORY_INVALID if it has no readable metadata
   */
  public static ForcedRecovery examine(StoppedNode node) throws IOException {
    NodeDisk place = node.place();
    // After 'rejoin', or an interrupted recovery, the metadata has been set aside.
    boolean isAside = place.disk().list(place.metadataPath()).isEmpty();
    Optional<Path> source = isAside ? node.lastOldMetadata() : Optional.of(place.metadataPath());
    StoredMetadata stored =
        source.isEmpty() ? StoredMetadata.NONE : salvage(node, place.opener().open(source.get()));
    if (!stored.state().isInitialized()) {
      throw new StreamException(
          ErrorCode.DATA_DIRECTORY_INVALID,
          place.path()
              + " has no readable metadata"
              + stored.damage().map(reason -> " (" + reason + ")").orElse("")
              + "; in a cluster only voters keep it. Recover from the disk of a voter, or save the"
              + " records with 'millrace log export'");
    }
    return new ForcedRecovery(node, source.orElseThrow(), stored);
  }

  private static StoredMetadata salvage(StoppedNode node, MetadataDirectory directory)
      throws IOException {
    if (!WatchedDirectory.newestLog(directory.names())
        .orElse("")
        .endsWith(SingleNodeLogFiles.CLUSTERED)) {
      return SingleNodeLogFiles.salvage(directory);
    }
    try {
      return StoredJournal.salvage(directory, NodeFiles.memberOf(node.identity()))
          .map(StoredJournal::metadata)
          .orElse(StoredMetadata.NONE);
    } catch (DamagedLogException e) {
      return new StoredMetadata(MetadataState.empty(), Optional.of(String.valueOf(e.getMessage())));
    }
  }

  private boolean isOf(TopicImage topic, TopicPartition name) throws IOException {
    NodeDisk place = node.place();
    try {
      return PartitionMeta.read(place.disk(), place.path().resolve(name.toString()))
          .equals(topic.id());
    } catch (IOException e) {
      return true; // A damaged file: the start takes this partition offline, and names the file.
    }
  }

  /** The manifest's evidence that the node once knew more than its metadata does now. */
  private Optional<String> shortfall(Path source) throws IOException {
    if (node.manifest().isEmpty() || !source.equals(node.place().metadataPath())) {
      return Optional.empty();
    }
    NodeManifest known = node.manifest().get();
    long epoch = state.cluster().broker(self).map(BrokerImage::incarnation).orElse(0L);
    Optional<String> missing = node.place().shortOf(known.metadata());
    return missing.isPresent() || known.registrations().brokerEpoch() <= epoch
        ? missing
        : Optional.of("this node has run since it last kept a copy of the metadata");
  }

  public Report report() {
    return report;
  }

  /**
   * Makes this node the only one of a new cluster. Can be repeated after an interruption.
   *
   * @return the folder that has the former files
   */
  public Path force(RandomGenerator random) throws IOException {
    NodeDisk place = node.place();
    Disk disk = place.disk();
    DirectoryIdentity identity =
        new DirectoryIdentity(
            Membership.newClusterId(random), self, NodeFiles.newDirectoryId(random));
    Path unfinished = place.path().resolve(NodeDisk.METADATA + ".new");
    disk.delete(unfinished);
    MetadataState next = state;
    do {
      next = SurvivorState.of(next, self, held, identity.clusterId());
    } while (!SurvivorState.isBeyond(next, knownIndex()));
    SingleNodeLogFiles.create(place.opener().open(unfinished), next);
    Path old = node.setMetadataAside();
    disk.rename(unfinished, place.metadataPath());
    disk.syncDirectory(place.path());
    String log = place.newestLog().orElseThrow();
    node.become(
        NodeManifest.ofSingleNode(
            identity, new NodeManifest.SyncedEnd(log, FrameFile.HEADER_BYTES)));
    return old;
  }

  /** An entry that the node once had: a single node's log files are named by their first one. */
  private long knownIndex() {
    String file = node.manifest().map(known -> known.metadata().file()).orElse("");
    return file.matches("00\\d{18}\\.log") ? Long.parseLong(file.substring(0, 20)) : 0;
  }
}
