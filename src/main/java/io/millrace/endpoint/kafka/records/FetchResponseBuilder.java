package io.millrace.endpoint.kafka.records;

import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.endpoint.kafka.Brokers;
import io.millrace.endpoint.kafka.FetchContext;
import io.millrace.endpoint.kafka.FetchSession;
import io.millrace.endpoint.kafka.FetchedPartition;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.TopicLookup;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.kafka.SliceRecords;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * The response to one fetch request while it is being built: with all partitions or, in a fetch
 * session, only those with changes.
 *
 * <p>Threading: its connection's event loop.
 */
final class FetchResponseBuilder {
  private static final int CURRENT_LEADER_VERSION = 16;
  private static final long UNKNOWN_OFFSET = -1;

  /** How long a client should wait before it sends another request to a busy broker. */
  private static final int BUSY_THROTTLE_MS = 100;

  private final KafkaCall call;
  private final TopicLookup topics;
  private final Object accessVersion;
  private final List<FetchedPartition> partitions;
  private final @Nullable FetchSession session;
  private final boolean onlyNews;
  private final List<FetchRequest.Entry> entries;
  private final FetchResponseData response = new FetchResponseData();
  private @Nullable FetchableTopicResponse last;
  private long recordBytes;

  private FetchResponseBuilder(
      KafkaCall call,
      TopicLookup topics,
      List<FetchedPartition> partitions,
      @Nullable FetchSession session,
      boolean onlyNews) {
    this.call = call;
    this.topics = topics;
    this.accessVersion = topics.access().version();
    this.partitions = partitions;
    this.entries = new ArrayList<>(partitions.size());
    this.session = session;
    this.onlyNews = onlyNews;
    if (session != null) {
      response.setSessionId(session.id());
    }
  }

  static FetchResponseBuilder sessionless(
      KafkaCall call, TopicLookup topics, FetchContext.Sessionless scope) {
    return new FetchResponseBuilder(call, topics, scope.partitions(), null, false);
  }

  static FetchResponseBuilder inSession(
      KafkaCall call, TopicLookup topics, FetchContext.InSession scope) {
    return new FetchResponseBuilder(
        call, topics, scope.partitions(), scope.session(), scope.isIncremental());
  }

  /** The log reads for the partitions that exist; called once, after they are looked up. */
  List<FetchRequest.Entry> entries() {
    for (FetchedPartition partition : partitions) {
      if (partition.refusal().isEmpty()) {
        entries.add(partition.entry());
      }
    }
    return entries;
  }

  /** See {@link FetchSession#hasQuiet}. */
  boolean hasQuiet() {
    return session != null && session.hasQuiet();
  }

  /** See {@link FetchSession#watch}. */
  Optional<FetchRequest.Session> watch() {
    return session == null ? Optional.empty() : session.watch(partitions);
  }

  /** Notes the request as its connection's last one. */
  void noteActivity(long deadlineNanos) {
    if (session == null) {
      call.connection().fetches().onFetch(call.head().clientId(), partitions, deadlineNanos);
    } else {
      call.connection().fetches().onFetch(call.head().clientId(), session, deadlineNanos);
    }
  }

  /** Sends the results; takes ownership of the slices. */
  void send(FetchReply reply) {
    // First, so that news without records come before the partitions that had their turn.
    List<Optional<FetchedPartition>> news = new ArrayList<>();
    if (session != null) {
      for (FetchRequest.Entry entry : reply.news()) {
        news.add(session.onNews(entry));
      }
    }
    List<ReadResult> results = reply.results();
    int next = 0;
    for (FetchedPartition partition : partitions) {
      if (partition.refusal().isPresent()) {
        refuse(slot(partition), partition.refusal().get());
        partition.onErrorReturned();
        continue;
      }
      ReadResult result = results.get(next);
      addIfAllowed(partition, result);
      if (session != null && reply.isWatched() && !reply.unsent().get(next)) {
        session.onWatched(partition, entries.get(next), result);
      }
      next++;
    }
    if (session != null && reply.isWatched()) {
      session.onWatchesUsed();
    }
    for (Optional<FetchedPartition> partition : news) {
      ReadResult result = results.get(next++);
      partition.ifPresentOrElse(found -> addIfAllowed(found, result), result::releaseRecords);
    }
    if (call.connection().copiesRecords()) {
      call.connection()
          .tlsFetchLimit()
          .onResponse(recordBytes, call.connection().loop().nowNanos());
    }
    call.answer(response);
  }

  /** The client may have lost its rights while the request waited for records. */
  @SuppressWarnings("ReferenceEquality") // Unchanged rights have the same version object.
  private void addIfAllowed(FetchedPartition partition, ReadResult result) {
    if (topics.access().version() != accessVersion && !mayRead(partition)) {
      result.slice().ifPresent(RecordSlice::release);
      refuse(slot(partition), Errors.TOPIC_AUTHORIZATION_FAILED);
      partition.onErrorReturned();
    } else {
      add(
          partition,
          ConvertedRecords.withoutEmptyBatches(
              result,
              KeylessMarkers.hiddenFrom(call.head().clientId(), () -> needsKeys(partition))));
    }
  }

