package io.millrace.endpoint.http;

import io.millrace.model.config.FlushModes;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;

/**
 * JSON descriptions of the settings of topics: what each is for, and the values of a topic.
 * Settings without effect are left out, unless a topic has them.
 */
final class SettingDescriptions {
  private final NodeSettings node;

  SettingDescriptions(NodeSettings node) {
    this.node = node;
  }

  /** What each setting is for, in the areas in which the console shows them. */
  JsonObject all() {
    SettingValues values = node.topicDefaults();
    JsonArray settings = new JsonArray();
    TopicSettings.all().stream()
        .filter(setting -> !isQuiet(setting))
        .forEach(setting -> settings.add(described(values, setting)));
    return new JsonObject().put("settings", settings);
  }

  private static boolean isQuiet(Setting<?> setting) {
    return TopicSettings.isFixed(setting)
        || TopicSettings.isHint(setting)
        || TopicSettings.isHidden(setting);
  }

  private static JsonObject described(SettingValues values, Setting<?> setting) {
    boolean isChoice = !setting.choices().isEmpty();
    JsonObject json =
        new JsonObject()
            .put("name", setting.name())
            .put("area", setting.area())
            .put("kind", isChoice ? "choice" : setting.unit().isEmpty() ? "text" : setting.unit())
            .put("default", FlushModes.textOf(values, setting))
            .put("accepts", setting.range())
            .put("text", setting.documentation());
    return isChoice ? json.put("choices", new JsonArray(setting.choices())) : json;
  }

  /** The values of a topic by name, and whether each is the default. */
  JsonObject of(TopicImage topic) {
    SettingValues values = node.ofTopic(topic);
    JsonObject json = new JsonObject();
    for (Setting<?> setting : values.settings()) {
      boolean isDefault = !topic.settings().given().containsKey(setting.name());
      if (!isDefault || !isQuiet(setting)) {
        json.put(
            setting.name(),
            new JsonObject()
                .put("value", FlushModes.textOf(values, setting))
                .put("default", isDefault));
      }
    }
    return json;
  }
}
