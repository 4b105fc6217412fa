package io.millrace.bus.wire;

import static java.util.function.Function.identity;
import static java.util.stream.Collectors.toMap;

import io.millrace.bus.request.Address;
import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.ControllerRequest;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.share.ShareCounts;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareStatus;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The codec for frames of one message. The converter of a kind is built for its first frame, since
 * a starting node needs only a few of them.
 *
 * <p>Threading: any thread.
 */
final class FrameCodec {
  private static final Map<WireKind, RecordShape> SHAPES = new ConcurrentHashMap<>();

  /** The kind of each message; without transactions, if it may have some. */
  private static final Map<Class<?>, WireKind> KINDS =
      Arrays.stream(WireKind.values())
          .filter(WireKind::isMessage)
          .collect(toMap(WireKind::content, identity(), (plain, transactional) -> plain));

  private FrameCodec() {}

  /** The converter of a kind that is one message. */
  static RecordShape shapeOf(WireKind kind) {
    RecordShape shape = SHAPES.get(kind);
    return shape == null ? build(kind) : shape;
  }

  /** One thread at a time: two can deadlock if they initialize classes in different orders. */
  private static synchronized RecordShape build(WireKind kind) {
    return SHAPES.computeIfAbsent(
        kind, absent -> ShapeFactory.message(absent.envelope(), absent.content()));
  }

  /** The form in which a message is sent that has no schema of its own. */
  interface SentForm {
    BusMessage toMessage();
  }

  /** The command that the schema of the others lacks, since earlier releases do not know it. */
  record AlterGroupRequest(
      long correlationId,
      Address<ReplyBatch> replyTo,
      long deadlineNanos,
      ControllerCommand.AlterGroup command)
      implements SentForm {
    @Override
    public BusMessage toMessage() {
      return new ControllerRequest(correlationId, replyTo, command, deadlineNanos);
    }
  }

  /** The command that the schema of the others lacks, since earlier releases do not know it. */
  record ChangeAccess(
      long correlationId,
      Address<ReplyBatch> replyTo,
      long deadlineNanos,
      ControllerCommand.ChangeAccess command)
      implements SentForm {
    @Override
    public BusMessage toMessage() {
      return new ControllerRequest(correlationId, replyTo, command, deadlineNanos);
    }
  }

  /** A heartbeat with the image that the broker has applied, which the schema of others lacks. */
  record Heartbeat(
      long correlationId,
      Address<ReplyBatch> replyTo,
      long deadlineNanos,
      ControllerCommand.BrokerHeartbeat command)
      implements SentForm {
    @Override
    public BusMessage toMessage() {
      return new ControllerRequest(correlationId, replyTo, command, deadlineNanos);
    }
  }

  private static Object toSent(BusMessage message) {
    if (message instanceof CoordinatorRequest request) {
      return CoordinatorWire.question(request);
    } else if (message instanceof CoordinatorReply reply) {
      return CoordinatorWire.answer(reply);
    } else if (message instanceof ControllerRequest request
        && request.command() instanceof ControllerCommand.AlterGroup alter) {
      return new AlterGroupRequest(
          request.correlationId(), request.replyTo(), request.deadlineNanos(), alter);
    } else if (message instanceof ControllerRequest request
        && request.command() instanceof ControllerCommand.ChangeAccess change) {
      return new ChangeAccess(
          request.correlationId(), request.replyTo(), request.deadlineNanos(), change);
    } else if (message instanceof ControllerRequest request
        && request.command() instanceof ControllerCommand.BrokerHeartbeat heartbeat
        && heartbeat.request().imageVersion() > 0) {
      return new Heartbeat(
          request.correlationId(), request.replyTo(), request.deadlineNanos(), heartbeat);
    }
    return message;
  }

