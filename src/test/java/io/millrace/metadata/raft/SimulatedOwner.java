package io.millrace.metadata.raft;

import io.millrace.testing.SimulatedTime;

/** The owner's thread in virtual time. */
record SimulatedOwner(SimulatedTime time) implements ObserverMetadataLog.OwnerThread {
  @Override
  public void execute(Runnable task) {
    time.afterMs(0, task);
  }

  @Override
  public void after(long delayMs, Runnable task) {
    time.afterMs(delayMs, task);
  }
}
