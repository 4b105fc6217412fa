package io.millrace.model.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.Feature;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ControllerSettingsTest {
  private static Optional<String> warning(Object pin) {
    return ControllerSettings.uselessPin(
        SettingValues.of(ControllerSettings.ALL, Map.of("metadata.version.max", pin.toString())));
  }

  @Test
  void shouldWarnOnlyOfAPinAboveTheLatestVersion() {
    assertThat(warning("auto")).isEmpty();
    assertThat(warning(Feature.latestVersion())).isEmpty();
    assertThat(warning(Feature.latestVersion() + 1).orElseThrow()).contains("pins nothing");
  }
}
