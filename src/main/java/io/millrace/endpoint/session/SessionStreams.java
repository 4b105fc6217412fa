package io.millrace.endpoint.session;

import io.millrace.endpoint.SocketMemory;
import io.millrace.model.ErrorCode;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Goaway;
import io.millrace.protocol.stream.message.Unsubscribed;
import io.millrace.protocol.stream.message.UseSchemaVersion;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The streams of one session, by the ids that the client chose.
 *
 * <p>Threading: its session's.
 */
public final class SessionStreams {
  /**
   * The pause of a client that a full node sends away. Its own backoff starts again with each
   * handshake.
   */
  private static final int FULL_DELAY_MS = 500;

  private final StreamSession session;
  private final Map<Integer, OpenStream> open = new LinkedHashMap<>(2);
  private final Map<Integer, Future<Void>> ending = new HashMap<>();
  private int first;
  private boolean keepsLocks;
  private boolean startsQueuesAtEnd;
  private int starting;
  private long identityBytes;
  private long countedBytes;
  private boolean isCountStale;
  private boolean isCountedAlways;
  private boolean isProbedOften = true;
  private @Nullable Future<Map<PartitionId, OffsetResult>> knownEnds;

  /** The id of the next stream, if the client has asked for its records by their schema. */
  private @Nullable Integer nextDecoded;

  /** The ids of the open streams that show their records so. */
  private final Set<Integer> decoded = new HashSet<>();

  /** The schema version that the client has named for its next stream or lookup. */
  private @Nullable UseSchemaVersion nextVersion;

  /** The writes of the session that wait for the partitions of their keys. */
  public final KeyedWrites writes;

  SessionStreams(StreamSession session) {
    this.session = session;
    this.writes = new KeyedWrites(session.loop());
  }

  /**
   * Opens a stream. The client is told when it has started, or why it cannot.
   *
   * @param isMember whether it joins a group or a queue
   * @param create called once the connection is known to have room
   * @throws StreamException if it cannot be opened; nothing has changed then
   */
  public void open(
      int id, SpecificRecord subscribe, boolean isMember, Supplier<OpenStream> create) {
    boolean decodes = takeDecoded(id);
    requireRoom(id, isMember);
    if (!hasMemory()) {
      refuse(subscribe, isMember);
      return;
    }
    OpenStream stream = create.get();
    open.put(id, stream);
    isCountedAlways |= isMember;
    if (isMember) {
      probeOften();
    }
    recount();
    if (decodes) {
      decoded.add(id);
    }
    starting++;
    stream
        .start(ending.getOrDefault(id, Future.succeededFuture()))
        .onComplete(done -> starting--)
        .onComplete(done -> countAtNextSweep())
        .onFailure(cause -> onStartFailed(id, subscribe, stream, cause));
  }

  private SocketMemory memory() {
    return session.loop().services().socketMemory();
  }

  private boolean hasMemory() {
    return memory().hasRoomFor(SocketMemory.Use.SUBSCRIPTION) || !session.transport().isLasting();
  }

  /**
   * Sends the client to another node, unless it has other streams here and can repeat this one.
   * Members do not repeat theirs.
   */
  private void refuse(SpecificRecord subscribe, boolean isMember) {
    if (open.isEmpty() || isMember) {
      sendElsewhere();
    } else {
      session.fail(subscribe, memory().refusal());
    }
  }

  /**
   * Ends an open connection once its requests are answered. After an error alone, a client would
   * give those up, and return to this node.
   */
  private void sendElsewhere() {
    String reason = String.valueOf(memory().refusal().getMessage());
    if (session.hasRequests()) {
      session.loop().services().journal().refusals().onConnection(session.peer(), reason);
      session.goaway(reason);
      return;
    }
    if (session.urlOptions() == null) {
      session.send(new Goaway(FULL_DELAY_MS, reason));
    }
    refuseAsFull();
  }

  /** Ends the connection because the node has no memory for its streams. */
  public void refuseAsFull() {
    StreamException refusal = memory().refusal();
    String reason = String.valueOf(refusal.getMessage());
    session.loop().services().journal().refusals().onConnection(session.peer(), reason);
    session.sendError(null, null, refusal.code(), reason);
    session.close(CloseCode.LIMIT_EXCEEDED, reason);
  }

  /** Sends the error of a subscription by URL, and closes the connection. */
  public void refuseUrl(int id, StreamException refusal) {
    String reason = String.valueOf(refusal.getMessage());
    session.sendError(null, id, refusal.code(), reason);
    session.close(CloseCode.SUBSCRIPTION_FAILED, reason);
  }

  /**
   * Follows the client's new identity. A crowd's connections can all be admitted before their
   * tickets arrive, so a full node refuses those too, and renewals that are larger.
   *
   * @param isFirst whether the client still waits for its welcome
   */
  void onLoggedIn(boolean isFirst) {
    onImage();
    long before = identityBytes;
    boolean isWelcome = session.identity().scope() == null || hasMemory();
    countIdentity();
    if (isWelcome || identityBytes <= before) {
      return;
    } else if (isFirst) {
      refuseAsFull();
    } else {
      sendElsewhere();
    }
  }

  /** Counts the identity of a lasting connection, until it closes. */
  void countIdentity() {
    boolean isKept = session.transport().isLasting() && !session.isClosed();
    identityBytes = isKept ? session.identity().heapBytes() : 0;
    recount();
  }

  /** Notes that the heap of a stream has changed. */
  public void countAtNextSweep() {
    if (!isCountStale) {
      session.loop().endRest(session);
    }
    isCountStale = true;
  }

