package io.millrace.endpoint.session;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.SubscribeQueue;
import io.millrace.protocol.stream.message.Unsubscribed;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The streams of one session, by the ids that the client chose.
 *
 * <p>Threading: its session's.
 */
public final class SessionStreams {
  private final StreamSession session;
  private final Map<Integer, OpenStream> open = new LinkedHashMap<>();
  private final Map<Integer, Future<Void>> ending = new HashMap<>();
  private int first;
  private boolean keepsLocks;

  /** The id of the next stream, if the client has asked for its records by their schema. */
  private @Nullable Integer nextDecoded;

  /** The ids of the open streams that show their records so. */
  private final Set<Integer> decoded = new HashSet<>();

  /** The writes of the session that wait for the partitions of their keys. */
  final KeyedWrites writes;

  SessionStreams(StreamSession session) {
    this.session = session;
    this.writes = new KeyedWrites(session.loop());
  }

  /**
   * Opens a stream. The client is told when its positions are known, or why they cannot be found.
   *
   * @param query null if the client's message cannot have one
   * @param selfGranting whether the server renews its credit
   * @param access decides which topics and which group the stream may read, also later
   * @throws StreamException if it cannot be opened; nothing has changed then
   */
  public void subscribe(
      Subscribe subscribe, @Nullable Query query, boolean selfGranting, ClientAccess access) {
    int id = subscribe.getStreamId();
    boolean decodes = takeDecoded(id);
    requireRoom(id, subscribe.getGroup() != null);
    start(
        id,
        decodes,
        subscribe,
        new StreamSubscription(session, subscribe, query, selfGranting, access.filteringKeys()));
  }

  /**
   * Opens the stream of a queue's worker. The client is told when it has joined, or why it cannot.
   *
   * @throws StreamException if it cannot be opened; nothing has changed then
   */
  public void subscribe(SubscribeQueue subscribe, ClientAccess access) {
    int id = subscribe.getStreamId();
    boolean decodes = takeDecoded(id);
    requireRoom(id, true);
    start(id, decodes, subscribe, new QueueStream(session, subscribe, access));
  }

