package io.millrace.group;

import io.millrace.coordinator.CommitClock;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.TransactionEntry;
import io.millrace.model.ErrorCode;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ImageChanges;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.share.ShareStateReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The group coordinator of one partition of {@code __consumer_offsets}.
 *
 * <p>Threading: one thread at a time. No call blocks.
 */
public final class GroupCoordinator implements Coordinator<GroupRecord, GroupReply> {
  private final GroupContext context;
  private final Groups groups = new Groups();
  private final Offsets offsets = new Offsets();
  private final FirstSubscriptions subscriptions = new FirstSubscriptions();
  private final FirstDeliveries deliveries = new FirstDeliveries();
  private final GroupAges ages = new GroupAges(offsets, subscriptions, deliveries);
  private final PartitionOrigins origins;
  private final ClassicRequests classicRequests;
  private final ConsumerRequests consumerRequests;
  private final StreamsRequests streamsRequests;
  private final ShareRequests shareRequests;
  private final OffsetProducers producers;
  private final OffsetRequests offsetRequests;
  private final OffsetFetches offsetFetches;
  private final TransactionalCommits transactionalCommits;
  private final OffsetExpiry expiry;
  private final GroupReports reports;
  private final GroupGrowth growth;
  private final StateMemory.Account account;
  private final CommitClock clock = new CommitClock();
  private final Map<Long, String> waiting = new HashMap<>();
  private ClusterImage image = ClusterImage.empty();
  private boolean isLoaded;
  private long lastNanos;

  /** An empty coordinator, without groups or topics. */
  public GroupCoordinator(GroupDependencies parts) {
    this.context = new GroupContext(parts, offsets);
    this.classicRequests = new ClassicRequests(groups, context);
    this.consumerRequests = new ConsumerRequests(groups, ages, context);
    this.streamsRequests = new StreamsRequests(groups, context);
    this.producers = new OffsetProducers(context.config().maxProducers());
    this.growth = new GroupGrowth(groups, offsets, parts.memory());
    this.offsetRequests = new OffsetRequests(groups, offsets, ages, context.config(), growth);
    this.shareRequests = new ShareRequests(groups, offsets, ages, context, growth);
    this.origins = new PartitionOrigins(groups, offsets, ages, subscriptions, deliveries, growth);
    this.offsetFetches = new OffsetFetches(groups, offsets, origins);
    this.transactionalCommits = new TransactionalCommits(offsetRequests, producers);
    this.expiry = new OffsetExpiry(groups, offsets, ages, context, parts);
    this.reports = new GroupReports(groups, offsets, subscriptions);
    this.account = parts.memory().open(StateMemory.Kind.GROUPS);
  }

  /**
   * Handles a request. Its reply may be in this outcome or, if it waits for others, in a later one.
   *
   * @param requestId chosen by the driver; must differ from those of waiting requests
   * @param nowNanos monotonic time
   * @param nowMs wall-clock time, for commit timestamps and expiry only
   */
  public CoordinatorResult<GroupRecord, GroupReply> handle(
      long requestId, GroupRequest<?> request, long nowNanos, long nowMs) {
    GroupBatch batch = begin(nowNanos, nowMs);
    waiting.put(requestId, request.groupId());
    if (!shareRequests.handle(batch, requestId, request)) {
      dispatch(batch, requestId, request);
    }
    return end(batch);
  }

  private void dispatch(GroupBatch batch, long requestId, GroupRequest<?> request) {
    switch (request) {
      case GroupRequest.CommitOffsets commit -> offsetRequests.commit(batch, requestId, commit);
      case GroupRequest.FetchOffsets fetch -> offsetFetches.fetch(batch, requestId, fetch);
      case GroupRequest.CommitInTransaction commit ->
          transactionalCommits.commit(batch, requestId, commit);
      case GroupRequest.WriteMarker marker ->
          transactionalCommits.writeMarker(batch, requestId, marker);
      case GroupRequest.FindOrigins find -> batch.reply(requestId, origins.find(batch, find));
      case GroupRequest.NoteDeliveries note -> batch.reply(requestId, origins.note(batch, note));
      case GroupRequest.DeleteOffsets delete -> offsetRequests.delete(batch, requestId, delete);
      case GroupRequest.DeleteGroup delete -> deleteGroup(batch, requestId, delete);
      case GroupRequest.Describe describe ->
          batch.reply(requestId, reports.describe(describe.groupId()));
      case GroupRequest.DescribeStreams describe ->
          batch.reply(requestId, streamsRequests.describe(reports.describe(describe.groupId())));
      case GroupRequest.Join _,
          GroupRequest.Sync _,
          GroupRequest.Heartbeat _,
          GroupRequest.Leave _,
          GroupRequest.ConsumerHeartbeat _,
          GroupRequest.ReaderHeartbeat _,
          GroupRequest.ReaderGroupsHeartbeat _,
          GroupRequest.StreamsHeartbeat _,
          GroupRequest.AwaitNews _ ->
          membership(batch, requestId, request);
      case GroupRequest.ShareHeartbeat _,
          GroupRequest.OpenShareGroup _,
          GroupRequest.NoteTake _,
          GroupRequest.DescribeShareOffsets _,
          GroupRequest.ResetShareOffsets _,
          GroupRequest.DeleteShareOffsets _ ->
          throw new IllegalStateException(
              "a request about a share group was not handled: " + request);
      case GroupRequest.FindAddedPartitions _ ->
          throw new IllegalArgumentException("no node sends this request: " + request);
    }
  }

