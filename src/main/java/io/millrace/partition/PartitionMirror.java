package io.millrace.partition;

import io.millrace.log.AppendOutcome;
import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.EpochEnd;
import io.millrace.model.ErrorCode;
import io.millrace.model.Removal.Trim;
import io.millrace.model.TimeSource;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.status.LogDescription.ActiveProducer;
import io.millrace.record.BatchHeader;
import io.millrace.record.PromotionMarker;
import io.millrace.replication.LeaderReplica;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The side of a partition that is or was a copy of another cluster's. Its leader appends that
 * cluster's batches unchanged and refuses those of clients. Once the mirror has ended, whoever
 * leads closes the source's history before the first own record.
 *
 * <p>Threading: the partition's owner thread.
 */
public final class PartitionMirror {
  private final Partition partition;
  private final TimeSource time;
  private @Nullable MirrorImage image;
  private int closedInEpoch = -1;

  PartitionMirror(Partition partition, TimeSource time) {
    this.partition = partition;
    this.time = time;
  }

  /** Takes the topic's origin, before the partition follows the same image. */
  public void follow(Optional<MirrorImage> origin) {
    image = origin.orElse(null);
  }

  /** The origin, if the topic is a mirror and this replica leads. */
  public Optional<MirrorImage> led() {
    return readOnly().filter(mirror -> partition.leading() != null);
  }

  /** Whether the records of this leader epoch are those of a source. */
  boolean isCopied(int leaderEpoch) {
    return image != null && image.ending().map(end -> leaderEpoch < end.firstEpoch()).orElse(true);
  }

  Optional<MirrorImage> readOnly() {
    return Optional.ofNullable(image).filter(MirrorImage::isReadOnly);
  }

  /**
   * The end of an epoch that the log has deleted. One of a former source ends no later than the
   * copying did. If that is not known, it ends at the log start, which a link takes for no proof.
   *
   * @param firstKnown the offset at which the log's first epoch begins
   */
  long endOfDeletedEpoch(int leaderEpoch, long firstKnown) {
    int index = partition.name().partition();
    MirrorImage.Ending ending = image == null ? null : image.ending().orElse(null);
    if (ending == null || leaderEpoch >= ending.firstEpoch() || index >= ending.ends().size()) {
      return firstKnown;
    }
    long copiedEnd = ending.ends().get(index).endOffset();
    return copiedEnd < 0
        ? Math.max(firstKnown, partition.logStartOffset())
        : Math.min(firstKnown, copiedEnd);
  }

  public int leaderEpoch() {
    return partition.leaderEpoch();
  }

  /** Whether this replica leads, with a lease and with enough replicas to commit. */
  public boolean canCommit() {
    LeaderRole leading = partition.leading();
    return leading != null
        && partition.hasLease()
        && !partition.isDraining()
        && leading.replica().hasEnoughInSync();
  }

  /** Whether this replica takes no records for now, since another one is about to lead. */
  public boolean isDraining() {
    return partition.isDraining();
  }

  /** The producers of the open transactions, the oldest transaction first. */
  public List<ActiveProducer> openTransactions() {
    return partition.log().describe().producers().stream()
        .filter(producer -> producer.transactionStart() >= 0)
        .sorted(Comparator.comparingLong(ActiveProducer::transactionStart))
        .toList();
  }

  /** Appends a batch with its own offsets and epoch; only while this replica leads. */
  public AppendOutcome append(ByteBuffer batch) {
    LeaderReplica leader = Objects.requireNonNull(partition.leading()).replica();
    AppendOutcome outcome = partition.log().appendAsFollower(batch, partition.leaderEpoch());
    if (outcome instanceof AppendOutcome.Appended appended) {
      partition.onAppended(appended.lastOffset(), batch.remaining());
      partition.onLocalEnd(leader);
      partition.replicaWatchers().onCommitted(batch.remaining());
    } else {
      partition.checkHealth();
    }
    return outcome;
  }

  /** Deletes records that the source has deleted; the offset is at most the last stable one. */
  public LogTask<?> deleteBefore(long offset) {
    if (partition.tier().needsCommitToStartAt(offset)) {
      partition.tier().wantStart(offset);
      return () -> offset;
    }
    LogTask<?> task = partition.log().deleteRecordsBefore(offset, Trim.SOURCE_START);
    partition.changed();
    partition.consumerFetches().fireAll();
    return task;
  }

  /** Why clients may not delete records, as long as the topic is a mirror. */
  Optional<RecordDeletion.Refused> refuseDeletion() {
    return readOnly()
        .map(origin -> origin.refusal(partition.name().topic()))
        .map(reason -> new RecordDeletion.Refused(ErrorCode.POLICY_VIOLATION, reason));
  }

  /** The leader's answer to a batch that it does not append now; null if it may. */
  @Nullable BatchResult refuse(AppendOrigin origin) {
    MirrorImage mirror = image;
    if (mirror == null || !mirror.isReadOnly()) {
      return closeHistory();
    } else if (origin.isMarker()) {
      // The transaction has no record here, and a refused marker would be sent for ever.
      return new BatchResult(ErrorCode.NONE, "", -1, -1, -1, partition.leaderEpoch());
    }
    return BatchResult.failed(mirror.writeError(), mirror.refusal(partition.name().topic()));
  }

  /**
   * Makes the log of an ended mirror forget the source's producers, and aborts their transactions.
   * Producer ids begin at 0 in every cluster, and followers do not tell the two kinds apart, so
   * each new leader forgets again.
   *
   * @return the failure, after which it is tried again with the next batch; null if it is done
   */
  @Nullable BatchResult closeHistory() {
    MirrorImage.Ending ending = image == null ? null : image.ending().orElse(null);
    int epoch = partition.leaderEpoch();
    // A partition that was added later has no such history, and low epochs.
    if (ending == null
        || closedInEpoch == epoch
        || epoch < ending.firstEpoch()
        || partition.leading() == null) {
      return null;
    }
    PartitionLog log = partition.log();
    EpochEnd copied = log.endOfEpoch(ending.firstEpoch() - 1);
    long copiedEnd = copied.endOffset();
    List<ByteBuffer> markers = new ArrayList<>();
    for (ActiveProducer producer : openTransactions()) {
      if (producer.transactionStart() < copiedEnd) {
        markers.add(
            PromotionMarker.abort(
                producer.producerId(), producer.producerEpoch(), time.wallClockMs()));
      }
    }
    for (ByteBuffer marker : markers) {
      BatchHeader.setBaseOffset(marker, 0, log.endOffset());
      BatchHeader.setLeaderEpoch(marker, 0, epoch);
      if (append(marker) instanceof AppendOutcome.Refused refused) {
        return BatchResult.failed(refused.error(), refused.reason());
      }
    }
    log.forgetProducersBefore(
        copied.leaderEpoch() < 0
            ? endOfDeletedEpoch(ending.firstEpoch() - 1, copiedEnd)
            : copiedEnd);
    closedInEpoch = epoch;
    return null;
  }
}
