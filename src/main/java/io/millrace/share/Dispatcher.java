package io.millrace.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.StreamException;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.model.share.Hand;
import io.millrace.model.share.ShareObstacle;
import io.millrace.record.RecordSlice;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The line of fetches at a queue's partition. They get records in the order of their arrival, one
 * at a time: a turn reads the log and locks what it finds, and its records leave when that is
 * committed. So a record that kills brokers still uses up its attempts, and a replaced leader gives
 * out nothing.
 */
final class Dispatcher {
  /** The number of reads of one turn, for records that are far apart. */
  private static final int MAX_READS = 256;

  private final SharePartition partition;
  private final ShareScan scan;
  private final StateWriter writer;
  private final BatchReader reader;
  private final ShareLog log;
  private final ShareContext context;
  private final Set<PendingFetch> fetches = new LinkedHashSet<>();
  private final Set<PendingFetch> watchers = new LinkedHashSet<>();

  /** Those in line that were not told yet that there is nothing. */
  private final Set<PendingFetch> arrivals = new LinkedHashSet<>();

  private @Nullable Delivery turn;
  private boolean isReading;
  private boolean isServing;
  private boolean isWatching;

  /** The last read that found nothing, as happens before batches that compaction has emptied. */
  private @Nullable EmptyRead emptyRead;

  private record EmptyRead(long offset, long logEndOffset) {}

  Dispatcher(
      SharePartition partition,
      ShareScan scan,
      StateWriter writer,
      ShareLog log,
      ShareContext context) {
    this.partition = partition;
    this.scan = scan;
    this.writer = writer;
    this.reader = new BatchReader(log, scan, context);
    this.log = log;
    this.context = context;
  }

  void add(PendingFetch fetch) {
    (fetch.budget().onlyWatches() ? watchers : fetches).add(fetch);
    arrivals.add(fetch);
    if (fetch.budget().limits().hand() == Hand.EMPTY) {
      partition.onIdleWorker();
    }
    serve();
  }

  /** Takes a fetch out of the line; it still gets the records that are locked for it. */
  @SuppressWarnings("ReferenceEquality") // The same fetch.
  void remove(PendingFetch fetch) {
    fetches.remove(fetch);
    watchers.remove(fetch);
    arrivals.remove(fetch);
    if (turn != null && turn.fetch() == fetch) {
      endTurn();
    }
  }

  boolean hasFetches() {
    return !fetches.isEmpty() || !watchers.isEmpty();
  }

  /** Gives out what there is; called after whatever may have made records available. */
  void serve() {
    if (isServing) {
      return;
    }
    isServing = true;
    try {
      boolean goesOn = true;
      while (goesOn && !isReading && hasFetches()) {
        goesOn = step();
      }
    } finally {
      isServing = false;
    }
    writer.flushSoon();
  }

  /** Begins a read or ends a turn; false if there is nothing more to do now. */
  private boolean step() {
    OffsetResult end = log.end(partition.config().isolation());
    if (end.error() != ErrorCode.NONE) {
      failAll(new StreamException(end.error(), end.reason()));
      return false;
    }
    partition.onLogStart(end.logStartOffset());
    Delivery delivery = turn == null ? nextTurn() : turn;
    if (delivery == null) {
      if (!watchers.isEmpty() && plan(0, 1, end.offset()) != null) {
        // One at a time: the next hears of what this one leaves.
        PendingFetch first = watchers.iterator().next();
        remove(first);
        first.onAvailable();
      }
      return idle();
    }
    FetchBudget budget = delivery.fetch().budget();
    ShareScan.Plan plan =
        budget.isOpen() ? plan(delivery.nextOffset(), budget.recordsLeft(), end.offset()) : null;
    if (plan != null) {
      turn = delivery;
      isReading = true;
      reader.read(
          plan, budget.bytesLeft(), partition.config(), new Read(delivery, plan, end.offset()));
      return true;
    }
    boolean hasRecords = !delivery.isEmpty();
    endTurn();
    return hasRecords || !budget.isOpen() || idle();
  }

  private @Nullable Delivery nextTurn() {
    for (PendingFetch fetch : fetches) {
      if (fetch.budget().isOpen()) {
        return new Delivery(fetch);
      }
    }
    return null;
  }

  private ShareScan.@Nullable Plan plan(long from, int wanted, long logEndOffset) {
    ShareScan.Plan plan = writer.isFailing() ? null : scan.plan(from, wanted, logEndOffset);
    boolean isKnownEmpty =
        plan != null
            && emptyRead != null
            && emptyRead.logEndOffset() == logEndOffset
            && emptyRead.offset() <= plan.firstOffset();
    return isKnownEmpty ? null : plan;
  }

  private boolean idle() {
    if (!isWatching) {
      isWatching = true;
      log.watch(
          partition.config().isolation(),
          () -> {
            isWatching = false;
            serve();
          });
    }
    List<PendingFetch> told = List.copyOf(arrivals);
    arrivals.clear();
    told.forEach(PendingFetch::onIdle);
    return !arrivals.isEmpty();
  }

  private void endTurn() {
    Delivery delivery = turn;
    turn = null;
    if (delivery != null && !delivery.isEmpty()) {
      remove(delivery.fetch());
      delivery.fetch().onTaken();
      writer.whenWritten(failure -> onWritten(delivery, failure));
    }
  }

