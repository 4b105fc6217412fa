package io.millrace.verticle.shard;

import io.millrace.log.LogTask;
import io.millrace.model.InternalTopics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ImageChanges;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.RecordLoss;
import io.millrace.partition.NameInUseException;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionEnvironment;
import io.millrace.partition.PartitionLogs.OpenedLog;
import io.millrace.partition.PartitionLogs.Progress;
import io.millrace.partition.TransactionVerifier;
import io.millrace.replication.BrokerEpochs;
import io.millrace.replication.IsrProposal;
import io.millrace.verticle.replication.ReplicaPeers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The open partitions of a shard. It applies images one after the other: an image is applied once
 * every partition that it adds is open or has failed to open, and every one that it removes is
 * closed. So the queue of images is in the same class as the partitions that it waits for.
 *
 * <p>Threading: the shard's thread.
 */
final class ShardPartitions {
  private final ShardEnvironment environment;
  private final Tasks tasks;
  private final ArrayDeque<ShardListener> parts = new ArrayDeque<>();
  private final Map<PartitionId, HostedPartition> open = new HashMap<>();
  private final List<PartitionRound> rounds = new ArrayList<>();
  private final StartingNodes starting = new StartingNodes();
  private final ReplicaHealth health;
  private final OfflineReplicas offline;
  private final RemovedReplicas removed;
  private final PartitionRemoval removal;
  private final ArrayDeque<Following> waiting = new ArrayDeque<>();
  private @Nullable Following current;
  private final PartitionEnvironment partitionEnvironment;
  private ClusterImage image = ClusterImage.empty();
  private final ShardSettings shardSettings;

  ShardPartitions(
      ShardEnvironment environment,
      Tasks tasks,
      ReplicaPeers peers,
      TransactionVerifier transactions) {
    this.environment = environment;
    this.tasks = tasks;
    this.shardSettings = new ShardSettings(environment, this::latestImage);
    this.partitionEnvironment =
        new PartitionEnvironment(
            environment.self(),
            environment.time(),
            environment.replication().lease(),
            new Brokers(),
            environment.settings().get(ServerSettings.PARTITION_PENDING_ACKS),
            transactions);
    this.removed = new RemovedReplicas(environment, peers, this::runDue);
    this.removal = new PartitionRemoval(environment.logs(), tasks, removed);
    this.offline =
        new OfflineReplicas(environment.self(), this::activeEpoch, environment.metrics());
    this.health = new ReplicaHealth(environment, newRound(PartitionRound.A_MINUTE), offline);
  }

  /** Sets the receivers of the partitions' events; called once, before the first image. */
  void reportTo(List<ShardListener> listeners) {
    parts.addAll(listeners);
  }

  private void announceClosing(HostedPartition hosted) {
    parts.descendingIterator().forEachRemaining(part -> part.onClosing(hosted));
  }

  private OptionalLong activeEpoch(NodeId node) {
    return latestImage()
        .broker(node)
        .filter(broker -> !broker.fenced())
        .map(broker -> OptionalLong.of(broker.incarnation()))
        .orElseGet(OptionalLong::empty);
  }

  private final class Brokers implements BrokerEpochs {
    @Override
    public OptionalLong activeEpoch(NodeId node) {
      return ShardPartitions.this.activeEpoch(node);
    }

    @Override
    public boolean isLinkDead(NodeId node) {
      return environment.bus().isLinkDead(node);
    }

    @Override
    public boolean isStarting(NodeId node) {
      return starting.isStarting(node, environment.time().monotonicNanos());
    }
  }

  /** The image that is being applied, or was applied last. */
  ClusterImage latestImage() {
    Following following = current;
    return following == null ? image : following.next;
  }

  /** Tells the parts of a partition whose role or log has changed without an image. */
  void announce(HostedPartition hosted) {
    latestImage()
        .partition(hosted.partition().id())
        .filter(now -> !hosted.isClosing())
        .ifPresent(now -> parts.forEach(part -> part.onFollowed(hosted, now)));
  }

  Optional<HostedPartition> get(PartitionId id) {
    return Optional.ofNullable(open.get(id));
  }

  /** Whether the partition exists in the cluster, on this node or another. */
  boolean exists(PartitionId id) {
    return latestImage().partition(id).isPresent();
  }

  /** Why a partition that is assigned to this node is not open, if so. */
  Optional<String> failure(PartitionId id) {
    return offline.reason(id);
  }

