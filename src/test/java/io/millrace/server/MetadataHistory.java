package io.millrace.server;

import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataState;
import io.millrace.metadata.file.MetadataDirectory;
import io.millrace.metadata.raft.StoredJournal;
import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.node.DiskMetadataDirectory;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Everything that the nodes of an {@link OperatorWorld} take for committed metadata, and the
 * invariants on it: OneHistory, ProducerIdsOnce, VotersKeepAMajority and SafetyFallsOnRequest.
 */
final class MetadataHistory {
  /** A member that has been down for so long is known to be silent. */
  private static final long SILENT_MS = 5_000;

  private final OperatorWorld world;
  private final Map<String, Map<Long, List<Object>>> statesByCluster = new HashMap<>();
  private final Set<Long> producerIds = new HashSet<>();

  private final Set<MemberId> lostMembers = new HashSet<>();

  /** The broker epoch of each directory that was put back from an earlier one. */
  private final Map<MemberId, Long> olderCopies = new HashMap<>();

  /** The entries that a majority has forgotten, by their indexes; it may write others there. */
  private final Map<Long, List<Object>> forgotten = new HashMap<>();

  /** The node that has kept those entries, and the last term among them. */
  private OperatedNode keeper;

  private long forgottenTerm;

  /** The last entry that this majority has kept, until it writes the next. */
  private long keptIndex = Long.MAX_VALUE;

  /** The voter that can still bring the forgotten entries back, by winning an election. */
  private MemberId rival;

  /** The last entry that both histories have. */
  private long forkIndex;

  /** The terms of a history that has lost such an election. */
  private final Set<Long> overthrownTerms = new HashSet<>();

  private ClusterImage committed = ClusterImage.empty();
  private Set<MemberId> voters = Set.of();
  private int voterChanges;
  private Set<MemberId> wantedVoters = Set.of();
  private long newestTerm;
  private boolean recovered;

  MetadataHistory(OperatorWorld world) {
    this.world = world;
  }

  /** The newest image that any node has seen. */
  ClusterImage committed() {
    return committed;
  }

  /** The voters according to the newest leader of the log; empty on a single node. */
  Set<MemberId> voters() {
    return voters;
  }

  /** Also counts changes that a later one has undone. */
  int voterChanges() {
    return voterChanges;
  }

  /** The log, with this history listening in. */
  MetadataLog watch(MetadataLog log, OperatedNode node, NodeProcess process) {
    return intercept(
        MetadataLog.class,
        log,
        (method, arguments) -> {
          if (method.equals("changeMembers")) {
            wantedVoters = ((LogMembers) arguments[0]).voters();
          } else if (method.equals("subscribe")) {
            Witness witness = new Witness(node);
            arguments[0] =
                intercept(
                    MetadataLog.Listener.class,
                    (MetadataLog.Listener) arguments[0],
                    (event, values) -> {
                      if (!process.loop().hasEnded()) {
                        witness.on(event, values);
                      }
                    });
          }
        });
  }

