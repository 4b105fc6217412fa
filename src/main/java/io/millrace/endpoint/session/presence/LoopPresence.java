package io.millrace.endpoint.session.presence;

import io.millrace.bus.client.Retry;
import io.millrace.bus.presence.NodePresence;
import io.millrace.bus.presence.RowWrites;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.config.StreamSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.PresenceLost;
import io.millrace.protocol.stream.message.PresenceSet;
import io.millrace.protocol.stream.message.SetPresence;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The presence rows of one loop's connections.
 *
 * <p>A row can vanish under a live connection: its node was fenced, a log lost its tail, or a late
 * write of the client's last connection replaced it. So the rows are compared with the key index at
 * intervals, and clients are asked to write the missing ones again. A dead connection cannot bring
 * a row back that way.
 *
 * <p>Threading: its loop's event loop.
 */
public final class LoopPresence {
  private static final Logger LOG = LoggerFactory.getLogger(LoopPresence.class);
  private static final long CHECK_MS = 5_000;

  /** The time for which the rows of a closed page stay, so that a reload shows no departure. */
  private static final long RELOAD_MS = 2_000;

  private final SessionLoop loop;
  private final NodePresence node;
  private final RowWrites writes;
  private final Retry retry;
  private final Departures departures;
  private final Map<StreamSession, Map<RowName, HeldRow>> held = new HashMap<>();
  private long checkNanos;

  /** A row, and the change that the index should have as its latest. */
  private record Expected(StreamSession session, HeldRow row, Future<Long> change) {}

  public LoopPresence(SessionLoop loop, NodePresence node) {
    this.loop = loop;
    this.node = node;
    this.writes = new RowWrites(loop.clients(), loop.time());
    this.retry = new Retry(SessionLoop.TICK_MS, loop::nowNanos, loop.services().later());
    this.departures = new Departures(loop, node, writes);
    this.checkNanos = loop.nowNanos();
  }

  /** Enters a room, updates a row or leaves. The client retries after a retriable error. */
  public void set(StreamSession session, SetPresence message, ByteBuf frame, ClientAccess access) {
    session.requireNotDraining();
    access.filteringKeys().require(Operation.WRITE, ResourceType.TOPIC, message.getTopic());
    RowName name = RowName.of(message, access.identity());
    TopicImage topic = name.requireTopic(access);
    ByteBuffer value = message.getValue();
    int most = node.get(StreamSettings.PRESENCE_VALUE_MAX_BYTES);
    if (value != null && value.remaining() > most) {
      throw new StreamException(
          ErrorCode.MESSAGE_TOO_LARGE,
          "the presence value has %s bytes, expected at most %s (presence.value.max.bytes)"
              .formatted(value.remaining(), most));
    }
    Runnable release = loop.reserveForWrites(frame.readableBytes());
    Request request = Request.begin(session, message, frame.readableBytes());
    frame.retain();
    request.answer(
        Future.succeededFuture().compose(begun -> change(session, name, topic, value)),
        offset -> new PresenceSet(message.getRequestId()),
        () -> {
          release.run();
          frame.release();
        });
  }

  private Future<Long> change(
      StreamSession session, RowName name, TopicImage topic, @Nullable ByteBuffer value) {
    PartitionId partition = name.partitionIn(topic);
    HeldRow row = rowsOf(session).get(name);
    if (row != null && !row.partition.equals(partition)) {
      drop(session, row); // The topic was created again.
      row = null;
    }
    if (value != null) {
      return (row == null ? hold(session, name, topic) : row)
          .write(writes, retry, value, () -> !session.isClosed());
    }
    // Without a row here, the client's last connection may have left one.
    return row == null ? writes.put(partition, name.key(), null, List.of()) : leave(session, row);
  }

  private Future<Long> leave(StreamSession session, HeldRow row) {
    Future<Long> tombstone = row.write(writes, retry, null, () -> !session.isClosed());
    return tombstone.andThen(
        done -> {
          if (!row.lastChange().equals(tombstone)) {
            return;
          }
          if (row.isInDoubt()) {
            drop(session, row);
          } else if (forget(session, row)) {
            node.release(row.person, row.sizeBytes());
          }
        });
  }

