package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.PartitionsChanged;
import io.millrace.metadata.RuleResult.Grant;
import io.millrace.model.PartitionId;
import io.millrace.model.control.PartitionResult;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The maker of decisions that may exceed one entry of the log. It proposes the first records of a
 * rule and drops the others. Once those are committed, the rest is decided from the image of that
 * time. A decision that fits is one entry, as controllers of earlier releases expect.
 *
 * <p>A rule must order its records so that every prefix is safe, since other decisions come between
 * the parts and the controller may fail. It must not repeat a change that the image already has.
 *
 * <p>Threading: the controller's.
 */
final class DecisionParts {
  private final Controller controller;
  private EntryLimit limit = EntryLimit.NONE;

  DecisionParts(Controller controller) {
    this.controller = controller;
  }

  void setLimit(EntryLimit newLimit) {
    limit = newLimit;
  }

  /**
   * Decides the first part.
   *
   * @param rest decides what is left, given the committed part; not called if all records fit
   */
  <T> Decision<T> decide(RuleResult<T> result, Function<List<MetadataRecord>, Decision<T>> rest) {
    if (!(result instanceof Grant<T> whole)) {
      return controller.decide(result);
    }
    List<MetadataRecord> part =
        limit.firstPart(whole.records(), controller.latest().writtenVersion());
    return part.equals(whole.records())
        ? controller.decide(whole)
        : controller.decide(new Grant<>(part, next -> part)).andThen(rest);
  }

  /** Repeats a rule until all its records fit; the result is that of its last run. */
  <T> Decision<T> repeating(Supplier<RuleResult<T>> rule) {
    return decide(rule.get(), part -> repeating(rule));
  }

  /** Repeats a rule whose result is the number of changed partitions, and adds up the parts. */
  Decision<Integer> counting(Supplier<RuleResult<Integer>> rule) {
    return decide(
        rule.get(),
        part -> {
          int count = partitionsOf(part).size();
          return counting(rule).map(more -> count + more);
        });
  }

  /**
   * Repeats a rule for the partitions that no part has changed yet, and joins the results.
   *
   * @param rule gets the test for those partitions; its results must not depend on the later state
   */
  Decision<List<PartitionResult>> perPartition(
      Function<Predicate<PartitionId>, RuleResult<List<PartitionResult>>> rule) {
    Set<PartitionId> changed = new HashSet<>();
    return perPartition(() -> rule.apply(id -> !changed.contains(id)), changed);
  }

  private Decision<List<PartitionResult>> perPartition(
      Supplier<RuleResult<List<PartitionResult>>> rule, Set<PartitionId> changed) {
    RuleResult<List<PartitionResult>> result = rule.get();
    if (!(result instanceof Grant<List<PartitionResult>> whole)) {
      return controller.decide(result);
    }
    List<PartitionResult> planned = whole.result().apply(controller.latest());
    return decide(
        whole,
        part -> {
          Set<PartitionId> done = partitionsOf(part);
          changed.addAll(done);
          return perPartition(rule, changed).map(later -> joined(planned, done, later));
        });
  }

  /** The results of a part and of the rest, in the order of the request. */
  private static List<PartitionResult> joined(
      List<PartitionResult> planned, Set<PartitionId> done, List<PartitionResult> later) {
    Map<PartitionId, Integer> order = new HashMap<>();
    planned.forEach(each -> order.putIfAbsent(each.partition(), order.size()));
    return Stream.concat(
            planned.stream().filter(each -> done.contains(each.partition())), later.stream())
        .sorted(Comparator.comparingInt(each -> order.getOrDefault(each.partition(), order.size())))
        .toList();
  }

  private static Set<PartitionId> partitionsOf(List<MetadataRecord> records) {
    Set<PartitionId> partitions = new HashSet<>();
    for (MetadataRecord record : records) {
      if (record instanceof PartitionsChanged changed) {
        changed
            .changes()
            .forEach(now -> partitions.add(new PartitionId(changed.topicId(), now.partition())));
      }
    }
    return partitions;
  }
}
