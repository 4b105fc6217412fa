package io.millrace.metadata.raft;

import io.millrace.metadata.file.MetadataDirectory;
import io.millrace.metadata.file.NioMetadataDirectory;
import io.millrace.testing.SimulatedTime;
import java.io.IOException;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** Opens the metadata log of a cluster's node without threads, for worlds in other packages. */
public final class SimulatedLogs {
  private SimulatedLogs() {}

  /**
   * Opens the log as {@link ClusterMetadataLog#open} does.
   *
   * @param thread runs the tasks of the owner and of Raft
   * @param addSpace ends a wait for space, since virtual time does not pass while Raft blocks
   */
  public static ClusterMetadataLog open(
      RaftConfig config,
      MetadataDirectory directory,
      RaftTransport transport,
      MetadataSource observed,
      ObserverMetadataLog.OwnerThread thread,
      SimulatedTime time,
      Runnable addSpace) {
    ClusterMetadataLog.MemberOpener opener =
        link ->
            CompletableFuture.supplyAsync(
                () -> {
                  try {
                    return RaftMetadataLog.open(
                        config,
                        directory,
                        link,
                        dependencies(new Scheduler(thread, addSpace), time),
                        thread::execute);
                  } catch (IOException e) {
                    throw NioMetadataDirectory.unusable(config.directory(), e, "");
                  }
                },
                thread::execute);
    boolean isMember = FileLogMigration.isMember(directory, config);
    return new ClusterMetadataLog(config, transport, isMember, opener, observed, thread);
  }

  private static RaftReplica.Dependencies dependencies(Scheduler scheduler, SimulatedTime time) {
    return new RaftReplica.Dependencies(
        scheduler, new MonotonicClock(time::monotonicNanos), new Random(time.random().nextLong()));
  }

  private static final class Scheduler implements RaftLoop.Scheduler {
    private final ObserverMetadataLog.OwnerThread thread;
    private final Runnable addSpace;
    private boolean stopped;

    Scheduler(ObserverMetadataLog.OwnerThread thread, Runnable addSpace) {
      this.addSpace = addSpace;
      this.thread = thread;
    }

    @Override
    public void execute(Runnable task) {
      schedule(task, 0);
    }

    @Override
    public void schedule(Runnable task, long delayMs) {
      thread.after(
          delayMs,
          () -> {
            if (!stopped) {
              task.run();
            }
          });
    }

    @Override
    public void pause(long ms) {
      addSpace.run();
    }

    @Override
    public void stop() {
      stopped = true;
    }
  }
}
