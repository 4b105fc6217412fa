package io.millrace.client;

import io.millrace.model.ChildPartition;
import io.millrace.model.SplitReport;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.Acl;
import io.millrace.model.access.LoginDetails;
import io.millrace.model.access.MissingAcls;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.config.SettingValues;
import io.millrace.model.quota.Quota;
import io.millrace.model.transaction.BlockingTransaction;
import io.millrace.protocol.stream.message.AlterTopic;
import io.millrace.protocol.stream.message.ClusterDescribed;
import io.millrace.protocol.stream.message.ClusterRebalanced;
import io.millrace.protocol.stream.message.CreatePartitions;
import io.millrace.protocol.stream.message.CreateReplicatedTopic;
import io.millrace.protocol.stream.message.CreateTopic;
import io.millrace.protocol.stream.message.DeleteRecords;
import io.millrace.protocol.stream.message.DeleteTopic;
import io.millrace.protocol.stream.message.DescribeCluster;
import io.millrace.protocol.stream.message.DescribeKeyHistory;
import io.millrace.protocol.stream.message.DescribeProblems;
import io.millrace.protocol.stream.message.DescribeTopicLoads;
import io.millrace.protocol.stream.message.DrainNode;
import io.millrace.protocol.stream.message.ForcePartitions;
import io.millrace.protocol.stream.message.GetMetadata;
import io.millrace.protocol.stream.message.KeyHistoryDescribed;
import io.millrace.protocol.stream.message.ListOffsets;
import io.millrace.protocol.stream.message.MetadataReply;
import io.millrace.protocol.stream.message.NodeChanged;
import io.millrace.protocol.stream.message.OffsetsListed;
import io.millrace.protocol.stream.message.ProblemsDescribed;
import io.millrace.protocol.stream.message.RebalanceCluster;
import io.millrace.protocol.stream.message.RecordsDeleted;
import io.millrace.protocol.stream.message.StreamPartition;
import io.millrace.protocol.stream.message.TopicChanged;
import io.millrace.protocol.stream.message.TopicLoadEntry;
import io.millrace.protocol.stream.message.TopicLoadsDescribed;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.apache.avro.specific.SpecificRecord;

/**
 * An admin client: creates, changes, describes and deletes topics, describes and changes consumer
 * groups, users and ACLs, and describes, drains and rebalances the cluster. Every future completes
 * when the broker has answered, or fails with {@link StreamException}; each request is given up
 * after {@code request.timeout.ms}. A request that can safely be repeated is sent again when the
 * connection breaks. Others (to create, change or delete a topic, to delete a group, or to delete
 * all records of a partition) are not, and fail with UNKNOWN_OUTCOME if they had been sent.
 *
 * <p>One class has all requests, since programs call them there; {@link AdminRequests} sends them.
 *
 * <p>Threading: safe from any thread. Futures complete as {@link MillraceClient} says, or after
 * {@link #create} on the client's event loop.
 */
public final class Admin {
  /**
   * The timestamp that means the end of a partition: its last stable offset, or with {@code
   * isolation.level=read_uncommitted} its high watermark.
   */
  public static final long LATEST = -1;

  /** The timestamp that means the first record of a partition. */
  public static final long EARLIEST = -2;

  private final EventLoop loop;
  private final AdminRequests requests;
  private final AdminGroupRequests groups;
  private final AdminAccessRequests access;

  Admin(SettingValues settings, EventLoop loop, Wire.Opener opener, RandomGenerator random) {
    this.loop = loop;
    this.requests = new AdminRequests(settings, loop, opener, random);
    this.groups = new AdminGroupRequests(requests);
    this.access = new AdminAccessRequests(requests);
  }

  /**
   * A client with these settings ({@link ClientSettings}); it connects in the background. It calls
   * the application on its own event loop; in a verticle, use {@link MillraceClient#admin(Map)}.
   *
   * @throws StreamException INVALID_CONFIG
   */
  public static Admin create(Vertx vertx, Map<String, String> settings) {
    return on(VertxEventLoop.of(vertx), ClientSettings.of(settings));
  }

