package io.millrace.bus.client;

import io.millrace.bus.request.CoordinatorKind;
import io.millrace.model.InternalTopics;
import io.millrace.model.TopicName;
import io.millrace.model.config.CoordinatorSettings;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.ShareSettings;
import io.millrace.model.config.StateTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.config.TransactionSettings;
import io.millrace.model.control.ControllerCommand;
import java.util.HashMap;
import java.util.Map;

/**
 * The internal topic of one kind of coordinators.
 *
 * @param coordinated what a coordinator is for, in errors
 * @param creation the command that creates the topic
 */
record CoordinatorTopic(
    CoordinatorKind kind, String coordinated, ControllerCommand.CreateTopic creation) {

  /**
   * The records of one request are one batch, and the assignments of a large group can exceed the
   * usual maximum size of a topic's batches.
   */
  private static final int MAX_BATCH_BYTES = 32 << 20;

  private static final int SCHEMAS_SEGMENT_BYTES = 100 << 20;

  static CoordinatorTopic ofGroups(SettingValues settings) {
    return new CoordinatorTopic(
        CoordinatorKind.GROUP,
        "group",
        creation(
            InternalTopics.OFFSETS,
            settings.get(CoordinatorSettings.OFFSETS_TOPIC_NUM_PARTITIONS),
            settings.get(CoordinatorSettings.OFFSETS_TOPIC_REPLICATION_FACTOR),
            settings(settings.get(CoordinatorSettings.OFFSETS_TOPIC_SEGMENT_BYTES))));
  }

  static CoordinatorTopic ofTransactions(SettingValues settings) {
    Map<String, String> ofTopic =
        settings(settings.get(TransactionSettings.TRANSACTION_STATE_LOG_SEGMENT_BYTES));
    ofTopic.put(TopicSettings.UNCLEAN_LEADER_ELECTION_ENABLE.name(), "false");
    ofTopic.putAll(StateTopics.SYNCED);
    putMinInSync(ofTopic, settings.get(TransactionSettings.TRANSACTION_STATE_LOG_MIN_ISR));
    return new CoordinatorTopic(
        CoordinatorKind.TRANSACTION,
        "transactional id",
        creation(
            InternalTopics.TRANSACTIONS,
            settings.get(TransactionSettings.TRANSACTION_STATE_LOG_NUM_PARTITIONS),
            settings.get(TransactionSettings.TRANSACTION_STATE_LOG_REPLICATION_FACTOR),
            ofTopic));
  }

  static CoordinatorTopic ofShares(SettingValues settings) {
    Map<String, String> ofTopic =
        settings(settings.get(ShareSettings.SHARE_COORDINATOR_STATE_TOPIC_SEGMENT_BYTES));
    putMinInSync(ofTopic, settings.get(ShareSettings.SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR));
    return new CoordinatorTopic(
        CoordinatorKind.SHARE,
        "queue",
        creation(
            InternalTopics.SHARE_STATE,
            settings.get(ShareSettings.SHARE_COORDINATOR_STATE_TOPIC_NUM_PARTITIONS),
            settings.get(ShareSettings.SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR),
            ofTopic));
  }

  /**
   * @param minInSync 0 for the default
   */
  private static void putMinInSync(Map<String, String> ofTopic, int minInSync) {
    if (minInSync > 0) {
      ofTopic.put(TopicSettings.MIN_INSYNC_REPLICAS.name(), Integer.toString(minInSync));
    }
  }

  static CoordinatorTopic ofSchemas(SettingValues settings) {
    Map<String, String> ofTopic = settings(SCHEMAS_SEGMENT_BYTES);
    ofTopic.put(
        TopicSettings.MAX_MESSAGE_BYTES.name(),
        settings.get(ListenerSettings.SOCKET_REQUEST_MAX_BYTES).toString());
    ofTopic.put(TopicSettings.SCHEMA_REGISTRY.name(), "true");
    ofTopic.putAll(StateTopics.SYNCED);
    return new CoordinatorTopic(
        CoordinatorKind.SCHEMA, "schema", creation(InternalTopics.SCHEMAS, 1, 0, ofTopic));
  }

  /**
   * @param replicas 0 for the cluster's default
   */
  private static ControllerCommand.CreateTopic creation(
      TopicName name, int partitions, int replicas, Map<String, String> settings) {
    return new ControllerCommand.CreateTopic(
        name,
        partitions,
        replicas > 0 ? replicas : ControllerCommand.CreateTopic.DEFAULT,
        settings,
        false);
  }

  /**
   * There is no limit for timestamps of clients: only brokers write to the topic, and a broker's
   * clock may be set back between the creation of a record and its append.
   */
  private static Map<String, String> settings(int segmentBytes) {
    return new HashMap<>(
        Map.of(
            TopicSettings.SEGMENT_BYTES.name(),
            Integer.toString(segmentBytes),
            TopicSettings.CLEANUP_POLICY.name(),
            "compact",
            TopicSettings.MESSAGE_TIMESTAMP_AFTER_MAX_MS.name(),
            Long.toString(Long.MAX_VALUE),
            TopicSettings.MAX_MESSAGE_BYTES.name(),
            Integer.toString(MAX_BATCH_BYTES)));
  }

  TopicName name() {
    return creation.name();
  }
}
