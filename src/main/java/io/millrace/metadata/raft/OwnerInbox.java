package io.millrace.metadata.raft;

import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The queue that passes events from the Raft thread to the owner's thread, in order. If several
 * states arrive before the owner reads the queue, it gets only the last one, before all other
 * events of that time.
 *
 * <p>Threading: events may come from any thread; all other methods belong to the owner's.
 */
final class OwnerInbox implements RaftEvents {
  private final Executor owner;
  private final Consumer<Throwable> onListenerError;
  private final List<Runnable> waiting = new ArrayList<>();
  private @Nullable MetadataState newState;
  private boolean scheduled;
  private MetadataState state = MetadataState.empty();
  private LogMembers members = new LogMembers(Set.of(), Set.of());
  private long leadsTerm;
  private MetadataLog.@Nullable Listener listener;

  OwnerInbox(Executor owner, Consumer<Throwable> onListenerError) {
    this.owner = owner;
    this.onListenerError = onListenerError;
  }

  private synchronized void add(@Nullable MetadataState stateOrNone, @Nullable Runnable task) {
    if (stateOrNone != null) {
      newState = stateOrNone;
    }
    if (task != null) {
      waiting.add(task);
    }
    if (!scheduled) {
      scheduled = true;
      owner.execute(this::drain);
    }
  }

  /** Runs a task on the owner's thread, after all earlier events. */
  void run(Runnable task) {
    add(null, task);
  }

  @Override
  public void onState(MetadataState happened) {
    add(happened, null);
  }

  @Override
  public void onElected(long term) {
    run(
        () -> {
          leadsTerm = term;
          notifyListener(subscriber -> subscriber.onElected(term));
        });
  }

  @Override
  public void onDeposed() {
    run(this::depose);
  }

  /** Ends the leadership at once, even while the Raft thread is blocked; false if there is none. */
  boolean depose() {
    if (leadsTerm == 0) {
      return false;
    }
    leadsTerm = 0;
    notifyListener(MetadataLog.Listener::onDeposed);
    return true;
  }

  @Override
  public void onMembers(LogMembers happened) {
    run(
        () -> {
          members = happened;
          notifyListener(subscriber -> subscriber.onMembers(happened));
        });
  }

  private void drain() {
    List<Runnable> tasks;
    MetadataState latest;
    synchronized (this) {
      scheduled = false;
      tasks = List.copyOf(waiting);
      waiting.clear();
      latest = newState;
      newState = null;
    }
    if (latest != null) {
      state = latest;
      notifyListener(subscriber -> subscriber.onState(latest));
    }
    tasks.forEach(Runnable::run);
  }

  private void notifyListener(Consumer<MetadataLog.Listener> event) {
    if (listener == null) {
      return;
    }
    try {
      event.accept(listener);
    } catch (RuntimeException e) {
      // After a listener's failure this node's image no longer matches the log.
      onListenerError.accept(e);
    }
  }

  /** The last state that was passed to the listener. */
  MetadataState state() {
    return state;
  }

  LogMembers members() {
    return members;
  }

  /** Sets the listener; it gets the present state at once, and all later events. */
  void subscribe(MetadataLog.Listener newListener) {
    if (listener != null) {
      throw new IllegalStateException("a listener is already set");
    }
    listener = newListener;
    newListener.onState(state);
    newListener.onMembers(members);
    if (leadsTerm > 0) {
      newListener.onElected(leadsTerm);
    }
  }

  void failed(Throwable cause) {
    run(
        () -> {
          if (listener != null) {
            listener.onFailure(cause);
          }
        });
  }
}
