package io.millrace.model.config;

import static io.millrace.model.config.TopicSettings.FLUSH_MESSAGES;
import static io.millrace.model.config.TopicSettings.FLUSH_MODE;
import static io.millrace.model.config.TopicSettings.FLUSH_MS;

import io.millrace.model.config.TopicSettings.FlushMode;

/** The rule that turns a topic's three flush settings into its flush mode. */
public final class FlushModes {
  private FlushModes() {}

  /** Whether a write is acknowledged only once it is fsynced. */
  public static boolean flushesBeforeAck(SettingValues settings) {
    return settings.isGiven(FLUSH_MODE)
        ? isAckGiven(settings)
        : defaultOf(settings) == FlushMode.ACK;
  }

  /** Whether the settings ask for ack, as opposed to leaving it to the default. */
  public static boolean isAckGiven(SettingValues settings) {
    return settings.get(FLUSH_MESSAGES) == 1
        || (settings.isGiven(FLUSH_MODE) && settings.get(FLUSH_MODE) == FlushMode.ACK);
  }

  /** The value of a topic setting as users are shown it: for flush.mode, the mode in effect. */
  public static <T> String textOf(SettingValues settings, Setting<T> setting) {
    return setting.equals(FLUSH_MODE)
        ? FLUSH_MODE.format(flushesBeforeAck(settings) ? FlushMode.ACK : FlushMode.ASYNC)
        : setting.format(settings.get(setting));
  }

  /** The mode without a given flush.mode: async only for those who have asked for few fsyncs. */
  public static FlushMode defaultOf(SettingValues settings) {
    boolean wantsFewFsyncs =
        settings.isGiven(FLUSH_MESSAGES)
            || (settings.isGiven(FLUSH_MS) && settings.get(FLUSH_MS) >= FLUSH_MS.defaultValue());
    return wantsFewFsyncs && settings.get(FLUSH_MESSAGES) > 1 ? FlushMode.ASYNC : FlushMode.ACK;
  }
}
