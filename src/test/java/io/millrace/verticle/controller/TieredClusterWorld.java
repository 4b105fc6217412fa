package io.millrace.verticle.controller;

/** A {@link ClusterWorld} with transactions and an object store. */
final class TieredClusterWorld {
  private final ClusterWorld world;
  final ClusterTiers tiers;

  TieredClusterWorld(long seed) {
    world = new ClusterWorld(seed, 2, true);
    tiers = world.addTiers();
  }

  void run() {
    world.run();
    tiers.finish();
  }
}
