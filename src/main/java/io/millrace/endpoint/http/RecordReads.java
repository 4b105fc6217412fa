package io.millrace.endpoint.http;

import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.OutgoingMemory;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.Scan;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.model.ErrorCode;
import io.millrace.model.OffsetResult;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.memory.WorkMemory;
import io.millrace.model.memory.WorkMemory.Use;
import io.millrace.model.quota.QuotaKey;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.JsonRecords;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The handler of single reads from one partition, {@code GET /v1/topics/{topic}/records}. To follow
 * a topic, clients use a stream.
 *
 * <p>Threading: one event loop.
 */
final class RecordReads {
  private static final int MAX_STARTS = 5;

  private final PartitionClient partitions;
  private final MetadataClient metadata;
  private final SessionLoop sessions;
  private final TimeSource time;
  private final OutgoingMemory memory;
  private final int maxBytes;
  private final Set<Reading> waiting = new HashSet<>();
  private boolean closed;

  RecordReads(
      PartitionClient partitions,
      MetadataClient metadata,
      SessionLoop sessions,
      TimeSource time,
      OutgoingMemory memory,
      int maxBytes) {
    this.partitions = partitions;
    this.metadata = metadata;
    this.sessions = sessions;
    this.time = time;
    this.memory = memory;
    this.maxBytes = maxBytes;
  }

  void handle(RoutingContext context, ClientAccess client) {
    ClientAccess access = client.filteringKeys();
    access.quotas().require(QuotaKey.CONSUMER_BYTE_RATE);
    ReadQuery.withSchemaVersion(
        context,
        access,
        sessions,
        version -> respond(context, access, ReadQuery.of(context, access, version)));
  }

  private void respond(RoutingContext context, ClientAccess access, ReadQuery query) {
    start(query, access, context.response(), 1)
        .map(
            json -> {
              // The client may have lost the right while the request waited for records.
              access.requireStill(Operation.READ, ResourceType.TOPIC, query.topic().name().value());
              access.quotas().use(QuotaKey.CONSUMER_BYTE_RATE, json.length());
              return json;
            })
        .onSuccess(json -> JsonReply.send(context, 200, json))
        .onFailure(context::fail);
  }

  /** Finds the offset and reads. It starts again if the earliest record was deleted meanwhile. */
  private Future<Buffer> start(
      ReadQuery query, ClientAccess access, HttpServerResponse response, int starts) {
    boolean mayRepeat = query.offset() == OffsetsRequest.EARLIEST && starts < MAX_STARTS;
    return (query.offset() < 0 ? listed(query) : Future.succeededFuture(query.offset()))
        .compose(offset -> read(query, offset, access, response))
        .recover(
            cause ->
                mayRepeat && StreamException.of(cause).code() == ErrorCode.OFFSET_OUT_OF_RANGE
                    ? start(query, access, response, starts + 1)
                    : Future.failedFuture(cause));
  }

  private Future<Long> listed(ReadQuery query) {
    OffsetsRequest request =
        new OffsetsRequest(
            List.of(
                new OffsetsRequest.Entry(query.partition(), query.offset(), -1, query.isolation())),
            metadata.image().version(),
            deadline(ReadQuery.MAX_WAIT_MS));
    return partitions
        .offsets(request)
        .map(
            reply -> {
              OffsetResult result = reply.results().get(0);
              requireNone(result.error(), result.reason());
              return result.offset();
            });
  }

  private long deadline(int afterMs) {
    return time.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(afterMs);
  }

  private Future<Buffer> read(
      ReadQuery query, long offset, ClientAccess access, HttpServerResponse response) {
    Reading reading = new Reading(query, access, response, offset, closed ? 0 : query.waitMs());
    reading.fetch();
    if (!reading.answer.future().isComplete()) {
      waiting.add(reading);
    }
    return reading.answer.future().onComplete(done -> waiting.remove(reading));
  }

  /** Answers all waiting reads with the records that there are. */
  void close() {
    closed = true;
    List<Reading> ended = List.copyOf(waiting);
    waiting.clear();
    ended.forEach(Reading::end);
  }

  /** A read that goes on until it has records that the client may see, or its time is over. */
  private final class Reading {
    /** Together they outlast a failover, or the start of a detour around a dead link. */
    private static final int MAX_TIMEOUTS = 3;

    private final WorkMemory pool = sessions.services().workMemory();
    private final HttpServerResponse response;
    private final Promise<Buffer> answer = Promise.promise();
    private final ReadQuery query;
    private final ClientAccess access;
    private long offset;
    private boolean waits;
    private long deadlineNanos;
    private PartitionClient.@Nullable Waiting fetch;
    private final @Nullable FilteredRead filtered;
    private boolean isBetweenFetches;
    private int timeouts;

