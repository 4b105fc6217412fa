package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The results of {@link Consumer#transform} that are not committed, in the order in which their
 * input records finished. So any prefix is a valid transaction.
 *
 * <p>A broker refuses a whole transaction for one bad record. The next transactions are then
 * smaller, until a refused one has a single input record. They grow again with each success.
 *
 * <p>Threading: any. Futures are completed outside the lock.
 */
final class PendingResults {
  private static final int SHRINK_FACTOR = 8;

  /**
   * The size counted for each step and header, which keeps their numbers within a broker's limit.
   */
  private static final int ENTRY_BYTES = 64;

  private final long maxBytes;
  private final Executor handlers;
  private final ArrayDeque<Step> steps = new ArrayDeque<>();
  private long maxSteps = Integer.MAX_VALUE;
  private long sizeBytes;

  /**
   * One move of a partition's position.
   *
   * @param input null for a skipped record, and for offsets without records
   * @param isRetry true if its output was refused before, so that its partition waits for it
   */
  record Step(
      Assignment owner,
      CommittedOffset position,
      @Nullable ConsumerRecord input,
      TransformOutput output,
      long sizeBytes,
      boolean isRetry) {}

  /** A record whose output a broker has refused, and those after it, to be handled again. */
  record Refusal(StreamException cause, List<ConsumerRecord> inputs) {}

  /**
   * @param maxBytes of one transaction, with its input records
   * @param handlers runs tasks where the handler does
   */
  PendingResults(long maxBytes, Executor handlers) {
    this.maxBytes = maxBytes;
    this.handlers = handlers;
  }

  /** There is room for one transaction under way, and for the next. */
  synchronized boolean hasRoom() {
    return sizeBytes < 2 * maxBytes && steps.size() < 2 * maxSteps;
  }

  /** The steps of the next transaction. They stay here until it has succeeded. */
  synchronized List<Step> next() {
    List<Step> taken = new ArrayList<>();
    long bytes = 0;
    for (Step step : steps) {
      bytes += step.sizeBytes();
      if (!taken.isEmpty()
          && (bytes > maxBytes
              || taken.size() >= maxSteps
              || step.isRetry()
              || taken.get(0).isRetry())) {
        break;
      }
      taken.add(step);
    }
    return taken;
  }

  /** Removes the steps of a committed transaction. */
  void onCommitted(List<Step> taken, List<RecordMetadata> written) {
    synchronized (this) {
      maxSteps = Math.max(maxSteps, 2L * taken.size());
      for (Step step : taken) {
        if (!step.owner().isDropped) {
          release(steps.remove());
          step.owner().committed = step.position();
        }
      }
    }
    int from = 0;
    for (Step step : taken) {
      int to = from + step.output().records().size();
      step.output().written().tryComplete(written.subList(from, to));
      from = to;
    }
  }

  /** Makes the next transaction smaller than this one. */
  synchronized void shrink(List<Step> failed) {
    maxSteps = Math.max(1, failed.size() / SHRINK_FACTOR);
  }

  /** Returns the input of a step that was refused alone to its partition. */
  void onRefused(Step step, StreamException cause) {
    List<Step> removed;
    synchronized (this) {
      removed = removeAll(step.owner());
      if (!step.isRetry()) {
        Refusal refusal = new Refusal(cause, new ArrayList<>());
        removed.stream().map(Step::input).filter(Objects::nonNull).forEach(refusal.inputs()::add);
        step.owner().refusal = refusal;
        step.owner().refusedOffset = step.position().offset();
      }
    }
    step.output().written().tryFail(cause);
    abandon(removed);
  }

  private List<Step> removeAll(Assignment owner) {
    List<Step> removed = new ArrayList<>();
    steps.removeIf(step -> step.owner() == owner && removed.add(step));
    removed.forEach(this::release);
    owner.lastOffset = -1;
    return removed;
  }

  private void release(Step step) {
    sizeBytes -= step.sizeBytes();
    step.owner().pendingSteps--;
  }

  private static void abandon(List<Step> removed) {
    StreamException cause =
        new StreamException(
            ErrorCode.UNKNOWN_OUTCOME,
            "transform has given up this result; unless it is committed, its input is handled again");
    removed.forEach(step -> step.output().written().tryFail(cause));
  }

  /** The results of one assignment of a partition. None is carried over to the next assignment. */
  final class Assignment {
    final TopicPartition name;

    // Written under the lock of the results.
    private volatile CommittedOffset committed;
    private volatile @Nullable Refusal refusal;
    private volatile long refusedOffset = -1; // The position after that record.
    private volatile long lastOffset = -1;
    private volatile boolean isDropped;
    private int pendingSteps;

    Assignment(TopicPartition name, CommittedOffset start) {
      this.name = name;
      this.committed = start;
    }

    /**
     * Adds the output of a record.
     *
     * @return complete at once, unless this record's output was refused before: then it is the
     *     outcome of its transaction, on the handler's context
     */
    Future<Void> add(ConsumerRecord input, TransformOutput output, CommittedOffset position) {
      long bytes =
          input.sizeBytes() + PreparedTransaction.sizeBoundBytes(Transaction.of(output.records()));
      for (ProducerRecord record : output.records()) {
        bytes += (long) ENTRY_BYTES * record.headers().size();
      }
      Step step =
          new Step(this, position, input, output, bytes, position.offset() == refusedOffset);
      if (!offer(step)) {
        abandon(List.of(step));
      } else if (step.isRetry()) {
        // A lost partition is not the record's fault, so the skip policy must not hear of it.
        return Callbacks.continuing(handlers, output.written().future())
            .transform(
                done ->
                    done.succeeded() || isDropped
                        ? Future.succeededFuture()
                        : Future.failedFuture(done.cause()));
      }
      return Future.succeededFuture();
    }

    /** Moves the position without an output. */
    void moveTo(CommittedOffset position) {
      if (position.offset() >= 0 && position.offset() != lastOffset) {
        offer(new Step(this, position, null, TransformOutput.none(), ENTRY_BYTES, false));
      }
    }

    private boolean offer(Step step) {
      synchronized (PendingResults.this) {
        Refusal open = refusal;
        if (open != null && step.input() != null) {
          open.inputs().add(step.input());
        }
        if (open != null || isDropped) {
          return false;
        }
        steps.add(step);
        sizeBytes += step.sizeBytes();
        pendingSteps++;
        lastOffset = step.position().offset();
        return true;
      }
    }

    boolean hasRefusal() {
      return refusal != null;
    }

    /** Ends a refusal, whose records the caller has to handle before any other. */
    Refusal takeRefusal() {
      synchronized (PendingResults.this) {
        Refusal taken = Objects.requireNonNull(refusal);
        refusal = null;
        return taken;
      }
    }

    CommittedOffset committed() {
      return committed;
    }

    boolean isCommitted() {
      synchronized (PendingResults.this) {
        return pendingSteps == 0;
      }
    }

    boolean isDropped() {
      return isDropped;
    }

    /** Discards its results, also those of a call that is still running. */
    void drop() {
      List<Step> removed;
      synchronized (PendingResults.this) {
        isDropped = true;
        removed = removeAll(this);
      }
      abandon(removed);
    }
  }
}
