package io.millrace.metadata.raft;

import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataLogContract;
import io.millrace.metadata.file.SimulatedDirectory;
import io.millrace.testing.SimulatedTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;

class RaftMetadataLogContractTest extends MetadataLogContract {
  private static final long LONG_ENOUGH_MS = 5_000;

  private final SimulatedTime time = SimulatedTime.startingAt(0);
  private final SimulatedTransports network =
      new SimulatedTransports(time, new SplittableRandom(1));
  private SimulatedDirectory directory = new SimulatedDirectory();

  @Override
  protected MetadataLog open() throws IOException {
    directory = directory.afterKill();
    return RaftMetadataLog.open(
        new RaftConfig(
            Path.of("unused"),
            RaftSamples.SELF,
            new LogMembers(Set.of(RaftSamples.SELF), Set.of()),
            SETTINGS),
        directory,
        network.transportOf(RaftSamples.SELF.key()),
        new RaftReplica.Dependencies(
            new SimulatedScheduler(time), new MonotonicClock(time::monotonicNanos), new Random(1)),
        task -> time.afterMs(0, task));
  }

  @Override
  protected void run() {
    time.runMs(LONG_ENOUGH_MS);
  }
}
