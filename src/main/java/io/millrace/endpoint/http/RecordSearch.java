package io.millrace.endpoint.http;

import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.OffsetsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.http.BlockSearch.Hit;
import io.millrace.endpoint.session.KeyHints;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.keys.KeyHint;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * One piece of a search for records in all partitions of a topic, by time. It reads on in the
 * partition that is behind the others, until it has enough hits, or its time or bytes are used up.
 *
 * <p>Threading: one event loop; records are read and compared on workers.
 */
final class RecordSearch {
  private static final int MAX_TIME_MS = 1_000;
  private static final long MAX_BYTES = 64L << 20;
  private static final int PARALLEL_READS = 8;

  private final SearchQuery query;
  private final ClientAccess access;
  private final PartitionClient client;
  private final SessionLoop sessions;
  private final Vertx vertx;
  private final ClusterImage image;
  private final BooleanSupplier isWanted;
  private final TimeSource time;
  private final long deadlineNanos;
  private final KeyHints hints;
  private final List<PartitionSearch> partitions = new ArrayList<>();
  private final List<ResumeToken.Position> begunAt = new ArrayList<>();
  private final Promise<Buffer> answer = Promise.promise();
  private final Map<PartitionId, Integer> leaderEpochs = new HashMap<>();
  private int reading;
  private long scannedRecords;
  private long scannedBytes;

  /**
   * @param isWanted whether somebody still waits for the answer
   */
  RecordSearch(
      SearchQuery query,
      ClientAccess access,
      PartitionClient client,
      SessionLoop sessions,
      Vertx vertx,
      ClusterImage image,
      TimeSource time,
      BooleanSupplier isWanted) {
    this.query = query;
    this.access = access;
    this.hints = new KeyHints(sessions, access, query.filter());
    this.client = client;
    this.sessions = sessions;
    this.vertx = vertx;
    this.image = image;
    this.isWanted = isWanted;
    this.time = time;
    this.deadlineNanos = time.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(MAX_TIME_MS);
  }

  /** Runs it; returns the answer as JSON. */
  Future<Buffer> run() {
    Isolation isolation = sessions.readIsolation(Isolation.COMMITTED);
    List<OffsetsRequest.Entry> ends = new ArrayList<>();
    List<OffsetsRequest.Entry> starts = new ArrayList<>();
    List<OffsetsRequest.Entry> commonEnds = new ArrayList<>();
    for (PartitionId id : query.partitions()) {
      ResumeToken.Position saved = query.positions().get(id);
      int epoch = saved == null ? -1 : saved.leaderEpoch();
      leaderEpochs.put(id, epoch);
      commonEnds.add(
          new OffsetsRequest.Entry(
              id, epoch < 0 ? OffsetsRequest.LATEST : OffsetsRequest.END_OF_EPOCH, epoch));
      ends.add(new OffsetsRequest.Entry(id, OffsetsRequest.LATEST, -1, isolation));
      starts.add(new OffsetsRequest.Entry(id, query.fromTimestampMs(), -1, isolation));
    }
    Future<OffsetsReply> end = offsets(ends);
    Future<OffsetsReply> start = offsets(starts);
    Future<OffsetsReply> commonEnd = query.positions().isEmpty() ? end : offsets(commonEnds);
    // The schemas are read once the ends are known, so that no record names a newer one.
    Future.all(end, start, commonEnd)
        .compose(
            known ->
                query.filter().isEverything() ? Future.succeededFuture() : sessions.readSchemas())
        .onSuccess(
            known -> {
              for (int i = 0; i < ends.size(); i++) {
                partitions.add(
                    partition(
                        query.partitions().get(i),
                        start.result().results().get(i),
                        end.result().results().get(i),
                        commonEnd.result().results().get(i)));
              }
              partitions.forEach(each -> addPosition(each, 0, begunAt));
              readOn();
            })
        .onFailure(answer::tryFail);
    return answer.future();
  }

  /** Half of the time is for partitions without a leader, so that the others are searched. */
  private Future<OffsetsReply> offsets(List<OffsetsRequest.Entry> entries) {
    long halfNanos = TimeUnit.MILLISECONDS.toNanos(MAX_TIME_MS / 2);
    return client.offsets(new OffsetsRequest(entries, image.version(), deadlineNanos - halfNanos));
  }

  private PartitionSearch partition(
      PartitionId id, OffsetResult start, OffsetResult end, OffsetResult commonEnd) {
    ResumeToken.Position saved = query.positions().get(id);
    long position = saved == null ? -1 : saved.nextOffset();
    OffsetResult failed =
        Stream.of(start, end, commonEnd)
            .filter(each -> each.error() != ErrorCode.NONE)
            .findFirst()
            .orElse(null);
    if (failed != null) {
      PartitionSearch broken = new PartitionSearch(id, query, position, position);
      broken.onBroken(failed.reason());
      return broken;
    }
    leaderEpochs.put(id, end.leaderEpoch());
    long kept = Math.min(position, commonEnd.offset());
    long first = start.offset() < 0 ? end.offset() : Math.max(start.offset(), query.fromOffset());
    PartitionSearch search =
        query.isBackward() && position >= 0
            ? new PartitionSearch(id, query, first, Math.min(kept, end.offset()))
            : new PartitionSearch(id, query, Math.max(kept, first), end.offset());
    if (kept < position) {
      search.onTruncated(position, kept);
    }
    return search;
  }