  /** The position of this node's replica; empty if it has none, or is still opening it. */
  Optional<ReplicaPosition> position(PartitionId id) {
    Optional<RecordLoss> loss = environment.logs().loss(id);
    return get(id)
        .map(hosted -> hosted.partition().replication().position(loss))
        .or(() -> offline.position(id));
  }

  /** The resignations of in-sync replicas whose log cannot be opened. */
  List<IsrProposal> resignations() {
    return offline.resignations();
  }

  /** A round of all partitions that are opened from now on. */
  PartitionRound newRound(long ticks) {
    PartitionRound round = new PartitionRound(ticks);
    rounds.add(round);
    return round;
  }

  /** The version of the applied image. */
  long imageVersion() {
    return image.version();
  }

  /** Applies an image after those before it. */
  void follow(ClusterImage next, Runnable whenFollowed) {
    waiting.add(new Following(next, whenFollowed));
    proceed();
  }

  private void proceed() {
    if (current != null || waiting.isEmpty()) {
      return;
    }
    Following following = waiting.remove();
    current = following;
    if (following.next.version() > image.version()) {
      starting.onImage(following.next, environment.time().monotonicNanos());
      shardSettings.followBroker().ifPresent(now -> parts.forEach(part -> part.onSettings(now)));
      ImageChanges changes = following.next.changesSince(image);
      changes.deleted().forEach(topic -> closeAll(topic, following));
      following.next.tiersChangedSince(image).forEach(this::followPointer);
      shardSettings
          .followTopics(following.next, changes)
          .forEach(topic -> openOrFollow(topic, following));
      image = following.next;
    }
    following.unsure.addAll(removed.takePostponed(image)); // First: it leaves out the decided.
    following.removed.addAll(removed.takeDecided(image));
    removeClosed(following);
    health.interrupted().forEach(partition -> closeInterrupted(partition, following));
    reopenOffline(following);
    health.toCopyAnew(image).forEach(partition -> copyAnew(partition, following));
    following.stepDone();
  }

  private void followPointer(PartitionId id) {
    HostedPartition hosted = open.get(id);
    if (hosted != null) {
      hosted.partition().tier().follow(latestImage());
      parts.forEach(part -> part.onPointer(hosted));
    }
  }

  /** Called about every second. */
  void onUpkeepTick() {
    health.count(image);
    removed.ask(image);
    runDue();
  }

  /** Reopens and removes the logs whose time has come; applying an image does the same. */
  private void runDue() {
    if (current == null
        && waiting.isEmpty()
        && (removed.hasDue(image)
            || !offline.due(environment.time().monotonicNanos()).isEmpty()
            || !health.toCopyAnew(image).isEmpty()
            || !health.interrupted().isEmpty())) {
      follow(image, () -> {});
    }
  }

  /** Opens the logs again that wait for their name, which another shard may hold. */
  void retryPostponed() {
    Following following = current;
    while (following != null && !following.postponed.isEmpty()) {
      following.postponed.remove().run();
      following.stepDone();
    }
  }

  /** Makes an offline replica of one whose cut met a shortage, so that it is opened again. */
  private void closeInterrupted(Partition old, Following following) {
    PartitionId id = old.id();
    PartitionImage now = image.partition(id).orElseThrow();
    IOException cause = old.replication().shortage().orElseThrow();
    offline.add(id, old.name(), now, cause, environment.time().monotonicNanos());
    afterClosing(id, following, () -> {});
  }

  private void reopenOffline(Following following) {
    for (PartitionId id : offline.due(environment.time().monotonicNanos())) {
      TopicImage topic = image.topic(id.topicId()).orElse(null);
      PartitionImage partition = image.partition(id).orElse(null);
      if (topic != null && partition != null) {
        TopicPartition name = new TopicPartition(topic.name(), id.partition());
        open(id, name, partition, shardSettings.of(topic), following);
      }
    }
  }