  /**
   * Makes the next stream show its records by their schema, if it has this id.
   *
   * @throws StreamException INVALID_REQUEST
   */
  public void decodeNext(int id) {
    if (session.format() != WireFormat.JSON || open.containsKey(id)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "decodeStream needs a connection in JSON, and a stream that is not open yet");
    }
    nextDecoded = id;
  }

  private boolean takeDecoded(int id) {
    boolean decodes = nextDecoded != null && nextDecoded == id;
    nextDecoded = null;
    return decodes;
  }

  boolean isDecoded(int id) {
    return !decoded.isEmpty() && decoded.contains(id);
  }

  private void requireRoom(int id, boolean isMember) {
    session.requireNotDraining();
    int limit = session.loop().limits().maxStreams();
    if (open.containsKey(id)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "stream " + id + " is already open; unsubscribe it first or choose another id");
    }
    if (open.size() >= limit) {
      throw new StreamException(
          ErrorCode.LIMIT_EXCEEDED,
          "the connection has " + open.size() + " streams, the limit is " + limit);
    }
    if (isMember) {
      requireRoomForMember();
    }
  }

  private void requireRoomForMember() {
    int limit = session.loop().limits().maxMembers();
    long members = open.values().stream().filter(OpenStream::isMember).count();
    if (members >= limit) {
      throw new StreamException(
          ErrorCode.LIMIT_EXCEEDED,
          "the connection has " + members + " streams in groups, the limit is " + limit);
    }
  }

  private void start(int id, boolean decodes, SpecificRecord subscribe, OpenStream stream) {
    open.put(id, stream);
    if (decodes) {
      decoded.add(id);
    }
    stream
        .start(ending.getOrDefault(id, Future.succeededFuture()))
        .onFailure(cause -> onStartFailed(id, subscribe, stream, cause));
  }

  private void onStartFailed(int id, SpecificRecord subscribe, OpenStream stream, Throwable cause) {
    if (open.remove(id, stream)) {
      decoded.remove(id);
      stream.close(true);
      session.fail(subscribe, cause);
      session.streamGone(CloseCode.SUBSCRIPTION_FAILED, String.valueOf(cause.getMessage()));
    }
  }

  /**
   * @throws StreamException UNKNOWN_STREAM, or INVALID_REQUEST if it is that of a queue
   */
  public StreamSubscription get(int id) {
    if (find(id) instanceof StreamSubscription stream) {
      return stream;
    }
    throw new StreamException(
        ErrorCode.INVALID_REQUEST,
        "stream " + id + " is that of a queue, which takes acknowledge, credit and unsubscribe");
  }

  /**
   * @throws StreamException UNKNOWN_STREAM, or INVALID_REQUEST if it is not that of a queue
   */
  public QueueStream queue(int id) {
    if (find(id) instanceof QueueStream stream) {
      return stream;
    }
    throw new StreamException(
        ErrorCode.INVALID_REQUEST,
        "stream " + id + " is not that of a queue; open one with subscribeQueue");
  }

  /**
   * Changes the credit of a stream.
   *
   * @throws StreamException UNKNOWN_STREAM or INVALID_REQUEST
   */
  public void grant(int id, long records, long bytes) {
    find(id).grant(records, bytes);
  }

  private OpenStream find(int id) {
    OpenStream stream = open.get(id);
    if (stream == null) {
      throw new StreamException(
          ErrorCode.UNKNOWN_STREAM, "stream " + id + " is not open on this connection");
    }
    return stream;
  }

  /** The resume token of the only stream; null if there is none, or its start is unknown. */
  @Nullable String resumeToken() {
    if (open.size() != 1) {
      return null;
    }
    RecordStream stream = get(open.keySet().iterator().next()).stream();
    return stream.isOpen() ? stream.resumeToken().toText() : null;
  }

  /**
   * Closes a stream. The client is told of the end after everything else about the stream, such as
   * a member's last commit. The id can be used again at once; a new stream with it begins after
   * that.
   *
   * @throws StreamException UNKNOWN_STREAM
   */
  public void end(int id, String reason) {
    OpenStream stream = find(id);
    open.remove(id);
    decoded.remove(id);
    Future<Void> before = ending.getOrDefault(id, Future.succeededFuture());
    Future<Void> closed = stream.close(true);
    Future<Void> ended = before.transform(done -> closed);
    if (ended.isComplete()) {
      session.send(new Unsubscribed(id, reason));
      return;
    }
    ending.put(id, ended);
    session.endingBegan();
    ended.onComplete(
        done -> {
          ending.remove(id, ended);
          session.send(new Unsubscribed(id, reason));
          session.requestEnded(0);
        });
  }

  /** Lets workers keep their locks when the connection ends: they may still be at work. */
  public void keepLocks() {
    keepsLocks = true;
  }

  boolean keepsLocks() {
    return keepsLocks;
  }

  /** Tells the streams of workers that the client's program runs. */
  public void onClientAlive() {
    for (OpenStream stream : List.copyOf(open.values())) {
      if (stream instanceof QueueStream queue) {
        queue.onClientAlive();
      }
    }
  }

  /** Commits and ends all memberships; completes when that is done. */
  Future<Void> leaveGroups() {
    keepLocks();
    return Future.join(open.values().stream().map(OpenStream::leaveGroup).toList())
        .transform(done -> Future.succeededFuture());
  }

  /**
   * Continues reading for all streams, starting with another one each time: the first one may fill
   * the socket.
   */
  void pump() {
    List<OpenStream> streams = new ArrayList<>(open.values());
    first = streams.isEmpty() ? 0 : (first + 1) % streams.size();
    Collections.rotate(streams, -first);
    streams.forEach(OpenStream::pump);
  }

  void onImage() {
    for (OpenStream stream : List.copyOf(open.values())) {
      stream.onImage();
    }
  }

  void close() {
    List<OpenStream> closing = List.copyOf(open.values());
    open.clear();
    closing.forEach(stream -> stream.close(false));
  }
}