  /** Notes a stream whose heap changes with its records, as that of a member or a table does. */
  public void countAtEachSweep() {
    isCountedAlways = true;
  }

  /** A count visits a dozen objects, which is too much for each of thousands of steady pages. */
  void sweep() {
    if (isCountStale || isCountedAlways) {
      isCountStale = false;
      recount();
    }
    if (!isProbedOften) {
      return;
    }
    int timeoutMs = shortestSessionTimeoutMs();
    session.liveness.onMemberSwept(timeoutMs, session.transport().unsentBytes());
    if (timeoutMs == 0 && !session.liveness.isPresent()) {
      isProbedOften = false;
      session.transport().setProbedOften(false);
    }
  }

  /** Whether a sweep has nothing to do for its streams. */
  boolean isSteady() {
    return !isCountStale && !isCountedAlways && !isProbedOften;
  }

  private int shortestSessionTimeoutMs() {
    return open.values().stream()
        .mapToInt(OpenStream::sessionTimeoutMs)
        .filter(timeoutMs -> timeoutMs > 0)
        .min()
        .orElse(0);
  }

  /** Notes that the client holds partitions, jobs or presence rows, so others wait for its loss. */
  public void probeOften() {
    if (!isProbedOften) {
      isProbedOften = true;
      session.transport().setProbedOften(true);
    }
  }

  /** Counts the heap of its identity and its streams again; returns whether that has grown. */
  private boolean recount() {
    long before = countedBytes;
    countedBytes = identityBytes + (open.isEmpty() ? 0 : session.transport().heapBytes());
    for (OpenStream stream : open.values()) {
      countedBytes += stream.countHeap();
    }
    if (countedBytes != before) {
      memory().add(countedBytes - before);
    }
    return countedBytes > before;
  }

  /**
   * Keeps a write from overtaking the lookup of the end, for a client that subscribes and then
   * writes without waiting.
   */
  void beforeRequest() {
    if (starting > 0) {
      session.loop().sharedOffsets().hurry();
    }
  }

  /**
   * Sets the ends of the partitions as they were before the client heard that its connection is
   * open.
   */
  public void setKnownEnds(Future<Map<PartitionId, OffsetResult>> ends) {
    knownEnds = ends;
  }

  /** Returns those ends once, and otherwise none. */
  public Future<Map<PartitionId, OffsetResult>> takeKnownEnds() {
    var ends = knownEnds;
    knownEnds = null;
    return ends == null ? Future.succeededFuture(Map.of()) : ends;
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

  /** Notes the schema version of the stream or request that the client sends next. */
  public void useNext(UseSchemaVersion message) {
    nextVersion = message;
  }

  /**
   * The version that the client has named for this subscription or lookup; see {@link
   * ReaderVersions}.
   */
  public int takeSchemaVersion(SpecificRecord message) {
    UseSchemaVersion named = nextVersion;
    nextVersion = null;
    return named != null
            && Objects.equals(named.getStreamId(), RequestIds.streamId(message))
            && Objects.equals(named.getRequestId(), RequestIds.requestId(message))
        ? named.getVersion()
        : ContentDecoder.AS_WRITTEN;
  }

  /** The version that a stream shows its values as. */
  public int schemaVersion(int id) {
    OpenStream stream = open.get(id);
    return stream == null ? ContentDecoder.AS_WRITTEN : stream.schemaVersion();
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
    long members = open.values().stream().filter(each -> each.sessionTimeoutMs() > 0).count();
    if (members >= limit) {
      throw new StreamException(
          ErrorCode.LIMIT_EXCEEDED,
          "the connection has " + members + " streams in groups, the limit is " + limit);
    }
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
   * @throws StreamException UNKNOWN_STREAM
   */
  public OpenStream find(int id) {
    OpenStream stream = open.get(id);
    if (stream == null) {
      throw new StreamException(
          ErrorCode.UNKNOWN_STREAM, "stream " + id + " is not open on this connection");
    }
    return stream;
  }

  boolean isOpen(int id, OpenStream stream) {
    return stream.equals(open.get(id));
  }

  /** The resume token of the only stream; null if there is none, or its start is unknown. */
  @Nullable String resumeToken() {
    return open.size() == 1 ? open.values().iterator().next().resumeToken() : null;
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
    countAtNextSweep();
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

  List<OpenStream> all() {
    return List.copyOf(open.values());
  }

  /** Ends each stream with an error. */
  void endAll(ErrorCode code, String reason) {
    for (int id : List.copyOf(open.keySet())) {
      session.sendError(null, id, code, reason);
      end(id, reason);
    }
  }

  /** Lets workers keep their locks when the connection ends: they may still be at work. */
  public void keepLocks() {
    keepsLocks = true;
  }

  public boolean keepsLocks() {
    return keepsLocks;
  }

  /** Makes the queues that this connection's workers create begin at the end of their topics. */
  public void startQueuesAtEnd() {
    startsQueuesAtEnd = true;
  }

  public boolean startsQueuesAtEnd() {
    return startsQueuesAtEnd;
  }

  /** Tells the streams of workers that the client's program runs. */
  public void onClientAlive() {
    for (OpenStream stream : List.copyOf(open.values())) {
      stream.onClientAlive();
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

  /**
   * New partitions can take more memory than the node has. The client then continues on another
   * node.
   */
  void onImage() {
    recount();
    for (OpenStream stream : List.copyOf(open.values())) {
      stream.onImage();
    }
    if (recount() && !hasMemory()) {
      sendElsewhere();
    }
  }

  void close() {
    List<OpenStream> closing = List.copyOf(open.values());
    open.clear();
    identityBytes = 0;
    recount();
    closing.forEach(stream -> stream.close(false));
  }
}
