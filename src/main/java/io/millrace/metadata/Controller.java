package io.millrace.metadata;

import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.access.AccessChange;
import io.millrace.model.config.RetentionSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.control.TierChange;
import io.millrace.model.control.TierCommit;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.Disconnects.Disconnect;
import io.millrace.model.image.GroupImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.limit.StateMemory.Kind;
import io.millrace.model.link.LinkChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The cluster's controller: decides on requests to change the metadata. It works on the committed
 * state plus its own pending proposals, as if those were committed already; if a proposal is
 * dropped, all later ones are dropped with it.
 *
 * <p>Invariant: {@code committed.lastProposal <= latest.lastProposal}, and the difference, the
 * pending proposals, is at most {@code metadata.pending.max}.
 *
 * <p>Threading: one thread. No clock, no I/O; randomness is given.
 */
public final class Controller {
  private final NodeSettings settings;
  private final TopicRules topics;
  private final GroupSettingRules groups;
  private final BrokerSettingRules brokerSettings;
  private final AccessRules access;
  private final LinkRules links;
  private final TierRules tiers;
  private final BrokerDecisions brokers;
  private final StateMemory memory;
  private final Map<String, String> startedRetention;
  private final DecisionParts parts = new DecisionParts(this);
  private MetadataState committed = MetadataState.empty();
  private MetadataState latest = committed;
  private boolean leading;
  private MetadataSize size = MetadataSize.EMPTY;

  /**
   * Creates a controller that is not active yet.
   *
   * @param start the settings that the node was started with
   * @param random generates topic ids and keys; must be secure, since ids must never repeat
   */
  public Controller(SettingValues start, RandomGenerator random) {
    this(start, random, new StateMemory(start.get(ServerSettings.STATE_MEMORY_BYTES)), false);
  }

  /**
   * As above, sharing a budget with other state.
   *
   * @param memory the node's, in which it counts the metadata whether it leads or not
   * @param ignoresCase whether the node's disk takes names that differ in case for the same
   */
  public Controller(
      SettingValues start, RandomGenerator random, StateMemory memory, boolean ignoresCase) {
    this.memory = memory;
    this.startedRetention = RetentionSettings.of(start.given());
    this.settings = new NodeSettings(start, () -> latest.cluster());
    this.topics = new TopicRules(settings, random, ignoresCase);
    this.groups = new GroupSettingRules(settings);
    this.brokerSettings = new BrokerSettingRules(settings);
    this.access = new AccessRules(settings, random);
    this.links = new LinkRules(settings, topics);
    this.tiers = new TierRules(settings, topics);
    this.brokers = new BrokerDecisions(this, settings, access);
    topics.placement().avoid(brokers.moves()::toAvoid);
  }

  /** The committed state of the log changed. */
  public void onCommitted(MetadataState state) {
    committed = state;
    brokers.onCommitted(state.cluster());
    if (!leading || latest.lastProposal() <= state.lastProposal()) {
      latest = state;
    }
    countMemory();
  }

  /**
   * This node was elected leader of the metadata log.
   *
   * @param term larger than those of all former controllers
   * @return the first proposal of the term
   */
  public Proposal onElected(NodeId nodeId, long term) {
    leading = true;
    latest = committed;
    brokers.onElected();
    return startProposal(term, BrokerRules.beginTerm(latest, nodeId, term));
  }

  /** The second proposal of a term that has begun below the {@link VersionFloor}. */
  Proposal raiseToFloor() {
    return startProposal(latest.controllerTerm(), brokers.raisingToFloor());
  }

  private Proposal startProposal(long term, List<MetadataRecord> records) {
    Proposal proposal = new Proposal(term, latest.lastProposal(), latest.writtenVersion(), records);
    latest = ImageApplier.apply(latest, latest.index() + 1, proposal);
    return proposal;
  }

  /** The proposal of {@link #onElected} turned out to be committed, though its answer was lost. */
  public void onTermBegun() {
    leading = true;
    latest = committed;
    brokers.onElected();
  }

