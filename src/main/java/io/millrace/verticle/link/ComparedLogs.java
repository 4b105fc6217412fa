package io.millrace.verticle.link;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.link.ComparedSchemas;
import io.millrace.link.FetchedRecords;
import io.millrace.link.PartitionPair;
import io.millrace.link.RecordComparison;
import io.millrace.link.SourceReply.Fetched;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.ReplicationSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LagCause;
import io.millrace.model.link.LinkImage;
import io.millrace.record.ReadResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/**
 * The reading of logs on both sides for one comparison. It holds one reply of each side at a time.
 *
 * <p>Threading: the verticle's context; records are read and decompressed on a worker.
 */
final class ComparedLogs {
  private static final int READ_BYTES = 1 << 20;

  /** The time for which a side may answer without records, as under a quota. */
  private static final long STALL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final long STALL_PAUSE_MS = 100;

  private final LinkEnvironment node;
  private final LinkImage link;
  private final BooleanSupplier isWanted;
  private long comparedOffsets;

  /**
   * @param isWanted false once nobody waits for the result
   */
  ComparedLogs(LinkEnvironment node, LinkImage link, BooleanSupplier isWanted) {
    this.node = node;
    this.link = link;
    this.isWanted = isWanted;
  }

  long comparedOffsets() {
    return comparedOffsets;
  }

  /**
   * The starts or ends of all partitions of topics here; fails if a leader does not tell one.
   *
   * @param which EARLIEST or LATEST of {@link OffsetsRequest}
   */
  Future<Map<PartitionId, Long>> offsetsHere(Collection<TopicImage> topics, long which) {
    List<OffsetsRequest.Entry> entries = new ArrayList<>();
    for (TopicImage topic : topics) {
      for (int i = 0; i < topic.partitions().size(); i++) {
        entries.add(new OffsetsRequest.Entry(topic.partitionId(i), which));
      }
    }
    return entries.isEmpty()
        ? Future.succeededFuture(Map.of())
        : node.clients()
            .offsets(entries, node.deadlineNanos())
            .map(reply -> byPartition(topics, reply.results().iterator()));
  }

  private static Map<PartitionId, Long> byPartition(
      Collection<TopicImage> topics, Iterator<OffsetResult> results) {
    Map<PartitionId, Long> offsets = new HashMap<>();
    for (TopicImage topic : topics) {
      for (int i = 0; i < topic.partitions().size(); i++) {
        OffsetResult result = results.next();
        if (result.error() != ErrorCode.NONE) {
          throw new StreamException(
              result.error(), "%s-%s here: %s".formatted(topic.name(), i, result.reason()));
        }
        offsets.put(topic.partitionId(i), result.offset());
      }
    }
    return offsets;
  }

  Future<ComparedSchemas> schemasAtSource() {
    TopicPartition first = new TopicPartition(InternalTopics.SCHEMAS, 0);
    return node.ask(link.name(), source -> source.endOffsets(Set.of(first.topic().value())))
        .compose(ends -> schemas(ends.getOrDefault(first, 0L), offset -> atSource(first, offset)));
  }

  Future<ComparedSchemas> schemasHere() {
    TopicImage topic = node.image().topic(InternalTopics.SCHEMAS).orElse(null);
    if (topic == null) {
      return Future.succeededFuture(new ComparedSchemas(0));
    }
    PartitionId first = topic.partitionId(0);
    return offsetsHere(List.of(topic), OffsetsRequest.LATEST)
        .compose(ends -> schemas(ends.getOrDefault(first, 0L), offset -> here(first, offset)));
  }

  private Future<ComparedSchemas> schemas(long end, LongFunction<Future<Fetched>> side) {
    ComparedSchemas schemas =
        new ComparedSchemas(node.settings().get(ReplicationSettings.LINK_MEMORY_BYTES));
    return new Walk(
            InternalTopics.SCHEMAS.value(),
            end,
            offset -> side.apply(offset).compose(reply -> replay(schemas, reply, offset)))
        .from(0)
        .map(schemas);
  }

  private Future<Long> replay(ComparedSchemas schemas, Fetched reply, long offset) {
    return onWorker(
        () -> {
          try (FetchedRecords records = open(reply, offset)) {
            return Math.max(reply.logStartOffset(), schemas.replay(records));
          }
        });
  }