  private Map<RowName, HeldRow> rowsOf(StreamSession session) {
    return held.getOrDefault(session, Map.of());
  }

  private HeldRow hold(StreamSession session, RowName name, TopicImage topic) {
    int most = node.get(StreamSettings.PRESENCE_MAX_ROWS_PER_CONNECTION);
    if (rowsOf(session).size() >= most) {
      throw new StreamException(
          ErrorCode.LIMIT_EXCEEDED,
          "this connection has %s presence rows (presence.max.rows.per.connection); leave a room first"
              .formatted(most));
    }
    NodeId self = new NodeId(loop.services().nodeId().getAsInt());
    boolean isAnonymous = session.access(Needs.NOTHING, "").identity().isAnonymous();
    HeldRow row =
        new HeldRow(name, topic, node.newOwner(loop.image(), self, topic.id()), isAnonymous);
    node.reserve(row.person, row.sizeBytes());
    held.computeIfAbsent(session, first -> new HashMap<>(2)).put(name, row);
    session.liveness.setPresenceTimeout(node.get(StreamSettings.PRESENCE_TIMEOUT_MS));
    session.streams().probeOften();
    return row;
  }

  /** Takes a row from its session, and returns whether that still had it. */
  private boolean forget(StreamSession session, HeldRow row) {
    Map<RowName, HeldRow> rows = held.get(session);
    if (rows == null || !rows.remove(row.name, row)) {
      return false;
    }
    if (rows.isEmpty()) {
      held.remove(session);
      session.liveness.setPresenceTimeout(0);
    }
    return true;
  }

  private void drop(StreamSession session, HeldRow row) {
    if (forget(session, row)) {
      departures.add(row, 0);
    }
  }

  /** Schedules the deletion of a closed session's rows. */
  public void onClosed(StreamSession session, boolean hasLeft) {
    Map<RowName, HeldRow> rows = held.remove(session);
    if (rows != null) {
      long graceMs = node.get(StreamSettings.PRESENCE_GRACE_MS);
      rows.values()
          .forEach(row -> departures.add(row, hasLeft ? Math.min(RELOAD_MS, graceMs) : graceMs));
    }
  }

  /** Drops the rows that are no longer allowed, and checks the others, when that is due. */
  public void tick(long nowNanos) {
    if (held.isEmpty() || nowNanos - checkNanos < 0) {
      return;
    }
    checkNanos = loop.inMs(CHECK_MS);
    Map<PartitionId, List<Expected>> expected = new HashMap<>();
    for (StreamSession session : List.copyOf(held.keySet())) {
      ClientAccess access = session.access(Needs.NOTHING, "");
      for (HeldRow row : List.copyOf(rowsOf(session).values())) {
        if (!row.name.isAllowed(access) || loop.image().partition(row.partition).isEmpty()) {
          drop(session, row);
          tellLost(session, row.name);
        } else if (row.lastChange().succeeded()) {
          expected
              .computeIfAbsent(row.partition, first -> new ArrayList<>())
              .add(new Expected(session, row, row.lastChange()));
        }
      }
    }
    expected.forEach(
        (partition, rows) -> check(rows.get(0).row.topic, partition.partition(), rows));
  }

  private void check(TopicImage topic, int partition, List<Expected> rows) {
    List<ByteBuffer> keys = rows.stream().map(each -> each.row.name.key()).toList();
    loop.clients()
        .keys()
        .find(topic, OptionalInt.of(partition), keys, writes.deadlineNanos())
        .onComplete(
            found -> compare(rows, found.get(0).offsets()),
            cause ->
                LOG.debug(
                    "cannot check presence rows, retrying: topic={} cause={}",
                    topic.name(),
                    cause.getMessage()));
  }

  private static void compare(List<Expected> rows, List<Long> offsets) {
    for (int at = 0; at < rows.size(); at++) {
      Expected each = rows.get(at);
      if (each.row.lastChange().equals(each.change)
          && !offsets.get(at).equals(each.change.result())) {
        tellLost(each.session, each.row.name);
      }
    }
  }

  private static void tellLost(StreamSession session, RowName name) {
    session.send(new PresenceLost(name.topic(), name.room(), name.instance()));
  }
}
