package io.millrace.client;

import io.millrace.model.ChildPartition;
import io.millrace.model.SplitReport;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.Acl;
import io.millrace.model.access.LoginDetails;
import io.millrace.model.access.MissingAcls;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.quota.Quota;
import io.millrace.model.transaction.BlockingTransaction;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * An {@link Admin} for code that may block. Each method throws the {@link StreamException} with
 * which the request has failed.
 *
 * <p>Threading: any thread but an event loop.
 */
public final class BlockingAdmin implements AutoCloseable {
  private final Vertx vertx;
  private final Admin admin;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  private BlockingAdmin(Vertx vertx, Admin admin) {
    this.vertx = vertx;
    this.admin = admin;
  }

  /**
   * A client with these settings ({@link ClientSettings}); it connects in the background.
   *
   * @throws StreamException INVALID_CONFIG
   */
  public static BlockingAdmin open(Map<String, String> settings) {
    return BlockingCalls.withOwnLoop(
        vertx -> new BlockingAdmin(vertx, Admin.create(vertx, settings)));
  }

  private Admin admin() {
    BlockingCalls.requireMayBlock(admin.loop().isCurrent());
    if (isClosed.get()) {
      throw ClientExceptions.closed("admin client");
    }
    return admin;
  }

  /**
   * Waits for a request about queues, links, settings, nodes or the trash, as in {@code call(admin
   * -> admin.queues().list())}.
   */
  public <T> T call(Function<Admin, Future<T>> request) throws InterruptedException {
    return BlockingCalls.await(request.apply(admin()));
  }

  /** Waits for {@link Admin#connected(long)}. */
  public void connected(long timeoutMs) throws InterruptedException {
    BlockingCalls.await(admin().connected(timeoutMs));
  }

  /** Waits for {@link Admin#createTopic(TopicName)}. */
  public TopicChange createTopic(TopicName name) throws InterruptedException {
    return BlockingCalls.await(admin().createTopic(name));
  }

  /** Waits for {@link Admin#createTopic(TopicName, int, Map, boolean)}. */
  public TopicChange createTopic(
      TopicName name, int partitions, Map<String, String> settings, boolean validateOnly)
      throws InterruptedException {
    return BlockingCalls.await(admin().createTopic(name, partitions, settings, validateOnly));
  }

  /** Waits for {@link Admin#createTopic(TopicName, int, int, Map, boolean)}. */
  public TopicChange createTopic(
      TopicName name,
      int partitions,
      int replicationFactor,
      Map<String, String> settings,
      boolean validateOnly)
      throws InterruptedException {
    return BlockingCalls.await(
        admin().createTopic(name, partitions, replicationFactor, settings, validateOnly));
  }

  /** Waits for {@link Admin#deleteTopic(TopicName)}. */
  public TopicChange deleteTopic(TopicName name) throws InterruptedException {
    return BlockingCalls.await(admin().deleteTopic(name));
  }

  /** Waits for {@link Admin#alterTopic(TopicName, Map)}. */
  public TopicChange alterTopic(TopicName name, Map<String, String> changes)
      throws InterruptedException {
    return BlockingCalls.await(admin().alterTopic(name, changes));
  }

  /** Waits for {@link Admin#createPartitions(TopicName, int)}. */
  public TopicChange createPartitions(TopicName name, int totalPartitions)
      throws InterruptedException {
    return BlockingCalls.await(admin().createPartitions(name, totalPartitions));
  }

  /** Waits for {@link Admin#createPartitions(TopicName, int, boolean)}. */
  public TopicChange createPartitions(TopicName name, int totalPartitions, boolean force)
      throws InterruptedException {
    return BlockingCalls.await(admin().createPartitions(name, totalPartitions, force));
  }

  /** Waits for {@link Admin#splitTopic(TopicName, int, boolean, boolean)}. */
  public SplitReport splitTopic(TopicName name, int fromPartitions, boolean dryRun, boolean force)
      throws InterruptedException {
    return BlockingCalls.await(admin().splitTopic(name, fromPartitions, dryRun, force));
  }