  /** This node is no longer the leader: pending proposals are discarded and requests refused. */
  public void onDeposed() {
    leading = false;
    latest = committed;
  }

  /**
   * A proposal was dropped, or its result is unknown: discards all pending proposals. Call this
   * after a read barrier, so that the committed state is current.
   */
  public void onProposalLost() {
    latest = committed;
  }

  /** The number of proposals that are not committed yet. */
  public long pendingProposals() {
    return latest.lastProposal() - committed.lastProposal();
  }

  /** The last committed state. */
  public MetadataState committed() {
    return committed;
  }

  /**
   * Initializes the cluster, if that has not happened yet.
   *
   * @return its id; refused with CLUSTER_ID_MISMATCH if it has another one
   */
  public Decision<String> initialize(String clusterId) {
    return decide(BrokerRules.initialize(latest, clusterId));
  }

  /**
   * Registers the broker of a single-node cluster: it takes over its former leaderships, in later
   * epochs.
   */
  public Decision<BrokerImage> registerBroker(NodeId nodeId) {
    return decide(RegistrationRules.registerAlone(latest, nodeId));
  }

  /** Stores the retention that the broker of a single-node cluster was started with. */
  public Decision<Integer> declareRetention(NodeId nodeId) {
    return brokers.declareAlone(nodeId, startedRetention);
  }

  /** The decisions on brokers and replica placement. */
  public BrokerDecisions brokers() {
    return brokers;
  }

  /** The committed state with all pending proposals applied: the basis of the next decision. */
  MetadataState latest() {
    return latest;
  }

  DecisionParts parts() {
    return parts;
  }

  <T> Decision<T> decide(RuleResult<T> ruleResult) {
    return decide(ruleResult, false);
  }

  /** Gives a broker the next {@link ProducerIdBlock#SIZE} producer ids. */
  public Decision<ProducerIdBlock> allocateProducerIds(NodeId nodeId) {
    return decide(BrokerRules.allocateProducerIds(latest, nodeId, ProducerIdBlock.SIZE));
  }

  /**
   * Creates a topic.
   *
   * @param partitions -1 for {@code num.partitions}
   * @param replicationFactor -1 for the default
   * @param topicSettings as users write them
   * @param validateOnly only checks the request and returns the topic that would be created
   * @return refused with TOPIC_ALREADY_EXISTS, INVALID_PARTITIONS, INVALID_REPLICATION_FACTOR,
   *     INVALID_CONFIG, POLICY_VIOLATION
   */
  public Decision<TopicImage> createTopic(
      TopicName name,
      int partitions,
      int replicationFactor,
      Map<String, String> topicSettings,
      boolean validateOnly) {
    RuleResult<TopicImage> created =
        topics.create(latest, name, partitions, replicationFactor, topicSettings);
    // The topics of coordinators are created at their first use, and these decide for themselves.
    boolean isOfCoordinators =
        name.isInternal() || (name.equals(InternalTopics.SCHEMAS) && partitions == 1);
    return decide(isOfCoordinators ? created : withinBudget(created), validateOnly);
  }

  /**
   * Deletes a topic.
   *
   * @return the topic as it was; refused with UNKNOWN_TOPIC_OR_PARTITION or POLICY_VIOLATION
   */
  public Decision<TopicImage> deleteTopic(TopicName name) {
    return decide(topics.delete(latest.cluster(), name));
  }

  /**
   * Changes some of a topic's settings; an empty text takes one back to its default.
   *
   * @return the topic with the change; refused with UNKNOWN_TOPIC_OR_PARTITION or INVALID_CONFIG
   */
  public Decision<TopicImage> alterTopic(TopicName name, Map<String, String> changes) {
    return parts.repeating(
        () -> LinkRules.keepingMirror(latest.cluster(), topics.alter(latest, name, changes)));
  }

