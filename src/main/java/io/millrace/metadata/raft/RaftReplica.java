package io.millrace.metadata.raft;

import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.persistence.RestoredRaftState;
import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.file.MetadataDirectory;
import io.millrace.metadata.file.ProposalBytes;
import io.millrace.model.config.RaftSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import java.io.IOException;
import java.time.Clock;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A replica of the metadata log: the Raft library's node, its files and its link to the other
 * members.
 *
 * <p>Threading: the thread of Raft, {@link #loop}; the constructor is called before it runs.
 */
final class RaftReplica {
  private static final int MS_PER_SECOND = 1_000;
  private static final int APPEND_BATCH = 128;
  private static final int PENDING_MARGIN = 1_000;

  /**
   * The dependencies that a test may replace.
   *
   * @param clock monotonic
   * @param random randomizes election timeouts
   */
  record Dependencies(RaftLoop.Scheduler scheduler, Clock clock, Random random) {}

  private final RaftLoop loop;
  private final RaftFileStore store;
  private final RaftNodeImpl node;
  private final RaftLink link;
  private final ElectionWatchdog electionWatchdog;
  private final LeadershipHandover handover;
  private final CommittedFeed feed;
  private final DiskFullPause diskFullPause;
  private final SkippedTerms skipped;

  RaftReplica(
      RaftConfig config,
      MetadataDirectory directory,
      RaftTransport transport,
      Dependencies dependencies,
      ProposalBytes bytes,
      RaftEvents events,
      Fuse fuse)
      throws IOException {
    MemberId self = config.self();
    this.loop = new RaftLoop(dependencies.scheduler(), fuse);
    RaftRoleListener watch = new RaftRoleListener(events);
    this.diskFullPause = new DiskFullPause(dependencies.scheduler(), onFullDisk(watch));
    this.store = RaftFileStore.open(directory, self, fuse, diskFullPause);
    this.feed = new CommittedFeed(bytes);
    ReplicatedState state = new ReplicatedState(self, bytes, fuse, watch, feed);
    this.link = new RaftLink(config, transport, loop, fuse, dependencies.clock());
    RaftNode.RaftNodeBuilder builder =
        RaftNode.newBuilder()
            .setGroupId(RaftMessageDecoding.GROUP)
            .setConfig(libraryConfig(config.settings()))
            .setExecutor(loop)
            .setTransport(link)
            .setStateMachine(state)
            .setModelFactory(RaftBytesReader.MODELS)
            .setStore(store)
            .setRaftNodeReportListener(watch)
            .setRandom(dependencies.random())
            .setClock(dependencies.clock());
    Optional<RestoredRaftState> restored = store.restored();
    this.skipped =
        restored
            .map(stored -> SkippedTerms.of(stored, config, dependencies.random()))
            .orElse(SkippedTerms.NONE);
    restored
        .map(skipped::applyTo)
        .ifPresentOrElse(
            builder::setRestoredState, () -> begin(builder, self, config.initialMembers()));
    RaftNodeImpl built = (RaftNodeImpl) builder.build();
    this.node = built;
    Candidacy candidacy = new Candidacy(built, loop);
    this.electionWatchdog = new ElectionWatchdog(built, loop, candidacy);
    this.handover = new LeadershipHandover(built, loop);
    state.attach(node);
    loop.attach(candidacy);
    link.attach(built, candidacy);
    transport.onReceive(link::receive);
  }

  /**
   * Gives up leadership while the member waits for space, which the library does not do: the others
   * may elect another leader in the meantime.
   */
  private DiskFullPause.Listener onFullDisk(RaftRoleListener watch) {
    return new DiskFullPause.Listener() {
      @Override
      public void onFull() {
        watch.depose();
      }

      @Override
      public void onSpace() {
        loop.submit(electionWatchdog::stepDown);
      }
    };
  }

  private static void begin(
      RaftNode.RaftNodeBuilder builder, MemberId self, LogMembers initialMembers) {
    Set<RaftEndpoint> voters = endpoints(initialMembers.voters());
    Set<RaftEndpoint> members = new LinkedHashSet<>(voters);
    members.addAll(endpoints(initialMembers.learners()));
    builder.setLocalEndpoint(new RaftMember(self)).setInitialGroupMembers(members, voters);
  }

  private static Set<RaftEndpoint> endpoints(Collection<MemberId> members) {
    Set<RaftEndpoint> endpoints = new LinkedHashSet<>();
    members.forEach(member -> endpoints.add(new RaftMember(member)));
    return endpoints;
  }

  private static io.microraft.RaftConfig libraryConfig(SettingValues settings) {
    int snapshotEntries = settings.get(RaftSettings.SNAPSHOT_ENTRIES);
    int heartbeat = seconds(settings.get(RaftSettings.HEARTBEAT_INTERVAL_MS));
    return io.microraft.RaftConfig.newBuilder()
        .setLeaderHeartbeatPeriodSecs(heartbeat)
        .setLeaderHeartbeatTimeoutSecs(
            Math.max(heartbeat, seconds(settings.get(RaftSettings.LEADER_TIMEOUT_MS))))
        .setLeaderElectionTimeoutMillis(settings.get(RaftSettings.ELECTION_TIMEOUT_MS))
        .setCommitCountToTakeSnapshot(snapshotEntries)
        .setAppendEntriesRequestBatchSize(APPEND_BATCH)
        // Not less than earlier releases allowed, since their logs must open.
        .setMaxPendingLogEntryCount(
            settings.get(ServerSettings.METADATA_PENDING_MAX)
                + 2 * snapshotEntries
                + PENDING_MARGIN)
        .build();
  }

  private static int seconds(int ms) {
    return (ms + MS_PER_SECOND - 1) / MS_PER_SECOND;
  }

  /** Starts the node. */
  CompletionStage<?> start() {
    electionWatchdog.begin();
    return node.start();
  }

  RaftNodeImpl node() {
    return node;
  }

  SkippedTerms skipped() {
    return skipped;
  }

  RaftLink link() {
    return link;
  }

  RaftLoop loop() {
    return loop;
  }

  CommittedFeed feed() {
    return feed;
  }

  /** Whether it is waiting for disk space. Thread-safe. */
  boolean isDiskFull() {
    return diskFullPause.isFull();
  }

  /** Hands over leadership, or steps down if nobody takes it. Thread-safe. */
  void resign() {
    loop.submit(() -> handover.run(() -> loop.submit(electionWatchdog::stepDown)));
  }

  /**
   * Hands over leadership, stops the node and closes the files, then calls back on the Raft thread.
   */
  void close(Consumer<@Nullable Throwable> onClosed) {
    diskFullPause.giveUp();
    loop.always(() -> handover.run(() -> end(onClosed)));
  }

  private void end(Consumer<@Nullable Throwable> onClosed) {
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    loop.inline(
        () -> {
          CompletionStage<?> ended = node.terminate();
          ended.exceptionally(
              error -> {
                failure.set(error);
                return null;
              });
        });
    try {
      store.close();
    } catch (IOException e) {
      failure.set(e);
    }
    loop.stop();
    onClosed.accept(failure.get());
  }
}
