package io.millrace.model.image;

import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.InternalTopics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.access.AccessImage;
import io.millrace.model.config.OwnGroupSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.link.LinkImage;
import io.millrace.model.quota.QuotaImage;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable image of the cluster's metadata at one version. A version is an index in the
 * metadata log, so of two images the one with the larger version is newer.
 *
 * <p>Changed copies share their unchanged parts.
 */
public final class ClusterImage {
  private static final ClusterImage EMPTY = new ClusterImage(new Builder());

  private final long version;
  private final int metadataVersion;
  private final String clusterId;
  private final Map<NodeId, BrokerImage> brokers;
  private final Map<NodeId, NodeRetention> retention;
  private final Map<NodeId, BrokerImage> forgotten;
  private final TopicsImage topics;
  private final DeletedTopics deletedTopics;
  private final QuorumImage quorum;
  private final Map<String, GroupImage> groups;
  private final AccessImage access;
  private final QuotaImage quotas;
  private final Disconnects disconnects;
  private final StoredSettings storedSettings;
  private final Map<String, LinkImage> links;
  private final Map<String, List<String>> linkFiles;
  private final TierImage tiers;

  /** The parts of an image that is being made; at first those of the empty one. */
  private static final class Builder {
    long version;
    int metadataVersion;
    String clusterId = "";
    Map<NodeId, BrokerImage> brokers = Map.of();
    Map<NodeId, NodeRetention> retention = Map.of();
    Map<NodeId, BrokerImage> forgotten = Map.of();
    TopicsImage topics = TopicsImage.EMPTY;
    DeletedTopics deletedTopics = DeletedTopics.NONE;
    QuorumImage quorum = QuorumImage.EMPTY;
    Map<String, GroupImage> groups = Map.of();
    AccessImage access = AccessImage.EMPTY;
    QuotaImage quotas = QuotaImage.EMPTY;
    Disconnects disconnects = Disconnects.NONE;
    StoredSettings storedSettings = StoredSettings.NONE;
    Map<String, LinkImage> links = Map.of();
    Map<String, List<String>> linkFiles = Map.of();
    TierImage tiers = TierImage.EMPTY;
  }

  private ClusterImage(Builder parts) {
    version = parts.version;
    metadataVersion = parts.metadataVersion;
    clusterId = parts.clusterId;
    brokers = parts.brokers;
    retention = parts.retention;
    forgotten = parts.forgotten;
    topics = parts.topics;
    deletedTopics = parts.deletedTopics;
    quorum = parts.quorum;
    groups = parts.groups;
    access = parts.access;
    quotas = parts.quotas;
    disconnects = parts.disconnects;
    storedSettings = parts.storedSettings;
    links = parts.links;
    linkFiles = parts.linkFiles;
    tiers = parts.tiers;
  }

  private ClusterImage with(Consumer<Builder> change) {
    Builder parts = new Builder();
    parts.version = version;
    parts.metadataVersion = metadataVersion;
    parts.clusterId = clusterId;
    parts.brokers = brokers;
    parts.retention = retention;
    parts.forgotten = forgotten;
    parts.topics = topics;
    parts.deletedTopics = deletedTopics;
    parts.quorum = quorum;
    parts.groups = groups;
    parts.access = access;
    parts.quotas = quotas;
    parts.disconnects = disconnects;
    parts.storedSettings = storedSettings;
    parts.links = links;
    parts.linkFiles = linkFiles;
    parts.tiers = tiers;
    change.accept(parts);
    return new ClusterImage(parts);
  }

  /** The image of a cluster without any metadata record. */
  public static ClusterImage empty() {
    return EMPTY;
  }

  public long version() {
    return version;
  }

  /**
   * The version of what all brokers of the cluster support, which only rises; 0 before the cluster
   * is created.
   */
  public int metadataVersion() {
    return metadataVersion;
  }

  /** True once all brokers support the feature, and from then on. */
  public boolean supports(Feature feature) {
    return feature.isIn(metadataVersion);
  }

  /**
   * Checks that all brokers support a feature. Call it before a command of the feature is sent: a
   * controller of an older release cannot read the command either.
   *
   * @param action such as "accept a loss"
   * @throws StreamException UNSUPPORTED_VERSION
   */
  public void require(Feature feature, String action) {
    if (!supports(feature)) {
      throw new StreamException(
          ErrorCode.UNSUPPORTED_VERSION,
          "cannot "
              + action
              + " yet: some brokers of this cluster run an older release; upgrade them first, and remove metadata.version.max where it is set");
    }
  }

