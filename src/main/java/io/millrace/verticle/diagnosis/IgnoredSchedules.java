package io.millrace.verticle.diagnosis;

import io.millrace.bus.request.FetchRequest;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import io.millrace.model.share.DueTime;
import io.millrace.model.share.QueueHeaders;
import io.millrace.model.share.QueuePartition;
import io.millrace.model.share.ShareObstacle;
import io.millrace.record.BatchHeader;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The search for scheduled jobs in a queue whose schedules are off. Such a queue does not parse its
 * records, so this looks at the newest ones of some partitions.
 *
 * <p>Threading: the event loop of the diagnosis.
 */
final class IgnoredSchedules {
  private static final Logger LOG = LoggerFactory.getLogger(IgnoredSchedules.class);
  private static final int RECORDS = 100;
  private static final int READ_BYTES = 64 << 10;
  private static final int MAX_PARSED_BYTES = 1 << 20;

  private final DiagnosisEnvironment node;
  private final ClusterImage image;
  private final long deadlineNanos;

  IgnoredSchedules(DiagnosisEnvironment node, long deadlineNanos) {
    this.node = node;
    this.image = node.clients().image();
    this.deadlineNanos = deadlineNanos;
  }

  /**
   * The partitions, with an obstacle in the first that has such a job.
   *
   * @param most the number of partitions that may be read
   */
  Future<List<QueuePartition>> mark(String groupId, List<QueuePartition> all, int most) {
    if (node.nodeSettings().ofGroup(image.group(groupId)).get(OwnShareSettings.SCHEDULE_ENABLE)) {
      return Future.succeededFuture(all);
    }
    return markFirst(
        all, all.stream().filter(each -> each.status().logEndOffset() > 0).limit(most).iterator());
  }

  private Future<List<QueuePartition>> markFirst(
      List<QueuePartition> all, Iterator<QueuePartition> left) {
    QueuePartition at = left.hasNext() ? left.next() : null;
    TopicImage topic = at == null ? null : image.topic(at.partition().topic()).orElse(null);
    if (at == null || topic == null) {
      return Future.succeededFuture(all);
    }
    PartitionId id = topic.partitionId(at.partition().partition());
    // Records in the object store are not worth a download.
    long local = image.tier(id).map(TierPointer::endOffset).orElse(0L);
    return search(id, Math.max(local, at.status().logEndOffset() - RECORDS))
        .compose(
            found -> {
              if (found.isEmpty()) {
                return markFirst(all, left);
              }
              List<QueuePartition> marked = new ArrayList<>(all);
              marked.set(
                  all.indexOf(at),
                  new QueuePartition(
                      at.partition(),
                      at.status()
                          .with(
                              ShareObstacle.IGNORED_DUE_TIME,
                              "offset %s has a deliver-at, but share.schedule.enable is false"
                                  .formatted(found.getAsLong())),
                      at.behindMs()));
              return Future.succeededFuture(marked);
            });
  }

  private Future<OptionalLong> search(PartitionId id, long offset) {
    Promise<OptionalLong> found = Promise.promise();
    var entry = new FetchRequest.Entry(id, offset, -1, READ_BYTES, Isolation.UNCOMMITTED);
    var _ =
        node.clients()
            .partitions()
            .fetch(
                new FetchRequest(List.of(entry), 0, READ_BYTES, image.version(), deadlineNanos),
                reply -> {
                  ReadResult result = reply.results().get(0);
                  if (result.slice().isEmpty() && offset < result.logStartOffset()) {
                    search(id, result.logStartOffset()).onComplete(found);
                  } else {
                    found.complete(
                        result
                            .slice()
                            .map(IgnoredSchedules::firstScheduled)
                            .orElse(OptionalLong.empty()));
                  }
                });
    return found.future();
  }

  /** The offset of the first record that was not due when it was written. Releases the slice. */
  private static OptionalLong firstScheduled(RecordSlice slice) {
    try {
      ByteBuffer batches =
          slice.sizeBytes() > MAX_PARSED_BYTES ? ByteBuffer.allocate(0) : slice.readAll();
      long leftBytes = MAX_PARSED_BYTES;
      for (int at = 0;
          at < batches.limit() && leftBytes > 0;
          at += BatchHeader.sizeBytes(batches, at)) {
        try (RecordReader reader = RecordReader.of(batches, at, leftBytes)) {
          while (reader.advance()) {
            if (reader.headers().stream()
                .anyMatch(header -> isLater(header, reader.timestampMs()))) {
              return OptionalLong.of(reader.offset());
            }
            leftBytes -= Math.max(1, reader.valueSizeBytes());
          }
        }
      }
    } catch (IOException | StreamException e) {
      // The queue's workers are told if a record is corrupt.
      LOG.debug("cannot search records for due times", e);
    } finally {
      slice.release();
    }
    return OptionalLong.empty();
  }

  private static boolean isLater(RecordHeader header, long timestampMs) {
    if (!header.key().equals(QueueHeaders.DELIVER_AT)) {
      return false;
    }
    long dueMs = DueTime.parseMs(header.value());
    return dueMs == DueTime.INVALID || dueMs > timestampMs;
  }
}
