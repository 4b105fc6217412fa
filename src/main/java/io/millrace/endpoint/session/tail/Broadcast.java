package io.millrace.endpoint.session.tail;

import io.millrace.endpoint.session.Pump;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.endpoint.session.cursor.LeaderChange;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.record.CommittedSlice;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The delivery of one partition's new records to all unfiltered cursors on this event loop that
 * have caught up. The records are encoded once per form. A cursor that cannot take a delivery,
 * because it has no credit or its socket is full, leaves and is then read by its own stream.
 *
 * <p>Few recipients get each read at once. Many get theirs in {@link TailTurns}, encoded once per
 * turn, while the broadcast reads on into its {@link TailBacklog}.
 *
 * <p>Invariant: no recipient's position is below {@code position}, except while a delivery is being
 * handed out or the recipient waits for its turn.
 *
 * <p>Threading: its loop's event loop.
 */
final class Broadcast implements StreamCursor.SharedReader {
  private static final Logger LOG = LoggerFactory.getLogger(Broadcast.class);

  private final SessionLoop loop;
  private final Broadcasts broadcasts;
  private final PartitionId partition;
  private final Isolation isolation;
  private final Map<StreamCursor, Recipient> recipients = new LinkedHashMap<>();

  /** The recipients that wait for no turn. */
  private final Set<Recipient> upToDate = new LinkedHashSet<>();

  private final TailBacklog backlog;
  private final Pump pump = new Pump(this::step);
  private final Tail tail;
  private long position;
  private int leaderEpoch = -1;
  private boolean fetching;
  private boolean closed;

  /** A cursor from when it joins until it leaves; if it joins again, it is another recipient. */
  static final class Recipient {
    final Broadcast broadcast;
    final Subscriber stream;
    private final StreamCursor cursor;
    private boolean hasLeft;

    private Recipient(Broadcast broadcast, Subscriber stream, StreamCursor cursor) {
      this.broadcast = broadcast;
      this.stream = stream;
      this.cursor = cursor;
    }
  }

  Broadcast(Broadcasts broadcasts, StreamCursor first, Isolation isolation, long position) {
    this.loop = broadcasts.context.loop();
    this.broadcasts = broadcasts;
    this.partition = first.partition();
    this.isolation = isolation;
    this.tail = new Tail(broadcasts.context, first, isolation, false, this::preceding);
    this.backlog = new TailBacklog(loop.limits().messageMaxBytes());
    this.position = position;
  }

  /** The offset at which the next read starts. */
  long position() {
    return position;
  }

  /** The epoch of the leader in whose log that offset is. */
  int leaderEpoch() {
    return leaderEpoch;
  }

  void add(TailClient client, StreamCursor cursor) {
    if (cursor.position() < position) {
      throw new IllegalStateException(
          "a recipient at " + cursor.position() + " of a reader at " + position);
    }
    if (recipients.isEmpty()) {
      leaderEpoch = cursor.leaderEpoch();
    }
    Recipient recipient = new Recipient(this, client.stream, cursor);
    recipients.put(cursor, recipient);
    upToDate.add(recipient);
    // First, because the tail may deliver records at once.
    var _ = client.interestIn(cursor);
    cursor.toTailing();
    cursor.attach(this);
    pump.run();
  }

  @Override
  public void remove(StreamCursor cursor) {
    forget(Objects.requireNonNull(recipients.get(cursor)));
    if (recipients.isEmpty()) {
      close();
    }
  }

  /** Whether it reads no more until recipients have had their turn. */
  boolean isHeldUp() {
    return backlog.isFull();
  }

  private void step() {
    if (closed || fetching || isHeldUp()) {
      return;
    }
    fetching = true;
    tail.read(position, loop.limits().messageMaxBytes(), true, this::onResult);
  }

