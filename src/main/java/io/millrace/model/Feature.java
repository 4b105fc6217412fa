package io.millrace.model;

import java.util.Arrays;

/**
 * An ability that every broker of a cluster must have before any uses it, since older releases
 * cannot read its records or messages. It begins with a metadata version, which never changes once
 * it is released.
 */
public enum Feature {
  /** Partitions have eligible leader replicas. */
  ELIGIBLE_LEADERS(4),
  /** Clients may use transactions. */
  TRANSACTIONS(5),
  /** Topics have all of Kafka's settings. */
  KAFKA_TOPIC_SETTINGS(5),
  /** Users, ACLs and quotas. */
  ACCESS_CONTROL(6),
  /** Streams groups (KIP-1071). */
  STREAMS_GROUPS(6),
  /** Groups have settings of their own. */
  GROUP_SETTINGS(6),
  /** The schema registry writes to its topic, and topics have settings about schemas. */
  SCHEMA_REGISTRY(6),
  /** The schema coordinator takes {@code validateNewSchemas}. */
  SCHEMA_VALIDATION_SETTING(7),
  /** Deleted topic ids, replication factors, forgotten brokers, losses, and their commands. */
  SAFE_OPERATIONS(7),
  /** Broker settings change while the cluster runs. */
  BROKER_SETTINGS(7),
  /** Topics and groups keep all those settings of Kafka that are only hints here. */
  SETTING_HINTS(7),
  /** The host of an ACL may be a range of addresses, or an address in any spelling. */
  ADDRESS_RANGES(7),

  /** ACLs, tickets and group members have the groups that tokens name. */
  GROUP_PRINCIPALS(7),
  /** Tickets may have a condition on records. */
  TICKET_CONDITIONS(7),
  /** Links copy the topics of other clusters. */
  LINKS(7),
  /** Share groups (KIP-932) read topics as queues. */
  QUEUES(7),

  /** Topics may have a key index, and clients may append under conditions. */
  KEY_INDEX(7),

  /** Topics keep their history in an object store, from which a cluster can be restored. */
  TIERED_STORAGE(7),
  /** Brokers register several listeners for Kafka's clients, by their names. */
  NAMED_LISTENERS(8),
  /** The expiry of transactional ids changes while the cluster runs. */
  LIVE_ID_EXPIRY(8),

  /** Tickets may limit the keys that are written, and the fields that are read. */
  TICKET_WRITES_AND_FIELDS(8),

  /** Queues remember their dead letters and their losses, and retention can wait for them. */
  QUEUE_RETENTION(8),

  /** Key indexes tell deleted keys from absent ones, so that a key returns to its partition. */
  DELETED_KEYS(8),
  /** Links exclude topics and groups, bind their files to addresses, and end without a marker. */
  LINK_SAFEGUARDS(8),
  /** Workers return records without an attempt, get last attempts alone, and name failures. */
  QUEUE_ATTEMPTS(8),

  /**
   * Restores from the trash, protected topics, and the guards of operations that remove records.
   */
  SAFE_REMOVAL(8),

  /** Topics may have a key history index, and reads may name the keys that they want. */
  KEY_HISTORY(9),

  /** Backups can be requested, and have the finished jobs of queues. */
  REQUESTED_BACKUPS(9),
  /**
   * Checkpoints mark synced replicas and unacknowledged tails; fetches and registrations name the
   * former.
   */
  REPLICA_MARKS(9),

  /**
   * Kafka's producers may begin a partition at any sequence. An older leader would tell them that
   * the sequences before it are duplicates.
   */
  ANY_FIRST_SEQUENCE(9),

  /**
   * Tickets have a subject and permissions for each topic, topics stamp the subject, and logs keep
   * the producers of tickets apart.
   */
  PERSONAL_TICKETS(9),
  /** Records can be erased. An older node would keep them, and ignore the markers. */
  ERASURE(10),
  /** Brokers report their disk use to the controller, which answers questions about its plans. */
  DISK_REPORTS(10),

  /** Key indexes list their keys by prefix, and nodes ask each other for the rows. */
  ROW_LISTS(10),
  /** Topics may hold rows that end with their connections. An older leader would keep them. */
  PRESENCE(10),

  /**
   * Tiered topics keep their whole log on the nodes without being compacted. An older node would
   * apply local retention to them.
   */
  WHOLE_LOG_BACKUPS(10),
  /** Topics may have a window for message ids, and leaders check those. */
  MESSAGE_IDS(10),

  /** Streams read followers, whose fetches ask for each new high watermark at once. */
  REPLICA_STREAMS(11),
  /** The metadata log has the unfinished balancing, which a new controller continues. */
  BALANCE_INTENT(11),

  /** Replicas download the records that only the object store has, when the controller asks. */
  LOG_DOWNLOADS(11),
  /** Topics have the setting erasure.hide.keyless.markers. */
  HIDDEN_MARKERS(11),

  /** Committed offsets have the partition count at which their group began to read the topic. */
  ADDED_PARTITIONS(12),
  /** Queues store the owners and the ends of their locks, and workers disown fetches. */
  STORED_LOCKS(12),

  /** Topics and groups store when they began, so a group reads newer topics from their start. */
  NEW_TOPICS(13),
  /** The metadata log has the disconnected subjects, so a restarted node refuses their tickets. */
  STORED_DISCONNECTS(13),
  /** Leaders send the feeds of other nodes only the keys that their readers want. */
  SIEVES(13),
  /** A node takes forwarded requests at several addresses, which its event loops share. */
  GATEWAYS(13),

  /** Topics split, and batches name the partition count by which their keys were placed. */
  SPLITS(13),

  /**
   * Indexes and tables know the erasure marker of a moved key. An older node would keep its row.
   */
  MOVED_KEY_MARKERS(14),
  /** Followers leave idle partitions in long fetches, which leaders answer in parts. */
  IDLE_FETCHES(14),
  /** Groups and queues store their first subscription to each topic, also a refused one. */
  FIRST_SUBSCRIPTIONS(14),
  /** Groups store their first deliveries, and tell a replaced topic from one that they awaited. */
  FIRST_DELIVERIES(15),
  /** The first write with a message id gives its topic a window, which does not block a split. */
  AUTOMATIC_ID_WINDOW(15),
  /** A queue lists the settings that it has stored itself. */
  AUTOMATIC_QUEUE_SETTINGS(15);

  /**
   * The lowest metadata version at which this release serves. A feature of this version or an
   * earlier one is asked for only of stored data, such as an old metadata log or backup.
   */
  public static final int OLDEST_VERSION = 14;

  /** The release that introduced {@link #OLDEST_VERSION}: the oldest that rolls to this one. */
  public static final String OLDEST_RELEASE = "0.10.0";

  private final int version;

  Feature(int version) {
    this.version = version;
  }

  /** The first metadata version with this feature. */
  public int version() {
    return version;
  }

  public boolean isIn(int metadataVersion) {
    return metadataVersion >= version;
  }

  /** The first metadata version with all features. */
  public static int latestVersion() {
    return Arrays.stream(values()).mapToInt(Feature::version).max().orElseThrow();
  }
}
