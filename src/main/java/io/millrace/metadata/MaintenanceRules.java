package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.MetadataVersionRaised;
import io.millrace.metadata.MetadataRecord.VotersChanged;
import io.millrace.metadata.RuleResult.Grant;
import io.millrace.model.Feature;
import io.millrace.model.NodeId;
import io.millrace.model.config.AutomaticSettings;
import io.millrace.model.config.ControllerSettings;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingSource;
import io.millrace.model.config.TableRetention;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ClusterRetention;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.QuorumImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rules for the controller's periodic maintenance. Each returns the number of changes; without
 * records there is nothing to do.
 */
final class MaintenanceRules {
  private final NodeSettings settings;

  private final RecoveryRules recovery;
  private final AccessRules access;
  private final MoveSchedule moves;
  private QuorumMembers quorum = QuorumMembers.NONE;

  /** The last input for which the partitions needed no change. */
  private @Nullable PlanInput idle;

  private long plans;

  /** The state that plans for partitions depend on. */
  private record PlanInput(ClusterImage image, boolean isCalm) {
    boolean isSameAs(PlanInput older) {
      return isCalm == older.isCalm
          && image.metadataVersion() == older.image.metadataVersion()
          && image.storedSettings().equals(older.image.storedSettings())
          && List.copyOf(image.brokers()).equals(List.copyOf(older.image.brokers()))
          && image.changesSince(older.image).isEmpty();
    }
  }

  MaintenanceRules(
      NodeSettings settings, RecoveryRules recovery, AccessRules access, MoveSchedule moves) {
    this.moves = moves;
    this.settings = settings;

    this.recovery = recovery;
    this.access = access;
  }

  /** The members of the metadata log, or the change of them that is under way, are others now. */
  void onMembers(QuorumMembers members) {
    quorum = members;
  }

  /**
   * The most urgent kind of task that has anything to do.
   *
   * @param isCalm whether leadership may move back to preferred replicas, if {@code
   *     auto.leader.rebalance.enable} is set
   */
  Grant<Integer> next(MetadataState state, boolean isCalm) {
    ClusterImage image = state.cluster();
    return firstOf(
        List.of(
            () -> raiseVersion(state),
            () -> state.isInitialized() ? access.makeKeys(image) : none(),
            () -> of(recovery.elections(image)),
            () -> changeVoters(image),
            () -> keepRows(image),
            () -> moves.withIntent(state, plan(new PlanInput(image, isCalm)))));
  }

  /**
   * Runs the tasks that look at every partition, unless nothing has changed since they were idle.
   */
  private Grant<Integer> plan(PlanInput input) {
    if (idle != null && !moves.isDue() && input.isSameAs(idle)) {
      idle = input;
      return none();
    }
    plans++;
    ClusterImage image = input.image();
    Grant<Integer> task =
        firstOf(
            List.of(
                () -> BrokerRules.failOver(image),
                () -> BrokerRules.relieveDraining(image),
                () -> preferredLeaders(image, input.isCalm()),
                () -> MoveRules.maintain(image, moves)));
    idle = task.records().isEmpty() ? input : null;
    return task;
  }

  /** The number of times that maintenance has looked at every partition. */
  long plans() {
    return plans;
  }

  private static Grant<Integer> firstOf(List<Supplier<Grant<Integer>>> tasks) {
    return tasks.stream()
        .map(Supplier::get)
        .filter(task -> !task.records().isEmpty())
        .findFirst()
        .orElseGet(MaintenanceRules::none);
  }

  /**
   * Raises the metadata version to the latest one that all brokers support, except those removed
   * from the cluster.
   */
  Grant<Integer> raiseVersion(MetadataState state) {
    if (!state.isInitialized() || state.metadataVersion() >= MetadataState.SUPPORTED_VERSION) {
      return none();
    }
    int common =
        state.cluster().brokers().stream()
            .filter(broker -> !broker.endpoints().isEmpty() || !broker.fenced())
            .filter(broker -> !isRemoved(state.cluster(), broker))
            .mapToInt(BrokerImage::supportedVersion)
            .min()
            .orElse(0);
    // A single node does not register its limit.
    int next = Math.min(common, ControllerSettings.highestMetadataVersion(settings.ofBroker()));
    return next > state.metadataVersion()
        ? new Grant<>(raising(state.cluster(), next), done -> 1)
        : none();
  }

