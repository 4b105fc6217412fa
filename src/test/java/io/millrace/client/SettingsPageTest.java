package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The reference of the Java client's settings, held against the settings themselves. */
class SettingsPageTest {
  private static final Path PAGE = Path.of("docs/reference/java-client.md");

  private static String section(String title, List<Setting<?>> settings) {
    return "\n## %s\n\n| setting | default | meaning |\n|---|---|---|\n".formatted(title)
        + settings.stream().map(SettingsPageTest::row).collect(Collectors.joining());
  }

  private static String row(Setting<?> setting) {
    return "| `%s` | %s | %s |\n"
        .formatted(setting.name(), setting.defaultText(), setting.documentation());
  }

  private static List<Setting<?>> ownOf(List<Setting<?>> all) {
    return all.stream().filter(each -> !ClientSettings.all().contains(each)).toList();
  }

  @Test
  void shouldListEachSettingWithItsDefaultAndMeaning() throws IOException {
    assertThat(Files.readString(PAGE))
        .endsWith(
            section("Every client", ClientSettings.all())
                + section("Producers", ownOf(ProducerSettings.all()))
                + section("Consumers", ownOf(ConsumerSettings.all()))
                + section("Workers of queues", ownOf(QueueWorkerSettings.all())));
  }
}