    /** The memory of its records and matches, while it waits for a scan or a fetch. */
    private WorkMemory.Reservation kept = pool.reserve(Use.KEPT, 0);

    Reading(
        ReadQuery query,
        ClientAccess access,
        HttpServerResponse response,
        long offset,
        int waitMs) {
      this.response = response;
      this.access = access;
      this.query = query;
      this.offset = offset;
      this.filtered =
          query.filter().isEverything()
              ? null
              : new FilteredRead(sessions, query, access, offset, maxBytes);
      this.waits = waitMs > 0;
      this.deadlineNanos = deadline(Math.max(waitMs, 1));

      answer.future().onComplete(done -> kept.release());
    }

    void fetch() {
      int readBytes = filtered == null ? maxBytes : Scan.BLOCK_BYTES;
      FetchRequest request =
          new FetchRequest(
              List.of(
                  new FetchRequest.Entry(
                      query.partition(),
                      offset,
                      -1,
                      readBytes,
                      query.isolation(),
                      filtered == null ? Optional.empty() : filtered.hint())),
              waits ? 1 : 0,
              readBytes,
              metadata.image().version(),
              deadlineNanos);
      fetch = partitions.fetch(request, reply -> onResult(reply.results().get(0)));
    }

    private void fetchAgain() {
      isBetweenFetches = false;
      deadlineNanos = Math.max(deadlineNanos, deadline(1));
      fetch();
    }

    void end() {
      waits = false;
      deadlineNanos = deadline(1);
      if (!isBetweenFetches) {
        if (fetch != null) {
          fetch.cancel();
        }
        fetch();
      }
    }

    private void onResult(ReadResult result) {
      if (result.error() == ErrorCode.REQUEST_TIMED_OUT && !closed && ++timeouts < MAX_TIMEOUTS) {
        fetchAgain();
        return;
      }
      try {
        requireNone(result.error(), result.reason());
        RecordSlice slice = result.slice().orElse(null);
        RecordSlice visible =
            slice == null ? null : sessions.visible(query.isolation(), result, slice);
        if (filtered == null) {
          onRecords(result, visible);
        } else if (visible == null) {
          answer(filtered, result);
        } else if (keep(filtered.sizeBytes() + heapBytes(slice))) {
          scan(filtered, result, visible.retain());
        } else if (filtered.isEmpty() && !closed) {
          awaitRoom(Math.max(Scan.BLOCK_BYTES, heapBytes(slice)));
        } else {
          answer(filtered, result);
        }
      } catch (UnparsedSchemaException e) {
        e.whenParsed(this::fetchAgain);
      } catch (IOException e) {
        answer.fail(unreadable(e));
      } catch (RuntimeException e) {
        // Whatever fails, the client waits for a response.
        answer.fail(e);
      } finally {
        result.slice().ifPresent(RecordSlice::release);
      }
    }

    /** Whether it holds so much memory now; if not, it holds none. */
    private boolean keep(long sizeBytes) {
      if (kept.isGranted() && kept.sizeBytes() >= sizeBytes) {
        return true;
      }
      kept.release();
      kept = Objects.requireNonNullElse(pool.tryReserve(Use.KEPT, sizeBytes), kept);
      return kept.isGranted();
    }

    /** A fetch can wait for a failover, so matches leave half of the room to other reads. */
    private boolean keepForFetch(long sizeBytes) {
      kept.release();
      return sizeBytes == 0 || (keep(sizeBytes) && !pool.keepsMuch());
    }

    /** Fetches again when it is its turn to keep records of this size. */
    private void awaitRoom(long sizeBytes) {
      isBetweenFetches = true;
      kept = pool.reserve(Use.KEPT, sizeBytes);
      kept.whenGranted(sessions.tasks()::later, () -> guarded(this::fetchAgain, this::fetchAgain));
    }

    /** Runs a step for a client that is still there; whatever fails, it gets a response. */
    private void guarded(Runnable step, Runnable whenParsed) {
      try {
        if (response.closed()) {
          throw new StreamException(ErrorCode.REQUEST_TIMED_OUT, "the client has disconnected");
        }
        step.run();
      } catch (UnparsedSchemaException e) {
        e.whenParsed(whenParsed);
      } catch (RuntimeException e) {
        answer.tryFail(e);
      }
    }

    private void onRecords(ReadResult result, @Nullable RecordSlice visible) {
      if (visible != null && visible.sizeBytes() == 0) {
        offset = Math.max(offset, visible.nextOffset());
        if (waits || offset < result.lastStableOffset()) {
          kept.release();
          fetchAgain();
          return;
        }
      }
      long end = visible == null ? offset : visible.nextOffset();
      memory.requireRoom();
      WorkMemory.Reservation work = pool.reserveForJson(visible == null ? 0 : visible.sizeBytes());
      if (!work.isGranted() && !keep(heapBytes(visible))) {
        work.release();
        awaitRoom(Math.max(maxBytes, heapBytes(visible)));
        return;
      }
      isBetweenFetches = true;
      RecordSlice records = visible == null ? null : visible.retain();
      Runnable write =
          () -> {
            memory.requireRoom();
            answer.complete(json(head(result), result, readAll(records), offset, end));
          };
      work.useOnce(
          sessions.tasks()::later,
          () -> {
            try {
              guarded(write, this::fetchAgain);
            } finally {
              if (records != null) {
                records.release();
              }
            }
          });
    }