  static <T> T intercept(Class<T> type, T target, BiConsumer<String, Object[]> before) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              before.accept(method.getName(), arguments);
              try {
                return method.invoke(target, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }

  /** The events of the log in one process. */
  private final class Witness {
    private final OperatedNode node;
    private Set<MemberId> known = Set.of();
    private long term = -1;

    Witness(OperatedNode node) {
      this.node = node;
    }

    void on(String event, Object[] values) {
      switch (event) {
        case "onState" -> onState(node, (MetadataState) values[0]);
        case "onMembers" -> known = ((LogMembers) values[0]).voters();
        case "onElected" -> {
          term = (long) values[0];
          MemberId self = node.process().flatMap(NodeProcess::member).orElse(null);
          if (rival != null && rival.equals(self) && term > newestTerm) {
            onRivalElected();
          }
        }
        case "onDeposed" -> term = -1;
        default -> {}
      }
      if (term >= newestTerm && !known.isEmpty()) {
        newestTerm = term;
        onVoters(known);
      }
    }
  }

  private void onState(OperatedNode node, MetadataState state) {
    ClusterImage image = state.cluster();
    if (!state.isInitialized() || overthrownTerms.contains(state.controllerTerm())) {
      return;
    }

    List<Object> content =
        List.of(
            state.controllerTerm(),
            state.lastProposal(),
            state.nextProducerId(),
            image.topics().stream()
                .collect(Collectors.toMap(TopicImage::id, TopicImage::partitions)),
            List.copyOf(image.brokers()));
    if (node == keeper && state.controllerTerm() <= forgottenTerm) {
      // One event can apply several entries, so a snapshot may show a state that none has shown.
      forgotten.replace(state.index(), null, content);
    }
    if (content.equals(forgotten.get(state.index()))) {
      return;
    }
    if (node == keeper && state.index() > forkIndex && rival != null && voters.contains(rival)) {
      rival = null; // It is a voter of this history now.
    }
    List<Object> first =
        statesByCluster
            .computeIfAbsent(image.clusterId(), none -> new HashMap<>())
            .putIfAbsent(state.index(), content);
    world.check(
        first == null || first.equals(content),
        "OneHistory: entry %s is %s on node %s, and was %s",
        state.index(),
        content,
        node.id(),
        first);
    if (image.version() > Math.min(keptIndex, committed.version())) {
      ClusterImage before = committed;
      committed = image;
      world.deletions().onImage();
      world.ledger().onPointers(before, image);
      compare(keptIndex == Long.MAX_VALUE ? before : ClusterImage.empty(), image);
      keptIndex = Long.MAX_VALUE;
      world.ledger().onImage(image);
      world.ledger().requireOffsets(image);
    }
  }

  void onProducerId(long id) {
    world.check(producerIds.add(id), "ProducerIdsOnce: %s is given again", id);
  }

  private void onVoters(Set<MemberId> now) {
    if (!now.equals(voters)) {
      world.note("the voters are %s", now);
      world.check(
          !isMajority(voters, this::answers) || isMajority(now, this::answers),
          "VotersKeepAMajority: %s became %s, with %s",
          voters,
          now,
          world.nodes());
      voters = now;
      voterChanges++;
    }
  }

  private boolean answers(MemberId member) {
    OperatedNode node = world.node(member.nodeId());
    boolean runs = node.process().flatMap(NodeProcess::member).filter(member::equals).isPresent();
    return runs || (!lostMembers.contains(member) && node.downForMs() < SILENT_MS);
  }

  private static boolean isMajority(Set<MemberId> voters, Predicate<MemberId> counts) {
    return 2 * voters.stream().filter(counts).count() > voters.size();
  }

  /** Whether the voters are those that the controller wants. */
  boolean areVotersSettled() {
    return voters.stream()
            .map(MemberId::nodeId)
            .collect(Collectors.toSet())
            .equals(committed.voters())
        && voters.size() == committed.voters().size()
        && (wantedVoters.isEmpty() || wantedVoters.equals(voters));
  }

  /** Whether a majority of the voters is left if this node never votes again. */
  boolean canLose(OperatedNode node) {
    return !voters.isEmpty()
        && areVotersSettled()
        && isMajority(
            voters, member -> !lostMembers.contains(member) && !member.nodeId().equals(node.id()));
  }

  /** Whether all voters but this one have every entry of the log that it has. */
  boolean isSafeOnOthers(OperatedNode node) {
    long own =
        voters.stream()
            .filter(voter -> voter.nodeId().equals(node.id()))
            .mapToLong(voter -> journal(voter).version())
            .max()
            .orElse(0);
    return journalsOfOthers(node).allMatch(image -> image.version() >= own);
  }

  /** Whether all voters but this one have it in their journals with a later broker epoch. */
  boolean othersKnowLaterEpoch(OperatedNode node, long brokerEpoch) {
    return journalsOfOthers(node)
        .allMatch(
            image ->
                image
                    .broker(node.id())
                    .filter(broker -> broker.incarnation() > brokerEpoch)
                    .isPresent());
  }

  private Stream<ClusterImage> journalsOfOthers(OperatedNode node) {
    return voters.stream().filter(voter -> !voter.nodeId().equals(node.id())).map(this::journal);
  }

  /** The metadata after the last entry on a member's disk; empty if that cannot be read. */
  private ClusterImage journal(MemberId member) {
    return journalState(member).cluster();
  }

  private MetadataState journalState(MemberId member) {
    try {
      MetadataDirectory files =
          new DiskMetadataDirectory(
              world.node(member.nodeId()).disk().afterKill(),
              OperatedNode.DATA.resolve("metadata"));
      return StoredJournal.read(files, member)
          .map(found -> found.metadata().state())
          .orElse(MetadataState.empty());
    } catch (IOException e) {
      return MetadataState.empty(); // An accident has damaged it.
    }
  }

  /** Notes that a member's directory is of an earlier broker epoch than the cluster knows. */
  void onOlderCopy(MemberId member, long brokerEpoch) {
    olderCopies.put(member, brokerEpoch);
  }

  /** Checks a member that may vote from now on: it is no copy that any other node could expose. */
  void onOpeningLog(MemberId member) {
    Long epoch = olderCopies.get(member);
    if (epoch != null
        && voters.contains(member)
        && voters.size() >= Math.max(3, world.nodes().size())) {
      world.check(
          !othersKnowLaterEpoch(world.node(member.nodeId()), epoch),
          "OneHistory: %s votes from an older copy",
          member);
    }
  }

  /** Notes that a restored disk has left this voter as the only one with the newest entries. */
  void onForgotten(OperatedNode witness, Set<MemberId> votersOfCopy) {
    List<MetadataState> kept =
        votersOfCopy.stream()
            .filter(voter -> !voter.nodeId().equals(witness.id()))
            .map(this::journalState)
            .toList();
    world.ledger().onForgotten(kept.stream().map(MetadataState::cluster).toList());
    onLost(witness);
    keptIndex = kept.stream().mapToLong(MetadataState::index).max().orElseThrow();
    Map<Long, List<Object>> states = statesByCluster.get(committed.clusterId());
    // A deposed leader may have kept entries of its own where a later term has committed others.
    long keptTerm = kept.stream().mapToLong(MetadataState::controllerTerm).max().orElseThrow();
    states.forEach(
        (index, content) -> {
          if ((long) content.get(0) > keptTerm) {
            keptIndex = Math.min(keptIndex, index - 1);
          }
        });
    for (long index = keptIndex + 1; index <= committed.version(); index++) {
      forgotten.put(index, states.remove(index));
    }
    keeper = witness;
    forgottenTerm = newestTerm;
    newestTerm = 0;
    forkIndex = keptIndex;
    rival =
        voters.stream().filter(voter -> voter.nodeId().equals(witness.id())).findAny().orElse(null);
  }

  /**
   * Notes that the forgotten history has won, as it can if the other has skipped fewer terms. Now
   * the records of that other history must be kept and reported.
   */
  private void onRivalElected() {
    world.note("the forgotten history returns with node %s", keeper.id());
    Map<Long, List<Object>> states = statesByCluster.get(committed.clusterId());
    states.forEach(
        (index, content) -> {
          if (index > forkIndex && !content.equals(forgotten.get(index))) {
            overthrownTerms.add((long) content.get(0));
          }
        });
    states.keySet().removeIf(index -> index > forkIndex);
    world.ledger().onForgotten(List.of(journal(rival)));
    world.others(keeper).forEach(this::onLost);
    lostMembers.remove(rival);
    keptIndex = forkIndex;
    rival = null;
  }

  boolean hasForked() {
    return keeper != null;
  }

  /** Whether a voter may go on under its present name. */
  boolean isKept(MemberId voter) {
    return !lostMembers.contains(voter);
  }

  /** Notes that the node may never vote again under its present name. */
  void onLost(OperatedNode node) {
    committed
        .broker(node.id())
        .filter(broker -> !broker.directoryId().isEmpty())
        .ifPresent(broker -> lostMembers.add(new MemberId(node.id(), broker.directoryId())));
  }

  void onServing(MemberId member) {
    world.check(
        !olderCopies.containsKey(member), "OneHistory: %s serves from an older copy", member);
    lostMembers.remove(member);
  }

  /** Notes that an operator has forced a new cluster out of one disk. */
  void onRecovered() {
    recovered = true;
    rival = null;
    overthrownTerms.clear();
    wantedVoters = Set.of();
    voters = Set.of();
    voterChanges++;
    newestTerm = 0;
  }

  boolean wasRecovered() {
    return recovered;
  }

  private void compare(ClusterImage before, ClusterImage now) {
    for (BrokerImage broker : now.brokers()) {
      if (!before.broker(broker.id()).equals(Optional.of(broker))) {
        world.note(
            "  broker %s epoch=%s fenced=%s draining=%s",
            broker.id(), broker.incarnation(), broker.fenced(), broker.draining());
      }
    }
    for (TopicImage topic : world.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        PartitionImage earlier =
            before.partition(topic.partitionId(partition.partition())).orElse(null);
        if (!partition.equals(earlier)) {
          world.note("  %s-%s", topic.name(), describe(partition));
          if (earlier != null && before.clusterId().equals(now.clusterId())) {
            world.ledger().onChanged(topic.partitionId(partition.partition()), earlier, partition);
            requireNoLessSafe(topic, earlier, partition, Math.min(staying(before), staying(now)));
            partition.inSyncReplicas().stream()
                .filter(node -> earlier.leader().isPresent() && !earlier.mayLead(node))
                .forEach(
                    node ->
                        world.ledger().onInSync(topic.partitionId(partition.partition()), node));
            if (earlier.leader().isEmpty()
                && partition.leader().isPresent()
                && !earlier.leaderUnclean()) {
              world
                  .ledger()
                  .onElected(
                      topic.partitionId(partition.partition()),
                      partition.leader().get(),
                      witnesses(now, earlier));
            }
          }
        }
      }
    }
  }