  private void onWritten(Delivery delivery, @Nullable StreamException failure) {
    RecordSlice inPlace = failure == null ? delivery.inPlace() : null;
    if (failure != null) {
      fail(delivery, failure);
    } else if (inPlace != null) {
      send(delivery, inPlace);
    } else {
      long budgetBytes = context.decompressionBudgetBytes();
      context.run(
          () -> delivery.copy(budgetBytes),
          copy -> send(delivery, copy),
          cause -> fail(delivery, cause));
    }
  }

  /**
   * Without its lease or its state, this leader's locks might begin after those that the next one
   * holds for it.
   */
  private void send(Delivery delivery, RecordSlice slice) {
    OffsetResult end = log.end(Isolation.UNCOMMITTED);
    StreamException failure =
        end.error() == ErrorCode.NONE
            ? writer.closedBy()
            : new StreamException(end.error(), end.reason());
    if (failure == null && partition.disowned().contains(delivery.fetch().budget().worker())) {
      failure =
          new StreamException(ErrorCode.FENCED_MEMBER_EPOCH, "the worker has disowned this fetch");
    }
    if (failure != null) {
      slice.release();
      fail(delivery, failure);
      return;
    }
    delivery.release();
    partition.onSent(delivery.locked(), delivery.lockMs());
    delivery.fetch().onDelivered(slice, delivery.ranges(), delivery.lockMs());
  }

  private void fail(Delivery delivery, StreamException cause) {
    delivery.release();
    partition.onUnsent(delivery.locked());
    writer.flushSoon();
    PendingFetch fetch = delivery.fetch();
    if (writer.closedBy() != null && fetch.budget().limits().hand() != Hand.UNKNOWN) {
      fetch.onUnsent(cause, delivery.locked());
    } else {
      fetch.onFailed(cause);
    }
  }

  /** Empties the line, and returns those that have got no records. */
  List<PendingFetch> takeAll() {
    endTurn();
    List<PendingFetch> all = new ArrayList<>(fetches);
    all.addAll(watchers);
    all.forEach(this::remove);
    return all;
  }

  private void failAll(StreamException cause) {
    takeAll().forEach(fetch -> fetch.onFailed(cause));
  }

  /** One read of a turn, which may have ended meanwhile. */
  private final class Read implements BatchReader.Listener {
    private final Delivery delivery;
    private final ShareScan.Plan plan;
    private final long logEndOffset;

    Read(Delivery delivery, ShareScan.Plan plan, long logEndOffset) {
      this.delivery = delivery;
      this.plan = plan;
      this.logEndOffset = logEndOffset;
    }

    @Override
    public void onBatches(RecordSlice slice, List<Batch> batches) {
      partition.obstacles().clear(ShareObstacle.UNREADABLE);
      if (plan.isOfKeys()) {
        scan.readKeys(plan.firstOffset(), batches);
        done();
        return;
      }
      boolean isNew = batches.get(batches.size() - 1).lastOffset() >= partition.backlog().end();
      scan.apply(plan.firstOffset(), batches);
      if (turn == delivery && !take(slice, batches, isNew)) {
        PendingFetch fetch = delivery.fetch();
        boolean hasRecords = !delivery.isEmpty();
        remove(fetch);
        if (!hasRecords) {
          fetch.onIdle();
        }
      }
      done();
    }

    /**
     * Locks records; returns whether the turn goes on. It ends with new records, so that their
     * slice needs no copy.
     */
    private boolean take(RecordSlice slice, List<Batch> batches, boolean isNew) {
      FetchBudget budget = delivery.fetch().budget();
      boolean fits =
          budget.isOpen() && (budget.isEmpty() || batches.get(0).sizeBytes() <= budget.bytesLeft());
      List<AcquiredRecords> locked =
          fits ? partition.lock(budget, plan.firstOffset(), scan.lastToGive(), batches) : List.of();
      if (locked.isEmpty() && fits && budget.hasMetLastAttempt()) {
        remove(delivery.fetch());
        delivery.fetch().onLastAttemptIsNext();
        return true; // It has left the line with its answer.
      } else if (locked.isEmpty()) {
        return budget.isEmpty();
      }
      delivery.add(slice, batches, locked, partition.config().lockMs());
      log.onTaken(locked.get(locked.size() - 1).lastOffset());
      return (!isNew || partition.config().parses()) && delivery.readCount() < MAX_READS;
    }

    @Override
    public void onNothing() {
      emptyRead = new EmptyRead(plan.firstOffset(), logEndOffset);
      done();
    }

    @Override
    public void onFailed(StreamException cause) {
      boolean isDeleted = log.end(Isolation.UNCOMMITTED).logStartOffset() > plan.firstOffset();
      if (!isDeleted && turn == delivery) {
        if (!cause.retriable() || cause.code() == ErrorCode.STORAGE_ERROR) {
          partition
              .obstacles()
              .note(
                  ShareObstacle.UNREADABLE,
                  "at offset %s: %s".formatted(plan.firstOffset(), cause.getMessage()));
        }
        boolean hasRecords = !delivery.isEmpty();
        remove(delivery.fetch());
        if (!hasRecords) {
          delivery.fetch().onFailed(cause);
        }
      }
      done();
    }

    private void done() {
      isReading = false;
      serve();
    }
  }
}
