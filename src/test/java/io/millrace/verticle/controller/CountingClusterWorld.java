package io.millrace.verticle.controller;

/** A {@link ClusterWorld} with transactions and a {@link ClusterCounter}. */
final class CountingClusterWorld {
  private final ClusterWorld world;
  final ClusterCounter counter;

  CountingClusterWorld(long seed) {
    world = new ClusterWorld(seed, 2, true);
    counter = world.addCounter();
  }

  void run() {
    world.run();
    counter.finish();
  }
}
