package io.millrace.model.config;

import java.util.List;

/** The settings of stream sessions: streams, credit, batching at the endpoint, shared reading. */
public final class StreamSettings {
  public static final Setting<Integer> STREAM_MAX_PER_CONNECTION =
      Setting.integer("stream.max.per.connection", 1_000, 1, 1_000_000)
          .doc("Maximum number of open streams of one connection.");
  public static final Setting<Integer> STREAM_MAX_GROUP_MEMBERS =
      Setting.integer("stream.max.group.members", 100, 0, 1_000_000)
          .doc("Maximum number of streams of one connection that are members of consumer groups.");
  public static final Setting<Integer> STREAM_MAX_PARTITIONS =
      Setting.integer("stream.max.partitions", 10_000, 1, 1_000_000)
          .doc("Maximum number of partitions that one stream reads from.");
  public static final Setting<Integer> STREAM_MAX_LOCKED_RECORDS =
      Setting.integer("stream.max.locked.records", 10_000, 1, 1_000_000)
          .doc("Maximum number of records of a queue that one stream holds, or one request takes.");
  public static final Setting<Integer> STREAM_MAX_INFLIGHT_REQUESTS =
      Setting.integer("stream.max.inflight.requests", 1_024, 1, 1_000_000)
          .doc(
              "Maximum number of in-flight requests per connection; at the limit, the broker"
                  + " stops reading from it.");
  public static final Setting<Integer> STREAM_MESSAGE_MAX_BYTES =
      Setting.integer("stream.message.max.bytes", 65_536, 4_096, 16_777_216)
          .doc(
              "Maximum size of a message of records, with its envelope. In JSON, a single record may exceed it.");
  public static final Setting<Boolean> WEBSOCKET_COMPRESSION_ENABLE =
      Setting.bool("websocket.compression.enable", false)
          .doc(
              "Whether WebSocket messages are compressed for clients that offer permessage-deflate.");
  public static final Setting<Long> STREAM_URL_CREDIT_RECORDS =
      Setting.longInteger("stream.url.credit.records", 1_000, 1, Long.MAX_VALUE)
          .doc("Credit in records of a subscription by URL; renewed automatically as it is used.");
  public static final Setting<Long> STREAM_URL_CREDIT_BYTES =
      Setting.longInteger("stream.url.credit.bytes", 1_048_576, 1_024, Long.MAX_VALUE)
          .doc("Credit in bytes of a subscription by URL; renewed automatically as it is used.");
  public static final Setting<Integer> STREAM_PING_INTERVAL_MS =
      Setting.integer("stream.ping.interval.ms", 2_000, 100, 3_600_000)
          .doc("Interval at which the server pings an idle client.");
  public static final Setting<Integer> STREAM_PING_TIMEOUT_MS =
      Setting.integer("stream.ping.timeout.ms", 5_000, 200, 3_600_000)
          .doc(
              "A client that announced heartbeats and has been silent for this long is"
                  + " disconnected.");
  public static final Setting<Integer> PRESENCE_TIMEOUT_MS =
      Setting.integer("presence.timeout.ms", 20_000, 1_000, 3_600_000)
          .doc("A connection with presence rows is closed if it answers no ping for this long.");
  public static final Setting<Integer> PRESENCE_GRACE_MS =
      Setting.integer("presence.grace.ms", 15_000, 0, 3_600_000)
          .doc(
              "How long presence rows outlast a lost connection or node, so that clients can"
                  + " reconnect.");
  public static final Setting<Integer> PRESENCE_VALUE_MAX_BYTES =
      Setting.integer("presence.value.max.bytes", 4_096, 1, 65_536)
          .doc("Maximum size of the value of a presence row.");
  public static final Setting<Integer> PRESENCE_MAX_ROWS_PER_CONNECTION =
      Setting.integer("presence.max.rows.per.connection", 100, 1, 1_000_000)
          .doc("Maximum number of presence rows of one connection.");
  public static final Setting<Integer> PRESENCE_MAX_ROWS_PER_SUBJECT =
      Setting.integer("presence.max.rows.per.subject", 2_000, 1, Integer.MAX_VALUE)
          .doc("Maximum number of presence rows of one ticket subject or user on this node.");
  public static final Setting<Long> PRESENCE_MEMORY_BYTES =
      Setting.longInteger("presence.memory.bytes", 33_554_432, 1_024, Long.MAX_VALUE)
          .doc("Heap for tracking the presence rows of this node's connections.");
  public static final Setting<Integer> STREAM_GOAWAY_DELAY_MS =
      Setting.integer("stream.goaway.delay.ms", 0, 0, 3_600_000)
          .doc(
              "How long clients are told to wait before they reconnect when the server shuts"
                  + " down.");
  public static final Setting<Integer> STREAM_FETCH_MAX_BYTES =
      Setting.integer("stream.fetch.max.bytes", 1_048_576, 4_096, 67_108_864)
          .doc("Maximum size of one read of a stream from the log.");
  public static final Setting<Integer> STREAM_BATCH_LINGER_MS =
      Setting.integer("stream.batch.linger.ms", 0, 0, 60_000)
          .doc("How long single records wait at the endpoint to be batched with others.");
  public static final Setting<Integer> STREAM_BATCH_BYTES =
      Setting.integer("stream.batch.bytes", 16_384, 0, 16_777_216)
          .doc("Size at which a batch of single records is written without waiting longer.");
  public static final Setting<Integer> STREAM_BATCH_BUFFER_BYTES =
      Setting.integer("stream.batch.buffer.bytes", 0, 0, Integer.MAX_VALUE)
          .doc(
              "Memory for single records waiting to be written on this node; more wait or fail"
                  + " with THROTTLED. 0 for 1/8 of the heap, at least 32 MiB.");
  public static final Setting<Integer> STREAM_TAIL_BUFFER_BYTES =
      Setting.integer("stream.tail.buffer.bytes", 4_194_304, 65_536, Integer.MAX_VALUE)
          .doc(
              "Encoded records that one shared reader keeps for its subscribers; a subscriber"
                  + " further behind reads from the log.");
  public static final Setting<Long> STREAM_TABLE_MEMORY_BYTES =
      Setting.longInteger("stream.table.memory.bytes", 0, 0, Long.MAX_VALUE)
          .doc(
              "Heap for the keys of all tables that are filtered by value, 0 for an eighth of"
                  + " the heap; a table that needs more fails with LIMIT_EXCEEDED.");
  public static final Setting<Long> STREAM_TABLE_CONNECTION_BYTES =
      Setting.longInteger("stream.table.connection.bytes", 0, 0, Long.MAX_VALUE)
          .doc(
              "The part of stream.table.memory.bytes that one connection may use, 0 for an eighth.");
  public static final Setting<Long> STREAM_TABLE_CLIENT_BYTES =
      Setting.longInteger("stream.table.client.bytes", 0, 0, Long.MAX_VALUE)
          .doc(
              "The part of stream.table.memory.bytes for one user, or for its tickets with equal limits; 0 for a quarter.");

  static final List<Setting<?>> ALL = Setting.constantsOf(StreamSettings.class);

  private StreamSettings() {}
}
