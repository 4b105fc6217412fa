package io.millrace.model.link;

import io.millrace.model.InternalTopics;
import io.millrace.model.TopicName;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A link in the metadata image.
 *
 * @param state that of its new mirrors; once it has ended, it creates none
 * @param settings see {@link LinkSettings}
 * @param overrides topic settings that its mirrors have in place of the source's
 * @param terms those of its latest promotion
 */
public record LinkImage(
    String name,
    MirrorState state,
    SettingValues settings,
    Map<String, String> overrides,
    PromotionTerms terms) {
  /** The names of the topic settings in which a mirror follows its source. */
  public static final Set<String> FOLLOWED_SETTINGS =
      TopicSettings.all().stream()
          .filter(TopicSettings::isMirrored)
          .map(Setting::name)
          .collect(Collectors.toUnmodifiableSet());

  public LinkImage {
    overrides = Map.copyOf(overrides);
  }

  /** A link that has had no promotion. */
  public LinkImage(
      String name, MirrorState state, SettingValues settings, Map<String, String> overrides) {
    this(name, state, settings, overrides, PromotionTerms.NONE);
  }

  public LinkImage in(MirrorState next) {
    return new LinkImage(name, next, settings, overrides, terms);
  }

  public LinkImage on(PromotionTerms next) {
    return new LinkImage(name, state, settings, overrides, next);
  }

  /**
   * The name of its client file, in one spelling for all that some file system takes for the same.
   */
  public String clientFile() {
    return settings
        .get(LinkSettings.CLIENT_CONFIG)
        .toLowerCase(Locale.ROOT)
        .replaceFirst("\\.+$", "");
  }

  /** The source's addresses, as they were given. */
  public String source() {
    return String.join(",", settings.get(LinkSettings.BOOTSTRAP_SERVERS));
  }

  /**
   * The name here of one of the source's topics.
   *
   * @throws io.millrace.model.StreamException INVALID_TOPIC if the prefix makes it too long
   */
  public TopicName mirrorName(TopicName source) {
    return source.equals(InternalTopics.SCHEMAS)
        ? source
        : new TopicName(settings.get(LinkSettings.PREFIX) + source);
  }

  /** The changes that give a mirror with these settings those of its source, and the overrides. */
  public Map<String, String> settingChanges(
      TopicName name, SettingValues mirror, Map<String, String> ofSource) {
    Map<String, String> wanted = new HashMap<>();
    FOLLOWED_SETTINGS.forEach(each -> wanted.put(each, ofSource.getOrDefault(each, "")));
    wanted.putAll(overridesOf(name));
    return mirror.effective(wanted);
  }

  /** The overrides for one mirror: that of the schemas is never tiered. */
  public Map<String, String> overridesOf(TopicName mirror) {
    Map<String, String> own = new HashMap<>(overrides);
    if (mirror.equals(InternalTopics.SCHEMAS)) {
      own.remove(TopicSettings.REMOTE_STORAGE_ENABLE.name());
    }
    return own;
  }
}
