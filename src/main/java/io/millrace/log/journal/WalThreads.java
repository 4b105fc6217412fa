package io.millrace.log.journal;

import io.millrace.log.LogTask;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The threads of the write-ahead log.
 *
 * @param owner one thread, which makes every write to a file that is being filled
 * @param upkeep the thread that creates and releases generations in the background
 * @param syncs the threads for the fsyncs of segments
 */
public record WalThreads(Executor owner, Executor upkeep, ParallelSyncs syncs) {
  /** For a directory that only one thread uses. */
  public static final WalThreads CALLER =
      new WalThreads(Runnable::run, Runnable::run, new ParallelSyncs(Runnable::run));

  /** Runs a short step on the owner thread, and waits for it. */
  void betweenBlocks(LogTask<?> step) throws IOException {
    for (IOException failure : new ParallelSyncs(owner).run(List.of(step), LogTask::run).values()) {
      throw failure;
    }
  }
}