  /** Waits for {@link Admin#listTopics()}. */
  public List<TopicDetails> listTopics() throws InterruptedException {
    return BlockingCalls.await(admin().listTopics());
  }

  /** Waits for {@link Admin#describeTopics(Collection)}. */
  public List<TopicDetails> describeTopics(Collection<TopicName> names)
      throws InterruptedException {
    return BlockingCalls.await(admin().describeTopics(names));
  }

  /** Waits for {@link Admin#topicLoads(Collection)}. */
  public Map<String, TopicLoad> topicLoads(Collection<TopicName> names)
      throws InterruptedException {
    return BlockingCalls.await(admin().topicLoads(names));
  }

  /** Waits for {@link Admin#childPartitions(TopicName)}. */
  public List<ChildPartition> childPartitions(TopicName name) throws InterruptedException {
    return BlockingCalls.await(admin().childPartitions(name));
  }

  /** Waits for {@link Admin#keyHistoryStatus(String)}. */
  public KeyHistoryStatus keyHistoryStatus(String topic) throws InterruptedException {
    return BlockingCalls.await(admin().keyHistoryStatus(topic));
  }

  /** Waits for {@link Admin#offsets(Collection, long)}. */
  public Map<TopicPartition, OffsetAnswer> offsets(
      Collection<TopicPartition> partitions, long timestampMs) throws InterruptedException {
    return BlockingCalls.await(admin().offsets(partitions, timestampMs));
  }

  /** Waits for {@link Admin#blockingTransactions(TopicName)}. */
  public List<BlockingTransaction> blockingTransactions(TopicName topic)
      throws InterruptedException {
    return BlockingCalls.await(admin().blockingTransactions(topic));
  }

  /** Waits for {@link Admin#deleteRecords(TopicPartition, long)}. */
  public long deleteRecords(TopicPartition partition, long beforeOffset)
      throws InterruptedException {
    return BlockingCalls.await(admin().deleteRecords(partition, beforeOffset));
  }

  /** Waits for {@link Admin#describeCluster()}. */
  public ClusterDetails describeCluster() throws InterruptedException {
    return BlockingCalls.await(admin().describeCluster());
  }

  /** Waits for {@link Admin#problems(String)}. */
  public ClusterProblems problems(String about) throws InterruptedException {
    return BlockingCalls.await(admin().problems(about));
  }

  /** Waits for {@link Admin#drainNode(int)}. */
  public int drainNode(int nodeId) throws InterruptedException {
    return BlockingCalls.await(admin().drainNode(nodeId));
  }

  /** Waits for {@link Admin#cancelDrain(int)}. */
  public void cancelDrain(int nodeId) throws InterruptedException {
    BlockingCalls.await(admin().cancelDrain(nodeId));
  }

  /** Waits for {@link Admin#rebalanceCluster()}. */
  public int rebalanceCluster() throws InterruptedException {
    return BlockingCalls.await(admin().rebalanceCluster());
  }

  /** Waits for {@link Admin#listGroups()}. */
  public List<GroupListing> listGroups() throws InterruptedException {
    return BlockingCalls.await(admin().listGroups());
  }

  /** Waits for {@link Admin#listGroups(Collection, Collection)}. */
  public List<GroupListing> listGroups(Collection<String> states, Collection<String> types)
      throws InterruptedException {
    return BlockingCalls.await(admin().listGroups(states, types));
  }

  /** Waits for {@link Admin#describeGroup(String)}. */
  public GroupDetails describeGroup(String group) throws InterruptedException {
    return BlockingCalls.await(admin().describeGroup(group));
  }

  /** Waits for {@link Admin#groupOffsets(String, Collection)}. */
  public List<GroupOffset> groupOffsets(String group, Collection<TopicPartition> others)
      throws InterruptedException {
    return BlockingCalls.await(admin().groupOffsets(group, others));
  }

