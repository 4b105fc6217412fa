package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.FirstAttempt;
import io.millrace.endpoint.session.OpenStream;
import io.millrace.endpoint.session.RefusedStream;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.group.MemberClaims;
import io.millrace.endpoint.session.group.OffsetCommitter;
import io.millrace.endpoint.session.group.StreamSubscription;
import io.millrace.endpoint.session.queue.QueueStream;
import io.millrace.endpoint.session.queue.QueueTake;
import io.millrace.endpoint.session.read.RecordStream;
import io.millrace.endpoint.session.read.SharedReads;
import io.millrace.endpoint.session.read.StartSpec;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.millrace.protocol.stream.message.Acknowledge;
import io.millrace.protocol.stream.message.AcknowledgeFailure;
import io.millrace.protocol.stream.message.Commit;
import io.millrace.protocol.stream.message.Committed;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.DecodeStream;
import io.millrace.protocol.stream.message.GetPosition;
import io.millrace.protocol.stream.message.LeaveQueue;
import io.millrace.protocol.stream.message.Pause;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.PositionReply;
import io.millrace.protocol.stream.message.Released;
import io.millrace.protocol.stream.message.Resume;
import io.millrace.protocol.stream.message.Seek;
import io.millrace.protocol.stream.message.Sought;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.SubscribeFiltered;
import io.millrace.protocol.stream.message.SubscribeQueue;
import io.millrace.protocol.stream.message.SubscribeWorker;
import io.millrace.protocol.stream.message.Unsubscribe;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The handlers of messages about one subscription: its start and end, credit, position and commits.
 */
final class SubscriptionHandlers {
  private final SharedReads reads;
  private final MemberClaims claims;

  SubscriptionHandlers(SharedReads reads, MemberClaims claims) {
    this.reads = reads;
    this.claims = claims;
  }

  /**
   * Opens a stream of records.
   *
   * @param query null if the client's message cannot have one
   * @param selfGranting whether the server renews its credit
   */
  void open(
      StreamSession session,
      Subscribe message,
      @Nullable Query query,
      boolean selfGranting,
      ClientAccess access) {
    Supplier<OpenStream> stream =
        () ->
            new StreamSubscription(
                session, reads, claims, message, query, selfGranting, access.filteringKeys());
    String group = message.getGroup();
    if (group == null || group.isEmpty()) {
      session.streams().open(message.getStreamId(), message, group != null, stream);
      return;
    }
    SessionLoop loop = session.loop();
    Supplier<Future<?>> attempt =
        () ->
            FirstAttempt.storeRefused(
                loop, access.filteringKeys(), session.isolation(), group, message.getTopics());
    session
        .streams()
        .open(message.getStreamId(), message, true, () -> RefusedStream.unless(stream, attempt));
  }

  /** Opens a stream. */
  void subscribe(StreamSession session, Subscribe message, ByteBuf frame, ClientAccess access) {
    open(session, message, null, false, access);
  }

  /** Opens a stream with a query. Its message has all fields of subscribe. */
  void subscribeFiltered(
      StreamSession session, SubscribeFiltered message, ByteBuf frame, ClientAccess access) {
    Subscribe subscribe = new Subscribe();
    for (Schema.Field field : subscribe.getSchema().getFields()) {
      subscribe.put(field.pos(), message.get(field.name()));
    }
    Query query = Query.of(message.getWhere(), message.getSelect());
    open(session, subscribe, query, false, access);
  }

  /** Opens the stream of a queue's worker. */
  static void subscribeQueue(
      StreamSession session, SubscribeQueue message, ByteBuf frame, ClientAccess access) {
    subscribeWorker(
        session,
        new SubscribeWorker(
            message.getStreamId(),
            message.getGroup(),
            message.getTopics(),
            message.getFromEarliest(),
            message.getCreditRecords(),
            message.getCreditBytes(),
            UUID.randomUUID().toString(),
            List.of()),
        frame,
        access);
  }

  /** The same for a worker that names its streams. */
  static void subscribeWorker(
      StreamSession session, SubscribeWorker message, ByteBuf frame, ClientAccess access) {
    Supplier<OpenStream> stream = () -> new QueueStream(session, message, access);
    SessionLoop loop = session.loop();
    Supplier<Future<?>> attempt =
        () ->
            QueueTake.storeAttempt(
                loop,
                access,
                message.getGroup(),
                message.getTopics(),
                message.getFromEarliest(),
                session.streams().startsQueuesAtEnd());
    session
        .streams()
        .open(message.getStreamId(), message, true, () -> RefusedStream.unless(stream, attempt));
  }

