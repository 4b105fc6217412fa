package io.millrace.verticle.shard;

import io.millrace.model.BatchResult;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A check of a client's batch, beyond what the log itself demands; for any thread. */
@FunctionalInterface
public interface BatchCheck {
  /** Accepts every batch. */
  BatchCheck NONE = (topic, settings, batch) -> null;

  /** Whether the check reads the records of a topic with these settings. */
  static boolean readsRecords(SettingValues settings) {
    return settings.get(TopicSettings.KEY_SCHEMA_VALIDATION)
        || settings.get(TopicSettings.VALUE_SCHEMA_VALIDATION);
  }

  /**
   * Why the batch cannot be appended; null if it can.
   *
   * @param settings the topic's
   */
  @Nullable BatchResult refuse(TopicName topic, SettingValues settings, ByteBuffer batch);
}
