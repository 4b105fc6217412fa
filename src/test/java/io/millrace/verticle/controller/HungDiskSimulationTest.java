package io.millrace.verticle.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.testing.Seeds;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Hung disks in a {@link ClusterWorld} with {@code flush.mode=ack}, which keeps its invariants. */
class HungDiskSimulationTest {
  private static final int SEEDS = Seeds.sample(2, 20);
  private static final List<NodeId> NODES = IntStream.range(0, 3).mapToObj(NodeId::new).toList();

  static Stream<Long> seeds() {
    return LongStream.iterate(0, seed -> seed + 1)
        .filter(seed -> new ClusterWorld(seed).ackMode())
        .limit(SEEDS)
        .boxed();
  }

  private static ClusterWorld worldOf(long seed) {
    ClusterWorld world = new ClusterWorld(seed);
    world.addHungDisks();
    return world;
  }

  private static List<NodeId> fenced(ClusterWorld world) {
    return world.log().committed().cluster().brokers().stream()
        .filter(BrokerImage::fenced)
        .map(BrokerImage::id)
        .toList();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldReplaceEachNodeWhileItsDiskHangs(long seed) {
    ClusterWorld world = worldOf(seed);
    world.runOnly(
        () -> {
          NodeId controller = new NodeId(world.log().leader());
          Stream.concat(Stream.of(controller), NODES.stream().filter(n -> !n.equals(controller)))
              .forEach(victim -> requireReplaced(world, victim));
        });
  }

  private static void requireReplaced(ClusterWorld world, NodeId victim) {
    // when
    world.node(victim).hangingDisk().hang();
    world.time().runMs(7_000);

    // then
    assertThat(fenced(world)).containsExactly(victim);
    assertThat(world.commitsEverywhereWithin(2_000)).isTrue();
    world.node(victim).hangingDisk().resume();
    world.time().runMs(4_000);
    assertThat(fenced(world)).as("on probation").containsExactly(victim);
    assertThat(world.time().runUntil(world::isWhole, 10_000)).as("returned").isTrue();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldHoldStillWhileAllDisksAreSlowOrStalled(long seed) {
    ClusterWorld world = worldOf(seed);
    List<HangingDisk> disks = NODES.stream().map(node -> world.node(node).hangingDisk()).toList();
    world.runOnly(
        () -> {
          // given
          long elections = world.elections();

          // when
          disks.forEach(disk -> disk.setSyncMs(200));
          world.time().runMs(3_000);
          disks.forEach(disk -> world.after(world.random().nextInt(1_000), disk::hang));
          world.time().runMs(10_000);
          assertThat(fenced(world)).isEmpty();
          disks.forEach(disk -> world.after(world.random().nextInt(1_000), disk::resume));
          disks.forEach(disk -> disk.setSyncMs(5));
          world.time().runMs(5_000);

          // then
          assertThat(world.elections()).isEqualTo(elections);
        });
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldLoseNothingIfDisksHangAmongOtherFaults(long seed) {
    // given
    ClusterWorld world = worldOf(seed);

    // when
    world.run();

    // then
    assertThat(NODES).anyMatch(node -> world.node(node).hangingDisk().probes() > 0);
  }
}
