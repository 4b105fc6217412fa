package io.millrace.node;

import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.directory.NodeManifest;
import io.millrace.log.directory.NodeManifest.Registrations;
import io.millrace.log.directory.NodeManifest.SyncedEnd;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.RegistrationRecord;
import io.millrace.metadata.file.SingleNodeLogFiles;
import io.millrace.metadata.raft.MemberHistory;
import io.millrace.metadata.raft.StoredJournal;
import io.millrace.model.NodeId;
import io.millrace.model.RecoveryEpochs;
import io.millrace.model.config.RaftSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.NodeIdentity;
import io.millrace.model.image.BrokerImage;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One start of a node in a cluster: what its directory knows, and the comparison with what other
 * nodes know of it.
 *
 * <p>Life cycle: {@link #joined} unless it has a {@link #clusterId}; {@link #mayOpenLog} until that
 * is true; {@link #registration}; only then the metadata log.
 *
 * <p>Threading: the starting thread; blocks.
 */
public final class ClusterStart {

  /** How often a sole voter asks again a peer that may belong to a fork; see {@link #isInDoubt}. */
  private static final int ROUNDS_IN_DOUBT = 30;

  private final NodeFiles files;
  private final String directoryId;
  private final long starts;
  private final List<BrokerImage> brokers;
  private final Set<NodeId> voters;
  private final int peersNeeded;
  private final String inodes;
  private int roundsInDoubt;
  private volatile boolean lacksPeer;

  private ClusterStart(
      NodeFiles files, String directoryId, long starts, Optional<StoredJournal> journal)
      throws IOException {
    this.files = files;
    this.inodes = files.manifest().isPresent() ? files.inodes() : "";
    this.directoryId = directoryId;
    this.starts = starts;
    this.brokers =
        journal
            .map(found -> List.copyOf(found.metadata().state().cluster().brokers()))
            .orElse(List.of());
    this.voters =
        journal.stream()
            .flatMap(found -> found.voters().stream())
            .map(MemberId::nodeId)
            .collect(Collectors.toSet());
    this.peersNeeded =
        journal
            .map(found -> found.peersNeeded(NodeFiles.memberOf(files.identity().orElseThrow())))
            .orElse(0);
  }

  static ClusterStart begin(NodeFiles files, boolean hasPartitions, RandomGenerator random)
      throws IOException {
    NodeDisk place = files.place();
    Optional<NodeManifest> known = files.manifest();
    if (known.isEmpty()) {
      ClusterProperties before = ClusterProperties.read(place.disk(), place.path());
      String id =
          before.directoryId().isEmpty() ? NodeFiles.newDirectoryId(random) : before.directoryId();
      new ClusterProperties(id, before.starts() + 1, "", false, true)
          .write(place.disk(), place.path());
      return new ClusterStart(files, id, before.starts() + 1, Optional.empty());
    }
    if (place.disk().exists(ForkMarker.of(place))) {
      throw StartRefusal.forked(place);
    }
    NodeManifest manifest = known.get();
    DirectoryIdentity identity = manifest.identity();
    Optional<StoredJournal> journal = Optional.empty();
    try {
      if (place.newestLog().isPresent()) {
        journal = StoredJournal.read(place.metadata(), NodeFiles.memberOf(identity));
      }
      if (!manifest.rejoins()) {
        manifest = manifest.joined(identity, founder(manifest, place, journal, hasPartitions));
      }
    } catch (IOException e) {
      throw StartRefusal.damaged(place.path(), e, true);
    }
    files.store(manifest.withStarts(manifest.starts() + 1));
    return new ClusterStart(files, identity.directoryId(), manifest.starts() + 1, journal);
  }

  /**
   * The founder of the log. Only a single node with its metadata becomes one here, and a directory
   * that has been used never begins an empty log: that would be another cluster under the same id.
   */
  private static String founder(
      NodeManifest manifest, NodeDisk place, Optional<StoredJournal> journal, boolean hasPartitions)
      throws IOException {
    String self = NodeFiles.memberOf(manifest.identity()).key();
    String known = manifest.founder();
    if (journal.isPresent()) {
      return known.isEmpty() ? journal.get().founder().key() : known;
    }
    boolean mustHaveLog = known.isEmpty() || (known.equals(self) && hasPartitions);
    if (!mustHaveLog) {
      return known;
    }
    if (place.newestLog().isEmpty() || !SingleNodeLogFiles.hasCluster(place.metadata())) {
      throw new IOException(
          StartRefusal.NO_LOG + ", and " + ClusterProperties.FILE + " names no other founder");
    }
    return self;
  }

  public String directoryId() {
    return directoryId;
  }

  /** The attempts to start this directory in a cluster, including this one. */
  public long starts() {
    return starts;
  }

  /** The id of the node; empty if it has none yet. */
  public Optional<NodeId> nodeId() {
    return files.identity().map(DirectoryIdentity::nodeId);
  }

  /** The id of the node's cluster; empty if it has to join one. */
  public Optional<String> clusterId() {
    return files
        .manifest()
        .filter(known -> !known.rejoins())
        .map(known -> known.identity().clusterId());
  }

  /** Whether the node needs a working cluster to join, and must not found one. */
  public boolean rejoins() {
    return files.manifest().filter(NodeManifest::rejoins).isPresent();
  }

  /** The member that began the metadata log; known once the node has a {@link #clusterId}. */
  public MemberId founder() {
    String key = manifest().founder();
    return MemberId.parse(key)
        .orElseThrow(
            () ->
                StartRefusal.damaged(
                    files.place().path(),
                    new IOException(ClusterProperties.FILE + " names no valid founder"),
                    true));
  }

  /** The brokers in this node's copy of the metadata log, whether committed or not. */
  public List<BrokerImage> brokers() {
    return brokers;
  }

  /** Durably records the cluster that this node has founded or joined. */
  public void joined(String clusterId, NodeId nodeId, MemberId founder) throws IOException {
    DirectoryIdentity identity = new DirectoryIdentity(clusterId, nodeId, directoryId);
    files.store(
        new NodeManifest(
            identity, founder.key(), false, starts, Registrations.NONE, SyncedEnd.NONE));
  }

  /**
   * Whether enough nodes have been asked for this one to vote. An older copy of a directory has
   * forgotten votes and entries, so it could help to elect a leader that lacks committed ones. The
   * wait costs nothing: an election needs as many nodes. Nodes that do not vote by this one's log
   * count only if one knows its last broker epoch, as any that can be elected does.
   *
   * @param answers of all other nodes that could be asked, one each
   * @throws StreamException DATA_DIRECTORY_INVALID if one knows this node in a later broker epoch
   */
  public boolean mayOpenLog(Collection<NodeIdentity> answers) {
    List<NodeIdentity> peers =
        answers.stream().filter(peer -> peer.clusterId().equals(clusterId())).toList();
    peers.forEach(this::requireNotOutgrown);
    Set<NodeId> present =
        Stream.concat(nodeId().stream(), peers.stream().flatMap(peer -> peer.nodeId().stream()))
            .collect(Collectors.toSet());
    lacksPeer = !brokers.stream().map(BrokerImage::id).allMatch(present::contains);
    Registrations known = manifest().registrations();
    if (known.brokerEpoch() == Registrations.UNKNOWN_EPOCH) {
      return true;
    }
    long latest = known.brokerEpoch() + (known.pending().isEmpty() ? 0 : 1);
    boolean isEpochKnown = false;
    for (NodeIdentity peer : peers) {
      for (NodeIdentity.Broker broker : peer.brokers()) {
        if (!broker.directoryId().equals(directoryId)) {
          continue;
        }
        isEpochKnown |= broker.incarnation() >= known.brokerEpoch();
        if (broker.incarnation() > latest) {
          throw StartRefusal.olderCopy(
              files.place().path(),
              "it was last used in broker epoch %s, and node %s knows of epoch %s"
                  .formatted(
                      known.brokerEpoch(), peer.nodeId().orElseThrow(), broker.incarnation()));
        }
      }
    }
    if (peers.stream().anyMatch(this::isInDoubt) && ++roundsInDoubt <= ROUNDS_IN_DOUBT) {
      return false;
    }
    long voting =
        peers.stream().flatMap(peer -> peer.nodeId().stream()).filter(voters::contains).count();
    return (isEpochKnown ? peers.size() : voting) >= peersNeeded
        || peers.stream().anyMatch(peer -> peer.controller().isPresent());
  }

  /**
   * Refuses a copy from the time when this node was the only voter, which would elect itself. Other
   * nodes can have joined only through the founder's journal, and none of them can have been the
   * controller since the last entry of a sole voter.
   */
  private void requireNotOutgrown(NodeIdentity peer) {
    NodeId self = nodeId().orElseThrow();
    boolean wasAlone = voters.isEmpty() && founder().directoryId().equals(directoryId);
    boolean isReplaced =
        voters.equals(Set.of(self)) && peer.controller().filter(id -> !id.equals(self)).isPresent();
    if (wasAlone || (isReplaced && isCopy())) {
      throw StartRefusal.olderCopy(
          files.place().path(),
          "it is from a time when this node was the only voter, and node %s knows a larger cluster"
              .formatted(peer.nodeId().orElseThrow()));
    }
    // A peer that merely lags may name a former controller, but knows no later registration.
    if (isReplaced && peer.brokers().stream().anyMatch(this::isLaterThanKnown)) {
      ForkMarker.write(files.place());
      throw StartRefusal.forked(files.place());
    }
  }

  /**
   * Whether a starting peer has entries that this sole voter lacks. They may be uncommitted. If
   * they are of a fork, the peer soon names its controller.
   */
  private boolean isInDoubt(NodeIdentity peer) {
    return voters.equals(Set.of(nodeId().orElseThrow()))
        && peer.controller().isEmpty()
        && peer.brokers().stream().anyMatch(this::isLaterThanKnown);
  }

  private boolean isLaterThanKnown(NodeIdentity.Broker told) {
    return brokers.stream()
        .anyMatch(
            known ->
                known.directoryId().equals(told.directoryId())
                    && known.incarnation() < told.incarnation());
  }

  /**
   * Whether the files were copied since the node's last registration, so that they may lack what it
   * has acknowledged. A snapshot of a whole volume is not recognised.
   */
  public boolean isCopy() {
    String noted = files.manifest().map(NodeManifest::inodes).orElse("");
    return !noted.isEmpty() && !inodes.isEmpty() && !noted.equals(inodes);
  }

  /** The node's earlier runs, for its member of the metadata log. */
  public MemberHistory history(SettingValues settings) {
    return new MemberHistory() {
      @Override
      public long voterWaitMs() {
        if (isCopy() && !settings.get(RaftSettings.TRUST_COPY)) {
          return WAIT_FOR_ALL;
        }
        // A snapshot of a volume looks like the original, whether its node ran or was stopped.
        boolean mayBeOlder = isCopy() || files.stoppedUncleanly() || files.commit().index() > 0;
        return mayBeOlder ? settings.get(RaftSettings.VOTER_WAIT_MS) : 0;
      }

      @Override
      public int termsToSkip(RandomGenerator random) {
        return RecoveryEpochs.skipAlone(lacksPeer, random);
      }

      @Override
      public Commit lastCommit() {
        NodeManifest.Commit noted = files.commit();
        return new Commit(noted.index(), noted.term());
      }

      @Override
      public void onCommit(Commit commit) {
        files.onCommit(new NodeManifest.Commit(commit.index(), commit.term()));
      }

      @Override
      public void onFork() {
        ForkMarker.write(files.place());
      }
    };
  }

  /** Durably records that this process is about to register. */
  public RegistrationRecord registration(RandomGenerator random) throws IOException {
    return StoredRegistration.begin(
        files, new UUID(random.nextLong(), random.nextLong()).toString());
  }

  private NodeManifest manifest() {
    return files.manifest().orElseThrow();
  }
}
