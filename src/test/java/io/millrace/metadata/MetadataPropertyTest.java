package io.millrace.metadata;

import static io.millrace.model.access.ScramMechanism.SCRAM_SHA_256;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.RecoveryEpochs;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.access.AccessChange;
import io.millrace.model.access.Acl;
import io.millrace.model.access.KeyPurpose;
import io.millrace.model.access.User;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.TierChange;
import io.millrace.model.control.TierCommit;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.Disconnects.Disconnect;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.model.quota.QuotaKey;
import io.millrace.testing.TestAccess;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Random requests, commits, losses and elections; whatever comes, the rules hold. */
class MetadataPropertyTest {
  private static final int STEPS = 170;
  private static final List<String> CHANGES = List.of("", "1", "5000", "not a number");
  private static final List<String> TIMEOUTS = List.of("", "50000", "60000", "not a number");

  /** One run from one seed. */
  private static final class Run {
    final SplittableRandom random;
    final Controller controller;
    final List<Proposal> inFlight = new ArrayList<>();
    final List<Proposal> log = new ArrayList<>();
    long producerIdsEnd;
    MetadataState state = MetadataState.empty();

    Run(long seed) {
      random = new SplittableRandom(seed);
      controller =
          new Controller(
              BrokerSettings.of(
                  Map.of(
                      "max.partitions",
                      "60",
                      "metadata.pending.max",
                      "8",
                      "topic.defaults.remote.storage.enable",
                      "true")),
              new SplittableRandom(seed + 1));
    }

    void step() {
      switch (random.nextInt(20)) {
        case 0 -> take(controller.initialize("c" + random.nextInt(2)));
        case 1 -> take(controller.registerBroker(new NodeId(random.nextInt(4))));
        case 2, 3, 4 ->
            take(
                controller.createTopic(
                    name(), random.nextInt(14) - 1, random.nextInt(4) - 1, settings(), chance()));
        case 5 -> take(controller.deleteTopic(name()));
        case 6 -> take(controller.alterTopic(name(), settings()));
        case 7 -> take(controller.alterGroup("g" + random.nextInt(4), timeout()));
        case 8 -> take(controller.createPartitions(name(), random.nextInt(14)));
        case 9 -> take(controller.allocateProducerIds(new NodeId(random.nextInt(4))));
        case 10 -> elect();
        case 11 -> take(chance() ? controller.changeAccess(accessChange()) : keysOrDisconnect());
        case 12, 13, 14 -> take(controller.commitTier(tierCommits()));
        case 15 -> take(controller.alterTopic(name(), tierSettings()));
        case 16 -> take(controller.changeTier(tierChange()));
        default -> commit(1 + random.nextInt(3));
      }
    }

    boolean chance() {
      return random.nextInt(5) == 0;
    }

    TopicName name() {
      return new TopicName("t" + random.nextInt(6));
    }

    Map<String, String> settings() {
      return random.nextInt(3) == 0
          ? Map.of()
          : Map.of("retention.ms", CHANGES.get(random.nextInt(CHANGES.size())));
    }

    Map<String, String> timeout() {
      return Map.of("consumer.session.timeout.ms", TIMEOUTS.get(random.nextInt(TIMEOUTS.size())));
    }

    Map<String, String> tierSettings() {
      return Map.of(
          "remote.storage.enable", List.of("", "true", "false").get(random.nextInt(3)),
          "remote.log.delete.on.disable", String.valueOf(random.nextBoolean()),
          "cleanup.policy", chance() ? "compact" : "");
    }

    TierChange tierChange() {
      return random.nextBoolean()
          ? new TierChange.SetOwner(random.nextInt(2))
          : new TierChange.ForgetFolders(
              state.cluster().tiers().releasedFolders().stream().limit(1).toList());
    }

    /** The commits of leaders that know the committed state, which may be behind. */
    List<TierCommit> tierCommits() {
      List<TierCommit> commits = new ArrayList<>();
      for (TopicImage topic : state.cluster().topics()) {
        PartitionImage partition =
            topic.partitions().get(random.nextInt(topic.partitions().size()) / 4);
        PartitionId id = topic.partitionId(partition.partition());
        int start = random.nextInt(50);
        TierPointer next =
            state
                .cluster()
                .tier(id)
                .map(
                    now ->
                        chance()
                            ? now.startingAtLeast(start)
                            : TierFixture.next(now, start, random.nextInt(100)))
                .orElse(TierPointer.request(start));
        commits.add(new TierCommit(id, partition.leaderEpoch(), next));
      }
      return commits;
    }

