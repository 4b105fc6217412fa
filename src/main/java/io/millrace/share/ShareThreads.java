package io.millrace.share;

import io.millrace.log.LogTask;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * The threads for work that blocks. Exactly one callback is called, later, on the shard's thread.
 */
public interface ShareThreads {
  <T> void run(LogTask<T> task, Consumer<T> whenDone, Consumer<IOException> whenFailed);
}