  /** The reason why the cluster has no queues; empty if it offers them. */
  public Optional<StreamException> queuesRefusal() {
    if (topic(InternalTopics.SHARE_STATE).filter(topic -> !topic.isInternal()).isPresent()) {
      return Optional.of(
          new StreamException(
              ErrorCode.POLICY_VIOLATION,
              "queues keep their state in topic '%s', but a user has created a topic of that name with an earlier release; copy what you need of it, then delete it"
                  .formatted(InternalTopics.SHARE_STATE)));
    }
    return Optional.empty();
  }

  /** 22 characters of URL-safe base64; empty before the cluster is created. */
  public String clusterId() {
    return clusterId;
  }

  /** All brokers, ordered by id. */
  public Collection<BrokerImage> brokers() {
    return brokers.values();
  }

  public Optional<BrokerImage> broker(NodeId id) {
    return Optional.ofNullable(brokers.get(id));
  }

  public boolean isFenced(NodeId id) {
    return broker(id).filter(BrokerImage::fenced).isPresent();
  }

  /**
   * @throws StreamException BROKER_NOT_FOUND if there is no such broker
   */
  public void requireBroker(NodeId id) {
    if (!brokers.containsKey(id)) {
      throw new StreamException(
          ErrorCode.BROKER_NOT_FOUND,
          "there is no broker " + id + "; 'cluster nodes' lists all brokers");
    }
  }

  /** The retention that the brokers of a cluster have declared, ordered by id. */
  public Map<NodeId, NodeRetention> retention() {
    return retention;
  }

  /** The last registrations of the brokers that were forgotten, ordered by id. */
  public Collection<BrokerImage> forgottenBrokers() {
    return forgotten.values();
  }

  /** The broker, also if it was forgotten: the epochs of a node id never begin anew. */
  public Optional<BrokerImage> lastRegistration(NodeId id) {
    return broker(id).or(() -> Optional.ofNullable(forgotten.get(id)));
  }

  /** The current controller; empty before the first election. */
  public Optional<NodeId> controller() {
    return quorum.controller();
  }

  /** The nodes whose majority commits metadata; empty on a single node. */
  public Set<NodeId> voters() {
    return quorum.voters();
  }

  /** The nodes that follow the metadata log to become voters. */
  public Set<NodeId> learners() {
    return quorum.learners();
  }

  public QuorumImage quorum() {
    return quorum;
  }

  public Optional<TopicImage> topic(TopicId id) {
    return Optional.ofNullable(topics.find(id));
  }

  public Optional<TopicImage> topic(TopicName name) {
    return Optional.ofNullable(topics.find(name));
  }

  /** Empty if there is no such topic, or it has fewer partitions. */
  public Optional<PartitionImage> partition(PartitionId id) {
    return topic(id.topicId())
        .filter(topic -> topic.hasPartition(id.partition()))
        .map(topic -> topic.partitions().get(id.partition()));
  }

  /** All topics, ordered by name. */
  public Collection<TopicImage> topics() {
    return topics.all();
  }

  /**
   * The topics that were deleted last. Before {@link Feature#SAFE_OPERATIONS} they are only those
   * deleted since the snapshot that this node began with, and they are forgotten when that version
   * begins.
   */
  public DeletedTopics deletedTopics() {
    return deletedTopics;
  }

  /** The groups that have settings of their own, ordered by id. */
  public Collection<GroupImage> groups() {
    return groups.values();
  }

  /** The settings of a group; those without own settings if it has none or does not exist. */
  public GroupImage group(String groupId) {
    GroupImage group = groups.get(groupId);
    return group == null ? new GroupImage(groupId, OwnGroupSettings.none()) : group;
  }

  /** The users and ACLs. */
  public AccessImage access() {
    return access;
  }

  /** The disconnects. They are apart from {@link #access}, whose changes every client checks. */
  public Disconnects disconnects() {
    return disconnects;
  }

  /** The quotas of clients. */
  public QuotaImage quotas() {
    return quotas;
  }

  /** The broker settings that were set while the cluster ran. */
  public StoredSettings storedSettings() {
    return storedSettings;
  }