    Decision<Integer> keysOrDisconnect() {
      return chance()
          ? controller.makeKeys()
          : controller.storeDisconnects(
              List.of(new Disconnect("", "s" + random.nextInt(3), random.nextInt(10_000_000))));
    }

    AccessChange accessChange() {
      String user = "u" + random.nextInt(3);
      List<Acl> acls = List.of(TestAccess.mayRead(user, "a"), TestAccess.mayRead(user, "b"));
      return switch (random.nextInt(6)) {
        case 0 -> new AccessChange.AddAcls(acls);
        case 1 -> new AccessChange.DeleteAcls(acls.subList(random.nextInt(2), 2));
        case 2 ->
            new AccessChange.StoreUser(
                new User(user, chance(), List.of(TestAccess.verifier(SCRAM_SHA_256, 1))), chance());
        case 3 ->
            new AccessChange.ChangeQuotas(
                List.of(
                    new Quota(
                        QuotaEntity.ofUser(user), QuotaKey.PRODUCER_BYTE_RATE, random.nextInt(3))));
        case 4 -> new AccessChange.RenewTicketKey(random.nextInt(3));
        default -> new AccessChange.DeleteVerifiers(user, List.of(SCRAM_SHA_256));
      };
    }

    void take(Decision<?> decision) {
      if (decision instanceof Decision.Propose<?> propose) {
        inFlight.add(propose.proposal());
      }
    }

    /** A new term; what was in flight is lost, or arrives late, or arrives in time. */
    void elect() {
      List<Proposal> late = new ArrayList<>();
      for (Proposal proposal : inFlight) {
        switch (random.nextInt(3)) {
          case 0 -> enter(proposal);
          case 1 -> late.add(proposal);
          default -> {}
        }
      }
      inFlight.clear();
      controller.onDeposed();
      controller.onCommitted(state);
      long term = state.controllerTerm() + (chance() ? RecoveryEpochs.SKIP : 1);
      enter(controller.onElected(new NodeId(random.nextInt(4)), term));
      late.forEach(this::enter);
      controller.onCommitted(state);
    }

    void commit(int most) {
      for (int i = 0; i < most && !inFlight.isEmpty(); i++) {
        enter(inFlight.remove(0));
      }
      controller.onCommitted(state);
    }

    void enter(Proposal proposal) {
      if (ImageApplier.accepts(state, proposal)) {
        proposal.records().forEach(this::noteProducerIds);
      }
      log.add(proposal);
      MetadataState before = state;
      state = ImageApplier.apply(state, state.index() + 1, proposal);
      checkGrowth(before, state);
    }

    void noteProducerIds(MetadataRecord record) {
      if (record instanceof MetadataRecord.ProducerIdsAllocated block) {
        assertThat(block.firstProducerId()).isGreaterThanOrEqualTo(producerIdsEnd);
        producerIdsEnd = block.firstProducerId() + block.count();
      }
    }
  }

  @Property(tries = 300)
  void shouldKeepEveryInvariant(@ForAll long seed) {
    // given
    Run run = new Run(seed);
    run.elect();

    // when
    for (int i = 0; i < STEPS; i++) {
      run.step();
      checkInvariants(run.state);
    }

    // then
    assertThat(replayed(run.log)).usingRecursiveComparison().isEqualTo(asPlain(run.state));
    MetadataState restored = ImageApplier.restore(run.state.index(), run.state.toRecords());
    assertThat(asPlain(restored)).isEqualTo(asPlain(run.state));
    assertThat(restored.cluster().changesSince(run.state.cluster()).isEmpty()).isTrue();
  }

  private static Plain replayed(List<Proposal> log) {
    MetadataState state = MetadataState.empty();
    for (Proposal proposal : log) {
      state = ImageApplier.apply(state, state.index() + 1, proposal);
    }
    return asPlain(state);
  }

