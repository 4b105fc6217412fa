package io.millrace.model.config;

import java.util.List;

/** The settings of the Kafka protocol, except those of its socket. */
public final class KafkaSettings {
  /** The only supported replica selector, under the name of Kafka's class. */
  public static final String RACK_AWARE_SELECTOR =
      "org.apache.kafka.common.replica.RackAwareReplicaSelector";

  public static final Setting<String> LISTENERS =
      Setting.text("listeners", "")
          .doc(
              "Comma-separated Kafka listeners, as NAME://host:port; replaces kafka.host,"
                  + " kafka.port and kafka.tls.enable.");
  public static final Setting<String> LISTENER_SECURITY_PROTOCOL_MAP =
      Setting.text("listener.security.protocol.map", "")
          .doc(
              "Security protocol of each listener, as comma-separated NAME:PROTOCOL: PLAINTEXT,"
                  + " SSL, SASL_PLAINTEXT or SASL_SSL.");
  public static final Setting<String> ADVERTISED_LISTENERS =
      Setting.text("advertised.listeners", "")
          .doc(
              "Address that each listener advertises to Kafka clients, as NAME://host:port;"
                  + " empty for the address that the client used.");
  public static final Setting<String> REPLICA_SELECTOR_CLASS =
      Setting.text("replica.selector.class", "")
          .doc(
              "The replica that Kafka consumers read from (KIP-392): empty for the leader, "
                  + KafkaSettings.RACK_AWARE_SELECTOR
                  + ".");
  public static final Setting<Integer> FETCH_MAX_BYTES =
      Setting.integer("fetch.max.bytes", 57_671_680, 1_024, Integer.MAX_VALUE)
          .doc(
              "Maximum size of records in one response to a Kafka consumer; a single batch may be"
                  + " larger.");
  public static final Setting<Integer> MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS =
      Setting.integer("max.incremental.fetch.session.cache.slots", 1_000, 0, Integer.MAX_VALUE)
          .doc(
              "Maximum number of fetch sessions of Kafka consumers (KIP-227); more are served"
                  + " without a session.");
  public static final Setting<Integer> MAX_INCREMENTAL_FETCH_SESSION_CACHE_PARTITIONS =
      Setting.integer(
              "max.incremental.fetch.session.cache.partitions", 1_000_000, 0, Integer.MAX_VALUE)
          .doc(
              "Maximum number of partitions in all fetch sessions; beyond it no new sessions are"
                  + " created.");
  public static final Setting<Integer> CONNECTION_INFLIGHT_REQUESTS =
      Setting.integer("connection.inflight.requests", 100, 1, 100_000)
          .doc(
              "Maximum number of in-flight Kafka requests per connection; at the limit, the"
                  + " broker stops reading from it.");
  public static final Setting<Long> CONNECTIONS_MAX_REAUTH_MS =
      Setting.longInteger("connections.max.reauth.ms", 0, 0, Long.MAX_VALUE)
          .doc(
              "Time within which Kafka clients must re-authenticate on an open connection, or be"
                  + " disconnected (KIP-368); 0 to disable.");
  public static final Setting<Integer> KAFKA_REQUEST_MAX_BYTES =
      Setting.integerOrAuto("kafka.request.max.bytes", 1_073_741_824)
          .doc(
              "Maximum size of a Kafka request; auto: socket.request.max.bytes if that is set, else up to 100 MiB, as request.memory.bytes allows.");
  public static final Setting<Integer> KAFKA_REQUEST_MAX_FIELDS =
      Setting.integer("kafka.request.max.fields", 1_000_000, 1_000, Integer.MAX_VALUE)
          .doc("Maximum number of fields of one Kafka request, in all its arrays.");

  static final List<Setting<?>> ALL = Setting.constantsOf(KafkaSettings.class);

  private KafkaSettings() {}
}
