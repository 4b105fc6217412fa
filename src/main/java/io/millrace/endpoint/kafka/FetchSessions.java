package io.millrace.endpoint.kafka;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * The fetch sessions (KIP-227) of one event loop's connections. A session belongs to the connection
 * that created it and ends with it; other connections cannot use it. When the limit is reached, the
 * session that was unused for longest is evicted if it was idle long enough; otherwise the client
 * is served without a session.
 *
 * <p>Threading: its event loop.
 */
public final class FetchSessions {
  private static final int NO_SESSION = 0;
  private static final int FIRST_EPOCH = 0;
  private static final int LAST_EPOCH = -1;
  private static final long UNUSED_NANOS = TimeUnit.SECONDS.toNanos(120);

  private final FetchSessionSlots slots;
  private final IntSupplier randomIds;
  private final LongSupplier nowNanos;
  private final LongSupplier imageVersion;
  private final int shards;
  private final IntConsumer endWatch;
  private final Map<Integer, FetchSession> sessions = new HashMap<>();

  /**
   * Creates the sessions of an event loop.
   *
   * @param slots shared by all loops
   * @param randomIds random numbers; those that are not usable as a new id are skipped
   * @param endWatch ends the shards' watch of the session with this id
   */
  FetchSessions(
      FetchSessionSlots slots,
      IntSupplier randomIds,
      LongSupplier nowNanos,
      LongSupplier imageVersion,
      int shards,
      IntConsumer endWatch) {
    this.shards = shards;
    this.imageVersion = imageVersion;
    this.endWatch = endWatch;
    this.slots = slots;
    this.randomIds = randomIds;
    this.nowNanos = nowNanos;
  }

  /** Determines what a request reads. */
  public FetchContext scope(FetchRequestData request, boolean byId, Object connection) {
    if (request.sessionEpoch() == FIRST_EPOCH || request.sessionEpoch() == LAST_EPOCH) {
      // In both cases the session that the request names ends.
      find(request.sessionId(), connection).ifPresent(this::close);
      return request.sessionEpoch() == FIRST_EPOCH
          ? begin(request, byId, connection)
          : new FetchContext.Sessionless(named(request, byId));
    }
    Optional<FetchSession> session = find(request.sessionId(), connection);
    if (session.isEmpty()) {
      return new FetchContext.Refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }
    return goOn(request, byId, session.get());
  }

  @SuppressWarnings("ReferenceEquality") // The same connection.
  private Optional<FetchSession> find(int id, Object connection) {
    return Optional.ofNullable(sessions.get(id)).filter(found -> found.owner() == connection);
  }

  private FetchContext begin(FetchRequestData request, boolean byId, Object connection) {
    FetchSession session = new FetchSession(newId(), connection, byId, nowNanos.getAsLong());
    session.update(request);
    if (session.size() == 0 || !makeRoom(session.size())) {
      return new FetchContext.Sessionless(named(request, byId));
    }
    sessions.put(session.id(), session);
    return inSession(session, false, request);
  }

  private FetchContext goOn(FetchRequestData request, boolean byId, FetchSession session) {
    if (request.sessionEpoch() != session.nextEpoch()) {
      return new FetchContext.Refused(Errors.INVALID_FETCH_SESSION_EPOCH);
    }
    if (session.isById() != byId) {
      return new FetchContext.Refused(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
    }
    int before = session.size();
    session.update(request);
    session.advance(nowNanos.getAsLong());
    if (session.size() > 0 && slots.tryGrow(session.size() - before)) {
      return inSession(session, true, request);
    }
    // Nothing is left to fetch, or there are too many partitions: the response says that there is
    // no session.
    close(session, before);
    return new FetchContext.Sessionless(session.partitions());
  }

  private FetchContext inSession(
      FetchSession session, boolean isIncremental, FetchRequestData request) {
    return new FetchContext.InSession(
        session,
        isIncremental,
        session.toRead(imageVersion.getAsLong(), request.isolationLevel(), shards));
  }

  private boolean makeRoom(int partitionCount) {
    if (slots.tryOpen(partitionCount)) {
      return true;
    }
    Optional<FetchSession> oldest =
        sessions.values().stream().min(Comparator.comparingLong(FetchSession::usedNanos));
    if (oldest.isEmpty() || nowNanos.getAsLong() - oldest.get().usedNanos() < UNUSED_NANOS) {
      return false;
    }
    close(oldest.get());
    return slots.tryOpen(partitionCount);
  }

  private int newId() {
    int id = randomIds.getAsInt();
    while (id <= NO_SESSION || sessions.containsKey(id)) {
      id = randomIds.getAsInt();
    }
    return id;
  }

  private static List<FetchedPartition> named(FetchRequestData request, boolean byId) {
    List<FetchedPartition> named = new ArrayList<>();
    for (FetchTopic topic : request.topics()) {
      for (FetchPartition asked : topic.partitions()) {
        named.add(
            new FetchedPartition(FetchedPartition.Key.of(topic, asked.partition(), byId), asked));
      }
    }
    return named;
  }

  /** Ends the sessions of a closed connection. */
  @SuppressWarnings("ReferenceEquality") // The same connection.
  void closeOf(Object connection) {
    List.copyOf(sessions.values()).stream()
        .filter(session -> session.owner() == connection)
        .forEach(this::close);
  }

  public void close(FetchSession session) {
    close(session, session.size());
  }

  private void close(FetchSession session, int partitionSlots) {
    sessions.remove(session.id());
    slots.close(partitionSlots);
    if (session.isWatched()) {
      endWatch.accept(session.id());
    }
  }
}
