package io.millrace.bus.client;

import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.collection.Lists;
import io.millrace.model.group.FirstRecord;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.share.DueTime;
import io.millrace.model.share.QueueHeaders;
import io.millrace.record.BatchHeader;
import io.millrace.record.CommittedSlice;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The search for the first record at offsets, and so for its time. It reads a batch at each, and
 * more only where that holds no record for the reader. The time of a record that only the object
 * store has is estimated, so that no lag costs a download.
 *
 * <p>Threading: the event loop of its client.
 */
public final class RecordTimes {
  private static final Logger LOG = LoggerFactory.getLogger(RecordTimes.class);

  private static final int MAX_PARTITIONS_PER_FETCH = 64;

  /** The size of each read of a search: a batch, the one after a marker, then aborted batches. */
  private static final List<Integer> READ_BYTES = List.of(1, 1, 64 << 10, 1 << 20);

  /** The bytes of a batch that are parsed on the event loop to find a due time. */
  private static final int MAX_PARSED_BYTES = 2 << 20;

  private final PartitionClient partitions;
  private final ClusterImage image;
  private final long deadlineNanos;

  /**
   * The start of a search.
   *
   * @param dueUntilMs a due time of the record between its timestamp and this counts as its time; 0
   *     to read none
   */
  public record Start(PartitionId partition, long offset, Isolation isolation, long dueUntilMs) {
    public Start(PartitionId partition, long offset, Isolation isolation) {
      this(partition, offset, isolation, 0);
    }
  }

  /**
   * The result of a search.
   *
   * @param startOffset of the partition; -1 if it did not answer
   * @param endOffset of what the reader can read; -1 if the partition did not answer
   */
  public record Found(FirstRecord first, long startOffset, long endOffset) {}

  public RecordTimes(PartitionClient partitions, ClusterImage image, long deadlineNanos) {
    this.partitions = partitions;
    this.image = image;
    this.deadlineNanos = deadlineNanos;
  }

  /** Searches, a few partitions at a time. The results are in the same order; never fails. */
  public Future<List<Found>> find(List<Start> starts) {
    Future<List<Found>> all = Future.succeededFuture(new ArrayList<>());
    for (List<Start> some : Lists.inParts(starts, MAX_PARTITIONS_PER_FETCH)) {
      all =
          all.compose(
              before ->
                  search(some, 0)
                      .map(
                          found -> {
                            before.addAll(found);
                            return before;
                          }));
    }
    return all;
  }

  private Future<List<Found>> search(List<Start> starts, int round) {
    return read(starts, READ_BYTES.get(round))
        .compose(
            found -> {
              List<Integer> open = new ArrayList<>();
              List<Start> further = new ArrayList<>();
              for (int i = 0; i < starts.size(); i++) {
                Start start = starts.get(i);
                FirstRecord first = found.get(i).first();
                if (!first.isFound()
                    && first.offset() > start.offset()
                    && first.offset() < found.get(i).endOffset()) {
                  open.add(i);
                  further.add(
                      new Start(
                          start.partition(),
                          first.offset(),
                          start.isolation(),
                          start.dueUntilMs()));
                }
              }
              if (open.isEmpty() || round + 1 == READ_BYTES.size()) {
                return Future.succeededFuture(found);
              }
              return search(further, round + 1)
                  .map(
                      more -> {
                        for (int i = 0; i < open.size(); i++) {
                          found.set(open.get(i), more.get(i));
                        }
                        return found;
                      });
            });
  }

  private Future<List<Found>> read(List<Start> starts, int maxBytes) {
    List<Start> uploaded = starts.stream().filter(this::isUploaded).toList();
    if (uploaded.isEmpty()) {
      return fetch(starts, maxBytes);
    }
    return estimate(uploaded)
        .compose(
            known -> {
              List<Start> rest = starts.stream().filter(each -> !known.containsKey(each)).toList();
              return fetch(rest, maxBytes)
                  .map(
                      read -> {
                        for (int i = 0; i < rest.size(); i++) {
                          known.put(rest.get(i), read.get(i));
                        }
                        return new ArrayList<>(starts.stream().map(known::get).toList());
                      });
            });
  }

