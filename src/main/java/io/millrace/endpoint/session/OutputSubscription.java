package io.millrace.endpoint.session;

import io.millrace.bus.client.OutputWrite;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.OutputAccess;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.OutputEvents;
import io.millrace.protocol.stream.message.Records;
import io.millrace.protocol.stream.message.StartOffset;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.SubscribeOutput;
import io.millrace.record.OutputRecord;
import io.millrace.record.RecordSlice;
import io.millrace.record.StoredRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The stream of one output. It reads the key through an ordinary subscription, and so shares the
 * node's feeds and follows leaders, permissions and quotas. That subscription runs in an inner
 * session, whose messages come here instead of going to a socket.
 *
 * <p>Threading: its session's.
 */
public final class OutputSubscription implements OpenStream {
  /** The longest wait for an opening: a day. */
  public static final int MAX_WAIT_MS = 86_400_000;

  /** Timers are not cancelled, so this is also how long a closed stream stays on the heap. */
  private static final long TICK_MS = 2_000;

  /** Retention removes a key without a record, so a silent output is looked up this often. */
  private static final long SILENCE_MS = 30_000;

  private static final int HEAP_BYTES = 2_500;

  private final StreamSession session;
  private final SessionLoop loop;
  private final ClientAccess access;
  private final int id;
  private final OutputAccess output;
  private final OutputFollower follower;
  private final Credit credit = new Credit();

  /** The loop does not know this session, so this stream passes on new images, and closes it. */
  private final StreamSession inner;

  private final long waitEndNanos;

  /** Null unless the client has come by URL. */
  private final @Nullable OutputText text;

  /** The beginning of a batch that comes in several messages; null between batches. */
  private @Nullable ByteBuf parts;

  private ErrorCode lastError = ErrorCode.UNKNOWN_SERVER_ERROR;
  private long lookupNanos;
  private boolean isClosed;

  private OutputSubscription(StreamSession session, SubscribeOutput asked, ClientAccess access) {
    this.session = session;
    this.loop = session.loop();
    this.access = access;
    this.id = asked.getStreamId();
    this.output = check(asked, access);
    this.follower = new OutputFollower(asked, this::send);
    this.text = session.urlOptions() == null ? null : new OutputText(session.transport(), asked);
    this.inner =
        new StreamSession(loop, new Receiver(), WireFormat.AVRO, session.access, session.peer());
    inner.urlOptions = optionsOf(loop);
    inner.toOpen(session.origin().clientId(), List.of());
    this.waitEndNanos = loop.inMs(asked.getWaitMs());
    this.lookupNanos = loop.inMs(SILENCE_MS);
    credit.grant(asked.getCreditRecords(), asked.getCreditBytes());
  }

  /** Opens such a stream in a session. */
  public static void open(StreamSession session, SubscribeOutput asked, ClientAccess access) {
    session
        .streams()
        .open(
            asked.getStreamId(),
            asked,
            false,
            () -> new OutputSubscription(session, asked, access));
  }

  /** Opens the only stream of a connection to an output's URL, or sends the error and closes it. */
  public static void openByUrl(StreamSession session, SubscribeOutput asked) {
    session.urlOptions = optionsOf(session.loop());
    session.toOpen("", List.of());
    try {
      open(session, asked, session.access);
    } catch (StreamException e) {
      session.streams().refuseUrl(asked.getStreamId(), e);
    }
  }

  private static UrlOptions optionsOf(SessionLoop loop) {
    return new UrlOptions(loop.limits().messageMaxBytes(), UrlOptions.Tokens.BY_TRANSPORT);
  }