  private void readOn() {
    while (reading < PARALLEL_READS && !isOver()) {
      PartitionSearch next =
          partitions.stream()
              .filter(each -> each.isOpen() && !each.isReading())
              .min(Comparator.comparingLong(PartitionSearch::reached))
              .orElse(null);
      if (next == null) {
        break;
      }
      reading++;
      read(next, next.read());
    }
    if (reading == 0) {
      answer.tryComplete(json());
    }
  }

  private boolean isOver() {
    return scannedBytes >= MAX_BYTES
        || time.monotonicNanos() - deadlineNanos >= 0
        || !isWanted.getAsBoolean()
        || knownHits() == query.limit();
  }

  /** How many hits are known to be the next ones of all partitions, at most as many as wanted. */
  private long knownHits() {
    long reached = reached();
    return partitions.stream()
        .flatMap(each -> each.hits().stream().takeWhile(hit -> hit.order() <= reached))
        .limit(query.limit())
        .count();
  }

  /** The order up to which the hits of all partitions are known. */
  private long reached() {
    return partitions.stream()
        .filter(PartitionSearch::isOpen)
        .mapToLong(PartitionSearch::reached)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  private void read(PartitionSearch partition, long offset) {
    Isolation isolation = sessions.readIsolation(Isolation.COMMITTED);
    int maxBytes = PartitionSearch.BLOCK_BYTES;
    Optional<KeyHint> hint =
        hints.of(partition.id(), partition.to(), query.isBackward(), query.limit());
    client.fetch(
        new FetchRequest(
            List.of(new FetchRequest.Entry(partition.id(), offset, -1, maxBytes, isolation, hint)),
            0,
            maxBytes,
            image.version(),
            deadlineNanos),
        reply -> {
          ReadResult result = reply.results().get(0);
          if (isolation == sessions.readIsolation(Isolation.COMMITTED)) {
            search(partition, offset, result);
          } else {
            // Transactions have been offered meanwhile, and the records may be of one.
            result.releaseRecords();
            read(partition, offset);
          }
        });
  }

  private void search(PartitionSearch partition, long offset, ReadResult result) {
    BlockSearch block =
        new BlockSearch(
            query,
            partition.id().partition(),
            sessions.schemas().viewForWorker(access),
            sessions.decompressionBudgetBytes());
    long from = partition.from();
    long to = partition.to();
    vertx
        .executeBlocking(() -> block.search(result, offset, from, to), false)
        .onComplete(
            found -> {
              result.slice().ifPresent(RecordSlice::release);
              reading--;
              if (result.error() != ErrorCode.NONE) {
                partition.onFailed(result, offset);
              } else if (found.failed()) {
                partition.onBroken("the records cannot be read: " + found.cause().getMessage());
              } else {
                scannedRecords += found.result().records();
                scannedBytes += found.result().sizeBytes();
                partition.onFound(found.result());
              }
              readOn();
            });
  }

  private Buffer json() {
    long reached = reached();
    List<Hit> hits =
        partitions.stream()
            .flatMap(each -> each.hits().stream())
            .sorted(Comparator.comparingLong(Hit::order))
            .toList();
    long known = hits.stream().takeWhile(hit -> hit.order() <= reached).count();
    // Without a known one all are returned, so that the next piece goes on behind them.
    hits = hits.subList(0, (int) Math.min(query.limit(), known == 0 ? hits.size() : known));
    Map<Integer, Integer> returned = new HashMap<>();
    ByteBuf json = Unpooled.buffer();
    ByteBufUtil.writeAscii(json, "{\"records\":[");
    for (Hit hit : hits) {
      if (!returned.isEmpty()) {
        json.writeByte(',');
      }
      json.writeBytes(hit.json());
      returned.merge(hit.partition(), 1, Integer::sum);
    }
    json.writeByte(']').writeByte(',');
    JsonObject rest = progress(reached, each -> returned.getOrDefault(each.id().partition(), 0));
    json.writeBytes(rest.encode().substring(1).getBytes(StandardCharsets.UTF_8));
    return BufferInternal.buffer(json);
  }

  /** How far the search has come, and where it goes on. */
  private JsonObject progress(long reached, ToIntFunction<PartitionSearch> returned) {
    List<ResumeToken.Position> positions = new ArrayList<>();
    JsonArray missing = new JsonArray();
    boolean done = true;
    for (PartitionSearch each : partitions) {
      int count = returned.applyAsInt(each);
      done &= !each.isOpen() && count == each.hits().size();
      addPosition(each, count, positions);
      if (!each.problem().isEmpty()) {
        missing.add(
            new JsonObject()
                .put("partition", each.id().partition())
                .put("message", each.problem()));
      }
    }
    return new JsonObject()
        .put("scannedRecords", JsonReply.number(scannedRecords))
        .put("reachedMs", JsonReply.number(reachedMs(reached)))
        .put("next", new ResumeToken(image.clusterId(), positions).toText())
        .put("previous", new ResumeToken(image.clusterId(), begunAt).toText())
        .put("done", done)
        .put("missing", missing);
  }

  /** A position lies between two records, so a search in either direction can go on from it. */
  private void addPosition(
      PartitionSearch partition, int returned, List<ResumeToken.Position> positions) {
    if (partition.position(returned) >= 0) {
      positions.add(
          new ResumeToken.Position(
              partition.id(),
              partition.position(returned),
              leaderEpochs.getOrDefault(partition.id(), -1)));
    }
  }

  /** The time up to which all records were searched; -1 before the first one. */
  private long reachedMs(long reached) {
    long order =
        reached < Long.MAX_VALUE
            ? reached
            : partitions.stream().mapToLong(PartitionSearch::reached).max().orElse(reached);
    return order == Long.MIN_VALUE ? -1 : query.order(order);
  }
}
