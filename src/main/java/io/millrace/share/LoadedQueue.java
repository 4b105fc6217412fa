package io.millrace.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.config.ShareSettings;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareObstacle;
import io.millrace.model.share.SharePage;
import io.millrace.model.share.ShareStatus;
import io.millrace.model.share.Worker;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A queue's partition during one state epoch: its state, with the parts that give out records,
 * store changes and move dead letters.
 */
final class LoadedQueue implements StateWriter.Listener {
  /**
   * The state that a partition may have even at the node's limit, so that one large queue stops no
   * others.
   */
  private static final long SMALL_STATE_BYTES = 65_536;

  /** Workers that get nothing for this long make the leader ask whether the queue was reset. */
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long OWN_BYTES = 3_000;

  /** The heap that a partition's dead letters keep even at the node's limit. */
  private static final long FEW_LETTERS_BYTES = 262_144;

  private final PartitionId id;
  private final ShareLog log;
  private final ShareContext context;
  private final Consumer<StreamException> whenFenced;
  private final SharePartition partition;
  private final ShareScan scan;
  private final StateWriter writer;
  private final Dispatcher dispatcher;
  private final DeadLetterMover mover;
  private final StateMemory.Account account;

  /** The state as its coordinator has it. */
  record Stored(long stateEpoch, ShareProgress progress, List<SharePage> pages) {}

  /**
   * @throws StreamException CORRUPT_MESSAGE if a page is damaged
   */
  LoadedQueue(
      String groupId,
      PartitionId id,
      Stored stored,
      ShareLog log,
      ShareContext context,
      Consumer<StreamException> whenFenced) {
    this.id = id;
    this.log = log;
    this.context = context;
    this.whenFenced = whenFenced;
    int logEpoch = stored.progress().logEpoch();
    this.partition =
        new SharePartition(
            groupId,
            stored.progress(),
            stored.pages(),
            logEpoch < 0 ? Long.MAX_VALUE : log.endOfEpoch(logEpoch),
            context.graceMs(),
            context.configOf(groupId),
            context.time(),
            context.meters());
    this.scan = new ShareScan(partition, context.time(), this::mayGrow, log);
    this.writer = new StateWriter(groupId, id, stored.stateEpoch(), partition, log, context, this);
    this.dispatcher = new Dispatcher(partition, scan, writer, log, context);
    this.mover =
        new DeadLetterMover(
            groupId, id.topicId(), partition, writer, log, context, this::onWritten);
    this.account = context.memory().open(StateMemory.Kind.QUEUES);
    account.loaded();
    followImage();
  }

  Dispatcher dispatcher() {
    return dispatcher;
  }

  void configure(ShareConfig config) {
    partition.configure(config);
    followImage();
  }

  private void followImage() {
    ClusterImage image = context.image().get();
    OffsetResult end = log.end(Isolation.UNCOMMITTED);
    if (partition.config().isByKey() && end.error() == ErrorCode.NONE) {
      image
          .topic(id.topicId())
          .ifPresent(
              topic ->
                  partition.letters().onPartitionCount(topic.partitions().size(), end.offset()));
    }
  }

  private boolean mayGrow() {
    return partition.backlog().runs().changedPages() < StateWriter.MAX_CHANGED_PAGES
        && !isAtLimit();
  }

  private boolean isAtLimit() {
    long sizeBytes = partition.sizeBytes();
    if (sizeBytes < SMALL_STATE_BYTES) {
      return false;
    }
    return isMemoryFull();
  }

  private void countMemory() {
    account.set(
        OWN_BYTES
            + partition.sizeBytes()
            + partition.disowned().sizeBytes()
            + partition.letters().sizeBytes()
            + partition.letters().reasons().sizeBytes());
  }

  private boolean isMemoryFull() {
    countMemory();
    return writer.isFull()
        || context
            .memory()
            .isFull(
                StateMemory.Kind.QUEUES,
                context.settings().get(ShareSettings.SHARE_STATE_MAX_BYTES));
  }