  static Admin on(VertxEventLoop loop, SettingValues settings) {
    Admin admin = new Admin(settings, loop, loop.opener(settings), new Random());
    loop.closeWithOwner(new ClientOwner.Member(false, admin::close, admin.closed()));
    return admin;
  }

  Future<Void> closed() {
    return requests.closed();
  }

  /**
   * Waits for the first connection, so that a program learns soon whether a broker can be reached.
   *
   * <p>After {@code timeoutMs} some of the addresses may not have been tried, or an attempt may
   * still be under way, on a slow machine or towards a node that is cut off: the wait then goes on
   * until each address has failed once, for {@code request.timeout.ms} in all at most.
   *
   * @return completes after the first handshake with a broker; fails with CONNECTION_LOST, and the
   *     reason of the last attempt, if there was none after {@code timeoutMs} and each address has
   *     failed once, or if the longer wait is over
   */
  public Future<Void> connected(long timeoutMs) {
    return requests.connected(timeoutMs);
  }

  /** Creates a topic with the broker's default number of partitions and settings. */
  public Future<TopicChange> createTopic(TopicName name) {
    return createTopic(name, -1, Map.of(), false);
  }

  /**
   * Creates a topic.
   *
   * @param partitions -1 for the broker's default
   * @param settings as users write them
   * @param validateOnly checks everything and creates nothing
   */
  public Future<TopicChange> createTopic(
      TopicName name, int partitions, Map<String, String> settings, boolean validateOnly) {
    Map<String, String> given = Map.copyOf(settings);
    return change(id -> new CreateTopic(id, name.value(), partitions, given, validateOnly));
  }

  /** Creates a topic with so many replicas of each partition. */
  public Future<TopicChange> createTopic(
      TopicName name,
      int partitions,
      int replicationFactor,
      Map<String, String> settings,
      boolean validateOnly) {
    Map<String, String> given = Map.copyOf(settings);
    return change(
        id ->
            new CreateReplicatedTopic(
                id, name.value(), partitions, replicationFactor, given, validateOnly));
  }

  /** Deletes a topic with its records. */
  public Future<TopicChange> deleteTopic(TopicName name) {
    return change(id -> new DeleteTopic(id, name.value()));
  }

  /** Changes settings of a topic; an empty value resets a setting to its default. */
  public Future<TopicChange> alterTopic(TopicName name, Map<String, String> changes) {
    Map<String, String> given = Map.copyOf(changes);
    return change(id -> new AlterTopic(id, name.value(), given));
  }

  /**
   * Adds partitions to a topic until it has {@code totalPartitions}. A compacted topic refuses that
   * with POLICY_VIOLATION.
   */
  public Future<TopicChange> createPartitions(TopicName name, int totalPartitions) {
    return change(id -> new CreatePartitions(id, name.value(), totalPartitions));
  }

  /**
   * As {@link #createPartitions(TopicName, int)}.
   *
   * @param force whether to add them to a compacted topic too, which then keeps the old value of
   *     each key that moves
   */
  public Future<TopicChange> createPartitions(TopicName name, int totalPartitions, boolean force) {
    return force
        ? change(id -> new ForcePartitions(id, name.value(), totalPartitions))
        : createPartitions(name, totalPartitions);
  }

  /**
   * Doubles the partitions of a topic while each key keeps its order, and completes once they
   * exist. A split that has begun continues after REQUEST_TIMED_OUT. A refusal is a
   * POLICY_VIOLATION with the reason.
   *
   * @param fromPartitions the count before the split; a repeated call with it joins the same split
   * @param dryRun whether to only check and plan
   * @param force whether to split in spite of {@link SplitReport#unorderedClients}
   */
  public Future<SplitReport> splitTopic(
      TopicName name, int fromPartitions, boolean dryRun, boolean force) {
    return requests.split(name, fromPartitions, dryRun, force);
  }

  /** The partitions that splits of a topic have created, with their parents and boundaries. */
  public Future<List<ChildPartition>> childPartitions(TopicName name) {
    return requests.childPartitions(name);
  }

