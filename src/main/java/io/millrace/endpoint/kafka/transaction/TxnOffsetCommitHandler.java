package io.millrace.endpoint.kafka.transaction;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.OffsetCommits;
import io.millrace.model.ErrorCode;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.transaction.TransactionVersion;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Commits offsets of a group as a part of a transaction: they take effect when it commits. From
 * version 5 on, the group's coordinator adds the group to the transaction (KIP-890).
 */
final class TxnOffsetCommitHandler extends TransactionHandler<TxnOffsetCommitRequestData> {
  /** Java clients before 2.3 fail while a coordinator is loading (KAFKA-7296). */
  private static final int LOADING_VERSION = 2;

  private static final int ABORTABLE_VERSION = 4;
  private static final int ADDING_VERSION = 5;
  private static final int TOPIC_ID_VERSION = 6;

  TxnOffsetCommitHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.TXN_OFFSET_COMMIT,
        TxnOffsetCommitRequestData::new,
        0,
        6,
        Needs.to(WRITE, TRANSACTIONAL_ID).and(READ, GROUP).and(READ, TOPIC));
  }

  @Override
  protected void handle(TxnOffsetCommitRequestData request, KafkaCall call) {
    call.access().require(WRITE, TRANSACTIONAL_ID, request.transactionalId());
    call.access().require(READ, GROUP, request.groupId());
    OffsetCommits commits = new OffsetCommits(call, TOPIC_ID_VERSION);
    TxnOffsetCommitResponseData response = new TxnOffsetCommitResponseData();
    for (TxnOffsetCommitRequestTopic requested : request.topics()) {
      TxnOffsetCommitResponseTopic results =
          new TxnOffsetCommitResponseTopic()
              .setName(requested.name())
              .setTopicId(requested.topicId());
      response.topics().add(results);
      for (TxnOffsetCommitRequestPartition one : requested.partitions()) {
        TxnOffsetCommitResponsePartition result =
            new TxnOffsetCommitResponsePartition().setPartitionIndex(one.partitionIndex());
        results.partitions().add(result);
        commits.add(
            requested.name(),
            requested.topicId(),
            one.partitionIndex(),
            one.committedOffset(),
            one.committedLeaderEpoch(),
            one.committedMetadata(),
            result::setErrorCode);
      }
    }
    commits.send(
        offsets -> inTransaction(request, offsets, call.version()),
        error -> error(error, call.version()),
        response);
  }

  private static GroupRequest.CommitInTransaction inTransaction(
      TxnOffsetCommitRequestData request, List<GroupRequest.OffsetCommit> commits, short version) {
    return new GroupRequest.CommitInTransaction(
        new GroupRequest.CommitOffsets(
            request.groupId(),
            CoordinatorCalls.member(request.memberId(), request.groupInstanceId()),
            request.generationIdOrMemberEpoch(),
            commits),
        request.transactionalId(),
        producer(request.producerId(), request.producerEpoch()),
        version >= ADDING_VERSION ? TransactionVersion.V2 : TransactionVersion.V1);
  }

  private static Errors error(ErrorCode error, short version) {
    return error == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS && version < LOADING_VERSION
        ? Errors.COORDINATOR_NOT_AVAILABLE
        : error(error, version, Short.MAX_VALUE, ABORTABLE_VERSION);
  }
}