  /** See {@link ShareLeader#acknowledge}. */
  void acknowledge(
      Worker worker, List<Acknowledgement> acknowledgements, ShareLeader.Acknowledged outcome) {
    OffsetResult end = log.end(Isolation.UNCOMMITTED);
    ShareConfig config = partition.config();
    boolean renews =
        acknowledgements.stream().anyMatch(each -> each.type() == AcknowledgeType.RENEW);
    if (end.error() != ErrorCode.NONE && end.error() != ErrorCode.OFFSET_NOT_AVAILABLE) {
      outcome.onFailed(new StreamException(end.error(), end.reason()));
    } else if (renews && !config.renews()) {
      outcome.onFailed(
          new StreamException(
              ErrorCode.INVALID_RECORD_STATE,
              "locks cannot be renewed in this group (share.renew.acknowledge.enable)"));
    } else {
      List<Acknowledgement> refused = partition.acknowledge(worker, acknowledgements);
      if (renews
          || acknowledgements.stream().anyMatch(each -> each.type() == AcknowledgeType.DISOWN)) {
        // These may store nothing, and the lease does not prove that nobody else has led meanwhile.
        writer.check();
      }
      afterChange(refused, outcome);
    }
  }

  /** See {@link ShareLeader#release}. */
  void release(Worker worker, boolean hasLeft, ShareLeader.Acknowledged outcome) {
    partition.release(worker, hasLeft);
    afterChange(List.of(), outcome);
  }

  private void afterChange(List<Acknowledgement> refused, ShareLeader.Acknowledged outcome) {
    int lockMs = partition.config().lockMs();
    dispatcher.serve();
    writer.whenWritten(
        failure -> {
          if (failure == null) {
            outcome.onAcknowledged(refused, lockMs);
          } else {
            outcome.onFailed(failure);
          }
        });
  }

  /**
   * Purges if asked to, and reports once the coordinator has confirmed that the state is this
   * leader's.
   */
  void inspect(ShareInspection inspection, Consumer<ShareStatus> whenDone) {
    OffsetResult end = log.end(partition.config().isolation());
    if (end.error() != ErrorCode.NONE) {
      whenDone.accept(ShareStatus.failed(end.error(), end.reason()));
      return;
    }
    partition.onLogStart(end.logStartOffset());
    partition.expireLocks();
    followImage();
    if (inspection.isOfDeadLetters()) {
      DeadLetterRequest request =
          new DeadLetterRequest(
              partition,
              inspection,
              context
                  .image()
                  .get()
                  .topic(id.topicId())
                  .map(context.settings()::ofTopic)
                  .filter(TieredTopics::isCompacted)
                  .isPresent());
      request
          .refusal()
          .ifPresentOrElse(
              reason -> whenDone.accept(ShareStatus.failed(ErrorCode.INVALID_REQUEST, reason)),
              () -> carryOut(request, end.offset(), whenDone));
      return;
    }
    long purged;
    try {
      purged =
          inspection.purges()
              ? mover.purge(
                  inspection.firstOffset(), Math.min(inspection.lastOffset(), end.offset() - 1))
              : 0;
    } catch (StreamException e) {
      whenDone.accept(ShareStatus.failed(e.code(), String.valueOf(e.getMessage())));
      return;
    }
    ShareStatus status =
        ShareReport.of(
            partition,
            context.image().get(),
            obstacles(end.offset()),
            end.offset(),
            inspection,
            purged,
            context.time().wallClockMs());
    if (writer.isFailing() && !inspection.purges()) {
      whenDone.accept(status);
      return;
    }
    writer.check();
    writer.whenWritten(
        failure ->
            whenDone.accept(
                failure == null
                    ? status
                    : ShareStatus.failed(failure.code(), String.valueOf(failure.getMessage()))));
  }

  private void carryOut(
      DeadLetterRequest request, long logEndOffset, Consumer<ShareStatus> whenDone) {
    boolean isDone = request.step();
    writer.check();
    writer.whenWritten(
        failure -> {
          if (failure != null) {
            whenDone.accept(
                ShareStatus.failed(failure.code(), String.valueOf(failure.getMessage())));
          } else if (isDone) {
            long nowMs = context.time().wallClockMs();
            whenDone.accept(
                request.answer(
                    ShareReport.of(
                        partition,
                        context.image().get(),
                        Map.of(),
                        logEndOffset,
                        ShareInspection.of(id),
                        0,
                        nowMs)));
          } else {
            carryOut(request, logEndOffset, whenDone);
          }
        });
  }

