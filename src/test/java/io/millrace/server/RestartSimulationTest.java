package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.simulation.Loss;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.control.ControllerCommand;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restarts of a whole cluster in an {@link OperatorWorld}, which must need no operator. */
class RestartSimulationTest {
  private static final long FIRST = Long.getLong("millrace.restart.first", 0);
  private static final TopicName TOPIC = new TopicName("orders");

  private OperatorWorld world;
  private Operator operator;

  @ParameterizedTest
  @CsvSource({
    "0, 1, 1, true",
    "1, 2, 1, true",
    "2, 2, 1, true",
    "3, 2, 0, true",
    "0, 1, 1, false",
    "1, 2, 1, false",
    "3, 2, 0, false"
  })
  void shouldElectCleanlyAfterAPowerCutWithFlushModeAck(
      int seed, String minInSync, int dead, boolean isGiven) {
    run(
        seed,
        3,
        isGiven
            ? Map.of("flush.mode", "ack", "min.insync.replicas", minInSync)
            : Map.of("min.insync.replicas", minInSync),
        () -> {
          // given
          writeFor(30);
          Map<PartitionId, BitSet> acknowledged = acknowledged();

          // when
          cutPowerAndRestartAllBut(dead);

          // then
          assertThat(world.await(this::isServed, 20_000)).as("served").isTrue();
          assertThat(partitions()).noneMatch(id -> operator.partition(id).leaderUnclean());
          requireOnLeaders(acknowledged);
        });
  }

  @ParameterizedTest
  @CsvSource({
    "async, ack, 0",
    "async, ack, 5",
    "async, ack, 300",
    "ack, async, 5",
    "ack, async, 300"
  })
  void shouldLoseNothingIfTheFlushModeChangesJustBeforeThePowerCut(
      String from, String to, int delayMs) {
    run(
        delayMs,
        3,
        Map.of("flush.mode", from, "flush.ms", "3600000"),
        () -> {
          // given
          writeFor(30);
          NodeProcess asked = world.nodes().get(0).serving().orElseThrow();
          asked.execute(
              () ->
                  asked
                      .metadata()
                      .execute(new ControllerCommand.AlterTopic(TOPIC, Map.of("flush.mode", to))));
          for (int ms = 0; ms < 1_000 && !flushMode().equals(to); ms++) {
            world.pass(1);
          }
          assertThat(flushMode()).isEqualTo(to);
          writeFor(delayMs);
          Map<PartitionId, BitSet> acknowledged = acknowledged();

          // when
          cutPowerAndRestartAllBut(1);
          boolean isServed = world.await(this::isServed, 12_000);

          // then
          requireOnLeaders(acknowledged);
          if (delayMs == 300) {
            assertThat(isServed).isEqualTo(to.equals("ack"));
          }
        });
  }

  @ParameterizedTest
  @CsvSource({"0, false", "1, true"})
  void shouldHaveACatchUpOnDiskOnceItCountsAsInSync(int seed, boolean isInterrupted) {
    run(
        seed,
        3,
        Map.of("flush.ms", "3600000"),
        () -> {
          // given
          OperatedNode late = world.nodes().get(0);
          operator.stop(late);
          assertThat(world.await(() -> isServed() && hasInSync(2), 20_000)).isTrue();
          writeFor(100);
          world.pass(500);
          Map<PartitionId, BitSet> acknowledged = acknowledged();
          BitSet before = late.stored().intact(world.name(partitions().get(0)));
          late.enable();
          if (isInterrupted) {
            for (int ms = 0;
                ms < 40_000 && late.stored().intact(world.name(partitions().get(0))).equals(before);
                ms++) {
              world.pass(1);
            }
            assertThat(hasInSync(2)).as("still catching up").isTrue();
            cutPower(late);
            late.enable();
          }

          // when
          assertThat(world.await(() -> hasInSync(3), 40_000)).isTrue();
          cutPower(late);

          // then
          acknowledged.forEach(
              (id, records) ->
                  assertThat(Bits.only(records, late.stored().intact(world.name(id))))
                      .isEqualTo(records));
        });
  }

  private boolean hasInSync(int replicas) {
    return partitions().stream()
        .allMatch(id -> operator.partition(id).inSyncReplicas().size() == replicas);
  }

  private void cutPower(OperatedNode node) {
    node.disable();
    node.kill();
    world.ledger().losePower(node, Loss.ALL_DROPPED);
  }

  private String flushMode() {
    return world.image().topic(TOPIC).orElseThrow().settings().given().get("flush.mode");
  }

  @Test
  void shouldServeOnTheSoleVoterThatStoppedFirst() {
    run(
        0,
        2,
        Map.of(),
        () -> {
          // given
          OperatedNode voter = world.node(world.image().voters().iterator().next());
          OperatedNode other = world.others(voter).get(0);
          operator.stop(voter);
          writeFor(10);
          operator.stop(other);

          // when
          voter.enable();

          // then
          assertThat(world.await(this::isServed, 30_000)).as("served").isTrue();
          requireNoStrays();
        });
  }

