package io.millrace.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareLimits;
import io.millrace.model.share.SharePage;
import io.millrace.model.share.ShareStatus;
import io.millrace.model.share.Worker;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue at the leader of one partition, with its life cycle. Requests wait while its state is
 * loaded.
 *
 * <pre>
 * Unloaded --request--> Loading --loaded--> Loaded --fenced, as after a reset--> Unloaded
 * Loading --failed--> Unloaded, for a delay          any --close--> Closed
 * </pre>
 *
 * <p>Threading: the thread of the partition's shard.
 */
public final class ShareLeader {
  private static final Logger LOG = LoggerFactory.getLogger(ShareLeader.class);

  /** How long requests wait for a coordinator that cannot be asked. */
  private static final long LOAD_TIMEOUT_MS = 5_000;

  private static final long RETRY_MS = 100;

  /**
   * The delay after a load that failed for good, which keeps workers from asking without a pause.
   */
  private static final long REFUSED_MS = 1_000;

  private static final long UNUSED_MS = 60_000;

  private final String groupId;
  private final PartitionId id;
  private final ShareLog log;
  private final ShareContext context;
  private final Set<PendingFetch> fetches = new LinkedHashSet<>();
  private final List<Waiting> requests = new ArrayList<>();
  private @Nullable LoadedQueue loaded;
  private @Nullable StreamException closed;
  private boolean isLoading;
  private long loadNanos;
  private OptionalLong giveUpNanos = OptionalLong.empty();
  private long unusedNanos;

  /** The receiver of the outcome of acknowledgements, of which there is one. */
  public interface Acknowledged {
    /**
     * Called when they are committed.
     *
     * @param refused the parts that the worker did not hold
     * @param lockMs the duration of renewed locks
     */
    void onAcknowledged(List<Acknowledgement> refused, int lockMs);

    /** Called if they were refused, or if their outcome is unknown. */
    void onFailed(StreamException cause);
  }

  /** The outcome of acknowledgements that may have been applied, and must not come again. */
  private record Unrepeatable(Acknowledged outcome) implements Acknowledged {
    @Override
    public void onAcknowledged(List<Acknowledgement> refused, int lockMs) {
      outcome.onAcknowledged(refused, lockMs);
    }

    @Override
    public void onFailed(StreamException cause) {
      outcome.onFailed(
          new StreamException(ErrorCode.UNKNOWN_OUTCOME, String.valueOf(cause.getMessage())));
    }
  }

  private record Waiting(Consumer<LoadedQueue> whenLoaded, Consumer<StreamException> whenFailed) {}

  public ShareLeader(String groupId, PartitionId id, ShareLog log, ShareContext context) {
    this.groupId = groupId;
    this.id = id;
    this.log = log;
    this.context = context;
    this.loadNanos = context.inMs(0);
    this.unusedNanos = context.inMs(UNUSED_MS);
  }

  /** Puts a fetch in line. The first one makes the queue begin in the partition. */
  public void add(PendingFetch fetch) {
    if (closed != null) {
      fetch.onFailed(closed);
    } else if (loaded != null) {
      loaded.dispatcher().add(fetch);
    } else {
      fetches.add(fetch);
      load();
    }
  }

  /** Takes a fetch out of the line; it still gets the records that are locked for it. */
  public void remove(PendingFetch fetch) {
    unusedNanos = context.inMs(UNUSED_MS);
    fetches.remove(fetch);
    if (loaded != null) {
      loaded.dispatcher().remove(fetch);
    }
  }

  /** Whether requests are handled without waiting for the state. */
  public boolean isLoaded() {
    return loaded != null;
  }

  /** Applies acknowledgements. */
  public void acknowledge(
      Worker worker, List<Acknowledgement> acknowledgements, Acknowledged outcome) {
    whenLoaded(
        queue ->
            queue.acknowledge(
                worker,
                acknowledgements,
                Acknowledgement.anyReturns(acknowledgements) ? new Unrepeatable(outcome) : outcome),
        cause -> {
          if (cause.code() == ErrorCode.NOT_FOUND) {
            outcome.onAcknowledged(acknowledgements, 0);
          } else {
            outcome.onFailed(cause);
          }
        });
  }

  /**
   * Releases all records of a worker.
   *
   * @param hasLeft whether it has said so; otherwise one of its connections has ended
   */
  public void release(Worker worker, boolean hasLeft, Acknowledged outcome) {
    if (loaded == null) {
      outcome.onAcknowledged(List.of(), 0); // Owners are known only in memory.
    } else {
      loaded.release(worker, hasLeft, outcome);
    }
  }

  /**
   * Reports on the queue, with the state that the coordinator has now: after a reset it is loaded
   * again.
   */
  public void inspect(ShareInspection inspection, Consumer<ShareStatus> whenDone) {
    inspectOnce(
        inspection,
        status -> {
          if (status.error() == ErrorCode.FENCED_STATE_EPOCH) {
            inspectOnce(inspection, whenDone);
          } else {
            whenDone.accept(status);
          }
        });
  }