  /**
   * Messages with transactions or conditions have schemas of their own, which earlier releases do
   * not know.
   */
  private static @Nullable WireKind kindOf(Object sent) {
    return switch (sent) {
      case ShardRequest.Append append when append.hasPartitionCounts() -> WireKind.PLACED_APPEND;
      case ShardRequest.Append append when append.hasClientConditions() ->
          WireKind.CONDITIONAL_APPEND;
      case ShardRequest.Append append when append.hasTransactions() ->
          WireKind.APPEND_TO_TRANSACTIONS;
      case ShardRequest.Read read
          when read.entries().stream().anyMatch(entry -> entry.hint().isPresent()) ->
          WireKind.KEYED_READ;
      case ShardReply.ReadDone done
          when done.results().stream().anyMatch(result -> result.indexed().isPresent()) ->
          WireKind.KEYED_READ_DONE;
      case ShardRequest.Read read when read.isOfCommitted() -> WireKind.READ_COMMITTED;
      case ShardReply.ReadDone done when done.hasTransactions() -> WireKind.COMMITTED_READ_DONE;
      case ShardRequest.FindOffsets find when find.isOfCommitted() ->
          WireKind.FIND_COMMITTED_OFFSETS;
      case ShardReply.LogsDescribed described when described.hasTransactions() ->
          WireKind.TRANSACTIONAL_LOGS_DESCRIBED;
      case ShardRequest.InspectShares inspect
          when inspect.entries().stream().anyMatch(ShareInspection::isOfDeadLetters) ->
          WireKind.DEAD_LETTERS;
      case ShardReply.SharesInspected inspected
          when inspected.results().stream().anyMatch(FrameCodec::hasDeadLetterCounts) ->
          WireKind.SHARES_COUNTED;
      case ShardRequest.Share share when share.request().hasHandOrReason() ->
          WireKind.SHARE_ATTEMPT;
      case ShardReply.Shared shared
          when shared.results().stream().anyMatch(result -> result.fetched().isLastAttempt()) ->
          WireKind.ATTEMPT_SHARED;
      case ReplicaFetchRequest fetch when fetch.isIdle() -> WireKind.IDLE_REPLICA_FETCH;
      case ReplicaFetchReply part when part.isOfIdleFetch() -> WireKind.IDLE_REPLICA_FETCHED;
      case ReplicaFetchRequest fetch when fetch.hasReaders() -> WireKind.SERVING_REPLICA_FETCH;
      default -> KINDS.get(sent.getClass());
    };
  }

  /** A failure has the counts of nothing, also in a cluster that may not send them. */
  private static boolean hasDeadLetterCounts(ShareStatus status) {
    return status.error() == ErrorCode.NONE && status.counts().deadLetters() != ShareCounts.UNKNOWN;
  }

  /**
   * Appends the message's frame. Releases the message's buffers, also on failure.
   *
   * @throws IllegalStateException if the message is only for this node
   */
  static void encode(Buffer frame, BusMessage message, RemainingTime time) {
    Object sent = toSent(message);
    WireKind kind = kindOf(sent);
    if (kind == null) {
      throw new IllegalStateException(
          message.getClass().getSimpleName()
              + " is a local message and cannot be sent to another node");
    }
    WireOutput out = new WireOutput(time);
    try {
      shapeOf(kind).write(sent, out);
      out.appendTo(frame, kind);
    } finally {
      out.release();
      message.discard();
    }
  }

  /**
   * Reads the message of a frame.
   *
   * @param contents the bytes after the envelope
   * @throws io.millrace.model.StreamException INVALID_REQUEST or CORRUPT_MESSAGE if the bytes are
   *     not what {@link #encode} writes
   */
  static BusMessage decode(WireKind kind, ByteBuf envelope, ByteBuf contents, RemainingTime time) {
    if (!kind.isMessage()) {
      throw WireFormatError.of("unexpected frame of kind %s".formatted(kind));
    }
    WireInput in = new WireInput(time, ByteBufUtil.getBytes(envelope), contents);
    Object sent = in.read(shapeOf(kind), kind.content());
    // The caller refuses bytes that are left over.
    envelope.skipBytes(envelope.readableBytes() - in.remaining());
    if (sent instanceof ReplicaFetchRequest fetch) {
      fetch.entries().forEach(FrameCodec::requireValid);
    }
    return sent instanceof SentForm form ? form.toMessage() : (BusMessage) sent;
  }

  private static void requireValid(ReplicaFetchRequest.Entry entry) {
    if (entry.leaderEpoch() < 0
        // A follower that counts only with its synced records sends the complement.
        || Math.max(entry.durableOffset(), ~entry.durableOffset()) > entry.fetchOffset()) {
      throw WireFormatError.of(
          "invalid fetch: leader epoch %s, offset %s, durable offset %s"
              .formatted(entry.leaderEpoch(), entry.fetchOffset(), entry.durableOffset()));
    }
  }
}
