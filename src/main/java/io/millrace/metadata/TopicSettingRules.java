package io.millrace.metadata;

import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.InternalTopics;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.AutomaticIdWindow;
import io.millrace.model.config.AutomaticSettings;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.OutputTopics;
import io.millrace.model.config.PresenceTopics;
import io.millrace.model.config.RequestSizes;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.StateTopics;
import io.millrace.model.config.TableRetention;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.config.TopicSettings.CleanupPolicy;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Validation of topic settings that depends on more than the setting itself: on other settings of
 * the server, and on what every node that follows the metadata log can read.
 */
final class TopicSettingRules {
  private final NodeSettings broker;

  TopicSettingRules(NodeSettings broker) {
    this.broker = broker;
  }

  /**
   * Validates changes and returns them as the log stores them.
   *
   * @param name the topic's name; internal topics are written by servers only, without requests
   * @param now the topic's settings
   * @throws StreamException INVALID_CONFIG if a change is not allowed
   */
  Map<String, String> changes(
      MetadataState state, TopicName name, SettingValues now, Map<String, String> requested) {
    Map<String, String> changes =
        now.effective(
            OutputTopics.completed(
                now, PresenceTopics.completed(now, AutomaticIdWindow.completed(now, requested))));
    if (StateTopics.holdsState(name, now) || StateTopics.holdsState(name, now.with(changes))) {
      keepState(name, now, changes);
    }
    boolean keepsRows = keepRows(state, name, now, changes);
    if (state.cluster().supports(Feature.AUTOMATIC_SETTINGS)) {
      mark(now, requested, changes, keepsRows);
    }
    if (!name.isInternal() && changes.containsKey(TopicSettings.MAX_MESSAGE_BYTES.name())) {
      checkMessageSize(now.with(changes).get(TopicSettings.MAX_MESSAGE_BYTES));
    }
    if (changes.containsKey(TopicSettings.MIN_COMPACTION_LAG_MS.name())
        || changes.containsKey(TopicSettings.MAX_COMPACTION_LAG_MS.name())) {
      checkCompactionLags(now.with(changes).orElse(broker.topicDefaults()));
    }
    if (name.equals(InternalTopics.TRANSACTIONS)
        && now.with(changes).get(TopicSettings.UNCLEAN_LEADER_ELECTION_ENABLE)) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          TopicSettings.UNCLEAN_LEADER_ELECTION_ENABLE
              + " cannot be true for "
              + name
              + ": a leader that lacks decisions would end committed transactions otherwise");
    }

    new TierSettingRules(broker).check(state.cluster(), name, now, changes);
    changes.forEach(
        (changed, value) -> {
          if (!TopicSettings.isReadableIn(state.metadataVersion(), changed)) {
            throw unreadable(changed, value);
          }
        });
    OutputTopics.checkQueue(now.with(changes));
    return changes;
  }

  /**
   * Refuses changes by which retention would delete the server's state, or its coordinators could
   * not write. A topic that has no such policy yet, as one that is adopted, becomes compacted.
   */
  private static void keepState(TopicName name, SettingValues now, Map<String, String> changes) {
    SettingValues next = now.with(changes);
    String policy = TopicSettings.CLEANUP_POLICY.name();
    // Without a policy of its own, a topic has the default of whichever node holds it.
    if (!next.given().containsKey(policy)
        || next.get(TopicSettings.CLEANUP_POLICY).contains(CleanupPolicy.DELETE)) {
      if (changes.containsKey(policy)) {
        throw new StreamException(
            ErrorCode.INVALID_CONFIG,
            "%s, which retention would delete; its %s must stay compact"
                .formatted(StateTopics.describe(name), policy));
      }
      changes.put(policy, "compact");
    }
    Setting<Long> ahead = TopicSettings.MESSAGE_TIMESTAMP_AFTER_MAX_MS;
    if (name.equals(InternalTopics.SHARE_STATE) && !StateTopics.isInternal(name, next)) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s; its %s must stay compact, and its %s %s"
              .formatted(StateTopics.describe(name), policy, ahead, Long.MAX_VALUE));
    }
    Setting<Integer> size = TopicSettings.MAX_MESSAGE_BYTES;
    if (changes.containsKey(size.name()) && next.get(size) < size.defaultValue()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s, which the server must be able to write; its %s must be at least %s"
              .formatted(StateTopics.describe(name), size, size.defaultValue()));
    }
  }

  /**
   * Adds the {@link TableRetention}, except to a mirror, which has that of its source; false if
   * not.
   */
  private boolean keepRows(
      MetadataState state, TopicName name, SettingValues now, Map<String, String> changes) {
    SettingValues next = now.with(changes);
    if (!next.isGiven(TopicSettings.RETENTION_MS)
        && (broker.lacksTableRetention(name, now) || broker.lacksTableRetention(name, next))
        && state.cluster().topic(name).flatMap(TopicImage::readOnlyMirror).isEmpty()) {
      changes.putAll(TableRetention.UNLIMITED);
      return true;
    }
    return false;
  }

  /** Adds the change of the {@link AutomaticSettings}. */
  private static void mark(
      SettingValues now,
      Map<String, String> requested,
      Map<String, String> changes,
      boolean keepsRows) {
    Map<String, String> named = new HashMap<>(requested);
    Set<String> added = new HashSet<>(keepsRows ? TableRetention.UNLIMITED.keySet() : Set.of());
    String window = TopicSettings.MESSAGE_ID_WINDOW_MS.name();
    if (changes.entrySet().containsAll(AutomaticIdWindow.REQUEST.entrySet())) {
      added.add(window);
    } else if (changes.containsKey(TopicSettings.MESSAGE_ID_WINDOW_AUTOMATIC.name())) {
      named.putIfAbsent(window, "");
    }
    changes.remove(TopicSettings.AUTOMATIC.name());
    changes.putAll(now.effective(AutomaticSettings.OF_TOPICS.change(now, named, added)));
  }

  private static void checkCompactionLags(SettingValues next) {
    Setting<Long> min = TopicSettings.MIN_COMPACTION_LAG_MS;
    Setting<Long> max = TopicSettings.MAX_COMPACTION_LAG_MS;
    if (next.get(min) > next.get(max)) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s would be %s, expected at most %s (%s); change both together"
              .formatted(min, next.get(min), next.get(max), max));
    }
  }

  private void checkMessageSize(int bytes) {
    int largestRequest = RequestSizes.topicLimitBytes(broker.ofBroker());
    if (bytes > largestRequest) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          String.format(
              "%s is %s, expected at most %s, the limit for requests; to allow more, raise %s on"
                  + " every node first",
              TopicSettings.MAX_MESSAGE_BYTES,
              bytes,
              largestRequest,
              ListenerSettings.SOCKET_REQUEST_MAX_BYTES));
    }
  }

  private static StreamException unreadable(String name, String value) {
    return new StreamException(
        ErrorCode.INVALID_CONFIG,
        String.format(
            "%s=%s cannot be set yet: some nodes of this cluster run an earlier release, which"
                + " cannot read it; upgrade them first",
            name, value));
  }
}