  /**
   * Changes some of a group's settings; an empty text takes one back to the broker's value.
   *
   * @return the group with the change; refused with INVALID_REQUEST, INVALID_CONFIG or
   *     POLICY_VIOLATION
   */
  public Decision<GroupImage> alterGroup(String groupId, Map<String, String> changes) {
    return decide(withinBudget(groups.alter(latest, groupId, changes)));
  }

  /**
   * Changes broker settings; an empty text removes a value.
   *
   * @param node empty for the cluster
   * @return how many values change; refused with INVALID_CONFIG, BROKER_NOT_FOUND or
   *     POLICY_VIOLATION
   */
  public Decision<Integer> alterBrokerSettings(
      Optional<NodeId> node, Map<String, String> changes, boolean validateOnly) {
    Supplier<RuleResult<Integer>> rule =
        () -> withinBudget(brokerSettings.alter(latest.cluster(), node, changes));
    return validateOnly ? decide(rule.get(), true) : parts.repeating(rule);
  }

  /**
   * Changes users or ACLs.
   *
   * @return how many changed; refused with POLICY_VIOLATION
   */
  public Decision<Integer> changeAccess(AccessChange change) {
    return decide(withinBudget(access.change(latest.cluster(), change)));
  }

  /**
   * Stores a disconnect. A full state budget must not prevent a ban, so they have a limit of their
   * own.
   *
   * @return their number
   */
  public Decision<Integer> storeDisconnects(List<Disconnect> disconnects) {
    return decide(access.storeDisconnects(disconnects));
  }

  /**
   * Changes a link or its mirrors.
   *
   * @return the number of records; refused with NOT_FOUND, INVALID_CONFIG, POLICY_VIOLATION, or as
   *     the creation of a topic is
   */
  public Decision<Integer> changeLink(String name, LinkChange change) {
    RuleResult<Integer> result = links.change(latest, name, change);
    // A switch must be possible whatever memory is left.
    return decide(change instanceof LinkChange.FollowSource ? withinBudget(result) : result);
  }

  public Decision<Integer> promoteLink(ControllerCommand.PromoteLink wanted) {
    return decide(LinkRules.promote(latest, wanted));
  }

  /**
   * Moves pointers into the object store. No budget refuses that: disks would fill.
   *
   * @return a result for each commit, in their order
   */
  public Decision<List<PartitionResult>> commitTier(List<TierCommit> commits) {
    return parts.repeating(() -> tiers.commit(latest, commits));
  }

  /**
   * Changes what the cluster knows of its object store.
   *
   * @return the number of records; refused with POLICY_VIOLATION, or as the creation of a topic is
   */
  public Decision<Integer> changeTier(TierChange change) {
    RuleResult<Integer> result = tiers.change(latest, change);
    return decide(change instanceof TierChange.RestorePartitions ? withinBudget(result) : result);
  }

  /** Notes that the object store may have uploads which the metadata lacks. */
  public Decision<Integer> awaitStore() {
    return decide(TierRules.awaitStore(latest));
  }

  /** Creates a topic whose logs wait on the nodes; refused as the creation of a topic is. */
  public Decision<Integer> adoptTopic(ControllerCommand.AdoptTopic wanted) {
    return decide(withinBudget(AdoptionRules.adopt(latest, topics, wanted)));
  }

  /** Makes the random keys that the cluster does not have yet; returns how many. */
  public Decision<Integer> makeKeys() {
    return decide(access.makeKeys(latest.cluster()));
  }

  /**
   * Adds partitions until there are {@code totalPartitions}.
   *
   * @return the topic with them; refused with UNKNOWN_TOPIC_OR_PARTITION, INVALID_PARTITIONS or
   *     POLICY_VIOLATION
   */
  public Decision<TopicImage> createPartitions(TopicName name, int totalPartitions) {
    return decide(
        withinBudget(
            LinkRules.keepingMirror(
                latest.cluster(), topics.addPartitions(latest.cluster(), name, totalPartitions))));
  }