  /**
   * Checks a subscription, and returns its output.
   *
   * @throws StreamException if the request is invalid, or the client may not read the output
   */
  public static OutputAccess check(SubscribeOutput asked, ClientAccess access) {
    if (asked.getWaitMs() < 0 || asked.getWaitMs() > MAX_WAIT_MS) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "waitMs is %s, expected 0 to %s".formatted(asked.getWaitMs(), MAX_WAIT_MS));
    } else if (asked.getEpoch() < -1 || asked.getSequence() < 0) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "expected an epoch of -1 or more, and a sequence of 0 or more");
    }
    return OutputAccess.require(access, Operation.READ, asked.getTopic(), asked.getKey());
  }

  @Override
  public Future<Void> start(Future<Void> after) {
    OptionalInt partition = OptionalInt.of(partition());
    return after
        .compose(
            _ ->
                loop.clients()
                    .keys()
                    .find(output.topic(), partition, List.of(output.key()), loop.requestDeadline()))
        .map(List::getFirst)
        .compose(
            found ->
                (found.offsets().getFirst() < 0
                        ? Future.succeededFuture(Optional.<OutputRecord>empty())
                        : latest())
                    .map(latest -> begin(latest.orElse(null), found.indexedEndOffset())))
        .mapEmpty();
  }

  private int partition() {
    return OutputWrite.partitionOf(output.topic(), output.key()).partition();
  }

  private Future<Optional<OutputRecord>> latest() {
    return OutputWrite.latest(
        loop.clients().keys(), output.topic(), output.key(), loop.requestDeadline());
  }

  /** Returns whether it has subscribed. */
  private boolean begin(@Nullable OutputRecord latest, long absentBelow) {
    if (isClosed) {
      return false;
    }
    String topic = output.topic().name().value();
    access.filteringKeys().requireStill(Operation.READ, ResourceType.TOPIC, topic);
    long fromOffset = follower.begin(latest, absentBelow);
    onTick();
    if (follower.isEnded()) {
      return false;
    }
    Subscribe subscribe =
        Subscribe.newBuilder()
            .setStreamId(id)
            .setTopics(List.of(topic))
            .setPartitions(List.of(partition()))
            .setStart("offsets")
            .setOffsets(List.of(new StartOffset(topic, partition(), fromOffset)))
            .build();
    List<ByteBuffer> keys = List.of(output.key());
    loop.messages()
        .subscribeByUrl(inner, subscribe, Query.EVERYTHING.withStoredKeys(keys, keys), access);
    return true;
  }

  /** Looks the key up if the wait for its opening is over, or if it has long been silent. */
  private void onTick() {
    if (isClosed) {
      return;
    }
    long leftNanos = (follower.hasBegun() ? lookupNanos : waitEndNanos) - loop.nowNanos();
    if (leftNanos > 0) {
      loop.after(Math.min(TICK_MS, TimeUnit.NANOSECONDS.toMillis(leftNanos) + 1), this::onTick);
      return;
    }
    lookupNanos = loop.inMs(SILENCE_MS);
    boolean hadBegun = follower.hasBegun();
    latest()
        .onComplete(
            latest -> {
              boolean isOutdated = follower.hasBegun() != hadBegun;
              // If the lookup has failed, the next one decides.
              if (latest.succeeded() && latest.result().isEmpty() && !isOutdated) {
                follower.expire();
              }
              loop.after(TICK_MS, this::onTick);
            });
  }

  private void onMessage(SpecificRecord message) {
    switch (message) {
      case Records records -> onRecords(records);
      case Gap gap -> {
        switch (gap.getCause()) {
          case "retention" -> follower.onRemoved(gap.getToOffset());
          case "truncation" -> follower.onRemoved(Long.MAX_VALUE);
          case "deleted" -> fail(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the topic was deleted");
          default -> {} // The sequence tells whether a corrupt batch was this output's.
        }
      }
      // If the subscription cannot continue, the inner session is closed next.
      case io.millrace.protocol.stream.message.Error error ->
          lastError = ErrorCode.of(error.getCode());
      default -> {} // The positions of a subscription mean nothing to this client.
    }
  }

  private void onRecords(Records message) {
    lookupNanos = loop.inMs(SILENCE_MS);
    ByteBuffer batches = message.getBatches();
    if (parts != null || message.getMore()) {
      parts = (parts == null ? Unpooled.buffer() : parts).writeBytes(batches);
      if (message.getMore()) {
        return;
      }
      batches = parts.nioBuffer();
      parts = null;
    }
    // The filter has built these batches, and compresses none.
    try (StoredRecords records = new StoredRecords(batches, message.getFirstOffset(), 0, 0)) {
      for (; records.hasMore(); records.skip()) {
        records.requireUndamaged();
        OutputRecord record = OutputRecord.of(records.current());
        if (record == null) {
          follower.onRemoved(records.current().offset());
        } else {
          follower.onRecord(record);
        }
      }
    }
    follower.flush();
  }

  private void send(OutputEvents events) {
    if (isClosed) {
      return;
    } else if (text != null) {
      text.send(events);
    } else {
      long bytes = events.getPieces().stream().mapToLong(one -> one.getValue().remaining()).sum();
      credit.use(events.getPieces().size(), bytes);
      session.send(events);
    }
    session.liveness.onDelivered(1);
    if (follower.isEnded()) {
      end(CloseCode.OUTPUT_ENDED, "");
    }
  }

  private void fail(ErrorCode code, String reason) {
    if (!isClosed) {
      session.sendError(null, id, code, reason);
      end(CloseCode.SUBSCRIPTION_FAILED, reason);
    }
  }

  /** Ends the stream after the present task, in which the inner subscription may be writing. */
  private void end(CloseCode code, String reason) {
    isClosed = true;
    loop.tasks()
        .later(
            () -> {
              if (text != null) {
                session.close(code, reason);
              } else if (session.streams().isOpen(id, this)) {
                session.streams().end(id, reason);
              }
            });
  }

  @Override
  public @Nullable String resumeToken() {
    return text == null ? null : text.id();
  }

  @Override
  public boolean canMove() {
    return true;
  }

  @Override
  public long countHeap() {
    inner.streams().sweep();
    return HEAP_BYTES + 2L * output.key().remaining() + (parts == null ? 0 : parts.capacity());
  }

  @Override
  public int sessionTimeoutMs() {
    return 0;
  }

  @Override
  public void grant(long records, long bytes) {
    credit.grant(records, bytes);
    pump();
  }

  @Override
  public void pump() {
    inner.streams().pump();
  }

  @Override
  public void onImage() {
    inner.streams().onImage();
  }

  @Override
  public Future<Void> leaveGroup() {
    return Future.succeededFuture();
  }

  @Override
  public Future<Void> close(boolean forGood) {
    isClosed = true;
    inner.onClosed();
    return Future.succeededFuture();
  }

  /** The transport of the inner session. It takes as much as the client does. */
  private final class Receiver implements SessionTransport {
    @Override
    public ByteBuf newFrame(int sizeHintBytes) {
      return Unpooled.buffer(sizeHintBytes);
    }

    @Override
    public void write(ByteBuf frame) {
      try {
        if (!isClosed) {
          onMessage(loop.codec().decode(WireFormat.AVRO, frame.nioBuffer()));
        }
      } finally {
        frame.release();
      }
    }

    @Override
    public void write(ByteBuf head, RecordSlice slice, int position, int sizeBytes) {
      try {
        head.ensureWritable(sizeBytes);
        slice.readFully(head.nioBuffer(head.writerIndex(), sizeBytes), position);
        write(head.writerIndex(head.writerIndex() + sizeBytes).retain());
      } catch (IOException e) {
        fail(ErrorCode.UNKNOWN_SERVER_ERROR, "cannot read the output's records: " + e.getMessage());
      } finally {
        head.release();
        slice.release();
      }
    }

    @Override
    public boolean isWritable() {
      return !isClosed && (text != null || credit.isOpen()) && session.isWritable();
    }

    @Override
    public int messageBytes() {
      return session.transport().messageBytes();
    }

    /** Not needed: the outer session finds a lost client. */
    @Override
    public void ping() {}

    @Override
    public void close(CloseCode code, String reason) {
      fail(lastError, reason);
    }
  }
}
