package io.millrace.server;

import io.millrace.model.PartitionId;
import io.millrace.model.RestoreRequest;
import io.millrace.model.RestoreSource;
import io.millrace.model.TopicName;
import io.millrace.model.TopicRestoreReport;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An {@link Operator}'s mistaken deletion and its restore from the trash, with the invariant
 * RestoreIsTrue: the offsets that a restore reports have their former records. Without outages, all
 * that the mistake has taken is back.
 */
final class Undo {
  /** The restored topic, which is only read here. Its records do not count as copies. */
  static final TopicName SAVED = new TopicName("saved");

  private static final long RESTORE_MS = 200_000;
  private static final int READS = 90;

  private final OperatorWorld world;
  private final Operator operator;

  Undo(OperatorWorld world, Operator operator) {
    this.world = world;
    this.operator = operator;
  }

  void run(TopicName topic) {
    world.await(() -> operator.serving().size() == world.nodes().size(), 10_000);
    List<PartitionId> partitions = operator.partitionsOf(topic);
    if (partitions.isEmpty() || world.hadAccident()) {
      return;
    }
    List<List<Ledger.Entry>> owed = partitions.stream().map(world.ledger()::owed).toList();
    TopicImage before = world.image().topic(topic).orElseThrow();
    boolean mustBeWhole =
        world.outages().areOver()
            && !world.image().tiers().hasPointers(before)
            && owed.stream().noneMatch(List::isEmpty)
            && before.partitions().stream().noneMatch(PartitionImage::isMoving);
    if (SimulatedClients.isCompacted(before)) {
      return;
    }
    long mistakeMs = world.nodes().get(0).wallClockMs();
    switch (world.random().nextInt(3)) {
      case 0 -> operator.deleteTopic(topic);
      case 1 -> partitions.forEach(world.deletions()::deleteRecords);
      default -> world.deletions().expireAll(topic);
    }
    boolean hasDeleted =
        partitions.stream()
            .anyMatch(id -> !world.ledger().owed(id).containsAll(owed.get(id.partition())));
    Optional<TopicRestoreReport> report = restore(topic, mistakeMs);
    for (int i = 0; i < owed.size(); i++) {
      List<Ledger.Entry> back = reported(report, i, owed.get(i));
      world.check(
          !mustBeWhole || !hasDeleted || back.equals(owed.get(i)),
          "RestoreIsTrue: %s has not all of %s",
          report,
          owed.get(i));
      requireServed(i, back);
    }
    operator.deleteTopic(SAVED);
  }

  private Optional<TopicRestoreReport> restore(TopicName topic, long beforeMs) {
    if (operator.serving().isEmpty()) {
      return Optional.empty();
    }
    NodeProcess process = world.pick(operator.serving()).serving().orElseThrow();
    if (!world.outages().areOver() && world.random().nextBoolean()) {
      world.pick(world.nodes()).crashWithin(1 + world.random().nextInt(80), () -> {});
    }
    Future<TopicRestoreReport> report =
        process.restore(
            new RestoreRequest(topic, SAVED, OptionalLong.of(beforeMs), RestoreSource.TRASH));
    world.await(() -> report.isComplete() || process.loop().hasEnded(), RESTORE_MS);
    world.note("operator: topic restore %s: %s", topic, report);
    return Optional.ofNullable(report.result());
  }

  private static List<Ledger.Entry> reported(
      Optional<TopicRestoreReport> report, int partition, List<Ledger.Entry> owed) {
    return report.stream()
        .flatMap(done -> done.partitions().stream())
        .filter(range -> range.partition() == partition)
        .flatMap(
            range ->
                owed.stream()
                    .filter(
                        entry ->
                            range.startOffset() <= entry.offset()
                                && entry.offset() < range.endOffset()))
        .toList();
  }

  private void requireServed(int partition, List<Ledger.Entry> entries) {
    if (entries.isEmpty()) {
      return;
    }
    PartitionId id = world.image().topic(SAVED).orElseThrow().partitionId(partition);
    Optional<String> flaw = world.clients().firstUnserved(id, entries);
    for (int i = 0; i < READS && flaw.isPresent(); i++) {
      world.pass(1_000);
      flaw = world.clients().firstUnserved(id, entries);
    }
    flaw.ifPresent(what -> world.fail("RestoreIsTrue: %s: %s", world.describe(id), what));
  }
}
