package io.millrace.model.config;

import io.millrace.model.InternalTopics;
import io.millrace.model.TopicName;

/** The topics that are the only copy of the server's offsets, transactions or schemas. */
public final class StateTopics {
  private StateTopics() {}

  /**
   * Whether nobody may delete the topic or its records. The topic of schemas is such a one only
   * while this server's registry writes to it: a copy from another registry may have to be redone.
   *
   * @param settings the topic's
   */
  public static boolean holdsState(TopicName name, SettingValues settings) {
    return name.isInternal()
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
