package io.millrace.client;

import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The advice for settings of Kafka's clients that these clients do not have. */
final class KafkaCounterparts {
  private KafkaCounterparts() {}

  /**
   * As {@link SettingValues#of}.
   *
   * @throws io.millrace.model.StreamException INVALID_CONFIG, which names the counterparts of all
   *     such settings at once
   */
  static SettingValues parse(List<Setting<?>> known, Map<String, String> given) {
    Set<String> unknown = new TreeSet<>(given.keySet());
    known.forEach(setting -> unknown.remove(setting.name()));
    List<String> faults = new ArrayList<>();
    for (String name : unknown) {
      String advice = adviceFor(name);
      if (advice != null) {
        faults.add("unknown setting '" + name + "': " + advice);
      }
    }
    if (!faults.isEmpty()) {
      throw ClientSettings.contradiction(String.join("; ", faults));
    }
    return SettingValues.of(known, given);
  }

  private static @Nullable String adviceFor(String name) {
    return switch (name) {
      case "key.serializer", "value.serializer" ->
          "pass a Serde to ProducerRecord.of, or use ProducerRecord.ofText";
      case "key.deserializer" -> "pass a Serde to ConsumerRecord.key, or use keyText";
      case "value.deserializer" -> "pass a Serde to ConsumerRecord.value, or use valueText";
      case "schema.registry.url", "specific.avro.reader" -> "get a Serde from a SchemaRegistry";
      case "fetch.min.bytes", "fetch.max.wait.ms" ->
          "none is needed, since the broker pushes records as they arrive";
      case "max.partition.fetch.bytes" ->
          "use a consumer's fetch.max.bytes, which limits all its partitions together";
      case "partition.assignment.strategy" ->
          "set a consumer's group.remote.assignor to range, or to uniform in place of round-robin and sticky (rebalances are always cooperative, and a custom assignor needs Kafka's client)";
      case "session.timeout.ms", "heartbeat.interval.ms" ->
          "use the group's setting consumer.%s, or the broker's group.consumer.%s"
              .formatted(name, name);
      case "group.protocol" -> "none is needed, since groups always use the consumer protocol";
      case "max.in.flight" -> "use a producer's max.in.flight.requests.per.connection";
      case "interceptor.classes" -> "pass a ClientInterceptor to the client's method interceptor";
      case "transaction.timeout.ms" ->
          "use a producer's delivery.timeout.ms, since a transaction is one request";
      case "security.protocol" ->
          "use tls.enabled for SSL, and sasl.username and sasl.password for SASL";
      default ->
          name.startsWith("ssl.")
              ? "use tls.enabled, tls.trust.pem, tls.certificate.pem, tls.key.pem or tls.verify.hostname"
              : null;
    };
  }
}