  private Map<ShareObstacle, String> losses(long logEndOffset) {
    long nowMs = context.time().wallClockMs();
    Map<ShareObstacle, String> losses = Losses.past(partition, nowMs);
    Backlog backlog = partition.backlog();
    TopicImage topic = context.image().get().topic(id.topicId()).orElse(null);
    if (topic != null && backlog.start() < logEndOffset) {
      losses.putAll(
          Losses.ahead(
              backlog.runs(),
              context.settings().ofTopic(topic),
              log.retentionMs(),
              log.sizeBytesFrom(backlog.start()),
              nowMs));
    }
    return losses;
  }

  private Map<ShareObstacle, String> obstacles(long logEndOffset) {
    Map<ShareObstacle, String> obstacles = partition.obstacles().present();
    Backlog backlog = partition.backlog();
    boolean hasUnread = backlog.firstUnread() < logEndOffset;
    if (partition.freeLocks() <= 0
        && (hasUnread || backlog.runs().count(RecordState.AVAILABLE) > 0)) {
      obstacles.put(
          ShareObstacle.LOCK_LIMIT,
          "workers hold all %s records that share.partition.max.record.locks allows"
              .formatted(partition.config().maxLocks()));
    }
    if (hasUnread && isAtLimit()) {
      obstacles.put(
          ShareObstacle.STATE_LIMIT,
          "the state of %s unfinished records takes %s bytes, and share.state.max.bytes or state.memory.bytes allows no more"
              .formatted(backlog.runs().count(), partition.sizeBytes()));
    } else if (hasUnread && scan.isWindowFull()) {
      obstacles.put(
          ShareObstacle.KEY_WINDOW,
          "%s records wait for their keys, from offset %s on, and fill share.key.window"
              .formatted(backlog.runs().count(RecordState.WITHHELD), backlog.start()));
    }

    obstacles.putAll(losses(logEndOffset));
    return obstacles;
  }

  /** Ends locks, notices due times and repeats what has failed. */
  void tick() {
    if (partition.expireLocks()) {
      writer.flushSoon();
    }
    if (partition.ageLocks() || partition.letters().isChanged()) {
      writer.flushSoon();
    }
    writer.tick();
    mover.run();
    if (dispatcher.hasFetches()) {
      if (writer.isIdle() && context.hasPassed(writer.answeredNanos() + CHECK_NANOS)) {
        writer.check();
      }
      dispatcher.serve();
    }
  }

  @Override
  public void onWritten() {
    DeadLetters letters = partition.letters();
    if (letters.sizeBytes() > 0) {
      long maxBytes = context.settings().get(ShareSettings.SHARE_DEAD_LETTERS_MAX_BYTES);
      letters.shrinkTo(isMemoryFull() ? Math.min(maxBytes, FEW_LETTERS_BYTES) : maxBytes);
    }
    countMemory();
    dispatcher.serve();
    mover.run();
  }

  @Override
  public void onFenced(StreamException cause) {
    whenFenced.accept(cause);
  }

  /** Whether it has nothing that only lives here, and nothing to do. */
  boolean isIdle() {
    Runs runs = partition.backlog().runs();
    DeadLetters letters = partition.letters();
    boolean holdsReasons =
        partition.config().deadLetterTopic().isEmpty()
            && letters.reasons().sizeBytes() > 0
            && letters.redeliverableCount() > 0;
    return !holdsReasons
        && !dispatcher.hasFetches()
        && writer.isIdle()
        && runs.count(RecordState.GIVEN) + runs.count(RecordState.MOVING) == 0;
  }

  /** Fails all that wait for a write, after it has moved the fetches that are still in line. */
  void close(StreamException cause, Set<PendingFetch> line) {
    line.addAll(dispatcher.takeAll());
    writer.close(cause);
    account.close();
  }
}