  /** A state's content, comparable. */
  private record Plain(
      long index,
      String clusterId,
      List<Object> brokers,
      List<Object> topics,
      List<Object> groups,
      List<Object> users,
      List<Object> acls,
      List<Object> keys,
      List<Object> quotas,
      List<Object> tiers,
      long term,
      long lastProposal,
      long nextProducerId) {}

  private static Plain asPlain(MetadataState state) {
    return new Plain(
        state.index(),
        state.cluster().clusterId(),
        List.copyOf(state.cluster().brokers()),
        List.copyOf(state.cluster().topics()),
        List.copyOf(state.cluster().groups()),
        List.copyOf(state.cluster().access().users()),
        List.copyOf(state.cluster().access().acls()),
        List.copyOf(state.cluster().access().keys(KeyPurpose.TICKETS)),
        List.copyOf(state.cluster().quotas().quotas()),
        List.of(
            state.cluster().tiers().owner(),
            state.cluster().tiers().pointers(),
            List.copyOf(state.cluster().tiers().releasedFolders())),
        state.controllerTerm(),
        state.lastProposal(),
        state.nextProducerId());
  }

  private static void checkInvariants(MetadataState state) {
    int partitions = 0;
    for (TopicImage topic : state.cluster().topics()) {
      assertThat(state.cluster().topic(topic.id())).contains(topic);
      assertThat(state.cluster().topic(topic.name())).contains(topic);
      for (PartitionImage partition : topic.partitions()) {
        assertThat(topic.partitions().get(partition.partition())).isSameAs(partition);
        assertThat(partition.replicas()).isNotEmpty().doesNotHaveDuplicates();
        assertThat(partition.replicas()).containsAll(partition.inSyncReplicas());
        partition
            .leader()
            .ifPresent(leader -> assertThat(partition.inSyncReplicas()).contains(leader));
      }
      partitions += topic.partitions().size();
    }
    assertThat(state.cluster().partitionCount()).isEqualTo(partitions).isLessThanOrEqualTo(60);
  }

  private static void checkTiers(ClusterImage before, ClusterImage now) {
    Set<String> folders = new HashSet<>(now.tiers().releasedFolders());
    for (Map.Entry<PartitionId, TierPointer> each : now.tiers().pointers().entrySet()) {
      SettingValues own = now.topic(each.getKey().topicId()).orElseThrow().settings();
      assertThat(own.get(TopicSettings.REMOTE_STORAGE_ENABLE)).isTrue();
      assertThat(folders.add(each.getValue().folder())).isTrue();
    }
    for (Map.Entry<PartitionId, TierPointer> each : before.tiers().pointers().entrySet()) {
      TierPointer earlier = each.getValue();
      assertThat(folders).contains(earlier.folder());
      TierPointer later = now.tier(each.getKey()).orElse(null);
      if (later != null) {
        TopicId id = each.getKey().topicId();
        boolean isCompacted = TieredTopics.isCompacted(now.topic(id).orElseThrow().settings());
        assertThat(TieredTopics.isCompacted(before.topic(id).orElseThrow().settings()))
            .isEqualTo(isCompacted);
        assertThat(later.round() - earlier.round()).isBetween(0L, 1L);
        assertThat(isCompacted || later.endOffset() >= earlier.endOffset()).isTrue();
      }
    }
  }

  private static void checkGrowth(MetadataState before, MetadataState now) {
    checkTiers(before.cluster(), now.cluster());
    assertThat(now.index()).isEqualTo(before.index() + 1);
    assertThat(now.controllerTerm()).isGreaterThanOrEqualTo(before.controllerTerm());
    assertThat(now.nextProducerId()).isGreaterThanOrEqualTo(before.nextProducerId());
    for (TopicImage topic : now.cluster().topics()) {
      before
          .cluster()
          .topic(topic.id())
          .ifPresent(
              earlier -> {
                for (PartitionImage partition : earlier.partitions()) {
                  PartitionImage later = topic.partitions().get(partition.partition());
                  assertThat(later.leaderEpoch()).isGreaterThanOrEqualTo(partition.leaderEpoch());
                  assertThat(later.partitionEpoch())
                      .isGreaterThanOrEqualTo(partition.partitionEpoch());
                }
              });
    }
  }
}