  private Future<TopicChange> change(LongFunction<SpecificRecord> message) {
    return requests.ask(
        message,
        false,
        TopicChanged.class,
        changed ->
            new TopicChange(
                changed.getTopic(), TopicId.parse(changed.getTopicId()), changed.getPartitions()));
  }

  /** All topics, by name. */
  public Future<List<TopicDetails>> listTopics() {
    return describe(List.of());
  }

  /** The topics with these names; fails with UNKNOWN_TOPIC_OR_PARTITION if one is missing. */
  public Future<List<TopicDetails>> describeTopics(Collection<TopicName> names) {
    return names.isEmpty()
        ? Future.succeededFuture(List.of())
        : describe(names.stream().map(TopicName::value).toList());
  }

  private Future<List<TopicDetails>> describe(List<String> names) {
    return requests.ask(
        id -> new GetMetadata(id, names),
        true,
        MetadataReply.class,
        reply -> reply.getTopics().stream().map(TopicDetails::of).toList());
  }

  /**
   * The loads of topics by name.
   *
   * @param names empty for all topics
   */
  public Future<Map<String, TopicLoad>> topicLoads(Collection<TopicName> names) {
    List<String> asked = names.stream().map(TopicName::value).toList();
    return requests.ask(
        id -> new DescribeTopicLoads(id, asked),
        true,
        TopicLoadsDescribed.class,
        reply ->
            reply.getTopics().stream()
                .collect(Collectors.toMap(TopicLoadEntry::getTopic, TopicLoad::of)));
  }

  /** The size and progress of the index of a topic with {@code key.history.enable}. */
  public Future<KeyHistoryStatus> keyHistoryStatus(String topic) {
    return requests.ask(
        id -> new DescribeKeyHistory(id, topic),
        true,
        KeyHistoryDescribed.class,
        reply ->
            new KeyHistoryStatus(
                reply.getSizeBytes(), reply.getIndexedBytes(), reply.getUnindexedBytes()));
  }

  /**
   * Finds offsets by timestamp.
   *
   * @param timestampMs finds the first record with this timestamp or a later one; or {@link
   *     #LATEST}, {@link #EARLIEST}
   * @return the offset, or the error, of each partition
   */
  public Future<Map<TopicPartition, OffsetAnswer>> offsets(
      Collection<TopicPartition> partitions, long timestampMs) {
    List<StreamPartition> asked = AdminGroupRequests.named(partitions);
    return requests.ask(
        id -> new ListOffsets(id, asked, timestampMs),
        true,
        OffsetsListed.class,
        listed -> OffsetAnswer.byPartition(listed.getOffsets()));
  }

  /**
   * The transactions behind which readers of committed records wait, at most one for each partition
   * of the topic; none if the broker does not know transactions.
   */
  public Future<List<BlockingTransaction>> blockingTransactions(TopicName topic) {
    return requests.blockingTransactions(topic);
  }

  /**
   * Deletes the records below an offset.
   *
   * @param beforeOffset -1 to delete all records
   * @return the log start offset afterwards: the first offset that is left
   */
  public Future<Long> deleteRecords(TopicPartition partition, long beforeOffset) {
    return requests.ask(
        id -> new DeleteRecords(id, partition.topic().value(), partition.partition(), beforeOffset),
        // Deleting the same once more changes nothing.
        beforeOffset >= 0,
        RecordsDeleted.class,
        RecordsDeleted::getLogStartOffset);
  }

  /** The requests that remove nodes, change replication factors, accept losses and restore. */
  public ClusterAdmin cluster() {
    return new ClusterAdmin(requests);
  }

  /** The requests that describe and change broker settings. */
  public SettingsAdmin settings() {
    return new SettingsAdmin(requests);
  }

  /** The requests that describe, configure and purge queues. */
  public QueuesAdmin queues() {
    return new QueuesAdmin(requests, groups);
  }

  public TrashAdmin trash() {
    return new TrashAdmin(requests);
  }

  public ErasuresAdmin erasures() {
    return new ErasuresAdmin(requests);
  }

  /** The requests that estimate what a change would delete. */
  public PreviewsAdmin previews() {
    return new PreviewsAdmin(requests);
  }