  private void onResult(ReadResult result) {
    fetching = false;
    if (result.error() != ErrorCode.NONE) {
      close();
    } else if (result.leaderEpoch() > leaderEpoch) {
      leaderEpoch = result.leaderEpoch();
      List.copyOf(recipients.values()).stream()
          .filter(recipient -> recipient.cursor.precedes(leaderEpoch))
          .forEach(this::dismiss);
    }
    result.slice().ifPresent(slice -> onRecords(result, slice));
    proceed();
  }

  private List<StreamCursor> preceding(int epoch) {
    return recipients.keySet().stream().filter(cursor -> cursor.precedes(epoch)).toList();
  }

  private void proceed() {
    if (recipients.isEmpty()) {
      close();
    } else {
      pump.run();
    }
  }

  private void onRecords(ReadResult result, RecordSlice read) {
    RecordSlice slice;
    try {
      slice = CommittedSlice.from(loop.visible(isolation, result, read), position);
    } catch (IOException e) {
      LOG.debug("cannot read the batches of {} from offset {}", partition, position, e);
      read.release();
      close();
      return;
    }
    long from = position;
    position = slice.nextOffset();
    if (recipients.size() > loop.services().crowdLimits().readersPerStep() || !backlog.isEmpty()) {
      TailBacklog.Read kept =
          new TailBacklog.Read(slice, from, result.leaderEpoch(), read.sizeBytes());
      backlog.add(kept, upToDate.size());
      upToDate.forEach(recipient -> broadcasts.turns.add(recipient, kept));
      upToDate.clear();
      return;
    }
    try {
      handOut(List.copyOf(upToDate), slice, from, result.leaderEpoch());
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

  /** Gives the recipients whose turn it is this read and all later ones. */
  void serve(List<Recipient> some, TailBacklog.Read first) {
    if (closed) {
      return;
    }
    try {
      backlog.readFrom(first, (slice, from, epoch) -> handOut(some, slice, from, epoch));
    } catch (UnparsedSchemaException e) {
      e.whenParsed(() -> some.forEach(recipient -> broadcasts.turns.add(recipient, first)));
      return;
    } catch (IOException | RuntimeException e) {
      // Not thrown on, because the recipients of other broadcasts would lose their turn.
      LOG.warn("cannot share the records of {}; each stream reads them itself", partition, e);
      close();
      return;
    }
    for (Recipient recipient : some) {
      if (!recipient.hasLeft) {
        upToDate.add(recipient);
      }
    }
    backlog.onServed(first, some.size());
    proceed();
  }

  private void handOut(List<Recipient> some, RecordSlice slice, long from, int leaderEpoch) {
    try (SharedRecords records =
        new SharedRecords(loop, slice, from, leaderEpoch, recipients.size())) {
      for (Recipient recipient : some) {
        StreamCursor cursor = recipient.cursor;
        // A cursor that a new leader has confirmed must not get the waiting reads of the old one.
        if (LeaderChange.isOther(cursor.leaderEpoch(), leaderEpoch)) {
          dismiss(recipient);
        }
        if (recipient.hasLeft || cursor.position() >= slice.nextOffset()) {
          continue;
        }
        boolean shared = cursor.position() == from && slice.baseOffset() <= from;
        if (!shared || !records.offer(recipient.stream, cursor)) {
          dismiss(recipient);
        }
      }
    }
  }

  private void dismiss(Recipient recipient) {
    if (!recipient.hasLeft) {
      forget(recipient);
      recipient.stream.dismiss(recipient.cursor, false);
    }
  }

  private void forget(Recipient recipient) {
    recipient.hasLeft = true;
    recipient.cursor.attach(null);
    recipients.remove(recipient.cursor);
    upToDate.remove(recipient);
  }

  /** Stops reading; the remaining cursors are read by their own streams. */
  void close() {
    if (closed) {
      return;
    }
    closed = true;
    broadcasts.remove(this);
    tail.close();
    backlog.clear();
    List.copyOf(recipients.values()).forEach(this::dismiss);
  }
}