  /** The records of a new version. Existing topics do not begin to wait for queues unasked. */
  List<MetadataRecord> raising(ClusterImage image, int version) {
    MetadataRecord raised = new MetadataVersionRaised(version);
    Setting<Long> waits = LogSettings.QUEUE_AUTO_RETENTION_MS;
    boolean wouldWait =
        !image.supports(Feature.QUEUE_RETENTION)
            && image.withMetadataVersion(version).supports(Feature.QUEUE_RETENTION)
            && image.topics().stream().anyMatch(topic -> !topic.isInternal())
            && settings.levels(waits).get(0).source() == SettingSource.DEFAULT;
    List<MetadataRecord> records = new ArrayList<>(List.of(raised));
    if (wouldWait) {
      records.add(
          new MetadataRecord.BrokerSettingsChanged(Optional.empty(), Map.of(waits.name(), "0")));
    }
    if (!image.supports(Feature.AUTOMATIC_SETTINGS) && Feature.AUTOMATIC_SETTINGS.isIn(version)) {
      records.addAll(markWaitsForQueues(image));
    }
    return records;
  }

  /**
   * Marks each queue.retention.ms that is as earlier releases stored it, since its pruning would
   * delete jobs. The mark changes nothing else for that setting.
   */
  private List<MetadataRecord> markWaitsForQueues(ClusterImage image) {
    Map<String, String> stored =
        Map.of(
            TopicSettings.QUEUE_RETENTION_MS.name(),
            Long.toString(settings.get(LogSettings.QUEUE_AUTO_RETENTION_MS)));
    return image.topics().stream()
        .filter(topic -> topic.settings().given().entrySet().containsAll(stored.entrySet()))
        .<MetadataRecord>map(
            topic ->
                new MetadataRecord.TopicSettingsChanged(
                    topic.id(), AutomaticSettings.OF_TOPICS.marked(topic.settings(), stored)))
        .toList();
  }

  /**
   * Stores the {@link TableRetention} of topics that lack it, such as those of earlier releases. A
   * default that only another node has counts as given: this node may have lost its settings file.
   */
  Grant<Integer> keepRows(ClusterImage image) {
    List<MetadataRecord> records =
        image.topics().stream()
            .filter(topic -> settings.lacksTableRetention(topic.name(), topic.settings()))
            .filter(topic -> topic.readOnlyMirror().isEmpty())
            .<MetadataRecord>map(
                topic ->
                    new MetadataRecord.TopicSettingsChanged(
                        topic.id(), topic.automaticChange(image, TableRetention.UNLIMITED)))
            .toList();
    return records.isEmpty() || new ClusterRetention(image).hasGivenRetentionMs()
        ? none()
        : new Grant<>(records, done -> records.size());
  }

  /** Drained, and stopped since. */
  private static boolean isRemoved(ClusterImage image, BrokerImage broker) {
    return broker.fenced() && broker.draining() && BrokerLoad.of(image).replicas(broker.id()) == 0;
  }

  /** Writes down who votes in the metadata log, and who is to learn. */
  Grant<Integer> changeVoters(ClusterImage image) {
    QuorumImage next = quorum.toRecord(image);
    return next.equals(image.quorum()) || next.voters().isEmpty()
        ? none()
        : new Grant<>(
            List.of(new VotersChanged(List.copyOf(next.voters()), List.copyOf(next.learners()))),
            done -> 1);
  }

  private Grant<Integer> preferredLeaders(ClusterImage image, boolean isCalm) {
    if (!isCalm || !settings.get(ControllerSettings.AUTO_LEADER_REBALANCE_ENABLE)) {
      return none();
    }
    LeaderElection election = new LeaderElection(image.brokers());
    ReturnStep step = new ReturnStep(image);
    return of(
        PartitionChanges.nextPart(
            image,
            partition ->
                partition.leader().isPresent()
                    && partition.nextLeader().isEmpty()
                    && !partition.isLedBy(partition.replicas().get(0)),
            (topic, draft) -> {
              NodeId preferred = draft.replicas().getFirst();
              if (draft.inSync().contains(preferred) && step.add(topic, preferred)) {
                election.electPreferred(draft);
              }
            }));
  }

  private static Grant<Integer> of(PartitionChanges changes) {
    int count = changes.count();
    return new Grant<>(changes.records(), done -> count);
  }

  private static Grant<Integer> none() {
    return new Grant<>(List.of(), done -> 0);
  }
}
