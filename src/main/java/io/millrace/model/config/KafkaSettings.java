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
              "The ports for Kafka clients, as NAME://host:port with commas; replaces"
                  + " kafka.host, kafka.port and kafka.tls.enable.");
  public static final Setting<String> LISTENER_SECURITY_PROTOCOL_MAP =
      Setting.text("listener.security.protocol.map", "")
          .doc(
              "The protocol of each of listeners, as NAME:PROTOCOL with commas: PLAINTEXT,"
                  + " SSL, SASL_PLAINTEXT or SASL_SSL.");
  public static final Setting<String> ADVERTISED_LISTENERS =
      Setting.text("advertised.listeners", "")
          .doc(
              "NAME://host:port that the Kafka clients of each listener are told to connect"
                  + " to; empty for the address that each client used.");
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
              "Maximum number of unanswered Kafka requests of one connection; beyond it nothing"
                  + " more is read from it.");
  public static final Setting<Long> CONNECTIONS_MAX_REAUTH_MS =
      Setting.longInteger("connections.max.reauth.ms", 0, 0, Long.MAX_VALUE)
          .doc(
              "Kafka clients that logged in must do so again on their open connection within this"
                  + " time, or are disconnected (KIP-368); 0 for never.");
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
