package io.millrace.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class SettingChangesTest {
  private static final Map<String, String> TABLE =
      Map.of("retention.ms", "-1", "queue.retention.ms", "5", "automatic.settings", "retention.ms");
  private static final Map<String, String> WINDOW =
      Map.of("message.id.window.ms", "300000", "message.id.window.automatic", "true");

  @Test
  void shouldPruneOnlyTheValuesThatAUserHasGivenToAQueue() {
    // given
    Map<String, String> before =
        Map.of(
            "share.isolation.level", "read_uncommitted",
            "share.auto.offset.reset", "latest",
            "share.schedule.enable", "true",
            "share.automatic.settings", "share.schedule.enable");
    // when, then
    assertThat(SettingChanges.between(before, Map.of(), true).changes())
        .isEqualTo(Map.of("share.isolation.level", "", "share.auto.offset.reset", ""));
  }

  @Test
  void shouldPruneOnlyTheValuesThatAUserHasGivenToATopic() {
    assertThat(SettingChanges.between(TABLE, Map.of(), true).changes())
        .isEqualTo(Map.of("queue.retention.ms", ""));
    assertThat(SettingChanges.between(WINDOW, Map.of(), true).changes()).isEmpty();
  }

  @Test
  void shouldTakeOverAnAutomaticValueThatTheFileHas() {
    assertThat(SettingChanges.between(TABLE, Map.of("retention.ms", "-1"), false).lines())
        .containsExactly("retention.ms: -1 (automatic) -> -1");
  }

  @Test
  void shouldFindNoChangeInAnExportThatCallsItsWindowAutomatic() {
    assertThat(SettingChanges.between(WINDOW, WINDOW, true).changes()).isEmpty();
  }
}