  /** See {@link ControllerCommand.BeginSplit}. */
  public Decision<TopicImage> beginSplit(ControllerCommand.BeginSplit ask) {
    RuleResult<TopicImage> plan =
        withinBudget(topics.splits().plan(latest.cluster(), ask.name(), ask.parents()));
    if (leading
        && !ask.validateOnly()
        && plan instanceof RuleResult.Grant<TopicImage> granted
        && !granted.records().isEmpty()) {
      return decide(
          SplitRules.begin(imageAfter(granted).topic(ask.name()).orElseThrow(), ask.parents()));
    }
    return decide(plan, ask.validateOnly());
  }

  /** See {@link ControllerCommand.RestoreSplit}. */
  public Decision<Integer> restoreSplit(ControllerCommand.RestoreSplit ask) {
    return decide(SplitRules.restore(latest.cluster(), ask.id(), ask.boundaries()));
  }

  /** See {@link ControllerCommand.FinishSplit}. */
  public Decision<Integer> finishSplit(ControllerCommand.FinishSplit ask) {
    return decide(topics.splits().finish(latest.cluster(), ask.id(), ask.boundaries()));
  }

  private <T> Decision<T> decide(RuleResult<T> ruleResult, boolean validateOnly) {
    if (!leading) {
      return new Decision.Refused<>(
          ErrorCode.LEADER_NOT_AVAILABLE, "this node is not the controller; retry shortly");
    }
    if (ruleResult instanceof RuleResult.Deny<T> denied) {
      return new Decision.Refused<>(denied.code(), denied.sentence());
    }
    RuleResult.Grant<T> granted = (RuleResult.Grant<T>) ruleResult;
    if (granted.records().isEmpty()) {
      return new Decision.Unchanged<>(granted.result().apply(latest));
    }
    Proposal proposal = propose(granted);
    MetadataState next = ImageApplier.apply(latest, latest.index() + 1, proposal);
    T result = granted.result().apply(next);
    if (validateOnly) {
      return new Decision.Unchanged<>(result);
    }
    int mostPending = settings.get(ServerSettings.METADATA_PENDING_MAX);
    if (pendingProposals() >= mostPending) {
      return new Decision.Refused<>(
          ErrorCode.THROTTLED,
          mostPending
              + " metadata changes are waiting to be committed (metadata.pending.max); retry"
              + " shortly");
    }
    latest = next;
    countMemory();
    return new Decision.Propose<>(proposal, result);
  }

  private void countMemory() {
    size = size.of(latest.cluster());
    memory.set(Kind.TOPICS, size.topicBytes());
    memory.set(Kind.SETTINGS, size.settingBytes());
  }

  /**
   * Denies what a client asks for if there is no memory for it. Users, ACLs and quotas count as
   * growth, so that an administrator can still stop the client that has used up the budget.
   */
  private <T> RuleResult<T> withinBudget(RuleResult<T> result) {
    if (!leading
        || !(result instanceof RuleResult.Grant<T> granted)
        || granted.records().isEmpty()) {
      return result;
    }
    countMemory();
    MetadataSize next = size.of(imageAfter(granted));
    StateMemory.Refusal refusal =
        next.topicBytes() > size.topicBytes()
            ? memory.refuseNew(Kind.TOPICS, next.topicBytes() - size.topicBytes())
            : memory.refuseGrowth(Kind.SETTINGS, next.settingBytes() - size.settingBytes());
    return refusal == null ? result : new RuleResult.Deny<>(refusal.error(), refusal.reason());
  }

  private Proposal propose(RuleResult.Grant<?> granted) {
    return new Proposal(
        latest.controllerTerm(), latest.lastProposal(), latest.writtenVersion(), granted.records());
  }

  private ClusterImage imageAfter(RuleResult.Grant<?> granted) {
    return ImageApplier.apply(latest, latest.index() + 1, propose(granted)).cluster();
  }
}
