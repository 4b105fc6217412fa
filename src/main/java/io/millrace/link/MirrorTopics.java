package io.millrace.link;

import io.millrace.model.InternalTopics;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.config.RequestSizes;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.group.NamePattern;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LinkChange;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorState;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The choice of a link among its source's topics, and what their mirrors need. */
public final class MirrorTopics {
  /** The topics in which brokers and MirrorMaker 2 keep their own state. */
  private static final NamePattern INTERNAL =
      NamePattern.of("__.*|_redpanda\\..*|mm2-.*\\.internal|.*\\.checkpoints\\.internal");

  /** The time within which the metadata learns that a mirror has caught up. */
  private static final long NOTED_WITHIN_MS = 10_000;

  private final LinkImage link;
  private final NamePattern names;
  private final NamePattern excluded;
  private final List<String> listed;
  private final int maxRequestBytes;
  private final boolean hasBuiltInRetention;

  /**
   * @param maxRequestBytes the largest {@code max.message.bytes} that a topic here may have
   * @param hasBuiltInRetention whether nobody has set the default retention here
   */
  public MirrorTopics(LinkImage link, int maxRequestBytes, boolean hasBuiltInRetention) {
    this.hasBuiltInRetention = hasBuiltInRetention;
    this.link = link;
    this.names = NamePattern.of(LinkSettings.anyOf(link.settings().get(LinkSettings.TOPICS)));
    this.excluded =
        NamePattern.of(LinkSettings.anyOf(link.settings().get(LinkSettings.TOPICS_EXCLUDE)));
    this.listed = List.of(names.text().replace("\\.", ".").split("\\|", -1));
    this.maxRequestBytes = maxRequestBytes;
  }

  /** The choice of a link on a node that was started with these settings. */
  public static MirrorTopics of(LinkImage link, SettingValues start, ClusterImage image) {
    SettingValues defaults = new NodeSettings(start, () -> image).topicDefaults();
    return new MirrorTopics(
        link, RequestSizes.topicLimitBytes(start), TopicSettings.agesFromAppend(defaults));
  }

  /** If the link lists its topics by name, those that none of these matches. */
  public List<String> namedButNotIn(Set<String> shown) {
    return listed.stream().allMatch(TopicName::isValid)
        ? listed.stream()
            .filter(this::isWanted)
            .filter(
                part ->
                    !shown.contains(part)
                        && shown.stream().noneMatch(NamePattern.of(part)::matches))
            .toList()
        : List.of();
  }

  /** Whether a topic of this name gets a mirror; an internal one only if it is named literally. */
  public boolean isWanted(String name) {
    return whyLeftOut(name).isEmpty();
  }

  /** The reason why a topic of this name gets no mirror; empty if it gets one. */
  public Optional<String> whyLeftOut(String name) {
    if (name.equals(InternalTopics.SCHEMAS.value())) {
      return link.settings().get(LinkSettings.SCHEMAS)
          ? Optional.empty()
          : Optional.of("the link has schemas=false");
    } else if (!names.matches(name)) {
      return Optional.of("it does not match the link's topics");
    } else if (excluded.matches(name)) {
      return Optional.of("it matches topics.exclude");
    } else if (TopicName.isValid(name)
        && new TopicName(name).isInternal()
        && !listed.contains(name)) {
      return Optional.of("it is internal, and each cluster has its own");
    }
    return isInternal(name) && !listed.contains(name)
        ? Optional.of(
            "its name is that of an internal topic; to copy it, list it by name in --topics")
        : Optional.empty();
  }

  /** Whether a name is like those under which brokers and MirrorMaker 2 keep their own state. */
  public static boolean isInternal(String name) {
    return INTERNAL.matches(name);
  }

  /**
   * Whether a source's topic is a mirror itself, which is not copied, so that links form no loop.
   */
  public static boolean isMirror(Source.Topic topic) {
    return !topic.settings().getOrDefault(MirrorImage.LINK_SETTING, "").isEmpty();
  }

  /**
   * The time from which a new mirror is behind. A topic that is reused has been so since the
   * source's was promoted. If the source does not tell when that was, any deletion in a compacted
   * topic may have expired.
   */
  public long behindSinceMs(ClusterImage image, Source.Topic topic, long nowMs) {
    String endedMs = topic.settings().getOrDefault(MirrorImage.END_TIME_SETTING, "");
    if (reused(image, topic).isEmpty()) {
      return nowMs;
    } else if (endedMs.matches("[0-9]{1,18}")) {
      return Math.min(nowMs, Long.parseLong(endedMs));
    }
    String policy = topic.settings().getOrDefault(TopicSettings.CLEANUP_POLICY.name(), "");
    return policy.contains("compact")
            || TieredTopics.isCompacted(reused(image, topic).orElseThrow().settings())
        ? 0
        : nowMs;
  }

  /** The topic here from which the source's was promoted. */
  public Optional<TopicImage> reused(ClusterImage image, Source.Topic topic) {
    String promotedFrom = topic.settings().getOrDefault(MirrorImage.SOURCE_ID_SETTING, "");
    return TopicName.isValid(link.settings().get(LinkSettings.PREFIX) + topic.name())
        ? image
            .topic(link.mirrorName(topic.name()))
            .filter(here -> here.id().toString().equals(promotedFrom))
        : Optional.empty();
  }

