package io.millrace.endpoint.kafka.share;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.bus.request.ShareResult.Fetched;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.AskedPartition;
import io.millrace.endpoint.kafka.Brokers;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.ShareSessions;
import io.millrace.endpoint.kafka.TopicIds;
import io.millrace.endpoint.kafka.share.SessionRequest.Outcome;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.KafkaSettings;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.quota.QuotaKey;
import io.millrace.model.share.ShareLimits;
import io.millrace.protocol.kafka.SliceRecords;
import io.millrace.quota.ClientQuotas;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Applies the acknowledgements of a worker, then locks records for it and waits for some if there
 * are none. Its minimum of bytes is not waited for: other workers would take the records meanwhile.
 */
final class ShareFetchHandler extends ShareApiHandler<ShareFetchRequestData> {
  private static final byte RECORD_LIMIT_MODE = 1;

  private final int maxBytes;
  private final int maxCopiedBytes;

  ShareFetchHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.SHARE_FETCH,
        ShareFetchRequestData::new,
        1,
        2,
        Needs.to(READ, GROUP).and(READ, TOPIC));
    this.maxBytes = loop.settings().get(KafkaSettings.FETCH_MAX_BYTES);
    this.maxCopiedBytes =
        (int)
            Math.min(maxBytes, loop.settings().get(ListenerSettings.CONNECTION_OUTSTANDING_BYTES));
  }

  @Override
  protected void handle(ShareFetchRequestData request, KafkaCall call) {
    SessionRequest asked =
        SessionRequest.of(
            call,
            request.groupId(),
            request.memberId(),
            request.shareSessionEpoch(),
            request.isRenewAck(),
            () -> validate(request));
    synchronized (asked.session()) {
      readPartitions(request, asked);
    }
    asked.send(
        limits(request, call),
        Math.max(0, request.maxWaitMs()),
        outcomes -> call.answer(response(outcomes, asked.lockMs())));
  }

  private static void readPartitions(ShareFetchRequestData request, SessionRequest asked) {
    Set<AskedPartition> partitions = asked.session().partitions();
    for (FetchTopic topic : request.topics()) {
      for (FetchPartition partition : topic.partitions()) {
        AskedPartition id = AskedPartition.of(topic.topicId(), partition.partitionIndex());
        AcknowledgementBatches batches = asked.list(id);
        partition
            .acknowledgementBatches()
            .forEach(
                each ->
                    batches.add(each.firstOffset(), each.lastOffset(), each.acknowledgeTypes()));
        partitions.add(id);
      }
    }
    request
        .forgottenTopicsData()
        .forEach(
            topic ->
                topic
                    .partitions()
                    .forEach(
                        number -> partitions.remove(AskedPartition.of(topic.topicId(), number))));
  }

  private static void validate(ShareFetchRequestData request) {
    if (request.isRenewAck()
        && (request.maxBytes() != 0
            || request.minBytes() != 0
            || request.maxRecords() != 0
            || request.maxWaitMs() != 0)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "a fetch that renews locks gets no records, so its limits and its wait must be 0");
    }
    if (request.shareSessionEpoch() == ShareSessions.OPENING_EPOCH
        && request.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .anyMatch(partition -> !partition.acknowledgementBatches().isEmpty())) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "the first fetch of a session cannot have acknowledgements");
    }
  }

  /** A client that owes time for its quota gets no records, but its acknowledgements count. */
  private ShareLimits limits(ShareFetchRequestData request, KafkaCall call) {
    ClientQuotas quotas = call.access().quotas();
    if (request.maxRecords() <= 0
        || request.maxBytes() <= 0
        || quotas.isExceeded(QuotaKey.CONSUMER_BYTE_RATE)) {
      return ShareLimits.NONE;
    }
    int allowed =
        Math.min(
            call.connection().copiesRecords() ? maxCopiedBytes : maxBytes,
            quotas.burst(QuotaKey.CONSUMER_BYTE_RATE));
    boolean wholeBatches = request.shareAcquireMode() != RECORD_LIMIT_MODE;
    return new ShareLimits(
        request.maxRecords(),
        Math.min(request.maxBytes(), allowed),
        wholeBatches,
        wholeBatches ? request.batchSize() : Integer.MAX_VALUE,
        false);
  }

  private static ShareFetchResponseData response(List<Outcome> outcomes, int groupLockMs) {
    ShareFetchResponseData response = new ShareFetchResponseData();
    int lockMs = groupLockMs;
    for (Outcome outcome : outcomes) {
      PartitionData data = partition(outcome);
      if (!outcome.isListed() && data.errorCode() == 0 && data.acquiredRecords().isEmpty()) {
        continue;
      }
      Uuid topicId = TopicIds.uuid(outcome.partition().topicId());
      ShareFetchableTopicResponse topic = response.responses().find(topicId);
      if (topic == null) {
        topic = new ShareFetchableTopicResponse().setTopicId(topicId);
        response.responses().add(topic);
      }
      topic.partitions().add(data);
      lockMs =
          data.acquiredRecords().isEmpty() ? lockMs : Math.min(lockMs, outcome.fetched().lockMs());
    }
    SessionRequest.leaders(outcomes)
        .forEach(
            broker ->
                response
                    .nodeEndpoints()
                    .add(
                        new NodeEndpoint()
                            .setNodeId(broker.id())
                            .setHost(broker.address().host())
                            .setPort(broker.address().port())
                            .setRack(broker.rack())));
    return response.setAcquisitionLockTimeoutMs(lockMs);
  }

  private static PartitionData partition(Outcome outcome) {
    Fetched fetched = outcome.fetched();
    Errors error = fetchError(fetched.error());
    PartitionData data =
        new PartitionData()
            .setPartitionIndex(outcome.partition().partition())
            .setErrorCode(error.code())
            .setErrorMessage(error == Errors.NONE ? null : fetched.reason())
            .setAcknowledgeErrorCode(outcome.acknowledgeError().code())
            .setAcknowledgeErrorMessage(outcome.acknowledgeReason())
            .setRecords(
                fetched.slice().<BaseRecords>map(SliceRecords::new).orElse(MemoryRecords.EMPTY));
    fetched
        .acquired()
        .forEach(
            range ->
                data.acquiredRecords()
                    .add(
                        new ShareFetchResponseData.AcquiredRecords()
                            .setFirstOffset(range.firstOffset())
                            .setLastOffset(range.lastOffset())
                            .setDeliveryCount((short) range.deliveryCount())));
    if (error == Errors.NOT_LEADER_OR_FOLLOWER
        || outcome.acknowledgeError() == Errors.NOT_LEADER_OR_FOLLOWER) {
      data.currentLeader()
          .setLeaderId(outcome.leader().map(Brokers.Leader::id).orElse(-1))
          .setLeaderEpoch(outcome.leader().map(Brokers.Leader::epoch).orElse(-1));
    }
    return data;
  }

  /**
   * An error that the Java client expects of a partition; it passes others to the application.
   * Those that pass by themselves are an empty fetch.
   */
  private static Errors fetchError(ErrorCode code) {
    Errors error = SessionRequest.errorOf(code);
    return switch (error) {
      case NONE,
          NOT_LEADER_OR_FOLLOWER,
          KAFKA_STORAGE_ERROR,
          UNKNOWN_TOPIC_OR_PARTITION,
          UNKNOWN_TOPIC_ID,
          TOPIC_AUTHORIZATION_FAILED,
          CORRUPT_MESSAGE ->
          error;
      default -> code.retriable() ? Errors.NONE : Errors.UNKNOWN_SERVER_ERROR;
    };
  }
}