  /** The replicas that are running, and so are asked before an election. */
  private List<OperatedNode> witnesses(ClusterImage image, PartitionImage partition) {
    return partition.replicas().stream()
        .filter(
            id ->
                !partition.addingReplicas().contains(id)
                    && image.broker(id).filter(broker -> !broker.fenced()).isPresent())
        .map(world::node)
        .filter(node -> node.process().isPresent() && world.outages().isCalm())
        .toList();
  }

  static String describe(PartitionImage partition) {
    return "%s leader=%s epoch=%s replicas=%s +%s -%s isr=%s eligible=%s last=%s%s"
        .formatted(
            partition.partition(),
            partition.leader().map(NodeId::toString).orElse("none"),
            partition.leaderEpoch(),
            partition.replicas(),
            partition.addingReplicas(),
            partition.removingReplicas(),
            partition.inSyncReplicas(),
            partition.eligibleLeaderReplicas(),
            partition.lastKnownInSync(),
            partition.leaderUnclean() ? " unclean" : "");
  }

  private static long staying(ClusterImage image) {
    return image.brokers().stream().filter(BrokerImage::isStaying).count();
  }

  private void requireNoLessSafe(
      TopicImage topic, PartitionImage before, PartitionImage now, long staying) {
    world.check(
        now.targetReplicas().size()
                >= Math.min(
                    Math.min(before.settledReplicas(), before.targetReplicas().size()),
                    Math.min(topic.replicationFactor(), staying))
            || world
                .operator()
                .hasAskedFor(topic.partitionId(now.partition()), now.targetReplicas()),
        "SafetyFallsOnRequest: %s-%s became %s",
        topic.name(),
        describe(before),
        describe(now));
    // A node may skip an image, and then this is more than one change.
    boolean dropsInSync =
        now.partitionEpoch() == before.partitionEpoch() + 1
            && !now.replicas().containsAll(before.inSyncReplicas());
    world.check(
        !dropsInSync
            || now.inSyncReplicas().size()
                >= Math.min(now.replicas().size(), minInSync(topic, before)),
        "SafetyFallsOnRequest: a move left too few in sync: %s-%s became %s",
        topic.name(),
        describe(before),
        describe(now));
  }

  static int minInSync(TopicImage topic, PartitionImage partition) {
    return Math.min(
        partition.settledReplicas(),
        Integer.parseInt(topic.settings().given().get("min.insync.replicas")));
  }
}
