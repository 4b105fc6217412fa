package io.millrace.protocol.stream;

import java.util.List;

/** Optional features that either side may announce in its hello message. */
public final class Features {
  /** The client promises to answer every ping at once, and may be disconnected when it does not. */
  public static final String HEARTBEAT = "heartbeat";

  /**
   * The connection's streams show records of all transactions, also of open and aborted ones; the
   * server announces that it can.
   */
  public static final String UNCOMMITTED = "uncommitted";

  /**
   * The connection's streams show keys and values that name their schema as JSON, in the JSON form
   * of the protocol; the server announces that it can.
   */
  public static final String DECODE_SCHEMA = "decodeSchema";

  /**
   * The connection's streams send records messages without records, which move the position past
   * markers and aborted transactions; the server announces that it can.
   */
  public static final String EMPTY_RECORDS = "emptyRecords";

  /** The server tells the loads of topics, and creates topics with a replication factor. */
  public static final String TOPIC_LOADS = "topicLoads";

  /** The server knows the messages about transactions. */
  public static final String TRANSACTIONS = "transactions";

  /** The server knows the messages about users and ACLs. */
  public static final String ACCESS = "access";

  /** The server knows listMissingAcls. */
  public static final String MISSING_ACLS = "missingAcls";

  /** The server knows issueTicket. */
  public static final String ISSUE_TICKETS = "issueTickets";

  /** The server can say what is wrong in the cluster, and why. */
  public static final String PROBLEMS = "problems";

  /**
   * The server knows the messages that remove nodes, change replication factors and accept losses.
   */
  public static final String SAFE_OPERATIONS = "safeOperations";

  /** The server tells the progress of moves, and whether a node may be stopped. */
  public static final String MAINTENANCE = "maintenance";

  /** The server writes a backup on request, and tells the time of the newest. */
  public static final String BACKUPS = "backups";

  /** The server tells what an export needs beside the list of topics. */
  public static final String OUTLINE = "outline";

  /** The server tells whether a deletion could be undone. */
  public static final String UNDO_CHECKS = "undoChecks";

  /** The server describes and changes broker settings. */
  public static final String SETTINGS = "settings";

  /** The server matches groups and address ranges in ACLs, and tells a client who it is. */
  public static final String GROUP_PRINCIPALS = "groupPrincipals";

  /** The server knows the messages about links to other clusters. */
  public static final String LINKS = "links";

  /** The server knows compareLink and promoteLink. */
  public static final String LINK_COMPARISONS = "linkComparisons";

  /** The server describes, configures and purges queues. */
  public static final String QUEUE_ADMIN = "queueAdmin";

  /** The server knows handleDeadLetters. */
  public static final String DEAD_LETTERS = "deadLetters";

  /** Clients can be workers of queues: all nodes of the cluster know them. */
  public static final String QUEUES = "queues";

  /** The server knows acknowledgeFailure, leaveQueue and items of the type return. */
  public static final String QUEUE_ATTEMPTS = "queueAttempts";

  /** The workers of the connection keep their locks if it is lost. */
  public static final String KEEP_LOCKS = "keepLocks";

  /** A queue that a worker of the connection creates does not begin at the oldest record. */
  public static final String QUEUES_FROM_LATEST = "queuesFromLatest";

  /** The server knows subscribeWorker. */
  public static final String LOST_STREAMS = "lostStreams";

  /** The server knows subscribeFiltered: conditions, selected fields and tables. */
  public static final String FILTERS = "filters";

  /** The server knows getLatest and produceIf. */
  public static final String KEYS = "keys";

  /** The server knows getHistory and describeKeyHistory. */
  public static final String KEY_HISTORY = "keyHistory";

  /** The server knows getHistoryBetween. */
  public static final String HISTORY_BOUNDS = "historyBounds";

  /** The server knows listRows. */
  public static final String ROWS = "rows";

  /** The server knows locateKeys. */
  public static final String LOCATE_KEYS = "locateKeys";

  /** The server knows encodeRecords, decodeStream and getLatestDecoded. */
  public static final String RECORD_SCHEMAS = "recordSchemas";

  /** The server knows readRegistry and registerSchema. */
  public static final String REGISTRY = "registry";

