package io.millrace.endpoint.session;

import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shared reader at the end of one partition, for all cursors on this event loop that have
 * caught up: one waiting fetch, whose records are encoded once per form. A cursor that cannot take
 * a delivery, because it has no credit or its socket is full, leaves and is then read by its own
 * stream.
 *
 * <p>Invariant: no follower's position is below {@code position}, except while a delivery is being
 * handed out.
 *
 * <p>Threading: its loop's event loop.
 */
final class Tailer {
  private static final Logger LOG = LoggerFactory.getLogger(Tailer.class);
  private static final int WAIT_MS = 30_000;

  private final SessionLoop loop;
  private final PartitionId partition;
  private final Isolation isolation;
  private final Map<StreamCursor, RecordStream> followers = new LinkedHashMap<>();
  private final Pump pump = new Pump(this::step);
  private PartitionClient.@Nullable Waiting fetch;
  private long position;
  private boolean fetching;
  private Isolation readAs;
  private boolean closed;

  /** How records are shown, and whether their schemas are used. */
  private record Form(WireFormat format, boolean decodes) {}

  Tailer(SessionLoop loop, PartitionId partition, Isolation isolation, long position) {
    this.loop = loop;
    this.partition = partition;
    this.isolation = isolation;
    this.readAs = isolation;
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
    int maxBytes = loop.limits().messageMaxBytes();
    readAs = loop.readIsolation(isolation);
    FetchRequest request =
        new FetchRequest(
            List.of(
                new FetchRequest.Entry(
                    partition, position, loop.leaderEpoch(partition), maxBytes, readAs)),
            1,
            maxBytes,
            loop.image().version(),
            loop.inMs(WAIT_MS));
    fetching = true;
    PartitionClient.Waiting waiting = loop.partitions().fetch(request, this::onReply);
    if (fetching) {
      fetch = waiting;
    }
  }

  private void onReply(FetchReply reply) {
    fetching = false;
    fetch = null;
    ReadResult result = reply.results().get(0);
    if (result.error() != ErrorCode.NONE) {
      result.slice().ifPresent(RecordSlice::release);
      dismissAll();
    } else if (readAs != loop.readIsolation(isolation)) {
      // Transactions have been offered since it began to wait, and these records may be of one.
      result.slice().ifPresent(RecordSlice::release);
    } else {
      result.slice().ifPresent(slice -> handOut(result, slice));
    }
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
    Map<Form, TailBatch> encoded = new HashMap<>();
    RecordSchemas.View schemas = loop.schemas().sharedView();
    try {
      for (Map.Entry<StreamCursor, RecordStream> follower : List.copyOf(followers.entrySet())) {
        StreamCursor cursor = follower.getKey();
        if (!followers.containsKey(cursor) || cursor.position >= position) {
          continue;
        }
        boolean shared = cursor.position == from && slice.baseOffset() <= from;
        if (!shared
            || !offer(
                follower.getValue(), cursor, slice, from, result.leaderEpoch(), schemas, encoded)) {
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
      encoded.values().forEach(TailBatch::release);
      slice.release();
    }
  }

  private boolean offer(
      RecordStream stream,
      StreamCursor cursor,
      RecordSlice slice,
      long from,
      int leaderEpoch,
      RecordSchemas.View schemas,
      Map<Form, TailBatch> encoded) {
    if (slice.sizeBytes() > loop.limits().tailBufferBytes()
        || stream.session().identity().isLimitedToKeys()) {
      return false;
    }
    RecordSchemas.View own = stream.session().decoder();
    Form form = new Form(stream.session().format(), own != null);
    TailBatch batch = encoded.get(form);
    try {
      if (batch == null) {
        ContentDecoder decoder = form.decodes() ? schemas.of(cursor.topic) : null;
        batch = TailBatch.encode(loop, form.format(), decoder, cursor, from, slice, leaderEpoch);
        encoded.put(form, batch);
      }
    } catch (IOException | StreamException e) {
      // Each follower then reads for itself and reports the error to its client.
      LOG.debug(
          "cannot encode the records of {} from offset {} for all followers", partition, from, e);
      return false;
    }
    // A client that may not see one of the schemas reads these records for itself.
    return (own == null || own.covers(schemas)) && stream.offer(cursor, batch);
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
    loop.tailers().remove(this);
    PartitionClient.Waiting waiting = fetch;
    fetch = null;
    if (waiting != null) {
      waiting.cancel();
    }
    dismissAll();
  }
}
