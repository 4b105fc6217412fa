package links;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/** Threads that work until they are told to stop. */
final class Workers {
  private final List<FutureTask<?>> tasks = new ArrayList<>();
  private volatile boolean isStopping;

  void start(Callable<?> work) {
    FutureTask<?> task = new FutureTask<>(work);
    tasks.add(task);
    Thread thread = new Thread(task);
    thread.setDaemon(true);
    thread.start();
  }

  boolean goOn() {
    return !isStopping;
  }

  /** Waits for all of them, and throws what one has thrown. */
  void stop() throws Exception {
    isStopping = true;
    for (FutureTask<?> task : tasks) {
      task.get();
    }
    tasks.clear();
    isStopping = false;
  }
}
