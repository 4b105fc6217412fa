package io.millrace.endpoint.session.handler;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.ReaderVersions;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.group.GroupPositions;
import io.millrace.endpoint.session.write.EndpointProducers;
import io.millrace.endpoint.session.write.PlainRequest;
import io.millrace.endpoint.session.write.PlainTransaction;
import io.millrace.endpoint.session.write.RecordEncoder;
import io.millrace.endpoint.session.write.WrittenKeys;
import io.millrace.endpoint.transaction.TransactionContent.CommitId;
import io.millrace.endpoint.transaction.TransactionWriter;
import io.millrace.model.Acks;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.group.GroupRequest.CommitOffsets;
import io.millrace.model.group.GroupRequest.Member;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.message.EncodeRecords;
import io.millrace.protocol.stream.message.InitProducer;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.ProduceTransaction;
import io.millrace.protocol.stream.message.ProducerInitialized;
import io.millrace.protocol.stream.message.RecordsEncoded;
import io.millrace.protocol.stream.message.TransactionProduced;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/**
 * The handlers of messages from producers that have the server build their batches, or ask for a
 * producer id.
 */
final class ProducerHandlers {
  private static final int MAX_COMMIT_ID_LENGTH = 200;

  private final EndpointProducers producers;

  ProducerHandlers(EndpointProducers producers) {
    this.producers = producers;
  }

  /** Allocates a producer id. */
  static void initProducer(
      StreamSession session, InitProducer message, ByteBuf frame, ClientAccess access) {
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        access.controller().allocateProducerId(),
        id -> new ProducerInitialized(message.getRequestId(), id, 0));
  }

  /** Appends plain records; in each partition they keep their order. */
  void produceRecords(
      StreamSession session, ProduceRecords message, ByteBuf frame, ClientAccess access) {
    TopicImage topic = WrittenKeys.admit(access, message.getTopic(), message.getRecords());
    Acks acks = Acks.ofWire(message.getAcks());
    if (message.getRecords().isEmpty()) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "produceRecords has no records");
    }
    PlainRequest plain = new PlainRequest(session, producers, message, topic, acks);
    plain.begin(frame);
  }

  /** Encodes records by their schemas, for a write that the client sends afterwards. */
  static void encodeRecords(
      StreamSession session, EncodeRecords message, ByteBuf frame, ClientAccess access) {
    int version = session.streams().takeSchemaVersion(message);
    TopicImage topic = WrittenKeys.requireTopic(access, message.getTopic(), message.getRecords());
    RecordEncoder encoder = new RecordEncoder(session.loop(), access, topic);
    Future<Integer> schemaId =
        version == ContentDecoder.AS_WRITTEN
            ? Future.succeededFuture(message.getSchemaId())
            : ReaderVersions.schemaId(session.loop(), topic.name(), version);
    Request request = Request.begin(session, message, frame.readableBytes());
    frame.retain();
    request.answer(
        schemaId.compose(id -> encoder.encode(message.getRecords(), id, 0)),
        records -> {
          // The form of a key tells how it is stored, which is only for those who may write it.
          WrittenKeys.requireTopic(access, message.getTopic(), records);
          return new RecordsEncoded(message.getRequestId(), records);
        },
        frame::release);
  }

  /** Writes plain records and positions of a group as one transaction. */
  void produceTransaction(
      StreamSession session, ProduceTransaction message, ByteBuf frame, ClientAccess access) {
    session.requireNotDraining();
    if (!message.getTransactionalId().isEmpty()) {
      access.require(WRITE, TRANSACTIONAL_ID, message.getTransactionalId());
    }
    int records = message.getTopics().stream().mapToInt(one -> one.getRecords().size()).sum();
    if (records == 0 && message.getOffsets().isEmpty()) {
      beginTransactions(session, message, frame);
      return;
    }
    Optional<CommitId> commitId = commitId(message);
    Optional<CommitOffsets> offsets = offsets(message);
    if (offsets.isPresent()) {
      access.require(READ, GROUP, message.getGroup());
      message.getOffsets().forEach(one -> access.require(READ, TOPIC, one.getTopic()));
    }
    PlainTransaction transaction =
        new PlainTransaction(session, producers, access, message.getTopics());
    long costBytes = PlainRequest.costBytes(frame.readableBytes(), records);
    producers.reserve(costBytes);
    Request request = Request.begin(session, message, frame.readableBytes());
    frame.retain();
    request.answer(
        transaction.write(offsets, commitId),
        outcome -> {
          boolean isResend = outcome == TransactionWriter.Outcome.COMMITTED_BEFORE;
          return new TransactionProduced(
              message.getRequestId(),
              isResend ? List.of() : transaction.results(),
              isResend,
              message.getCommitId());
        },
        () -> {
          producers.release(costBytes);
          frame.release();
        });
  }

  /** Says which transaction was the last of a client that has restarted. */
  private static void beginTransactions(
      StreamSession session, ProduceTransaction message, ByteBuf frame) {
    if (message.getTransactionalId().isEmpty() || !message.getCommitId().isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "the transaction has neither records nor offsets");
    }
    SessionLoop loop = session.loop();
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        loop.services().transactions().begin(message.getTransactionalId(), loop.requestDeadline()),
        lastCommitId ->
            new TransactionProduced(message.getRequestId(), List.of(), false, lastCommitId));
  }

  private static Optional<CommitId> commitId(ProduceTransaction message) {
    String transactionalId = message.getTransactionalId();
    String id = message.getCommitId();
    if (transactionalId.isEmpty() != id.isEmpty() || id.length() > MAX_COMMIT_ID_LENGTH) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "expected both transactionalId and commitId, of at most "
              + MAX_COMMIT_ID_LENGTH
              + " characters, or neither");
    }
    return id.isEmpty()
        ? Optional.empty()
        : Optional.of(new CommitId(transactionalId, id, message.getPreviousCommitId()));
  }

  private static Optional<CommitOffsets> offsets(ProduceTransaction message) {
    if (message.getGroup().isEmpty() != message.getOffsets().isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "expected both a group and its offsets, or neither");
    }
    return message.getGroup().isEmpty()
        ? Optional.empty()
        : Optional.of(
            new CommitOffsets(
                message.getGroup(),
                new Member(message.getMemberId(), Optional.empty()),
                message.getMemberEpoch(),
                message.getOffsets().stream().map(GroupPositions::toCommit).toList()));
  }
}