  /** The requests about links to other clusters. */
  public LinksAdmin links() {
    return new LinksAdmin(requests);
  }

  /** The cluster and its nodes, as the node that answers knows them. */
  public Future<ClusterDetails> describeCluster() {
    return requests.ask(DescribeCluster::new, true, ClusterDescribed.class, ClusterDetails::of);
  }

  /**
   * What is wrong in the cluster, and why.
   *
   * @param about {@code group G}, {@code topic T}, {@code partition T 3}, {@code node 2} or {@code
   *     client C}: then there is exactly one answer; empty for everything
   */
  public Future<ClusterProblems> problems(String about) {
    return requests.ask(
        id -> new DescribeProblems(id, about), true, ProblemsDescribed.class, ClusterProblems::of);
  }

  /**
   * Moves the replicas of a node to other nodes, some at a time, so that the node can be removed:
   * it can be once {@link #describeCluster} shows no replica on it.
   *
   * @return how many replicas the node has now; fails with BROKER_NOT_FOUND, or with
   *     POLICY_VIOLATION if no other node is there to take them
   */
  public Future<Integer> drainNode(int nodeId) {
    return drain(nodeId, true);
  }

  /** Ends the draining of a node: it may have replicas again. */
  public Future<Void> cancelDrain(int nodeId) {
    return drain(nodeId, false).mapEmpty();
  }

  private Future<Integer> drain(int nodeId, boolean draining) {
    return requests.ask(
        id -> new DrainNode(id, nodeId, draining),
        true,
        NodeChanged.class,
        NodeChanged::getReplicas);
  }

  /**
   * Spreads replicas and leaders evenly over the nodes.
   *
   * @return how many partitions begin to move now, {@code cluster.balance.moves.max} at a time;
   *     fails with POLICY_VIOLATION if the node is alone
   */
  public Future<Integer> rebalanceCluster() {
    return requests.ask(
        RebalanceCluster::new, true, ClusterRebalanced.class, ClusterRebalanced::getMoves);
  }

  /** All groups, by id. */
  public Future<List<GroupListing>> listGroups() {
    return listGroups(List.of(), List.of());
  }

  /**
   * Groups, by id.
   *
   * @param states only those in one of these states, as {@link GroupListing#state} has them; empty
   *     for all
   * @param types only those of one of these types: classic, consumer, streams, share; empty for all
   */
  public Future<List<GroupListing>> listGroups(
      Collection<String> states, Collection<String> types) {
    return groups.list(List.copyOf(states), List.copyOf(types));
  }

  /** A group and its members; fails with GROUP_ID_NOT_FOUND if there is none. */
  public Future<GroupDetails> describeGroup(String group) {
    return groups.describe(group);
  }

  /**
   * The committed offsets of a group and the end offsets of the partitions; the end offsets are
   * fetched after the committed ones.
   *
   * @param others partitions to include even if the group has no committed offset in them
   * @return the partitions with a committed offset in the broker's order, then the others; a group
   *     that does not exist has no committed offsets
   */
  public Future<List<GroupOffset>> groupOffsets(String group, Collection<TopicPartition> others) {
    List<TopicPartition> named = List.copyOf(others);
    return groups
        .committed(group)
        .compose(
            committed -> {
              Map<TopicPartition, CommittedOffset> all = new LinkedHashMap<>(committed);
              named.forEach(each -> all.putIfAbsent(each, CommittedOffset.NONE));
              return all.isEmpty()
                  ? Future.succeededFuture(List.of())
                  : onlineEnds(all.keySet()).map(ends -> GroupOffset.listOf(all, ends));
            });
  }

  /** The end offsets of those partitions that have a leader; a broker would wait for the others. */
  private Future<Map<TopicPartition, OffsetAnswer>> onlineEnds(
      Collection<TopicPartition> partitions) {
    return describeTopics(partitions.stream().map(TopicPartition::topic).distinct().toList())
        .compose(
            topics -> {
              Set<TopicPartition> online = new LinkedHashSet<>(partitions);
              for (TopicDetails topic : topics) {
                topic.partitions().stream()
                    .filter(each -> each.leader() < 0)
                    .forEach(
                        each -> online.remove(TopicPartition.of(topic.name(), each.partition())));
              }
              return offsets(online, LATEST);
            });
  }

