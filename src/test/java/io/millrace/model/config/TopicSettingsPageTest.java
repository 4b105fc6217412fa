package io.millrace.model.config;

import static io.millrace.testing.GeneratedPage.escape;
import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.joining;

import io.millrace.testing.GeneratedPage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The generator of the reference of topic settings, whose source is their declarations. */
final class TopicSettingsPageTest {
  private static final Path PAGE = Path.of("docs/reference/topic-settings.md");
  private static final String TEMPLATE =
      """
      # Topic configuration

      This page lists every topic setting. All but `presence.enable` and `output.enable` can change while the topic is in use:

      ```sh
      millrace topic alter orders --config retention.ms=30d
      ```

      | note | meaning |
      |---|---|
      | no broker default | There is no [`topic.defaults.*` setting](../operate/configuration.md#topic-defaults) for it. |
      | not in Kafka | Apache Kafka lacks it. An AlterConfigs request that omits it keeps its value. |
      | not mirrored | A [link](../operate/cluster-links.md) does not copy it from the source topic. |

      ## Settings

      %s
      ## Accepted for compatibility

      These Kafka settings are validated and stored. Only `file.delete.delay.ms` has an effect.

      %s
      ## Fixed settings

      These Kafka settings accept only their default.

      %s""";

  @Test
  void shouldMatchTheDeclarations() throws IOException {
    // when
    String page =
        TEMPLATE.formatted(
            table(setting -> !TopicSettings.isHint(setting) && !TopicSettings.isFixed(setting)),
            table(TopicSettings::isHint),
            table(TopicSettings::isFixed));

    // then
    GeneratedPage.assertCurrent(PAGE, page, getClass());
  }

  private static String table(Predicate<Setting<?>> isListed) {
    return "| setting | description | default | valid values | notes |\n|---|---|---|---|---|\n"
        + TopicSettings.all().stream()
            .filter(isListed)
            .sorted(comparing(Setting::name))
            .map(TopicSettingsPageTest::row)
            .collect(joining());
  }

  private static String row(Setting<?> setting) {
    String notes =
        Stream.of(
                TopicSettings.CHANGEABLE.contains(setting) ? "" : "no broker default",
                TopicSettings.isOnlyHere(setting) ? "not in Kafka" : "",
                TopicSettings.isMirrored(setting) ? "" : "not mirrored")
            .filter(note -> !note.isEmpty())
            .collect(joining(", "));
    String value = setting.defaultText().isEmpty() ? "empty" : "`" + setting.defaultText() + "`";
    return "| `%s` | %s | %s | %s | %s |\n"
        .formatted(setting, escape(setting.documentation()), value, escape(setting.range()), notes);
  }
}
