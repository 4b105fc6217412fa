package io.millrace.model.config;

import io.millrace.model.InternalTopics;
import io.millrace.model.TopicName;
import java.util.Map;

/** The topics that are the only copy of the server's offsets, transactions or schemas. */
public final class StateTopics {
  /**
   * The settings that the server's {@link InternalTopics#SHARE_STATE} has and keeps. They tell it
   * from a topic of that name that a user has created with a release before queues.
   */
  public static final Map<String, String> SHARE_STATE_SETTINGS =
      Map.of(
          TopicSettings.CLEANUP_POLICY.name(),
          "compact",
          TopicSettings.MESSAGE_TIMESTAMP_AFTER_MAX_MS.name(),
          Long.toString(Long.MAX_VALUE));

  /**
   * The setting of the topics of transactions and schemas. Records of other topics depend on
   * theirs, and must not outlast them in a power loss.
   */
  public static final Map<String, String> SYNCED = Map.of(TopicSettings.FLUSH_MODE.name(), "ack");

  private StateTopics() {}

  /**
   * Whether the topic has an internal name and is the server's.
   *
   * @param settings the topic's
   */
  public static boolean isInternal(TopicName name, SettingValues settings) {
    return name.equals(InternalTopics.SHARE_STATE)
        ? settings.given().entrySet().containsAll(SHARE_STATE_SETTINGS.entrySet())
        : name.isInternal();
  }

  /**
   * Whether nobody may delete the topic or its records. The topic of schemas is such a one only
   * while this server's registry writes to it: a copy from another registry may have to be redone.
   *
   * @param settings the topic's
   */
  public static boolean holdsState(TopicName name, SettingValues settings) {
    return isInternal(name, settings)
        || (name.equals(InternalTopics.SCHEMAS) && settings.get(TopicSettings.SCHEMA_REGISTRY));
  }

  /** The beginning of a refusal: the topic, and what would be lost with it. */
  public static String describe(TopicName name) {
    String state =
        name.equals(InternalTopics.SCHEMAS)
            ? "the schemas by which records are read"
            : name.equals(InternalTopics.OFFSETS)
                ? "the groups and their offsets"
                : name.equals(InternalTopics.SHARE_STATE)
                    ? "the state of queues"
                    : "the state of transactions";
    return "topic '" + name + "' holds " + state;
  }
}