    private void scan(FilteredRead read, ReadResult result, RecordSlice block) {
      isBetweenFetches = true;
      read.scan(result, block)
          .onFailure(answer::fail)
          .onSuccess(
              scanned -> {
                offset = read.nextOffset();
                waits &= read.isEmpty() && deadlineNanos - time.monotonicNanos() > 0;
                if (!read.isOver()
                    && !closed
                    && (waits || offset < result.lastStableOffset())
                    && keepForFetch(read.sizeBytes())) {
                  fetchAgain();
                } else {
                  // Within the memory of the scan, since its matches would count nowhere while they
                  // wait.
                  guarded(() -> write(read, result), () -> answer(read, result));
                }
              });
    }

    /** Answers with the matches so far, once the node has the heap for their JSON. */
    private void answer(FilteredRead read, ReadResult result) {
      isBetweenFetches = true;
      Runnable write = () -> guarded(() -> write(read, result), () -> answer(read, result));
      if (kept.isGranted()) {
        pool.reserveForJson(read.sizeBytes()).useOnce(sessions.tasks()::later, write);
      } else {
        write.run(); // Matches that have no room to wait in leave at once.
      }
    }

    private void write(FilteredRead read, ReadResult result) {
      memory.requireRoom();
      ByteBuf json = head(result);
      ByteBufUtil.writeAscii(json, ",\"undecodableRecords\":\"" + read.undecodable() + "\"");
      appendGaps(read.gaps(), json);
      answer.complete(json(json, result, read.batches(), read.firstOffset(), offset));
    }

    private Buffer json(ByteBuf json, ReadResult result, ByteBuffer batches, long from, long end) {
      ContentDecoder decoder =
          query.decodesSchemas()
              ? sessions
                  .schemas()
                  .view(access)
                  .of(query.topic().name())
                  .as(query.schemaVersion())
                  .ofSelection(query.filter().selects())
              : null;
      try (JsonRecords records =
          new JsonRecords(batches, from, end, sessions.decompressionBudgetBytes(), decoder)) {
        List<FilteredRead.Gap> gaps = new ArrayList<>();
        while (records.isDamaged()) {
          gaps.add(new FilteredRead.Gap(records.nextOffset(), records.skipDamaged()));
        }
        appendGaps(gaps, json);
        records.writeBody(
            query.topic().name().value(),
            query.topic().id().toString(),
            query.partition().partition(),
            result.leaderEpoch(),
            query.maxRecords(),
            maxBytes,
            json);
      }
      return BufferInternal.buffer(json);
    }
  }

  /** The heap that a block takes while it waits. */
  private static long heapBytes(@Nullable RecordSlice slice) {
    return slice == null || slice.file() != null ? 0 : slice.sizeBytes();
  }

  private static ByteBuffer readAll(@Nullable RecordSlice slice) {
    try {
      return slice == null ? ByteBuffer.allocate(0) : slice.readAll();
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private static ByteBuf head(ReadResult result) {
    ByteBuf json = Unpooled.buffer();
    ByteBufUtil.writeAscii(
        json,
        "{\"logStartOffset\":\""
            + result.logStartOffset()
            + "\",\"endOffset\":\""
            + result.lastStableOffset()
            + "\"");
    return json;
  }

  /**
   * Reports damaged batches as gaps in the response and continues after them: otherwise a client
   * that polls would never get past them.
   */
  private static void appendGaps(List<FilteredRead.Gap> gaps, ByteBuf json) {
    StringJoiner all = new StringJoiner(",", ",\"gaps\":[", "]").setEmptyValue("");
    for (FilteredRead.Gap gap : gaps) {
      all.add(
          "{\"fromOffset\":\"%s\",\"toOffset\":\"%s\",\"cause\":\"damaged\"}"
              .formatted(gap.fromOffset(), gap.toOffset()));
    }
    ByteBufUtil.writeAscii(json, all.toString());
  }

  private static StreamException unreadable(IOException cause) {
    return new StreamException(ErrorCode.STORAGE_ERROR, "the records could not be read", cause);
  }

  private static void requireNone(ErrorCode error, String reason) {
    if (error != ErrorCode.NONE) {
      throw new StreamException(error, reason.isEmpty() ? error.sentence() : reason);
    }
  }
}
