package io.millrace.verticle.shard;

import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareRequest.Action;
import io.millrace.bus.request.ShareResult;
import io.millrace.bus.request.ShareResult.Acknowledged;
import io.millrace.bus.request.ShareResult.Fetched;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.record.RecordSlice;
import io.millrace.share.FetchBudget;
import io.millrace.share.PendingFetch;
import io.millrace.share.ShareLeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request of a worker at a shard. It applies the acknowledgements, then visits its partitions
 * in their order, each after the one before has answered, so that a partition on disk gets its turn
 * too. If none had records it stays in their lines. It is answered when all that it has changed is
 * committed.
 *
 * <p>Threading: the shard's thread.
 */
final class ShareExchange {
  private final ShareRequest request;
  private final FetchBudget budget;
  private final Executor afterwards;
  private final Consumer<List<ShareResult>> whenDone;
  private final List<Entry> entries = new ArrayList<>();
  private final long waitUntilNanos;
  private int visited;
  private int unansweredVisits;
  private int pending;
  private boolean isVisiting;
  private boolean hasFound;
  private boolean isClosed;

  ShareExchange(
      ShareRequest request,
      long nowNanos,
      Executor afterwards,
      Consumer<List<ShareResult>> whenDone) {
    this.request = request;
    this.budget = new FetchBudget(request.worker(), request.limits());
    this.afterwards = afterwards;
    this.whenDone = whenDone;
    this.waitUntilNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(request.maxWaitMs());
  }

  /** Adds the next entry of the request. */
  void add(ShareLeader leader) {
    entries.add(new Entry(request.entries().get(entries.size()), leader));
  }

  /** Adds the next entry of the request, which is refused. */
  void add(ErrorCode error, String reason) {
    Entry entry = new Entry(request.entries().get(entries.size()), null);
    ShareResult failed = ShareResult.failed(entry.asked, error, reason);
    entry.acknowledged = failed.acknowledged();
    entry.fetched = failed.fetched();
    entries.add(entry);
  }

  void start() {
    pending++; // Until it is closed.
    isVisiting = true;
    entries.forEach(Entry::acknowledge);
    // Loads run side by side, and each fixes where a new queue begins.
    entries.stream()
        .filter(entry -> entry.leader != null && !entry.leader.isLoaded())
        .forEach(Entry::visit);
    isVisiting = false;
    proceed();
  }

  private void proceed() {
    if (isVisiting || isClosed) {
      return;
    }
    isVisiting = true;
    while (unansweredVisits == 0 && visited < entries.size() && wantsMore()) {
      entries.get(visited++).visit();
    }
    isVisiting = false;
    boolean waits =
        !hasFound && request.maxWaitMs() > 0 && entries.stream().anyMatch(entry -> entry.isInLine);
    if (!wantsMore() || (unansweredVisits == 0 && !waits)) {
      close();
    }
  }

  private boolean wantsMore() {
    return !hasFound || budget.isOpen();
  }

  /** Ends the wait if its time is over. */
  void expire(long nowNanos) {
    if ((unansweredVisits == 0 && nowNanos - waitUntilNanos >= 0)
        || nowNanos - request.deadlineNanos() >= 0) {
      close();
    }
  }

  /** Takes no more records. */
  void close() {
    if (!isClosed) {
      isClosed = true;
      budget.close();
      entries.forEach(Entry::leaveLine);
      done();
    }
  }

  private void done() {
    if (--pending == 0) {
      whenDone.accept(
          entries.stream()
              .map(entry -> new ShareResult(entry.acknowledged, entry.fetched))
              .toList());
    }
  }

  /** One partition. */
  private final class Entry implements PendingFetch {
    private final ShareRequest.Entry asked;
    private final @Nullable ShareLeader leader;
    private Acknowledged acknowledged = Acknowledged.NOTHING;
    private Fetched fetched = Fetched.NOTHING;
    private boolean wasVisited;
    private boolean isUnanswered;
    private boolean isInLine;
    private boolean isTaken;

    Entry(ShareRequest.Entry asked, @Nullable ShareLeader leader) {
      this.asked = asked;
      this.leader = leader;
    }

    void acknowledge() {
      if (leader != null && !asked.acknowledgements().isEmpty()) {
        List<Acknowledgement> all =
            request.reason().isEmpty()
                ? asked.acknowledgements()
                : asked.acknowledgements().stream()
                    .map(each -> each.withReason(request.reason()))
                    .toList();
        leader.acknowledge(request.worker(), all, new Outcome(true));
      }
      if (leader != null
          && (asked.action() == Action.LEAVE || asked.action() == Action.DISCONNECT)) {
        leader.release(request.worker(), asked.action() == Action.LEAVE, new Outcome(false));
      }
    }

    void visit() {
      if (leader != null && asked.action() == Action.FETCH && !wasVisited) {
        wasVisited = true;
        isInLine = true;
        isUnanswered = true;
        unansweredVisits++;
        leader.add(this);
      }
    }

    void leaveLine() {
      if (leader != null && isInLine) {
        isInLine = false;
        leader.remove(this);
      }
    }

    /** After the visits, other partitions may add their records until the end of the event. */
    private void answered() {
      if (isUnanswered) {
        isUnanswered = false;
        unansweredVisits--;
        proceed();
      } else {
        afterwards.execute(ShareExchange.this::proceed);
      }
    }

    @Override
    public FetchBudget budget() {
      return budget;
    }

    @Override
    public void onIdle() {
      answered();
    }

    @Override
    public void onAvailable() {
      isInLine = false;
      hasFound = true;
      fetched = Fetched.AVAILABLE;
      answered();
    }

    @Override
    public void onTaken() {
      isInLine = false;
      isTaken = true;
      hasFound = true;
      pending++;
      answered();
    }

    @Override
    public void onDelivered(RecordSlice slice, List<AcquiredRecords> records, int lockMs) {
      fetched =
          new Fetched(
              ErrorCode.NONE,
              "",
              Optional.of(slice),
              records,
              lockMs,
              false,
              budget.hasMetLastAttempt());
      done();
    }

    @Override
    public void onUnsent(StreamException cause, List<AcquiredRecords> records) {
      fetched =
          new Fetched(
              cause.code(),
              String.valueOf(cause.getMessage()),
              Optional.empty(),
              records,
              0,
              false);
      done();
    }

    @Override
    public void onLastAttemptIsNext() {
      isInLine = false;
      hasFound = true;
      fetched = Fetched.LAST_ATTEMPT_IS_NEXT;
      answered();
    }

    @Override
    public void onFailed(StreamException cause) {
      fetched = Fetched.failed(cause.code(), String.valueOf(cause.getMessage()));
      if (isTaken) {
        done();
      } else {
        isInLine = false;
        answered();
      }
    }

    private final class Outcome implements ShareLeader.Acknowledged {
      private final boolean isOfAcknowledgements;

      Outcome(boolean isOfAcknowledgements) {
        this.isOfAcknowledgements = isOfAcknowledgements;
        pending++;
      }

      @Override
      public void onAcknowledged(List<Acknowledgement> refused, int lockMs) {
        if (isOfAcknowledgements) {
          acknowledged = new Acknowledged(ErrorCode.NONE, "", refused, lockMs);
        }
        done();
      }

      @Override
      public void onFailed(StreamException cause) {
        acknowledged = Acknowledged.failed(cause.code(), String.valueOf(cause.getMessage()));
        done();
      }
    }
  }
}
