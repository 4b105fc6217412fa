package io.millrace.model.memory;

import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.GeneratedPage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class MemoryPageTest {
  private static final MemoryPlan SMALL = planOf(256L << 20);
  private static final MemoryPlan LARGE = planOf(4L << 30);
  private static final String TEMPLATE =
      """
      # Memory

      A node divides its memory into budgets. `millrace_memory_used_bytes` and `millrace_memory_limit_bytes` report each of them. The console's page Nodes shows them as one bar for each node. `millrace why` names a budget that is full, and the budgets that use the most. The [sizing guide](../operate/sizing.md) says how much a workload needs.

      ![A bar for each budget of a node with a 256 MiB heap. The ceilings of the lasting budgets add up to more than their total, at which they stop together. Passing work and direct memory are outside that total.](../images/memory-plan.svg)

      ## Budgets

      The sizes are the default ceilings in MiB, for heaps of 256 MiB and 4 GiB with as much direct memory. A budget's setting replaces its ceiling.

      | budget | kind | contents | setting | 256 MiB | 4 GiB | when it is full |
      |---|---|---|---|---|---|---|
      %s
      | kind | meaning |
      |---|---|
      | lasting | It is heap that counts toward the total. |
      | cache | It uses what the lasting budgets leave of the total, and shrinks when they grow. |
      | of state | It counts as a part of the state. |
      | passing | It is heap outside the total, which is released when the work is done. |
      | direct | It is direct memory. |

      ## The total

      The lasting budgets stop at one total, so filling them together does not exhaust the heap. The total is %s MiB of a 256 MiB heap, and %s MiB of a 4 GiB heap.

      - A budget that is used alone reaches its ceiling, also one that you set above the total.
      - Beside others, a budget gets what they leave. At that limit, it does the same as at its ceiling.
      - The total never blocks startup, replication, a failover or the commit of an existing offset.
      - State has to fit on every node. The node with the least room limits the whole cluster.
      - By default, sockets stop before the total, which leaves room for new groups and producers.

      The others cannot take a budget's minimum:

      | budget | minimum in MiB with 256 MiB | with 4 GiB |
      |---|---|---|
      %s
      ## Working memory

      The budget `work` is one pool for scans, large JSON messages and records from other nodes. Its minimum is outside the total. It borrows the rest of its ceiling while the lasting budgets leave room.

      - Work that finds no room waits, and passes in the order of arrival. `millrace_memory_waiting` counts it.
      - A connection is not read while its message waits.
      - Small scans and messages do not wait behind large ones.
      - JSON messages and scans take turns, so a write does not wait for all scans before it.
      - A compressed record counts with its decompressed size, up to `decompression.max.bytes`.
      - Work that is larger than the pool runs without other large work.
      - Records that wait for other nodes or for a scan use half of the pool at most.
      """;

  @Test
  void shouldMatchThePlan() throws IOException {
    // when
    String budgets =
        Arrays.stream(Budget.values()).map(MemoryPageTest::row).collect(Collectors.joining());
    String minimums =
        Arrays.stream(Budget.values())
            .filter(budget -> SMALL.minimumBytes(budget) > 0)
            .map(MemoryPageTest::minimumRow)
            .collect(Collectors.joining());
    String page =
        TEMPLATE.formatted(budgets, SMALL.totalBytes() >> 20, LARGE.totalBytes() >> 20, minimums);

    // then
    GeneratedPage.assertCurrent(Path.of("docs/reference/memory.md"), page, getClass());
  }

  @Test
  void shouldDrawThePlan() throws IOException {
    GeneratedPage.assertCurrent(
        Path.of("docs/images/memory-plan.svg"), MemoryPicture.of(SMALL), getClass());
  }

  private static String row(Budget budget) {
    return "| %s | %s | %s | %s | %s | %s | %s |\n"
        .formatted(
            budget,
            budget.kind(),
            budget.contents(),
            budget.setting().map(setting -> "`" + setting.name() + "`").orElse("none"),
            SMALL.ceilingBytes(budget) >> 20,
            LARGE.ceilingBytes(budget) >> 20,
            budget.whenFull());
  }

  private static String minimumRow(Budget budget) {
    return "| %s | %s | %s |\n"
        .formatted(budget, SMALL.minimumBytes(budget) >> 20, LARGE.minimumBytes(budget) >> 20);
  }

  private static MemoryPlan planOf(long heapBytes) {
    return new MemoryPlan(BrokerSettings.of(Map.of()), heapBytes, heapBytes);
  }
}
