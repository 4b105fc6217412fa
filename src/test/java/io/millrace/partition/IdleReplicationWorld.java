package io.millrace.partition;

/** A {@link ReplicationWorld} with idle fetches. */
final class IdleReplicationWorld {
  private final ReplicationWorld world;

  IdleReplicationWorld(long seed) {
    world = new ReplicationWorld(seed);
    world.addIdleFetches();
  }

  void run() {
    world.run();
  }
}
