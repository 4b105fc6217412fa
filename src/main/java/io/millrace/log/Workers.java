package io.millrace.log;

import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A pool for tasks that block. Exactly one of the two callbacks is called, on the caller's thread,
 * after {@link #run} has returned.
 */
public interface Workers {
  <T extends @Nullable Object> void run(
      LogTask<T> task, Consumer<T> whenDone, Consumer<IOException> whenFailed);
}
