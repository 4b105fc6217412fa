package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.StateReports.Totals;
import io.millrace.model.NodeId;
import org.junit.jupiter.api.Test;

class StateReportsTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);

  private final RulesFixture rules = new RulesFixture();
  private final StateReports reports = new StateReports();

  private Totals ofFirst() {
    return reports.totalsFor(ONE, rules.state().cluster());
  }

  @Test
  void shouldTellTheStateOfTheOthersAndTheSmallestLimitOnceAllHaveReported() {
    // given
    rules.brokers(ONE, TWO, THREE);
    reports.add(ONE, 1, 900);
    reports.add(TWO, 20, 800);
    assertThat(ofFirst()).isEqualTo(Totals.UNKNOWN);

    // when
    reports.add(THREE, 300, 700);

    // then
    assertThat(ofFirst()).isEqualTo(new Totals(320, 700));
    rules.fence(THREE);
    assertThat(ofFirst()).as("others load its state").isEqualTo(new Totals(20, 700));
  }
}
