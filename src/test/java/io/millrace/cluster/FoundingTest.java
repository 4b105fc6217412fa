package io.millrace.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.config.BrokerSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FoundingTest {
  @ParameterizedTest
  @CsvSource({
    "a:1, none, 14999, false, false",
    "a:1, none, 15000, false, true",
    "a:1, none, 99000, true, false",
    "a:1, flag, 0, true, true",
    "'a:1,b:1', none, 0, false, true",
    "'a:1,b:1', none, 0, true, false",
    "'a:1,b:1', file, 0, false, false",
    "'a:1,b:1', file, 15000, false, true",
    "'a:1,b:1', file, 15000, true, false"
  })
  void shouldFoundOnlyIfNoRunningClusterShows(
      String seeds, String bootstrap, long listenedMs, boolean isAddressed, boolean founds) {
    // given
    Map<String, String> settings =
        Map.of(
            "cluster.seeds", seeds, "cluster.bootstrap", String.valueOf(!bootstrap.equals("none")));
    Founding founding = Founding.of(BrokerSettings.of(settings), bootstrap.equals("file"));

    // when
    JoinDecision decision = founding.decide(listenedMs, isAddressed, List.of());

    // then
    assertThat(decision.toString()).contains(founds ? "Found" : "--bootstrap");
  }

  @Test
  void shouldNotBootstrapBesideASeedThatRunsUndiscovered() {
    // when
    JoinDecision decision =
        new Founding(true, true, 0).decide(0, false, List.of(new HostPort("b", 1)));

    // then
    assertThat(decision.toString()).contains("Wait", "b:1", "cluster.seeds");
  }
}
