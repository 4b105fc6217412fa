package io.millrace.verticle.shard;

import io.millrace.log.LogTask;
import io.millrace.log.Workers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Flushes that run one after the other as one task, and are reported together.
 *
 * <p>Threading: the shard's thread.
 */
final class FlushGroup implements Workers {
  private final List<Member<?>> members = new ArrayList<>();

  /** The blocking step that follows the flushes; if it fails, they all do. */
  interface LastStep {
    void run() throws IOException;
  }

  private record Member<T extends @Nullable Object>(
      LogTask<T> task, Consumer<T> whenDone, Consumer<IOException> whenFailed) {
    Runnable attempt() {
      return WorkerTasks.attempt(task, whenDone, whenFailed);
    }

    Runnable failing(IOException failure) {
      return () -> whenFailed.accept(failure);
    }
  }

  @Override
  public <T extends @Nullable Object> void run(
      LogTask<T> task, Consumer<T> whenDone, Consumer<IOException> whenFailed) {
    members.add(new Member<T>(task, whenDone, whenFailed));
  }

  int size() {
    return members.size();
  }

  /** Starts the task; {@code whenEnded} follows the callbacks of all members. */
  void start(Workers workers, LastStep last, Runnable whenEnded) {
    Consumer<List<Runnable>> report =
        outcomes -> {
          outcomes.forEach(Events::guard);
          whenEnded.run();
        };
    workers.run(
        () -> {
          List<Runnable> outcomes = new ArrayList<>(members.size());
          members.forEach(member -> outcomes.add(member.attempt()));
          last.run();
          return outcomes;
        },
        report,
        failure -> report.accept(members.stream().map(member -> member.failing(failure)).toList()));
  }
}