  /** The links to other clusters, ordered by name. */
  public Map<String, LinkImage> links() {
    return links;
  }

  /** The addresses with which each {@link LinkImage#clientFile} was first used. */
  public Map<String, List<String>> linkFiles() {
    return linkFiles;
  }

  /**
   * @throws StreamException NOT_FOUND if there is no such link
   */
  public LinkImage requireLink(String name) {
    LinkImage link = links.get(name);
    if (link == null) {
      throw new StreamException(
          ErrorCode.NOT_FOUND, "there is no link '" + name + "'; 'millrace link list' shows all");
    }
    return link;
  }

  /** Whether a topic is erasable, or is or was a mirror, which copies its source's erasures. */
  public boolean mayGetErasures(TopicId id) {
    return topic(id)
        .filter(
            topic ->
                topic.mirror().isPresent() || topic.settings().get(TopicSettings.ERASURE_ENABLE))
        .isPresent();
  }

  /** The topics that are or were mirrors of a link, ordered by name. */
  public List<TopicImage> mirrorsOf(String link) {
    return topics().stream()
        .filter(topic -> topic.mirror().filter(mirror -> mirror.link().equals(link)).isPresent())
        .toList();
  }

  public TierImage tiers() {
    return tiers;
  }

  /** The partition's pointer into the object store. It alone says whether a partition is tiered. */
  public Optional<TierPointer> tier(PartitionId id) {
    return tiers.pointer(id);
  }

  /** The cluster's owner number; empty unless it may write to the object store and delete there. */
  public OptionalInt tierOwner() {
    TierOwner owner = tiers.owner();
    return owner.number() == TierOwner.NO_NUMBER || owner.isRestoring() || owner.isSuspended()
        ? OptionalInt.empty()
        : OptionalInt.of(owner.number());
  }

  /**
   * Whether the cluster's claim of the object store is from before {@code cluster recover}. Its
   * pointers may then be older than the store, and their partitions have no leader.
   */
  public boolean awaitsStoreTakeover() {
    return tiers.owner().awaitsTakeoverBy(clusterId());
  }

  /**
   * The partitions whose pointers are new, changed or gone, and all that the store holds up or sets
   * free.
   */
  public List<PartitionId> tiersChangedSince(ClusterImage older) {
    List<PartitionId> changed = tiers.changedSince(older.tiers);
    if (older.tiers.owner().isBehind() != tiers.owner().isBehind()) {
      topics().forEach(t -> t.partitions().forEach(p -> changed.add(t.partitionId(p.partition()))));
    } else if (!older.tierOwner().equals(tierOwner())) {
      changed.addAll(tiers.pointers().keySet());
    }
    return changed;
  }

  /** The number of partitions of all topics. */
  public int partitionCount() {
    return topics.partitionCount();
  }

  /** The changes of topics since an older image. */
  public ImageChanges changesSince(ClusterImage older) {
    return topics.changesSince(older.topics);
  }

  public ClusterImage withVersion(long newVersion) {
    return with(parts -> parts.version = newVersion);
  }

  public ClusterImage withMetadataVersion(int newMetadataVersion) {
    return with(parts -> parts.metadataVersion = newMetadataVersion);
  }

  public ClusterImage withClusterId(String newClusterId) {
    return with(parts -> parts.clusterId = newClusterId);
  }

  public ClusterImage withQuorum(QuorumImage newQuorum) {
    return with(parts -> parts.quorum = newQuorum);
  }

  private ClusterImage withTopics(TopicsImage newTopics) {
    return with(parts -> parts.topics = newTopics);
  }

  /** A copy with this broker, in place of an earlier one of its id. */
  public ClusterImage withBroker(BrokerImage broker) {
    return withNode(broker.id(), broker, null);
  }

  /**
   * A copy in which this broker is forgotten. If its process registers again, that is a new
   * registration.
   */
  public ClusterImage withoutBroker(NodeId id) {
    BrokerImage last = broker(id).orElseThrow();
    Map<NodeId, NodeRetention> others = new LinkedHashMap<>(retention);
    others.remove(id);
    return withNode(
            id,
            null,
            new BrokerImage(
                id,
                last.directoryId(),
                last.incarnation(),
                true,
                false,
                Optional.empty(),
                List.of(),
                last.supportedVersion(),
                ProcessIncarnation.UNKNOWN))
        .with(parts -> parts.retention = Collections.unmodifiableMap(others))
        .withStoredSettings(storedSettings.without(id));
  }

