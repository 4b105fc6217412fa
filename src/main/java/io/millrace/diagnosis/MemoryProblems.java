package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.bytes;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.memory.Budget;
import io.millrace.model.memory.MemoryPlan;
import io.millrace.model.memory.MemoryPlan.Usage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The rule that names the full budgets of this node's memory, and the budgets that use the most.
 * State, sockets and message ids have rules of their own for their ceilings.
 *
 * <p>Threading: thread-safe.
 */
public final class MemoryProblems implements ProblemSource {
  private static final int MAX_USERS = 5;

  /** Passing memory is full in any burst. It counts if every look has found it so for this long. */
  private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final NodeId self;
  private final MemoryPlan plan;
  private final TimeSource time;
  private final Map<Budget, Long> fullSinceNanos = new EnumMap<>(Budget.class);

  public MemoryProblems(NodeId self, MemoryPlan plan, TimeSource time) {
    this.self = self;
    this.plan = plan;
    this.time = time;
  }

  @Override
  public synchronized List<Problem> problems(ClusterImage image) {
    List<Usage> usages = plan.usages();
    List<Problem> problems = new ArrayList<>();
    long nowNanos = time.monotonicNanos();
    for (Usage usage : usages) {
      Budget budget = usage.budget();
      if (!isFull(usage)) {
        fullSinceNanos.remove(budget);
      } else if (budget.kind() == Budget.Kind.LASTING
          || budget == Budget.WORK // The pool measures the time itself.
          || nowNanos - fullSinceNanos.computeIfAbsent(budget, first -> nowNanos)
              >= LASTING_NANOS) {
        problems.add(problem(usage, usages));
      }
    }
    return problems;
  }

  private boolean isFull(Usage usage) {
    long percent = 100 * usage.usedBytes() / Math.max(1, usage.limitBytes());
    return switch (usage.budget()) {
      case STATE, SOCKETS, MESSAGE_IDS -> percent >= 90 && isCut(usage);
      case PRODUCERS, SIEVES, WRITES, REQUESTS, RESPONSES -> percent >= 90;
      // The last quarter is only for small tables.
      case TABLES -> percent >= 70;
      case WORK -> plan.work().waitedNanos() >= LASTING_NANOS;
      // These fill their memory in ordinary use.
      case SCHEMAS, KEY_INDEXES, COMPACTION -> false;
    };
  }

  /** Whether other budgets have taken a notable part of its room. */
  private static boolean isCut(Usage usage) {
    return usage.limitBytes() < usage.ceilingBytes() - usage.ceilingBytes() / 10;
  }

  private Problem problem(Usage full, List<Usage> all) {
    Budget budget = full.budget();
    List<Usage> largest =
        all.stream()
            .filter(one -> one.usedBytes() > 0 && one.budget().kind() != Budget.Kind.OF_STATE)
            .sorted(Comparator.comparingLong(Usage::usedBytes).reversed())
            .limit(MAX_USERS)
            .toList();
    return new Problem(
        Problem.Kind.MEMORY_BUDGET_FULL,
        List.of("node " + self, "budget " + budget),
        Problem.SINCE_SEEN,
        "The memory budget '%s' of node %s uses %s of %s."
            .formatted(budget, self, bytes(full.usedBytes()), bytes(full.limitBytes())),
        "It holds %s%s. %s"
            .formatted(
                budget.contents(),
                isCut(full) ? ", and gets only what the other budgets leave" : "",
                budget.whenFull()),
        largest.stream()
            .map(one -> new Evidence(one.budget().toString(), bytes(one.usedBytes())))
            .toList(),
        budget.advice() + " " + remedy(full, largest),
        "millrace cluster status",
        List.of());
  }

  private static String remedy(Usage full, List<Usage> largest) {
    if (!isCut(full)) {
      return full.budget()
          .setting()
          .map(setting -> "Or raise " + setting.name() + ", and the memory of the node.")
          .orElse("Or raise the heap.");
    }
    return largest.stream()
            .map(Usage::budget)
            .filter(other -> other != full.budget() && other.kind() == Budget.Kind.LASTING)
            .findFirst()
            .map(other -> other.advice() + " ")
            .orElse("")
        + "Or raise the heap.";
  }
}