  @ParameterizedTest
  @CsvSource({"0, 3, 0", "1, 3, 0", "2, 3, 5", "3, 3, 60", "4, 5, 30"})
  void shouldSetNothingAsideAfterACleanStopUnderLoad(int seed, int nodes, int apartMs) {
    run(
        seed,
        nodes,
        Map.of(),
        () -> {
          // given
          writeFor(30);

          // when
          for (OperatedNode node : operator.shuffled(world.nodes())) {
            write();
            node.disable();
            node.process().orElseThrow().stop();
            writeFor(apartMs);
          }
          world.await(
              () -> world.nodes().stream().allMatch(node -> node.process().isEmpty()), 20_000);

          // then
          requireNoStrays();
        });
  }

  @Test
  void shouldTrashTheExpiredLogOfALateNode() {
    run(
        0,
        3,
        Map.of("segment.bytes", "1024"),
        () -> {
          // given
          OperatedNode late = world.nodes().get(0);
          world.nodes().forEach(operator::stop);
          BitSet had = late.stored().intact(world.name(partitions().get(0)));
          world.others(late).forEach(OperatedNode::enable);
          assertThat(world.await(this::isServed, 40_000)).as("served").isTrue();
          partitions()
              .forEach(
                  id -> world.ledger().onExpiring(id, IntStream.range(0, 10_000).boxed().toList()));
          operator.alter(TOPIC, Map.of("retention.bytes", "2000"));
          // Otherwise the writes are refused, and too few follow the late node's records for them
          // to expire.
          assertThat(
                  world.await(
                      () -> operator.partition(partitions().get(0)).inSyncReplicas().size() == 2,
                      10_000))
              .isTrue();
          writeFor(100);
          world.pass(6_000);

          // when // then
          requireNoStrays();
          assertThat(had.isEmpty()).isFalse();
          assertThat(Bits.only(had, late.stored().inTrash())).isEqualTo(had);
        });
  }

  private void run(int seed, int nodes, Map<String, String> settings, Runnable course) {
    world = new OperatorWorld(4 * (FIRST + seed)); // Such a world fills no disk.
    operator = world.operator();
    world.run(
        nodes,
        () -> {
          world.topics().forEach(topic -> operator.deleteTopic(topic.name()));
          world.await(() -> world.image().voters().size() == (nodes < 3 ? 1 : nodes), 30_000);
          assertThat(
                  operator.command(
                      new ControllerCommand.CreateTopic(
                          TOPIC, 3, Math.min(3, nodes), settings, false)))
              .isTrue();
          world.pass(1_000);
          course.run();
        });
  }

  private List<PartitionId> partitions() {
    return world.partitions();
  }

  private void write() {
    for (PartitionId id : partitions()) {
      world.clients().leaders(id).forEach(leader -> world.clients().produce(leader, id, () -> {}));
    }
  }

  private void writeFor(int ms) {
    for (int passed = 0; passed < ms; passed += 3) {
      write();
      world.pass(3);
    }
  }

  private void cutPowerAndRestartAllBut(int dead) {
    List<OperatedNode> nodes = operator.shuffled(world.nodes());
    nodes.forEach(OperatedNode::disable);
    nodes.forEach(OperatedNode::kill);
    nodes.forEach(node -> world.ledger().losePower(node, Loss.ALL_DROPPED));
    // A dead machine refuses no connection.
    nodes.subList(0, dead).forEach(node -> world.outages().cut(node, world.others(node), 60_000));
    nodes.subList(dead, nodes.size()).forEach(OperatedNode::enable);
    assertThat(world.await(() -> operator.serving().size() == nodes.size() - dead, 40_000))
        .as("started")
        .isTrue();
  }

  private boolean isServed() {
    return partitions().stream().noneMatch(id -> world.clients().leaders(id).isEmpty());
  }

  private Map<PartitionId, BitSet> acknowledged() {
    Map<PartitionId, BitSet> all = new HashMap<>();
    for (PartitionId id : partitions()) {
      assertThat(world.ledger().owed(id)).isNotEmpty();
      world
          .ledger()
          .owed(id)
          .forEach(entry -> all.computeIfAbsent(id, none -> new BitSet()).set(entry.number()));
    }
    return all;
  }

  /** The ledger excuses what a power cut of all nodes takes, so this check is stricter. */
  private void requireOnLeaders(Map<PartitionId, BitSet> acknowledged) {
    acknowledged.forEach(
        (id, records) -> {
          for (OperatedNode leader : world.clients().leaders(id)) {
            assertThat(Bits.only(records, leader.stored().intact(world.name(id))))
                .isEqualTo(records);
          }
        });
  }

  private void requireNoStrays() {
    operator.startAll();
    operator.remedies().restoreService();
    assertThat(world.nodes()).flatMap(node -> node.serving().orElseThrow().strays()).isEmpty();
  }
}