  /**
   * The reason why a compacted topic must not take its source's settings: by them, {@link
   * MissedDeletions} would trust in deletions that the earlier ones have let expire.
   */
  public Optional<String> whyNotFollowed(
      TopicImage here, LinkChange.FollowSource source, NodeSettings node, long nowMs) {
    SettingValues own = here.settings().with(link.overridesOf(here.name()));
    SettingValues before = node.ofTopic(here.name(), own);
    SettingValues after =
        node.ofTopic(
            here.name(), own.with(link.settingChanges(here.name(), own, source.settings())));
    long keptMs = before.get(TopicSettings.DELETE_RETENTION_MS);
    MirrorImage mirror = here.readOnlyMirror().orElse(null);
    long behindMs = nowMs - (mirror == null ? source.nowMs() : mirror.caughtUpMs());
    boolean hasExpired = behindMs > Math.max(keptMs, mirror == null ? 0 : NOTED_WITHIN_MS);
    boolean isHidden =
        !TieredTopics.isCompacted(after) || after.get(TopicSettings.DELETE_RETENTION_MS) > keptMs;
    return TieredTopics.isCompacted(before) && hasExpired && isHidden
        ? Optional.of(MissedDeletions.reason(behindMs))
        : Optional.empty();
  }

  /**
   * The change by which a mirror is created or follows its source.
   *
   * @param leftOut receives the source's settings whose values no topic here can have
   */
  public LinkChange.FollowSource follow(
      Source.Topic topic, long behindSinceMs, List<String> leftOut) {
    Map<String, String> settings = new TreeMap<>();
    for (Setting<?> setting : TopicSettings.all()) {
      String name = setting.name();
      String text = topic.settings().get(name);
      if (text != null
          && LinkImage.FOLLOWED_SETTINGS.contains(name)
          && !link.overrides().containsKey(name)) {
        try {
          settings.put(name, accepted(setting, text));
        } catch (StreamException e) {
          leftOut.add(String.valueOf(e.getMessage()));
        }
      }
    }
    // As a given value, it would delete an import of old records at the promotion.
    if (hasBuiltInRetention && topic.settings().containsKey(Source.Topic.HAS_DEFAULT_RETENTION)) {
      settings.remove(TopicSettings.RETENTION_MS.name(), TopicSettings.RETENTION_MS.defaultText());
    }
    return new LinkChange.FollowSource(
        topic.name(),
        topic.id(),
        topic.settings().getOrDefault(MirrorImage.SOURCE_ID_SETTING, ""),
        topic.leaderEpochs(),
        settings,
        behindSinceMs);
  }

  /**
   * The reason why a mirror would refuse batches that its source takes, unless the link chooses its
   * limit.
   */
  Optional<String> whySmallerLimit(Source.Topic topic) {
    String name = TopicSettings.MAX_MESSAGE_BYTES.name();
    return Optional.ofNullable(topic.settings().get(name))
        .filter(
            text ->
                text.matches("[0-9]{1,18}")
                    && Long.parseLong(text) > maxRequestBytes
                    && !link.overrides().containsKey(name))
        .map(
            text ->
                "its %s is %s at the source, and %s here; raise socket.request.max.bytes, or give the link an override of %s"
                    .formatted(name, text, maxRequestBytes, name));
  }

  private String accepted(Setting<?> setting, String text) {
    String value = setting.normalized(text.isEmpty() && setting.hasNone() ? Setting.NONE : text);
    if (setting == TopicSettings.MAX_MESSAGE_BYTES && Integer.parseInt(value) > maxRequestBytes) {
      return String.valueOf(maxRequestBytes); // No request here can have more.
    }
    return value;
  }

  /** Whether a change would alter a mirror that exists. */
  public boolean isDue(TopicImage mirror, LinkChange.FollowSource source) {
    List<Integer> epochs = source.leaderEpochs();
    return !mirror.mirror().orElseThrow().sourceId().equals(source.sourceId())
        || epochs.size() > mirror.partitions().size()
        || IntStream.range(0, epochs.size())
            .anyMatch(
                i ->
                    LinkChange.FollowSource.isNear(
                        epochs.get(i), mirror.partitions().get(i).leaderEpoch()))
        || !link.settingChanges(mirror.name(), mirror.settings(), source.settings()).isEmpty();
  }

  /** Whether the link's topics match this name, whatever else leaves it out. */
  public boolean matches(String name) {
    return names.matches(name);
  }

  /** The origin of a read-only mirror whose link is to copy schemas, but does not. */
  public static Optional<MirrorImage> withoutSchemas(ClusterImage image, TopicName topic) {
    return image
        .topic(topic)
        .flatMap(TopicImage::readOnlyMirror)
        .filter(mirror -> image.requireLink(mirror.link()).settings().get(LinkSettings.SCHEMAS))
        .filter(mirror -> !hasSchemasOf(image, image.requireLink(mirror.link())));
  }

  /**
   * Whether the schemas here are a copy from this link's source. Once their mirror has ended or
   * stopped, the two sides may give one id to different schemas.
   */
  private static boolean hasSchemasOf(ClusterImage image, LinkImage link) {
    return image
        .topic(InternalTopics.SCHEMAS)
        .flatMap(TopicImage::readOnlyMirror)
        .filter(schemas -> schemas.state() != MirrorState.STOPPED)
        .filter(schemas -> isFromSourceOf(image, link, schemas))
        .isPresent();
  }

  /** Whether a topic was copied by this link, or by another one with its source. */
  public static boolean isFromSourceOf(ClusterImage image, LinkImage link, MirrorImage mirror) {
    LinkImage copier = image.links().get(mirror.link());
    return copier != null
        && !Collections.disjoint(
            copier.settings().get(LinkSettings.BOOTSTRAP_SERVERS),
            link.settings().get(LinkSettings.BOOTSTRAP_SERVERS));
  }
}