  /** Compares the records at the offsets that both sides have. */
  Future<RecordComparison> records(PartitionPair pair) {
    RecordComparison records =
        new RecordComparison(
            pair.commonEnd(),
            pair.mirror()
                .settings()
                .get(TopicSettings.CLEANUP_POLICY)
                .contains(TopicSettings.CleanupPolicy.COMPACT));
    return new Walk(
            pair.name().toString(), pair.commonEnd(), offset -> compare(pair, records, offset))
        .from(pair.commonStart())
        .map(records);
  }

  private Future<Long> compare(PartitionPair pair, RecordComparison records, long offset) {
    Future<Fetched> theirs = atSource(pair.name(), offset);
    Future<Fetched> ours = here(pair.id(), offset);
    return Future.all(theirs, ours)
        .compose(both -> onWorker(() -> compare(records, theirs.result(), ours.result(), offset)))
        .onSuccess(next -> comparedOffsets += Math.min(next, pair.commonEnd()) - offset);
  }

  private long compare(RecordComparison records, Fetched theirs, Fetched ours, long offset) {
    long start = Math.max(theirs.logStartOffset(), ours.logStartOffset());
    try (FetchedRecords atSource = open(theirs, offset);
        FetchedRecords here = open(ours, offset)) {
      return start > offset ? start : records.compare(atSource, here);
    }
  }

  private FetchedRecords open(Fetched reply, long offset) {
    return new FetchedRecords(
        reply, offset, node.settings().get(LogSettings.DECOMPRESSION_MAX_BYTES));
  }

  private Future<Fetched> atSource(TopicPartition partition, long offset) {
    long rate = link.settings().get(LinkSettings.RATE_BYTES_PER_SECOND);
    return node.ask(
            link.name(), source -> source.read(partition, offset, (int) Math.min(READ_BYTES, rate)))
        .compose(reply -> after(reply.batches().remaining() * 1_000L / rate).map(reply));
  }

  private Future<Fetched> here(PartitionId partition, long offset) {
    return node.clients()
        .read(partition, offset, 1, READ_BYTES, node.deadlineNanos())
        .compose(
            result ->
                onWorker(() -> copy(result, offset)).onComplete(copied -> result.releaseRecords()));
  }

  private static Fetched copy(ReadResult result, long offset) throws IOException {
    if (result.error() != ErrorCode.NONE && result.logStartOffset() <= offset) {
      throw new StreamException(result.error(), result.reason());
    }
    ByteBuffer batches =
        result.slice().isPresent() ? result.slice().get().readAll() : ByteBuffer.allocate(0);
    return new Fetched(batches, result.highWatermark(), result.logStartOffset(), LagCause.NONE);
  }

  private <T> Future<T> onWorker(Callable<T> work) {
    return node.context().executeBlocking(work, false);
  }

  private Future<Void> after(long ms) {
    return ms == 0 ? Future.succeededFuture() : node.context().owner().timer(ms);
  }

  /** A pass through one log, in steps that each return the offset at which to go on. */
  private final class Walk {
    private final String log;
    private final long endOffset;
    private final LongFunction<Future<Long>> step;
    private final Promise<Void> done = Promise.promise();
    private long movedNanos = node.time().monotonicNanos();

    Walk(String log, long endOffset, LongFunction<Future<Long>> step) {
      this.log = log;
      this.endOffset = endOffset;
      this.step = step;
    }

    Future<Void> from(long offset) {
      if (offset >= endOffset) {
        done.complete();
      } else if (!isWanted.getAsBoolean()) {
        fail(offset, "nobody has asked for the result any more");
      } else if (node.time().monotonicNanos() - movedNanos > STALL_NANOS) {
        fail(offset, "one side sends no records");
      } else {
        Future.succeededFuture(offset)
            .compose(step::apply)
            .compose(
                next -> {
                  movedNanos = next > offset ? node.time().monotonicNanos() : movedNanos;
                  return after(next > offset ? 0 : STALL_PAUSE_MS).map(next);
                })
            .onSuccess(this::from)
            .onFailure(failure -> fail(offset, String.valueOf(failure.getMessage())));
      }
      return done.future();
    }

    private void fail(long offset, String why) {
      done.fail(
          new StreamException(
              ErrorCode.POLICY_VIOLATION,
              "reading %s at offset %s: %s".formatted(log, offset, why)));
    }
  }
}
