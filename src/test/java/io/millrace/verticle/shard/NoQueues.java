package io.millrace.verticle.shard;

import io.millrace.model.limit.StateMemory;

/** The environment of a shard in a test that has no queues. */
public final class NoQueues {
  private NoQueues() {}

  public static ShareEnvironment environment() {
    return new ShareEnvironment(
        new StateMemory(0),
        () -> {
          throw new IllegalStateException("this test has no queues");
        });
  }
}
