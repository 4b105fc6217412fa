package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.Pump;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shared reader at the end of one partition, for all unfiltered cursors on this event loop that
 * have caught up: one waiting fetch, whose records are encoded once per form. A cursor that cannot
 * take a delivery, because it has no credit or its socket is full, leaves and is then read by its
 * own stream.
 *
 * <p>Invariant: no follower's position is below {@code position}, except while a delivery is being
 * handed out.
 *
 * <p>Threading: its loop's event loop.
 */
final class Tailer {
  private static final Logger LOG = LoggerFactory.getLogger(Tailer.class);

  private final SessionLoop loop;
  private final Tailers tailers;
  private final PartitionId partition;
  private final Isolation isolation;
  private final Map<StreamCursor, RecordStream> followers = new LinkedHashMap<>();
  private final Pump pump = new Pump(this::step);
  private final TailFetch fetch;
  private long position;
  private boolean fetching;
  private boolean closed;

  Tailer(
      SessionLoop loop,
      Tailers tailers,
      PartitionId partition,
      Isolation isolation,
      long position) {
    this.loop = loop;
    this.tailers = tailers;
    this.partition = partition;
    this.isolation = isolation;
    this.fetch = new TailFetch(loop, partition, isolation);
    this.position = position;
  }

  /** The offset at which the next delivery starts. */
  long position() {
    return position;
  }

  void add(RecordStream stream, StreamCursor cursor) {
    if (cursor.position < position) {
      throw new IllegalStateException(
          "a follower at " + cursor.position + " of a reader at " + position);
    }
    followers.put(cursor, stream);
    // First, because the fetch may deliver records at once.
    stream.toTailing(cursor);
    pump.run();
  }

  void remove(StreamCursor cursor) {
    followers.remove(cursor);
    if (followers.isEmpty()) {
      close();
    }
  }

  private void step() {
    if (closed || fetching) {
      return;
    }
    fetching = true;
    fetch.begin(position, loop.limits().messageMaxBytes(), this::onResult);
  }

  private void onResult(ReadResult result) {
    fetching = false;
    if (result.error() != ErrorCode.NONE) {
      dismissAll();
    }
    result.slice().ifPresent(slice -> handOut(result, slice));
    if (followers.isEmpty()) {
      close();
    } else {
      pump.run();
    }
  }

  private void handOut(ReadResult result, RecordSlice read) {
    RecordSlice slice;
    try {
      slice = loop.visible(isolation, result, read);
    } catch (IOException e) {
      LOG.debug("cannot read the batches of {} from offset {}", partition, position, e);
      read.release();
      dismissAll();
      return;
    }
    long from = position;
    position = slice.nextOffset();
    try (SharedRecords records = new SharedRecords(loop, slice, from, result.leaderEpoch())) {
      for (Map.Entry<StreamCursor, RecordStream> follower : List.copyOf(followers.entrySet())) {
        StreamCursor cursor = follower.getKey();
        if (!followers.containsKey(cursor) || cursor.position >= position) {
          continue;
        }
        boolean shared = cursor.position == from && slice.baseOffset() <= from;
        if (!shared || !records.offer(follower.getValue(), cursor)) {
          dismiss(cursor);
        }
      }
    } catch (UnparsedSchemaException e) {
      // The records are read again then; cursors that have them already are past them.
      position = from;
      fetching = true;
      e.whenParsed(
          () -> {
            fetching = false;
            pump.run();
          });
    } finally {
      slice.release();
    }
  }

  private void dismissAll() {
    List.copyOf(followers.keySet()).forEach(this::dismiss);
  }

  private void dismiss(StreamCursor cursor) {
    RecordStream stream = followers.remove(cursor);
    if (stream != null) {
      stream.toBehind(cursor);
      stream.pump();
    }
  }

  /** Stops the fetch; the remaining cursors are read by their own streams. */
  void close() {
    if (closed) {
      return;
    }
    closed = true;
    tailers.remove(this);
    fetch.cancel();
    dismissAll();
  }
}