  /** Waits for {@link Admin#resetOffsets(String, Map)}. */
  public void resetOffsets(String group, Map<TopicPartition, Long> offsets)
      throws InterruptedException {
    BlockingCalls.await(admin().resetOffsets(group, offsets));
  }

  /** Waits for {@link Admin#deleteOffsets(String, Collection)}. */
  public void deleteOffsets(String group, Collection<TopicPartition> partitions)
      throws InterruptedException {
    BlockingCalls.await(admin().deleteOffsets(group, partitions));
  }

  /** Waits for {@link Admin#deleteGroup(String)}. */
  public void deleteGroup(String group) throws InterruptedException {
    BlockingCalls.await(admin().deleteGroup(group));
  }

  /** Waits for {@link Admin#listUsers()}. */
  public List<UserDetails> listUsers() throws InterruptedException {
    return BlockingCalls.await(admin().listUsers());
  }

  /** Waits for {@link Admin#storeUser(String, String, boolean)}. */
  public void storeUser(String name, String password, boolean onlyNew) throws InterruptedException {
    BlockingCalls.await(admin().storeUser(name, password, onlyNew));
  }

  /** Waits for {@link Admin#deleteUser(String)}. */
  public void deleteUser(String name) throws InterruptedException {
    BlockingCalls.await(admin().deleteUser(name));
  }

  /** Waits for {@link Admin#listAcls()}. */
  public List<Acl> listAcls() throws InterruptedException {
    return BlockingCalls.await(admin().listAcls());
  }

  /** Waits for {@link Admin#missingAcls()}. */
  public List<Acl> missingAcls() throws InterruptedException {
    return BlockingCalls.await(admin().missingAcls());
  }

  /** Waits for {@link Admin#missingAclsOfCluster()}. */
  public MissingAcls missingAclsOfCluster() throws InterruptedException {
    return BlockingCalls.await(admin().missingAclsOfCluster());
  }

  /** Waits for {@link Admin#addAcls(Collection)}. */
  public int addAcls(Collection<Acl> acls) throws InterruptedException {
    return BlockingCalls.await(admin().addAcls(acls));
  }

  /** Waits for {@link Admin#deleteAcls(Collection)}. */
  public int deleteAcls(Collection<Acl> acls) throws InterruptedException {
    return BlockingCalls.await(admin().deleteAcls(acls));
  }

  /** Waits for {@link Admin#listQuotas()}. */
  public List<Quota> listQuotas() throws InterruptedException {
    return BlockingCalls.await(admin().listQuotas());
  }

  /** Waits for {@link Admin#changeQuotas(Collection)}. */
  public int changeQuotas(Collection<Quota> quotas) throws InterruptedException {
    return BlockingCalls.await(admin().changeQuotas(quotas));
  }

  /** Waits for {@link Admin#issueTicket(TicketRequest)}. */
  public String issueTicket(TicketRequest request) throws InterruptedException {
    return BlockingCalls.await(admin().issueTicket(request));
  }

  /** Waits for {@link Admin#renewTicketKey(int)}. */
  public void renewTicketKey(int oldTicketsSeconds) throws InterruptedException {
    BlockingCalls.await(admin().renewTicketKey(oldTicketsSeconds));
  }

  /** Waits for {@link Admin#explainAccess(String, String, Operation, ResourceType, String)}. */
  public AccessDecision explainAccess(
      String user, String host, Operation operation, ResourceType type, String name)
      throws InterruptedException {
    return BlockingCalls.await(admin().explainAccess(user, host, operation, type, name));
  }

  /** Waits for {@link Admin#whoami()}. */
  public LoginDetails whoami() throws InterruptedException {
    return BlockingCalls.await(admin().whoami());
  }

  /** Closes the connection; requests that are not answered fail with CLOSED. */
  @Override
  public void close() {
    BlockingCalls.requireMayBlock(admin.loop().isCurrent());
    if (!isClosed.getAndSet(true)) {
      BlockingCalls.awaitAndClose(admin.close(), vertx);
    }
  }
}