  private void openOrFollow(TopicImage topic, Following following) {
    SettingValues settings = shardSettings.of(topic);
    TopicImage before =
        image.topic(topic.id()).filter(topic::isSameApartFromPartitions).orElse(null);
    for (PartitionImage partition : topic.partitions()) {
      PartitionId id = topic.partitionId(partition.partition());
      HostedPartition hosted = open.get(id);
      if (hosted != null
          && before != null
          && before.partitions().get(partition.partition()).equals(partition)
          && hosted.partition().settings().equals(settings)) {
        continue; // A returning node causes many images, each of which changes a few partitions.
      }
      if (!isAssignedHere(id, partition)) {
        giveUp(id, following); // If it was open, it has moved to other nodes.
        continue;
      }
      TopicPartition name = new TopicPartition(topic.name(), partition.partition());
      if (isLossAccepted(id, partition)) {
        afterClosing(id, following, () -> acceptLoss(id, name, following));
      } else if (hosted != null && wasAddedAgain(id, partition)) {
        afterClosing(id, following, () -> open(id, name, partition, settings, following));
      } else if (hosted != null) {
        environment.logs().onTopic(id, topic);
        hosted.partition().mirror().follow(topic.mirror());
        hosted.partition().fence().follow(topic.splits());
        hosted.partition().follow(partition, settings);
        parts.forEach(part -> part.onFollowed(hosted, partition));
      } else if (!offline.follow(id, partition) || offline.hasLostRecords(id)) {
        // A replica that has lost records begins anew once another one leads.
        open(id, name, partition, settings, following);
      }
    }
  }

  private void afterClosing(PartitionId id, Following following, Runnable next) {
    HostedPartition hosted = open.remove(id);
    if (hosted == null) {
      next.run();
      return;
    }
    announceClosing(hosted);
    following.steps++;
    removal.close(
        hosted,
        () -> {
          next.run();
          following.stepDone();
        });
  }

  /**
   * Whether this replica was elected without its lost records since the last image. An earlier
   * acceptance is not one of what it has lost since.
   */
  private boolean isLossAccepted(PartitionId id, PartitionImage now) {
    return now.isLedBy(environment.self())
        && image
            .partition(id)
            .filter(before -> now.lossAcceptedEpoch() > before.leaderEpoch())
            .isPresent();
  }

  private void acceptLoss(PartitionId id, TopicPartition name, Following following) {
    int leaderEpoch = following.next.partition(id).orElseThrow().leaderEpoch();
    openAfter(environment.logs().acceptLoss(id, name, leaderEpoch), id, name, following);
  }

  private void copyAnew(Partition old, Following following) {
    PartitionId id = old.id();
    if (open.containsKey(id) && following.next.version() == image.version()) {
      PartitionImage now = image.partition(id).orElseThrow();
      String why = old.replication().newCopyReason().orElseThrow();
      LogTask<?> aside = environment.logs().copyAnew(id, old.name(), now, why);
      afterClosing(id, following, () -> openAfter(aside, id, old.name(), following));
    }
  }

  private void openAfter(
      LogTask<?> first, PartitionId id, TopicPartition name, Following following) {
    PartitionImage partition = following.next.partition(id).orElseThrow();
    SettingValues settings = shardSettings.of(following.next.topic(id.topicId()).orElseThrow());
    LogTask<OpenedLog> opening = environment.logs().open(id, name, settings, following.next);
    following.steps++;
    tasks.run(
        Tasks.Pool.RECOVERY,
        () -> {
          first.run();
          return opening.run();
        },
        log -> {
          opened(id, name, log, partition, settings);
          following.stepDone();
        },
        failure -> {
          offline.add(id, name, partition, failure, environment.time().monotonicNanos());
          following.stepDone();
        });
  }

  /**
   * Whether a single node, which holds no elections, may give up lost records by itself. Only a
   * loss that is in the metadata sends readers to the object store.
   */
  private boolean mayLoseRecords(PartitionId id, TopicPartition name, SettingValues settings) {
    return environment.isAlone()
        && latestImage().tier(id).isEmpty()
        && settings.get(TopicSettings.UNCLEAN_LEADER_ELECTION_ENABLE)
        && !name.topic().equals(InternalTopics.TRANSACTIONS);
  }

  /** Whether a replica was removed in an image that this node skipped, and so begins anew. */
  private boolean wasAddedAgain(PartitionId id, PartitionImage now) {
    NodeId self = environment.self();
    return now.addingReplicas().contains(self)
        && !now.mayLead(self)
        && image.partition(id).filter(before -> before.addingReplicas().contains(self)).isEmpty();
  }

  private boolean isAssignedHere(PartitionId id, PartitionImage partition) {
    return id.shard(environment.shards()) == environment.shard()
        && partition.replicas().contains(environment.self());
  }

