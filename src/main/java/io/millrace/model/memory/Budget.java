package io.millrace.model.memory;

import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.SchemaSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.StreamSettings;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A part of a node's memory. Each has gauges, a row in the manual, and advice for {@code why}. Its
 * size is up to {@link MemoryPlan}.
 */
public enum Budget {
  STATE(
      Kind.LASTING,
      ServerSettings.STATE_MEMORY_BYTES,
      "topics, groups, offsets, queues, transactional ids, stored schemas and ACLs",
      "New ones are rejected with POLICY_VIOLATION.",
      "Delete topics, groups and schemas that are not needed."),
  SOCKETS(
      Kind.LASTING,
      ListenerSettings.SOCKET_MEMORY_BYTES,
      "connections, tickets, subscriptions and filters",
      "New connections and subscriptions are throttled.",
      "Spread the clients over more nodes."),
  TABLES(
      Kind.LASTING,
      StreamSettings.STREAM_TABLE_MEMORY_BYTES,
      "the keys of tables that are filtered by value",
      "Tables that grow are closed with LIMIT_EXCEEDED.",
      "Narrow the conditions of tables, or test only their keys."),
  PRODUCERS(
      Kind.LASTING,
      LogSettings.PRODUCER_IDS_MEMORY_BYTES,
      "the sequence numbers of idempotent producers",
      "A new producer replaces the one that has been inactive longest.",
      "Reuse producers, or lower producer.id.expiration.ms."),
  MESSAGE_IDS(
      Kind.LASTING,
      ServerSettings.MESSAGE_ID_MEMORY_BYTES,
      "the message ids of the partitions that the node leads",
      "Writes with new ids are throttled.",
      "Shorten message.id.window.ms, or send more records with each id."),
  SIEVES(
      Kind.LASTING,
      null,
      "the keys that the subscribers of other nodes want",
      "Other nodes get all records of a partition, and filter them.",
      "Let subscribers name key prefixes instead of many keys."),
  SCHEMAS(
      Kind.CACHE,
      SchemaSettings.SCHEMA_MEMORY_BYTES,
      "parsed schemas, and values that are being converted",
      "The least recently used schemas are parsed again when needed.",
      "Use fewer or smaller schemas."),
  KEY_INDEXES(
      Kind.OF_STATE,
      ServerSettings.KEY_INDEX_MEMORY_BYTES,
      "recent keys, and cached pages of key indexes",
      "Keys are written to files, and pages are evicted.",
      "Index fewer topics."),
  WORK(
      Kind.PASSING,
      null,
      "scans and their matches, large JSON messages, and records from other nodes",
      "Work waits for its turn.",
      "Use smaller records and batches, or fewer filtered readers of old records."),
  WRITES(
      Kind.PASSING,
      StreamSettings.STREAM_BATCH_BUFFER_BYTES,
      "records of HTTP and stream clients that wait to be written",
      "Writes are throttled.",
      "Look for a slow disk or a slow replica."),
  COMPACTION(
      Kind.PASSING,
      LogSettings.LOG_CLEANER_DEDUPE_BUFFER_SIZE,
      "the key maps that running compactions may fill",
      "A compaction takes several passes.",
      "Compact more often."),
  REQUESTS(
      Kind.DIRECT,
      ServerSettings.REQUEST_MEMORY_BYTES,
      "requests that are being received or processed",
      "Connections are read more slowly.",
      "Send smaller requests."),
  RESPONSES(
      Kind.DIRECT,
      ServerSettings.RESPONSE_MEMORY_BYTES,
      "responses that wait to be sent",
      "Records wait in the log, and HTTP reads are throttled.",
      "Look for clients that read slowly.");

  /** The relation of a budget to the total of lasting memory. */
  public enum Kind {
    /** It counts toward the total. */
    LASTING,
    /** It uses what the lasting budgets leave of the total, and shrinks when they grow. */
    CACHE,
    /** It counts as a part of {@link #STATE}. */
    OF_STATE,
    /** It is heap outside the total, which is released without a client's help. */
    PASSING,
    /** It is direct memory. */
    DIRECT;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  private final Kind kind;

  @SuppressWarnings("ImmutableEnumChecker") // Settings are constants.
  private final @Nullable Setting<? extends Number> setting;

  private final String contents;
  private final String whenFull;
  private final String advice;

  Budget(
      Kind kind,
      @Nullable Setting<? extends Number> setting,
      String contents,
      String whenFull,
      String advice) {
    this.kind = kind;
    this.setting = setting;
    this.contents = contents;
    this.whenFull = whenFull;
    this.advice = advice;
  }

  public Kind kind() {
    return kind;
  }

  /** The setting that replaces its default ceiling, if that is above 0. */
  public Optional<Setting<? extends Number>> setting() {
    return Optional.ofNullable(setting);
  }

  public String contents() {
    return contents;
  }

  /** A sentence on the effect of its limit. */
  public String whenFull() {
    return whenFull;
  }

  /** A sentence on how to need less of it. */
  public String advice() {
    return advice;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