  private ClusterImage withNode(
      NodeId id, @Nullable BrokerImage known, @Nullable BrokerImage gone) {
    return with(
        parts -> {
          parts.brokers = replaced(brokers, id, known);
          parts.forgotten = replaced(forgotten, id, gone);
        });
  }

  private static Map<NodeId, BrokerImage> replaced(
      Map<NodeId, BrokerImage> brokers, NodeId id, @Nullable BrokerImage broker) {
    Map<NodeId, BrokerImage> next = new TreeMap<>(Comparator.comparingInt(NodeId::value));
    next.putAll(brokers);
    next.compute(id, (same, before) -> broker);
    return Collections.unmodifiableMap(next);
  }

  /** A copy with the retention that a broker has declared. */
  public ClusterImage withRetention(NodeId node, NodeRetention declared) {
    Map<NodeId, NodeRetention> next = new TreeMap<>(Comparator.comparingInt(NodeId::value));
    next.putAll(retention);
    next.put(node, declared);
    return with(parts -> parts.retention = Collections.unmodifiableMap(next));
  }

  /**
   * A copy with this topic, in place of an earlier one of its id.
   *
   * @throws IllegalArgumentException if another topic has the name
   */
  public ClusterImage withTopic(TopicImage topic) {
    return withTopics(topics.with(topic));
  }

  /** A copy without the topic, if there is one of this id. */
  public ClusterImage withoutTopic(TopicId id) {
    return withTopics(topics.without(id));
  }

  public ClusterImage withDeletedTopics(DeletedTopics deleted) {
    return with(parts -> parts.deletedTopics = deleted);
  }

  /** A copy with this group, in place of an earlier one of its id. */
  public ClusterImage withGroup(GroupImage group) {
    Map<String, GroupImage> next = new TreeMap<>(groups);
    if (group.settings().given().isEmpty()) {
      next.remove(group.groupId());
    } else {
      next.put(group.groupId(), group);
    }
    return with(parts -> parts.groups = Collections.unmodifiableMap(next));
  }

  public ClusterImage withLinkFile(String file, List<String> addresses) {
    Map<String, List<String>> next = new TreeMap<>(linkFiles);
    next.put(file, addresses);
    return with(parts -> parts.linkFiles = Collections.unmodifiableMap(next));
  }

  /** A copy with this link in place of an earlier one of the name; null removes that. */
  public ClusterImage withLink(String name, @Nullable LinkImage link) {
    Map<String, LinkImage> next = new TreeMap<>(links);
    next.compute(name, (same, before) -> link);
    return with(parts -> parts.links = Collections.unmodifiableMap(next));
  }

  public ClusterImage withTiers(TierImage newTiers) {
    return with(parts -> parts.tiers = newTiers);
  }

  public ClusterImage withAccess(AccessImage newAccess) {
    return with(parts -> parts.access = newAccess);
  }

  public ClusterImage withDisconnects(Disconnects newDisconnects) {
    return with(parts -> parts.disconnects = newDisconnects);
  }

  public ClusterImage withQuotas(QuotaImage newQuotas) {
    return with(parts -> parts.quotas = newQuotas);
  }

  public ClusterImage withStoredSettings(StoredSettings stored) {
    return with(parts -> parts.storedSettings = stored);
  }

  /** Whether a topic exists and has key.history.enable. */
  public boolean hasKeyHistory(TopicId id) {
    return topic(id)
        .filter(topic -> topic.settings().get(TopicSettings.KEY_HISTORY_ENABLE))
        .isPresent();
  }

  /** Whether a topic exists and has {@code output.enable}. */
  public boolean hasOutputs(TopicId id) {
    return topic(id).filter(topic -> topic.settings().get(TopicSettings.OUTPUT_ENABLE)).isPresent();
  }

  /** See {@link TopicSplits#ancestorsOf}; none for an unknown partition. */
  public List<TopicSplits.Boundary> ancestorsOf(PartitionId id) {
    return topic(id.topicId())
        .map(topic -> topic.splits().ancestorsOf(id.partition()))
        .orElse(List.of());
  }
}