  /**
   * Handles the answer to a question of this coordinator.
   *
   * @param answer without an error if the transaction may have the offsets
   */
  public CoordinatorResult<GroupRecord, GroupReply> onVerified(
      VerifyTransaction question, GroupError answer, long nowNanos, long nowMs) {
    GroupBatch batch = begin(nowNanos, nowMs);
    transactionalCommits.onVerified(batch, question, answer);
    return end(batch);
  }

  /** Handles the answer of the coordinator of a share group's state. */
  public CoordinatorResult<GroupRecord, GroupReply> onShareState(
      AskShareState question, ShareStateReply.Offsets answer, long nowNanos, long nowMs) {
    GroupBatch batch = begin(nowNanos, nowMs);
    shareRequests.onAnswer(batch, question, answer);
    return end(batch);
  }

  private void membership(GroupBatch batch, long requestId, GroupRequest<?> request) {
    if (request instanceof GroupRequest.Join
        || request instanceof GroupRequest.Sync
        || request instanceof GroupRequest.Leave) {
      groups.onChanged(request.groupId()); // A classic group changes before it writes a record.
    }
    GroupReply refusal = growth.refuse(request);
    if (refusal != null) {
      batch.reply(requestId, refusal);
      return;
    }
    switch (request) {
      case GroupRequest.Join join -> {
        consumerRequests.deleteEmptyGroup(batch, join.groupId());
        classicRequests.join(batch, requestId, join);
      }
      case GroupRequest.Sync sync -> classicRequests.sync(batch, requestId, sync);
      case GroupRequest.Heartbeat heartbeat ->
          classicRequests.heartbeat(batch, requestId, heartbeat);
      case GroupRequest.Leave leave -> classicRequests.leave(batch, requestId, leave);
      case GroupRequest.ConsumerHeartbeat heartbeat ->
          consumerRequests.heartbeat(batch, requestId, heartbeat, Optional.empty());
      case GroupRequest.BoundHeartbeat of ->
          consumerRequests.heartbeat(batch, requestId, of.heartbeat(), Optional.of(of.reader()));
      case GroupRequest.StreamsHeartbeat heartbeat ->
          streamsRequests.heartbeat(batch, requestId, heartbeat);
      case GroupRequest.AwaitNews await -> consumerRequests.awaitNews(batch, requestId, await);
      default -> throw new IllegalArgumentException("not a membership request: " + request);
    }
  }

  private void deleteGroup(GroupBatch batch, long requestId, GroupRequest.DeleteGroup request) {
    String groupId = request.groupId();
    Group group = groups.find(groupId);
    GroupError error = GroupError.NONE;
    if (group == null && !offsets.hasAny(groupId) && !ages.has(groupId)) {
      error = GroupError.of(ErrorCode.GROUP_ID_NOT_FOUND);
    } else if (group != null && group.hasMembers()) {
      error = GroupError.of(ErrorCode.NON_EMPTY_GROUP);
    } else {
      offsets.deleteAll(batch, groupId);
      ages.delete(batch, groupId);
      if (group != null) {
        group.delete(batch);
      }
    }
    batch.reply(requestId, new GroupReply.Done(error));
  }

  /** Handles timeouts that are due: sessions, rebalances, expired offsets. */
  @Override
  public CoordinatorResult<GroupRecord, GroupReply> tick(long nowNanos, long nowMs) {
    GroupBatch batch = begin(nowNanos, nowMs);
    context.timers().fire(batch);
    return end(batch);
  }

  @Override
  public long nextDeadlineNanos() {
    return context.isBatchDue() ? lastNanos : context.timers().nextDeadlineNanos();
  }

  @Override
  public CoordinatorResult<GroupRecord, GroupReply> onImage(
      ClusterImage newImage, long nowNanos, long nowMs) {
    ClusterImage older = image;
    image = newImage;
    context.onImage(newImage);
    if (!isLoaded) {
      return CoordinatorResult.nothing();
    }
    GroupBatch batch = begin(nowNanos, nowMs);
    ImageChanges changes = newImage.changesSince(older);
    if (!changes.isEmpty()) {
      expiry.onImage(batch, changes);
      changes.changed().forEach(change -> offsets.onTopicChanged(batch, change, older.version()));
      groups.all().forEach(group -> group.onImage(batch, changes));
    }
    return end(batch);
  }