  private void open(
      PartitionId id,
      TopicPartition name,
      PartitionImage partition,
      SettingValues settings,
      Following following) {
    following.steps++;
    tasks.run(
        Tasks.Pool.RECOVERY,
        environment.logs().open(id, name, settings, following.next),
        log -> {
          opened(id, name, log, partition, settings);
          following.stepDone();
        },
        failure -> {
          if (failure instanceof NameInUseException) {
            following.postponed.add(() -> open(id, name, partition, settings, following));
            return;
          }
          offline.add(id, name, partition, failure, environment.time().monotonicNanos());
          if (offline.hasLostRecords(id) && mayLoseRecords(id, name, settings)) {
            acceptLoss(id, name, following);
          }
          following.stepDone();
        });
  }

  private void opened(
      PartitionId id,
      TopicPartition name,
      OpenedLog log,
      PartitionImage partition,
      SettingValues settings) {
    Partition opened = new Partition(id, name, partitionEnvironment, log, settings);
    ClusterImage now = latestImage();
    opened.mirror().follow(now.topic(id.topicId()).flatMap(TopicImage::mirror));
    opened.tier().follow(latestImage());
    now.topic(id.topicId()).map(TopicImage::splits).ifPresent(opened.fence()::follow);
    opened.follow(partition, settings);
    HostedPartition hosted =
        new HostedPartition(opened, environment.topicMeters().acquire(id, name.topic()), tasks);
    open.put(id, hosted);
    rounds.forEach(round -> round.add(hosted));
    offline.opened(id);
    parts.forEach(part -> part.onOpened(hosted));
    parts.forEach(part -> part.onFollowed(hosted, partition));
  }

  private void closeAll(TopicImage topic, Following following) {
    for (PartitionImage partition : topic.partitions()) {
      giveUp(topic.partitionId(partition.partition()), following);
    }
  }

  private void giveUp(PartitionId id, Following following) {
    HostedPartition hosted = open.remove(id);
    if (hosted != null || offline.reason(id).isPresent()) {
      (mayBeAheadOfLeader(id, following.next) ? following.unsure : following.removed).add(id);
    }
    offline.remove(id);
    if (hosted != null) {
      announceClosing(hosted);
      following.closing.add(hosted);
    }
  }

  /** Whether a replica that has moved away was out of sync, perhaps in a skipped image. */
  private boolean mayBeAheadOfLeader(PartitionId id, ClusterImage next) {
    PartitionImage before = image.partition(id).orElse(null);
    PartitionImage now = next.partition(id).orElse(null);
    return before != null
        && now != null
        && (!before.inSyncReplicas().contains(environment.self())
            || now.leaderEpoch() > before.leaderEpoch() + 1);
  }

  private void removeClosed(Following following) {
    if (!following.removed.isEmpty() || !following.unsure.isEmpty()) {
      following.steps++;
      removal.remove(
          following.removed, following.unsure, following.closing, image, following::stepDone);
    }
  }

  /**
   * Closes all partitions without deleting their files.
   *
   * @param whenClosed receives the progress of the partitions that were closed cleanly, and the
   *     failures
   */
  void closeAll(BiConsumer<Map<PartitionId, Progress>, List<String>> whenClosed) {
    Map<PartitionId, Progress> progress = new HashMap<>();
    List<String> failures = new ArrayList<>();
    List<HostedPartition> closing = List.copyOf(open.values());
    open.clear();
    offline.close();
    Following last = new Following(image, () -> whenClosed.accept(progress, failures));
    last.removed.addAll(removed.takeAll());
    removeClosed(last);
    last.steps += closing.size();
    for (HostedPartition hosted : closing) {
      announceClosing(hosted);
      Partition partition = hosted.partition();
      partition.offline().ifPresent(cause -> failures.add(partition.name() + ": " + cause));
      hosted.close(
          () -> {
            progress.put(partition.id(), partition.finalProgress());
            last.stepDone();
          },
          failure -> {
            failures.add(partition.name() + ": " + failure.getMessage());
            last.stepDone();
          });
    }
    last.stepDone();
  }

  /**
   * An image that is being applied; finished when all its steps are done. The initial step keeps it
   * open while further ones are added.
   */
  private final class Following {
    private final ClusterImage next;
    private final Runnable whenFollowed;
    private final List<PartitionId> removed = new ArrayList<>();
    private final List<PartitionId> unsure = new ArrayList<>();
    private final List<HostedPartition> closing = new ArrayList<>();
    private final ArrayDeque<Runnable> postponed = new ArrayDeque<>();
    private int steps = 1;

    Following(ClusterImage next, Runnable whenFollowed) {
      this.next = next;
      this.whenFollowed = whenFollowed;
    }

    void stepDone() {
      if (--steps == 0) {
        current = null;
        whenFollowed.run();
        proceed();
      }
    }
  }
}