  /** The server knows useSchemaVersion. */
  public static final String SCHEMA_VERSIONS = "schemaVersions";

  /** The server takes useSchemaVersion before encodeRecords too. */
  public static final String WRITER_VERSIONS = "writerVersions";

  /** The server restores a cluster or a topic from its object store. */
  public static final String RESTORE = "restore";

  /** The server knows claimStore and forceRestore. */
  public static final String STORE_CLAIMS = "storeClaims";

  /** The server restores from the trash too, and to a time. */
  public static final String RESTORE_RECORDS = "restoreRecords";

  /** The server knows describeTraffic and planTraffic. */
  public static final String TRAFFIC = "traffic";

  /** The server knows planMoves. */
  public static final String MOVE_PLANS = "movePlans";

  /** The server lists and purges the trash. */
  public static final String TRASH = "trash";

  /** The server knows erase and describeErasure. */
  public static final String ERASURE = "erasure";

  /** The server knows the messages about outputs. */
  public static final String OUTPUTS = "outputs";

  /** The server knows erasePrefix. */
  public static final String PREFIX_ERASURE = "prefixErasure";

  /** The server knows setPresence. */
  public static final String PRESENCE = "presence";

  /** The server estimates what a change would delete. */
  public static final String PREVIEWS = "previews";

  /**
   * A ticket with other permissions may replace the connection's ticket, which ends its streams.
   */
  public static final String TICKET_CHANGES = "ticketChanges";

  /** The cluster stores the disconnects of subjects, so a client may reconnect with its ticket. */
  public static final String STORED_DISCONNECTS = "storedDisconnects";

  /** The server knows placeRecords and produceOnce. */
  public static final String PRODUCE_ONCE = "produceOnce";

  /** The server knows produceBatches. */
  public static final String PRODUCE_BATCHES = "produceBatches";

  /** The server knows produceRound. */
  public static final String PRODUCE_ROUNDS = "produceRounds";

  /** The server knows produceWithId. */
  public static final String MESSAGE_IDS = "messageIds";

  /** The client wants nodeList and leaderHint, over TCP. */
  public static final String NODES = "nodes";

  /** The connection is a producer's extra one to a leader, which it can do without. */
  public static final String ROUTE = "route";

  /** The client can move to another node, and wants moveHint. */
  public static final String MOVES = "moves";

  /** The client leaves an isolated node by itself, and wants nodeStatus. */
  public static final String NODE_STATUS = "nodeStatus";

  /** The server knows countClients. */
  public static final String CLIENT_COUNTS = "clientCounts";

  /** The client logs in before it is welcomed. */
  public static final String AUTH = "auth";

  /** The server knows producePlaced and splitTopic, and the client wants partitionAncestors. */
  public static final String SPLITS = "splits";

  /** The server knows forcePartitions. */
  public static final String FORCE_PARTITIONS = "forcePartitions";

  /** The server knows forecastDeletions. */
  public static final String DELETION_FORECASTS = "deletionForecasts";

  /** The server knows describeSplits. */
  public static final String SPLIT_BOUNDARIES = "splitBoundaries";

  /** The server knows describeMetadataVersion. */
  public static final String METADATA_VERSION = "metadataVersion";

  /**
   * The server takes onOutOfRange {@code nearest}, and a resume token beside the offsets of a
   * member. Nodes of 0.11.0 obey onOutOfRange {@code latest} in a new partition only for an Avro
   * client that announces it.
   */
  public static final String START_RULE = "startRule";

  /** The client writes resume tokens itself, and wants tableOpened. */
  public static final String TABLE_TOKENS = "tableTokens";

  /** The server takes onSlow {@code latest}. */
  public static final String LATEST_ROWS = "latestRows";

  /**
   * The cluster marks the topic settings that it stores by itself, and the client wants to see
   * that.
   */
  public static final String AUTOMATIC_SETTINGS = "automaticSettings";

  /** The server knows previewChange and confirmChange. */
  public static final String CONFIRMATIONS = "confirmations";

  /** The server knows countQueue. */
  public static final String DEAD_LETTER_COUNTS = "deadLetterCounts";

  /** The features that tell a cluster of 0.11.0 or later, which has all the earlier ones too. */
  public static final List<String> REQUIRED = List.of(LATEST_ROWS);

  private Features() {}
}