  @Override
  public void replay(GroupRecord record) {
    if (record instanceof GroupRecord.OffsetCommitted committed) {
      offsets.replay(committed);
      return;
    } else if (record instanceof GroupRecord.GroupAgeStored age) {
      ages.replay(age);
      return;
    } else if (record instanceof GroupRecord.FirstSubscriptionStored first) {
      subscriptions.replay(first);
      return;
    } else if (record instanceof GroupRecord.FirstDeliveryStored first) {
      deliveries.replay(first);
      return;
    }
    groups.onChanged(record.groupId());
    if (record instanceof GroupRecord.ClassicGroupStored stored) {
      replayClassic(stored);
    } else if (!streamsRequests.replay(record) && !shareRequests.replay(record)) {
      consumerRequests.replay(record);
    }
  }

  @Override
  public void replayTransaction(TransactionEntry<GroupRecord> entry) {
    producers.replay(entry);
    switch (entry) {
      case TransactionEntry.End<GroupRecord> end ->
          offsets.replayEnd(end.producerId(), end.isCommit());
      case TransactionEntry.Pending<GroupRecord> pending -> {
        for (GroupRecord record : pending.records()) {
          if (!(record instanceof GroupRecord.OffsetCommitted committed)) {
            throw new IllegalStateException("a transaction has " + record);
          }
          offsets.replayPending(entry.producerId(), committed);
        }
      }
    }
  }

  /** A classic group in memory already has the state of its record, which it wrote itself. */
  private void replayClassic(GroupRecord.ClassicGroupStored record) {
    String groupId = record.groupId();
    GroupRecord.ClassicGroupValue value = record.value();
    boolean isClassic = groups.find(groupId) instanceof ClassicGroup;
    if (value == null) {
      if (isClassic) {
        groups.remove(groupId);
      }
    } else if (!isLoaded || !isClassic) {
      ClassicGroup group = ClassicGroup.of(groupId, value, context);
      groups.put(group);
      if (isLoaded) {
        context.inNextBatch(batch -> group.start(batch.nowNanos()));
      }
    }
  }

  /** Ends loading: the sessions of the members found in the log begin. */
  @Override
  public void loaded(long nowNanos) {
    isLoaded = true;
    lastNanos = nowNanos;
    groups.all().forEach(group -> group.start(nowNanos));
    context.inNextBatch(expiry::start);
    context.inNextBatch(shareRequests::storeMissingAges);
    countMemory();
    account.loaded();
  }

  @Override
  public void countMemory() {
    account.set(
        groups.sizeBytes()
            + offsets.sizeBytes()
            + ages.sizeBytes()
            + subscriptions.sizeBytes()
            + deliveries.sizeBytes());
  }

  @Override
  public void close() {
    account.close();
    expiry.close();
  }

  @Override
  public void forget(long requestId) {
    String groupId = waiting.remove(requestId);
    transactionalCommits.forget(requestId);
    Group group = groupId == null ? null : groups.find(groupId);
    if (group != null) {
      group.forget(requestId);
    }
  }

  /**
   * The groups in one of these states and of one of these types; an empty set means any.
   *
   * @return in no particular order
   */
  public List<GroupReply.Listed> list(Set<GroupState> states, Set<GroupType> types) {
    List<GroupReply.Listed> listed = new ArrayList<>(reports.list());
    listed.removeIf(
        group ->
            (!states.isEmpty() && !states.contains(group.state()))
                || (!types.isEmpty() && !types.contains(group.type())));
    return listed;
  }

  private void tellOfRebalance(GroupRecord record) {
    if (record instanceof GroupRecord.ConsumerGroupEpoch begun && begun.value() != null) {
      tellOfRebalance(begun.groupId(), begun.value().epoch(), begun.value().rebalanceCause());
    } else if (record instanceof GroupRecord.ClassicGroupStored stored && stored.value() != null) {
      tellOfRebalance(
          stored.groupId(), stored.value().generation(), stored.value().rebalanceCause());
    }
  }

  private void tellOfRebalance(String groupId, int epoch, String cause) {
    context
        .rebalances()
        .onRebalance(groupId, epoch, cause, RebalanceReasons.withoutMemberIds(cause));
  }

  private GroupBatch begin(long nowNanos, long nowMs) {
    lastNanos = nowNanos;
    GroupBatch batch = new GroupBatch(clock, nowNanos, nowMs, image);
    context.beginBatch(batch);
    return batch;
  }

  private CoordinatorResult<GroupRecord, GroupReply> end(GroupBatch batch) {
    CoordinatorResult<GroupRecord, GroupReply> result = batch.result();
    result.replies().forEach(reply -> waiting.remove(reply.requestId()));
    result.records().forEach(this::tellOfRebalance);
    return result;
  }
}