  private boolean isUploaded(Start start) {
    return image
        .tier(start.partition())
        .filter(pointer -> start.offset() >= 0 && start.offset() < pointer.endOffset())
        .isPresent();
  }

  /** The results for those starts whose records only the object store has. */
  private Future<Map<Start, Found>> estimate(List<Start> starts) {
    List<OffsetsRequest.Entry> entries =
        starts.stream()
            .map(
                at ->
                    OffsetsRequest.Entry.timeInHistory(at.partition(), at.offset(), at.isolation()))
            .toList();
    return partitions
        .offsets(new OffsetsRequest(entries, image.version(), deadlineNanos))
        .map(
            reply -> {
              Map<Start, Found> known = new HashMap<>();
              for (int i = 0; i < starts.size(); i++) {
                OffsetResult result = reply.results().get(i);
                long timeMs =
                    result.timestampMs() < 0 ? FirstRecord.UNKNOWN_MS : result.timestampMs();
                if (result.offset() >= 0) {
                  FirstRecord first = new FirstRecord(result.offset(), timeMs);
                  known.put(
                      starts.get(i),
                      new Found(first, result.logStartOffset(), result.highWatermark()));
                }
              }
              return known;
            });
  }

  private Future<List<Found>> fetch(List<Start> starts, int maxBytes) {
    List<FetchRequest.Entry> entries =
        starts.stream()
            .map(
                each ->
                    new FetchRequest.Entry(
                        each.partition(), each.offset(), -1, maxBytes, each.isolation()))
            .toList();
    Promise<List<Found>> done = Promise.promise();
    var _ =
        partitions.fetch(
            new FetchRequest(entries, 0, Integer.MAX_VALUE, image.version(), deadlineNanos),
            reply -> {
              List<Found> found = new ArrayList<>();
              for (int i = 0; i < starts.size(); i++) {
                ReadResult result = reply.results().get(i);
                found.add(
                    new Found(
                        take(starts.get(i), result),
                        result.logStartOffset(),
                        result.lastStableOffset()));
              }
              done.complete(found);
            });
    return done.future();
  }

  /** The due time of the first record; {@link Long#MIN_VALUE} if it has none that counts. */
  private static long dueMs(Start start, RecordSlice slice) throws IOException {
    if (start.dueUntilMs() == 0 || slice.sizeBytes() > MAX_PARSED_BYTES) {
      return Long.MIN_VALUE;
    }
    try (RecordReader reader = RecordReader.of(slice.readAll(), 0, MAX_PARSED_BYTES)) {
      while (reader.advance()) {
        if (reader.offset() >= start.offset()) {
          return reader.headers().stream()
              .filter(header -> header.key().equals(QueueHeaders.DELIVER_AT))
              .map(header -> DueTime.parseMs(header.value()))
              .reduce((earlier, last) -> last)
              .filter(dueMs -> dueMs <= start.dueUntilMs())
              .orElse(Long.MIN_VALUE);
        }
      }
    } catch (StreamException e) {
      LOG.debug("cannot read the due time of a record, so its timestamp counts", e);
    }
    return Long.MIN_VALUE;
  }

  /** Looks at the batches of a result, and releases them. */
  private static FirstRecord take(Start start, ReadResult result) {
    FirstRecord none = new FirstRecord(start.offset(), FirstRecord.UNKNOWN_MS);
    RecordSlice slice = result.slice().orElse(null);
    if (slice == null) {
      return none;
    }
    try {
      RecordSlice committed =
          start.isolation() == Isolation.COMMITTED
              ? CommittedSlice.of(result, slice)
              : CommittedSlice.withoutMarkers(slice);
      // Kafka's consumers may never get these, and so never commit past them.
      RecordSlice visible = CommittedSlice.withoutKeylessErasures(committed);
      OptionalLong timestampMs = BatchHeader.firstTimestampMs(visible);
      return timestampMs.isEmpty()
          ? new FirstRecord(slice.nextOffset(), FirstRecord.UNKNOWN_MS)
          : new FirstRecord(
              start.offset(), Math.max(timestampMs.getAsLong(), dueMs(start, visible)));
    } catch (IOException e) {
      // Whoever reads the partition is told what is wrong with it.
      LOG.debug("cannot read the timestamp of a record", e);
      return none;
    } finally {
      slice.release();
    }
  }
}
