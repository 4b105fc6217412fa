package io.millrace.model.config;

import static io.millrace.model.config.KafkaSettings.ADVERTISED_LISTENERS;
import static io.millrace.model.config.KafkaSettings.LISTENERS;
import static io.millrace.model.config.KafkaSettings.LISTENER_SECURITY_PROTOCOL_MAP;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.KafkaListener.Address;
import io.millrace.model.config.KafkaListener.Protocol;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The reader of {@code listeners}, {@code advertised.listeners} and {@code
 * listener.security.protocol.map}, which have Kafka's syntax.
 */
public final class KafkaListeners {
  private static final int MAX_PORT = 65_535;
  private static final Pattern NAME = Pattern.compile("[A-Z0-9_.-]+");
  private static final Pattern ADDRESS = Pattern.compile("\\[?([^\\s,/\\[\\]]*)]?:([0-9]{1,5})");

  private KafkaListeners() {}

  /**
   * The listeners of a node in the order of the setting; at least one.
   *
   * @throws StreamException INVALID_CONFIG if a setting is malformed, or their names do not match
   */
  public static List<KafkaListener> of(SettingValues settings) {
    Map<String, Address> bound = addresses(settings, LISTENERS, 0);
    if (bound.isEmpty()) {
      return List.of(unnamed(settings));
    }
    Map<String, Address> advertised = addresses(settings, ADVERTISED_LISTENERS, 1);
    for (String name : advertised.keySet()) {
      if (!bound.containsKey(name)) {
        throw invalid(
            "advertised.listeners names %s, expected one of listeners: %s"
                .formatted(name, String.join(", ", bound.keySet())));
      }
    }
    Map<String, Protocol> protocols =
        entries(
            settings,
            LISTENER_SECURITY_PROTOCOL_MAP,
            ":",
            "PROTOCOL, with one of " + Arrays.toString(Protocol.values()),
            KafkaListeners::protocol);
    List<KafkaListener> listeners = new ArrayList<>();
    bound.forEach(
        (name, at) ->
            listeners.add(
                new KafkaListener(
                    name,
                    protocolOf(name, protocols),
                    at.host().isEmpty() ? new Address("0.0.0.0", at.port()) : at,
                    Optional.ofNullable(advertised.get(name)))));
    return List.copyOf(listeners);
  }

  /** The listener that is meant where only one can be named; throws as {@link #of}. */
  public static KafkaListener first(SettingValues settings) {
    return of(settings).get(0);
  }

  private static KafkaListener unnamed(SettingValues settings) {
    if (!settings.get(LISTENER_SECURITY_PROTOCOL_MAP).isBlank()) {
      throw invalid(
          "listener.security.protocol.map has no effect without listeners; set listeners too");
    }
    String text = settings.get(ADVERTISED_LISTENERS).trim();
    Optional<Address> advertised = address(text.replaceFirst("^[\\w.-]+://", ""), 1);
    if (advertised.isEmpty() && !text.isEmpty()) {
      throw invalid(
          "advertised.listeners is '"
              + text
              + "', expected one host:port, for example PLAINTEXT://broker.example.org:9092;"
              + " for several, set listeners too");
    }
    Address bound =
        new Address(
            settings.get(ListenerSettings.KAFKA_HOST), settings.get(ListenerSettings.KAFKA_PORT));
    return new KafkaListener("", Protocol.of(settings), bound, advertised);
  }

  private static Protocol protocolOf(String name, Map<String, Protocol> protocols) {
    return Optional.ofNullable(protocols.get(name))
        .or(() -> protocol(name))
        .orElseThrow(
            () ->
                invalid(
                    "the listener %s has no protocol; add one to %s, such as %s:PLAINTEXT"
                        .formatted(name, LISTENER_SECURITY_PROTOCOL_MAP, name)));
  }

  private static Map<String, Address> addresses(
      SettingValues settings, Setting<String> setting, int minPort) {
    return entries(settings, setting, "://", "host:port", text -> address(text, minPort));
  }

  /** The values of a comma-separated list, by the names before them. */
  private static <T> Map<String, T> entries(
      SettingValues settings,
      Setting<String> setting,
      String separator,
      String expected,
      Function<String, Optional<T>> reader) {
    Map<String, T> values = new LinkedHashMap<>();
    for (String entry : settings.get(setting).split(",", -1)) {
      if (entry.isBlank()) {
        continue;
      }
      String[] parts = entry.split(separator, 2);
      String name = parts[0].trim().toUpperCase(Locale.ROOT);
      Optional<T> value = parts.length == 2 ? reader.apply(parts[1].trim()) : Optional.empty();
      if (value.isEmpty() || !NAME.matcher(name).matches()) {
        throw invalid(
            "%s has '%s', expected NAME%s%s".formatted(setting, entry.trim(), separator, expected));
      }
      if (values.put(name, value.get()) != null) {
        throw invalid(
            "%s names %s twice; give each listener its own name".formatted(setting, name));
      }
    }
    return values;
  }

  private static Optional<Address> address(String text, int minPort) {
    return Optional.of(ADDRESS.matcher(text))
        .filter(Matcher::matches)
        .map(found -> new Address(found.group(1), Integer.parseInt(found.group(2))))
        .filter(at -> at.port() >= minPort && at.port() <= MAX_PORT);
  }

  private static Optional<Protocol> protocol(String name) {
    return Arrays.stream(Protocol.values())
        .filter(protocol -> protocol.name().equalsIgnoreCase(name))
        .findFirst();
  }

  private static StreamException invalid(String message) {
    return new StreamException(ErrorCode.INVALID_CONFIG, message);
  }
}
