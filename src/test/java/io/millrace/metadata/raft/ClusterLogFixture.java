package io.millrace.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataRecord;
import io.millrace.metadata.MetadataRecord.ControllerElected;
import io.millrace.metadata.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.MetadataState;
import io.millrace.metadata.Proposal;
import io.millrace.metadata.file.NioMetadataDirectory;
import io.millrace.metadata.file.SimulatedDirectory;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.testing.SimulatedTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Nodes with a {@link ClusterMetadataLog} each, on a simulated network. */
abstract class ClusterLogFixture {
  static final long DEADLINE_MS = 60_000;
  static final SettingValues SETTINGS =
      BrokerSettings.of(Map.of("metadata.raft.snapshot.entries", "20"));
  static final MemberId FOUNDER = RaftSamples.member(0).id();

  final SimulatedTime time = SimulatedTime.startingAt(0);
  final SimulatedTransports network = new SimulatedTransports(time, new SplittableRandom(5));
  final List<Node> nodes = new ArrayList<>();
  SettingValues settings = SETTINGS;
  final Map<MemberId, MemberHistory> histories = new HashMap<>();

  /** A node of the cluster, and what its listener saw. */
  final class Node implements MetadataLog.Listener, ClusterMetadataLog.MemberOpener {
    final MemberId id;
    final SimulatedDirectory directory;
    final ClusterMetadataLog log;
    final List<SimulatedScheduler> schedulers = new ArrayList<>();
    final List<Long> indexes = new ArrayList<>();
    MetadataState state = MetadataState.empty();
    LogMembers members = new LogMembers(Set.of(), Set.of());
    boolean leads;
    boolean isObserved;
    int opened;
    boolean dead;
    boolean failed;

    Node(int number) {
      this(RaftSamples.member(number).id(), new SimulatedDirectory());
    }

    Node(MemberId id, SimulatedDirectory directory) {
      this.directory = directory;
      this.id = id;
      log =
          new ClusterMetadataLog(
              config(),
              network.transportOf(id.key()),
              isMember(),
              this,
              this::fetch,
              new SimulatedOwner(time));
      nodes.add(this);
      log.subscribe(this);
    }

    RaftConfig config() {
      return new RaftConfig(
          Path.of("unused"),
          id,
          new LogMembers(Set.of(FOUNDER), Set.of()),
          settings,
          histories.computeIfAbsent(id, none -> new OlderCopyTest.Runs(0)));
    }

    private CompletionStage<MetadataSource.Fetched> fetch(MetadataSource.Request request) {
      return nodes.stream()
          .filter(node -> node != this && !node.dead && (node.leads || node.isObserved))
          .findFirst()
          .map(node -> node.log.source().fetch(request))
          .orElseGet(() -> CompletableFuture.failedFuture(LogErrors.notLeader()));
    }

    private boolean isMember() {
      try {
        return config().isFounder() || RaftJournal.isIn(directory);
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    }

    void kill() {
      dead = true;
      leads = false;
      network.unplug(id.key());
      schedulers.forEach(SimulatedScheduler::stop);
    }

    /** The process ends at once and is started again. */
    Node restarted() {
      kill();
      return new Node(id, directory.afterKill());
    }

    @Override
    public CompletionStage<RaftMetadataLog> open(RaftTransport transport) {
      opened++;
      CompletableFuture<RaftMetadataLog> done = new CompletableFuture<>();
      done.completeAsync(() -> opened(transport), task -> time.afterMs(50, task));
      return done;
    }

    private RaftMetadataLog opened(RaftTransport transport) {
      SimulatedScheduler scheduler = new SimulatedScheduler(time);
      schedulers.add(scheduler);
      try {
        return RaftMetadataLog.open(
            config(),
            directory,
            transport,
            new RaftReplica.Dependencies(
                scheduler,
                new MonotonicClock(time::monotonicNanos),
                new Random(opened * 31L + id.nodeId().value())),
            task -> time.afterMs(0, task));
      } catch (IOException e) {
        throw NioMetadataDirectory.unusable(config().directory(), e, "");
      }
    }

    @Override
    public void onState(MetadataState newState) {
      state = newState;
      indexes.add(newState.index());
    }

    @Override
    public void onMembers(LogMembers newMembers) {
      members = newMembers;
    }

    @Override
    public void onElected(long term) {
      log.propose(
              new Proposal(term, state.lastProposal(), List.of(new ControllerElected(id.nodeId()))))
          .whenComplete((outcome, error) -> leads = error == null);
    }

    @Override
    public void onDeposed() {
      leads = false;
    }

    @Override
    public void onFailure(Throwable cause) {
      failed = true;
      if (!dead) {
        throw new AssertionError(cause);
      }
    }

    void propose() {
      propose(new ProducerIdsAllocated(id.nodeId(), state.nextProducerId(), 10));
    }

    void propose(MetadataRecord record) {
      log.propose(new Proposal(state.controllerTerm(), state.lastProposal(), List.of(record)));
      time.runMs(20);
    }
  }

  Node founder() {
    Node founder = new Node(0);
    assertThat(time.runUntil(() -> founder.leads, DEADLINE_MS)).isTrue();
    for (int i = 0; i < 50; i++) {
      founder.propose();
    }
    assertThat(founder.state.nextProducerId()).isEqualTo(500);
    return founder;
  }
}
