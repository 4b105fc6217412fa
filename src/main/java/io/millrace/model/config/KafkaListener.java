package io.millrace.model.config;

import io.millrace.model.config.SecuritySettings.SecurityMode;
import java.util.Map;
import java.util.Optional;

/**
 * A port for Kafka's clients.
 *
 * @param name in upper case; empty for the listener of {@code kafka.host} and {@code kafka.port}
 * @param address where it listens; port 0 is any free port, and -1 none
 * @param advertised its entry in {@code advertised.listeners}, whose host may be empty
 */
public record KafkaListener(
    String name, Protocol protocol, Address address, Optional<Address> advertised) {

  /** Kafka's security protocols. */
  public enum Protocol {
    PLAINTEXT,
    SSL,
    SASL_PLAINTEXT,
    SASL_SSL;

    public boolean hasTls() {
      return this == SSL || this == SASL_SSL;
    }

    public boolean requiresLogin() {
      return this == SASL_PLAINTEXT || this == SASL_SSL;
    }

    /** The protocol of the listener without a name. */
    static Protocol of(SettingValues settings) {
      boolean hasTls = settings.get(ListenerSettings.KAFKA_TLS_ENABLE);
      if (settings.get(SecuritySettings.SECURITY_MODE) == SecurityMode.ENFORCE) {
        return hasTls ? SASL_SSL : SASL_PLAINTEXT;
      }
      return hasTls ? SSL : PLAINTEXT;
    }
  }

  /** A host, without the brackets of IPv6, and a port. */
  public record Address(String host, int port) {}

  /** Whether the setting {@code listeners} describes it. */
  public boolean isNamed() {
    return !name.isEmpty();
  }

  /** The advertised address, with the given parts where the settings name none. */
  public Address advertisedOr(String host, int port) {
    return advertised
        .map(at -> at.host().isEmpty() ? new Address(host, at.port()) : at)
        .orElseGet(() -> new Address(host, port));
  }

  /** The node's settings, with those of the Kafka socket describing this listener. */
  public SettingValues socketSettings(SettingValues settings) {
    return isNamed()
        ? settings.with(
            Map.of(
                ListenerSettings.KAFKA_HOST.name(), address.host(),
                ListenerSettings.KAFKA_PORT.name(), String.valueOf(address.port()),
                ListenerSettings.KAFKA_TLS_ENABLE.name(), String.valueOf(protocol.hasTls())))
        : settings;
  }
}
