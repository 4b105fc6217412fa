package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.junit.jupiter.api.Test;

/** Keeps large groups of classes that all depend on each other from appearing or growing. */
class ClassCyclesTest {
  private static final int MAX_UNLISTED_CLASSES = 15;
  private static final int MAX_CLIENT_CLASSES = 20;
  private static final int MAX_READING_CLASSES = 12;

  /**
   * The larger cycles that remain, by package and number of classes. Lower a number when its cycle
   * shrinks. Raise only that of {@code bus.request}, which is a sealed interface and its members.
   */
  private static final List<Map.Entry<String, Integer>> REMAINING =
      List.of(
          Map.entry("bus.request", 25),
          Map.entry("endpoint.session", 20),
          Map.entry("log.segment", 17),
          Map.entry("partition", 26));

  private static final List<SortedSet<String>> CYCLES = ClassCycles.of(ImportedClasses.main());

  @Test
  void shouldHaveOnlyTheListedLargeCycles() {
    // given
    List<SortedSet<String>> large =
        CYCLES.stream().filter(cycle -> cycle.size() > MAX_UNLISTED_CLASSES).toList();

    // when // then
    assertThat(large.stream().map(cycle -> Map.entry(packageOf(cycle), cycle.size())))
        .as("the cycles %s; give a part what it needs, not its owner", large)
        .containsExactlyInAnyOrderElementsOf(REMAINING);
  }

  @Test
  void shouldKeepTheCyclesOfTheClientSmall() {
    assertThat(cyclesBelow("client"))
        .allSatisfy(cycle -> assertThat(cycle).hasSizeLessThanOrEqualTo(MAX_CLIENT_CLASSES));
  }

  /** The reading code is in several packages of the sessions, so the limit holds for them all. */
  @Test
  void shouldKeepTheUnlistedCyclesOfTheReadingCodeSmall() {
    assertThat(cyclesBelow("endpoint.session"))
        .filteredOn(cycle -> !REMAINING.contains(Map.entry(packageOf(cycle), cycle.size())))
        .allSatisfy(cycle -> assertThat(cycle).hasSizeLessThanOrEqualTo(MAX_READING_CLASSES));
  }

  @Test
  void shouldKeepProducerConsumerAndWorkersOutOfEveryCycle() {
    assertThat(cyclesBelow("client").stream().flatMap(SortedSet::stream))
        .doesNotContain(
            "io.millrace.client.Producer",
            "io.millrace.client.Consumer",
            "io.millrace.client.ConsumerStream",
            "io.millrace.client.GroupWorker",
            "io.millrace.client.GroupRunner",
            "io.millrace.client.JobWorker",
            "io.millrace.client.QueueWorker");
  }

  @Test
  void shouldFindACycleThroughANestedClassAndAnInlinedConstant() {
    // given
    String violations = "io.millrace.architecture.violation.owner";

    // when
    List<SortedSet<String>> cycles = ClassCycles.of(ImportedClasses.violations(violations));

    // then
    assertThat(cycles).hasSize(1);
    assertThat(cycles.get(0)).containsExactly(violations + ".Owner", violations + ".Part");
  }

  private static List<SortedSet<String>> cyclesBelow(String packageName) {
    String prefix = PackagePlan.ROOT + "." + packageName + ".";
    return CYCLES.stream().filter(cycle -> cycle.first().startsWith(prefix)).toList();
  }

  /** A cycle lies in one package, since packages have no cycles. */
  private static String packageOf(SortedSet<String> cycle) {
    String name = cycle.first();
    return name.substring(PackagePlan.ROOT.length() + 1, name.lastIndexOf('.'));
  }
}