  private void inspectOnce(ShareInspection inspection, Consumer<ShareStatus> whenDone) {
    whenLoaded(
        queue -> queue.inspect(inspection, whenDone),
        cause ->
            whenDone.accept(ShareStatus.failed(cause.code(), String.valueOf(cause.getMessage()))));
  }

  private void whenLoaded(Consumer<LoadedQueue> action, Consumer<StreamException> whenFailed) {
    unusedNanos = context.inMs(UNUSED_MS);
    if (closed != null) {
      whenFailed.accept(closed);
    } else if (loaded != null) {
      action.accept(loaded);
    } else {
      requests.add(new Waiting(action, whenFailed));
      load();
    }
  }

  private void load() {
    if (loaded == null
        && !isLoading
        && !(fetches.isEmpty() && requests.isEmpty())
        && context.hasPassed(loadNanos)) {
      isLoading = true;
      new StateLoad(groupId, id, log, context, new Loading()).start();
    }
  }

  private final class Loading implements StateLoad.Listener {
    /** Those of the fetch that began the load, which may have ended since. */
    private final @Nullable ShareLimits first = waitingLimits();

    @Override
    public @Nullable ShareLimits fetching() {
      return first == null ? waitingLimits() : first;
    }

    private @Nullable ShareLimits waitingLimits() {
      return fetches.isEmpty() ? null : fetches.iterator().next().budget().limits();
    }

    @Override
    public void onLoaded(long stateEpoch, ShareProgress progress, List<SharePage> pages) {
      if (closed != null) {
        return;
      }
      LoadedQueue queue;
      try {
        queue =
            new LoadedQueue(
                groupId,
                id,
                new LoadedQueue.Stored(stateEpoch, progress, pages),
                log,
                context,
                ShareLeader.this::onFenced);
      } catch (StreamException e) {
        onNotLoaded(e);
        return;
      }
      isLoading = false;
      giveUpNanos = OptionalLong.empty();
      loaded = queue;
      List<Waiting> waited = List.copyOf(requests);
      requests.clear();
      waited.forEach(request -> request.whenLoaded().accept(queue));
      while (!fetches.isEmpty()) {
        PendingFetch next = fetches.iterator().next();
        fetches.remove(next);
        add(next);
      }
    }

    @Override
    public void onNotLoaded(StreamException cause) {
      isLoading = false;
      if (cause.code() == ErrorCode.NOT_FOUND) {
        failWaiting(cause);
        return;
      }
      boolean passes =
          cause.retriable()
              && cause.code() != ErrorCode.FENCED_LEADER_EPOCH
              && cause.code() != ErrorCode.NOT_LEADER_OR_FOLLOWER;
      loadNanos = context.inMs(cause.retriable() ? RETRY_MS : REFUSED_MS);
      if (giveUpNanos.isEmpty()) {
        giveUpNanos = OptionalLong.of(context.inMs(LOAD_TIMEOUT_MS));
        if (!cause.retriable()) {
          LOG.warn(
              "cannot load the state of a queue: group={} topic={} partition={} cause={}",
              groupId,
              log.name().topic(),
              log.name().partition(),
              cause.getMessage());
        }
      }
      if (!passes || context.hasPassed(giveUpNanos.getAsLong())) {
        failWaiting(cause);
      }
    }
  }

  private void failWaiting(StreamException cause) {
    List<Waiting> waited = List.copyOf(requests);
    List<PendingFetch> inLine = List.copyOf(fetches);
    requests.clear();
    fetches.clear();
    waited.forEach(request -> request.whenFailed().accept(cause));
    inLine.forEach(fetch -> fetch.onFailed(cause));
  }

  private void onFenced(StreamException cause) {
    unload(cause);
    load();
  }

  private void unload(StreamException cause) {
    LoadedQueue queue = loaded;
    loaded = null;
    if (queue != null) {
      queue.close(cause, fetches);
    }
  }

  /** Applies the settings of a new image. */
  public void onImage() {
    if (loaded != null) {
      loaded.configure(context.configOf(groupId));
    }
  }

  /** Called every few milliseconds. */
  public void tick() {
    if (loaded != null) {
      loaded.tick();
    } else {
      load();
    }
  }

  /** Whether it has no state or has not been used for a while, and can be closed without a loss. */
  public boolean isUnused() {
    return loaded == null
        ? context.hasPassed(loadNanos) && !isLoading && fetches.isEmpty() && requests.isEmpty()
        : context.hasPassed(unusedNanos) && loaded.isIdle();
  }

  /** Fails all that wait, and all later requests. */
  public void close(StreamException cause) {
    closed = cause;
    unload(cause);
    failWaiting(cause);
  }
}