  /**
   * Sets committed offsets of a group, and creates the group if it does not exist.
   *
   * @return completes when all are committed; fails with NON_EMPTY_GROUP while a member reads one
   *     of the topics, or with the error of the first offset that was refused (others may be
   *     committed then)
   */
  public Future<Void> resetOffsets(String group, Map<TopicPartition, Long> offsets) {
    return groups.reset(group, offsets);
  }

  /**
   * Deletes committed offsets of a group; it may have members, but none that reads these topics.
   *
   * @return completes when all are deleted; fails with the error of the first that is not
   */
  public Future<Void> deleteOffsets(String group, Collection<TopicPartition> partitions) {
    return groups.deleteOffsets(group, partitions);
  }

  /** Deletes a group without members, with its committed offsets. */
  public Future<Void> deleteGroup(String group) {
    return groups.delete(group);
  }

  /** All users, by name. */
  public Future<List<UserDetails>> listUsers() {
    return access.users();
  }

  /**
   * Adds a user, or gives an existing one another password. The password itself is not sent.
   *
   * @param onlyNew whether to fail with POLICY_VIOLATION if there is such a user
   */
  public Future<Void> storeUser(String name, String password, boolean onlyNew) {
    return access.storeUser(name, password, onlyNew);
  }

  /** Deletes a user; ACLs that name the user stay. Fails with NOT_FOUND if there is none. */
  public Future<Void> deleteUser(String name) {
    return access.deleteUser(name);
  }

  /** All ACLs, in the order in which they were added. */
  public Future<List<Acl>> listAcls() {
    return access.acls();
  }

  /**
   * The ACLs that clients of the broker would need, but do not have: all that it has reported since
   * it started with {@code security.mode=report}. Each broker has its own.
   */
  public Future<List<Acl>> missingAcls() {
    return access.missingAcls();
  }

  /** The same for all nodes, with each ACL once. */
  public Future<MissingAcls> missingAclsOfCluster() {
    return access.missingAclsOfCluster();
  }

  /** Adds ACLs, all or none; returns how many are new. */
  public Future<Integer> addAcls(Collection<Acl> acls) {
    return access.changeAcls(List.copyOf(acls), false);
  }

  /** Deletes ACLs, all or none; returns how many there were. */
  public Future<Integer> deleteAcls(Collection<Acl> acls) {
    return access.changeAcls(List.copyOf(acls), true);
  }

  /** All quotas of clients. */
  public Future<List<Quota>> listQuotas() {
    return access.quotas();
  }

  /** Sets quotas, or removes those with a value of 0, all or none; returns how many changed. */
  public Future<Integer> changeQuotas(Collection<Quota> quotas) {
    return access.changeQuotas(List.copyOf(quotas));
  }

  /**
   * Issues a ticket for a web page, which never exceeds the permissions of this client's user.
   *
   * @return fails with POLICY_VIOLATION unless the client has authenticated as a user, and uses TLS
   *     or is on the broker's machine
   */
  public Future<String> issueTicket(TicketRequest request) {
    return access.issueTicket(request);
  }

  /**
   * Makes a new key for the tickets of web pages.
   *
   * @param oldTicketsSeconds how long tickets of the last key are accepted, 0 to 3,600
   */
  public Future<Void> renewTicketKey(int oldTicketsSeconds) {
    return access.renewTicketKey(oldTicketsSeconds);
  }

  /**
   * Whether a user may do something, and the rule that decides it.
   *
   * @param host the IP address that the user would connect from
   */
  public Future<AccessDecision> explainAccess(
      String user, String host, Operation operation, ResourceType type, String name) {
    return access.explain(user, host, operation, type, name);
  }

  /** The user and the groups that the broker knows this client by. */
  public Future<LoginDetails> whoami() {
    return access.whoami();
  }

  /** Closes the connection; requests that are not answered fail with CLOSED. */
  public Future<Void> close() {
    return requests.close();
  }

  EventLoop loop() {
    return loop;
  }
}