  private boolean needsKeys(FetchedPartition partition) {
    TopicImage topic = topics.find(partition.key().topic(), partition.key().topicId());
    return topic != null
        && (topic.settings().get(TopicSettings.ERASURE_HIDE_KEYLESS_MARKERS)
            || TieredTopics.isCompacted(call.connection().loop().settings().ofTopic(topic)));
  }

  private boolean mayRead(FetchedPartition partition) {
    FetchedPartition.Key key = partition.key();
    return topics.find(key.topic(), key.topicId()) != null
        || topics.error(key.topic(), key.topicId()) != Errors.TOPIC_AUTHORIZATION_FAILED;
  }

  private void add(FetchedPartition partition, ReadResult result) {
    if (KafkaErrors.isBusy(result.error())) {
      addNothing(partition);
      return;
    }
    if (onlyNews && !partition.hasNews(result)) {
      return;
    }
    fill(slot(partition), partition, result);
    if (result.error() == ErrorCode.OFFSET_OUT_OF_RANGE
        && partition.entry().offset() < result.logStartOffset()) {
      call.connection().loop().onDeletedRecords(call, partition.entry(), result.logStartOffset());
    }
    partition.told(result);
    if (session != null && result.slice().isPresent()) {
      session.toEnd(partition);
    }
  }

  /** Adds neither records nor an error: the client retries after the throttle time. */
  private void addNothing(FetchedPartition partition) {
    response.setThrottleTimeMs(BUSY_THROTTLE_MS);
    if (!onlyNews) {
      refuse(slot(partition), Errors.NONE);
    }
  }

  private PartitionData slot(FetchedPartition partition) {
    FetchedPartition.Key key = partition.key();
    FetchableTopicResponse topic = last;
    if (topic == null
        || !topic.topic().equals(key.topic())
        || !topic.topicId().equals(key.topicId())) {
      topic = new FetchableTopicResponse().setTopic(key.topic()).setTopicId(key.topicId());
      response.responses().add(topic);
      last = topic;
    }
    PartitionData slot = new PartitionData().setPartitionIndex(key.partition());
    topic.partitions().add(slot);
    return slot;
  }

  private static void refuse(PartitionData slot, Errors error) {
    slot.setErrorCode(error.code())
        .setHighWatermark(UNKNOWN_OFFSET)
        .setLastStableOffset(UNKNOWN_OFFSET)
        .setLogStartOffset(UNKNOWN_OFFSET)
        .setRecords(MemoryRecords.EMPTY);
  }

  private void fill(PartitionData slot, FetchedPartition asked, ReadResult result) {
    BaseRecords records =
        result.slice().isPresent() ? new SliceRecords(result.slice().get()) : MemoryRecords.EMPTY;
    OptionalInt elsewhere = asked.readElsewhere(result);
    if (elsewhere.isPresent()) {
      result.slice().ifPresent(RecordSlice::release);
      records = MemoryRecords.EMPTY;
      slot.setPreferredReadReplica(elsewhere.getAsInt());
    }
    recordBytes += records.sizeInBytes();
    slot.setErrorCode(KafkaErrors.ofFetch(result.error()).code())
        .setHighWatermark(result.highWatermark())
        .setLastStableOffset(result.lastStableOffset())
        .setLogStartOffset(result.logStartOffset())
        .setRecords(records);
    if (result.error() == ErrorCode.NOT_LEADER_OR_FOLLOWER
        && call.version() >= CURRENT_LEADER_VERSION) {
      addCurrentLeader(slot, asked.entry().partition());
    }
    if (asked.entry().isolation() == Isolation.COMMITTED && result.error() == ErrorCode.NONE) {
      slot.setAbortedTransactions(
          result.aborted().stream().map(FetchResponseBuilder::aborted).toList());
    } else {
      slot.setAbortedTransactions(null);
    }
  }

  private static AbortedTransaction aborted(io.millrace.model.AbortedTransaction transaction) {
    return new AbortedTransaction()
        .setProducerId(transaction.producerId())
        .setFirstOffset(transaction.firstOffset());
  }

  /** Adds the new leader, which saves the client a metadata request (KIP-951). */
  private void addCurrentLeader(PartitionData slot, PartitionId partition) {
    Brokers.of(call).ledElsewhere(partition).ifPresent(leader -> addCurrentLeader(slot, leader));
  }

  private void addCurrentLeader(PartitionData slot, Brokers.Leader leader) {
    slot.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch());
    Brokers.Broker broker = leader.broker().orElse(null);
    if (broker != null && response.nodeEndpoints().find(leader.id()) == null) {
      NodeEndpoint endpoint = new NodeEndpoint().setNodeId(leader.id()).setRack(broker.rack());
      response
          .nodeEndpoints()
          .add(endpoint.setHost(broker.address().host()).setPort(broker.address().port()));
    }
  }
}