  /** Makes the next stream show its records by their schema. */
  static void decodeStream(
      StreamSession session, DecodeStream message, ByteBuf frame, ClientAccess access) {
    session.streams().decodeNext(message.getStreamId());
  }

  /** Reports the outcome of records of a queue. */
  static void acknowledge(
      StreamSession session, Acknowledge message, ByteBuf frame, ClientAccess access) {
    queue(session, message.getStreamId()).acknowledge(message, "", frame.readableBytes());
  }

  /** Reports the outcome of records of a queue, with the reason of their failure. */
  static void acknowledgeFailure(
      StreamSession session, AcknowledgeFailure message, ByteBuf frame, ClientAccess access) {
    Acknowledge plain =
        new Acknowledge(message.getRequestId(), message.getStreamId(), message.getItems());
    queue(session, message.getStreamId())
        .acknowledge(plain, message.getReason(), frame.readableBytes());
  }

  /** Closes the stream of a worker, and returns its records. */
  static void leaveQueue(
      StreamSession session, LeaveQueue message, ByteBuf frame, ClientAccess access) {
    queue(session, message.getStreamId()).leave();
  }

  /** Closes a stream. */
  static void unsubscribe(
      StreamSession session, Unsubscribe message, ByteBuf frame, ClientAccess access) {
    session.streams().end(message.getStreamId(), "");
  }

  /** Grants a stream more credit. */
  static void credit(StreamSession session, Credit message, ByteBuf frame, ClientAccess access) {
    session.streams().find(message.getStreamId()).grant(message.getRecords(), message.getBytes());
  }

  /** Pauses a stream or some of its partitions. */
  static void pause(StreamSession session, Pause message, ByteBuf frame, ClientAccess access) {
    StreamSubscription subscription = subscription(session, message.getStreamId());
    subscription.onActivity();
    subscription.stream().pause(message.getPartitions());
  }

  /** Resumes a stream or some of its partitions. */
  static void resume(StreamSession session, Resume message, ByteBuf frame, ClientAccess access) {
    StreamSubscription subscription = subscription(session, message.getStreamId());
    subscription.onActivity();
    subscription.stream().resume(message.getPartitions());
  }

  /** Moves a stream's position. */
  static void seek(StreamSession session, Seek message, ByteBuf frame, ClientAccess access) {
    StreamSubscription subscription = subscription(session, message.getStreamId());
    StartSpec start = StartSpec.of(message);
    subscription.onActivity();
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        subscription.seek(start),
        positions -> new Sought(message.getRequestId(), message.getStreamId(), positions),
        subscription.stream()::pump);
  }

  /** Returns a stream's position and resume token, after all seeks before it have been done. */
  static void getPosition(
      StreamSession session, GetPosition message, ByteBuf frame, ClientAccess access) {
    StreamSubscription subscription = subscription(session, message.getStreamId());
    if (subscription.isMoving()) {
      Request request = Request.begin(session, message, frame.readableBytes());
      request.answer(subscription.whenMoved(), moved -> reply(message, subscription));
    } else {
      session.send(reply(message, subscription));
    }
  }

  private static PositionReply reply(GetPosition message, StreamSubscription subscription) {
    RecordStream stream = subscription.stream();
    List<Position> positions = subscription.cursors().positions();
    return new PositionReply(
        message.getRequestId(), stream.id(), positions, stream.resumeToken().toText());
  }

  /** Commits the positions of a stream in a group. */
  static void commit(StreamSession session, Commit message, ByteBuf frame, ClientAccess access) {
    OffsetCommitter committer =
        subscription(session, message.getStreamId()).requireGroup().committer();
    List<OffsetCommit> offsets = committer.toCommit(message.getOffsets());
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        committer.commit(offsets),
        positions -> new Committed(message.getRequestId(), message.getStreamId(), positions));
  }

  /** Lets the group assign revoked partitions to others, since the client has released them. */
  static void released(
      StreamSession session, Released message, ByteBuf frame, ClientAccess access) {
    subscription(session, message.getStreamId()).requireGroup().released(message.getPartitions());
  }

  private static StreamSubscription subscription(StreamSession session, int id) {
    if (session.streams().find(id) instanceof StreamSubscription stream) {
      return stream;
    }
    throw new StreamException(
        ErrorCode.INVALID_REQUEST,
        "stream " + id + " is that of a queue, which takes acknowledge, credit and unsubscribe");
  }

  private static QueueStream queue(StreamSession session, int id) {
    if (session.streams().find(id) instanceof QueueStream stream) {
      return stream;
    }
    throw new StreamException(
        ErrorCode.INVALID_REQUEST,
        "stream " + id + " is not that of a queue; open one with subscribeQueue");
  }
}
