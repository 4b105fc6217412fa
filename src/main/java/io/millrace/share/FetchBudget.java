package io.millrace.share;

import io.millrace.model.share.Hand;
import io.millrace.model.share.Run;
import io.millrace.model.share.ShareLimits;
import io.millrace.model.share.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/** The records that one fetch still wants, from all of its partitions together. */
public final class FetchBudget {
  private final Worker worker;
  private final ShareLimits limits;
  private int records;
  private long bytes;
  private boolean isClosed;
  private boolean hasMetLastAttempt;

  public FetchBudget(Worker worker, ShareLimits limits) {
    this.worker = worker;
    this.limits = limits;
  }

  Worker worker() {
    return worker;
  }

  ShareLimits limits() {
    return limits;
  }

  /** Whether the fetch takes nothing, and only waits until there is something to take. */
  boolean onlyWatches() {
    return limits.maxRecords() == 0;
  }

  int recordsLeft() {
    return limits.maxRecords() - records;
  }

  long bytesLeft() {
    return limits.maxBytes() - bytes;
  }

  /** Whether it has got nothing so far. */
  public boolean isEmpty() {
    return records == 0;
  }

  /** Whether it takes more records; its first batch may have any size. */
  public boolean isOpen() {
    return !isClosed && recordsLeft() > 0 && (isEmpty() || bytesLeft() > 0);
  }

  /** Whether a last attempt that comes alone has ended it, taken or not; never by Kafka's rules. */
  public boolean hasMetLastAttempt() {
    return hasMetLastAttempt;
  }

  /**
   * Chooses the records to lock. An attempt that comes alone holds up the records behind it until a
   * worker comes with an empty hand, unless it is {@linkplain Postponements postponed}.
   *
   * @param available in these batches
   */
  List<Run> choose(
      List<Run> available,
      List<Batch> batches,
      ShareConfig config,
      Suspects suspects,
      long freeLocks) {
    List<Run> chosen = new ArrayList<>(2);
    long left = Math.min(recordsLeft(), freeLocks);
    long wholeUntil = -1;
    for (Run run : available) {
      long first = run.firstOffset();
      boolean comesAlone =
          limits.hand() != Hand.UNKNOWN && needsIsolation(run, config.deliveryLimit(), suspects);
      OptionalInt portion =
          comesAlone ? OptionalInt.of(1) : config.portion(run.deliveryCount(), limits.maxRecords());
      long until = Math.min(run.lastOffset(), Math.max(wholeUntil, first + Math.max(0, left) - 1));
      if (until < first || (portion.isPresent() && !(isEmpty() && chosen.isEmpty()))) {
        break;
      } else if (portion.isPresent()) {
        close();
        hasMetLastAttempt = comesAlone;
        return comesAlone && limits.hand() == Hand.HOLDING
            ? List.of()
            : List.of(run.of(first, Math.min(until, first + portion.getAsInt() - 1)));
      } else if (limits.wholeBatches()) {
        wholeUntil = batches.get(Batch.indexOf(batches, until)).lastOffset();
        until = Math.min(run.lastOffset(), wholeUntil);
      }
      chosen.add(run.of(first, until));
      left -= until - first + 1;
    }
    return chosen;
  }

  /**
   * Tells whether the first record of a run must be its worker's only one. Only then does the loss
   * of the worker make it a dead letter. With a limit of 5:
   *
   * <ol>
   *   <li>A job fails four times. Its fifth attempt runs beside other jobs.
   *   <li>If that worker is lost, any of its jobs may be the cause. This one gets a sixth attempt,
   *       alone.
   *   <li>A job whose worker was lost in the fourth attempt has its fifth alone, and no sixth. A
   *       busy worker need not wait for that: it takes the fifth as in the first case.
   * </ol>
   *
   * <p>A limit of 1 promises no second run, so there each attempt comes alone.
   */
  private boolean needsIsolation(Run run, int limit, Suspects suspects) {
    int attempt = run.deliveryCount() + 1;
    return limit == 1
        || attempt > limit
        || (attempt == limit
            && limits.hand() == Hand.EMPTY
            && suspects.contains(run.firstOffset()));
  }

  void take(int count, long sizeBytes) {
    records += count;
    bytes += sizeBytes;
  }

  /** Makes it take no more. */
  public void close() {
    isClosed = true;
  }
}
