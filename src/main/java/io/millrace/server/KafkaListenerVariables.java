package io.millrace.server;

import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SecuritySettings.SecurityMode;
import io.millrace.server.GivenSettings.Given;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The listeners in a container's settings for Kafka, without those of controllers and with what
 * Kafka's images derive. Entries are only sorted here; their syntax is checked with all settings.
 */
final class KafkaListenerVariables {
  private static final String LISTENERS = "listeners";
  private static final String ADVERTISED = "advertised.listeners";
  private static final String PROTOCOLS = "listener.security.protocol.map";
  private static final String DEFAULT_LISTENER = "PLAINTEXT://:9092";
  private static final Pattern HOST = Pattern.compile("(?<=://)[\\w.-]+(?=:\\d)");

  private final Map<String, Given> kafka;
  private final GivenSettings own;
  private final boolean hasOwnListeners;
  private final Set<String> controllers = new HashSet<>();
  private final Map<String, String> protocols = new HashMap<>();

  /**
   * @param kafka Kafka's settings, which {@link #apply} changes
   */
  KafkaListenerVariables(Map<String, Given> kafka, GivenSettings own) {
    this.kafka = kafka;
    this.own = own;
    this.hasOwnListeners = own.has(LISTENERS);
    entries("controller.listener.names").forEach(name -> controllers.add(nameOf(name)));
    if (controllers.isEmpty()) {
      controllers.add(
          "CONTROLLER"); // The default of the images; it must not become one for clients.
    }
    for (String entry : entries(PROTOCOLS)) {
      protocols.put(nameOf(entry), nameOf(entry.substring(entry.indexOf(':') + 1)));
    }
  }

  void apply() {
    Given host = kafka.get("advertised.host.name");
    if (host != null && find(ADVERTISED).isEmpty()) {
      kafka.remove("advertised.host.name");
      Given port = kafka.remove("advertised.port");
      String address = "PLAINTEXT://" + host.text() + ":" + (port == null ? "9092" : port.text());
      kafka.put(ADVERTISED, new Given(address, host.origin()));
    } else if (kafka.containsKey(ADVERTISED) && find(LISTENERS).isEmpty()) {
      deriveListeners(find(ADVERTISED).orElseThrow());
    }
    // These need a listener with a name, and Kafka's default is one.
    Given needsName = kafka.getOrDefault(PROTOCOLS, kafka.get(KafkaStartNames.AUTHORIZER));
    if (needsName != null && find(LISTENERS).isEmpty()) {
      kafka.put(LISTENERS, new Given(DEFAULT_LISTENER, needsName.origin()));
    }
    for (String name : List.of(LISTENERS, ADVERTISED, PROTOCOLS)) {
      kafka.computeIfPresent(name, (same, given) -> withoutControllers(given));
    }
    allowHosts();
    given().filter(list -> !own.has(LISTENERS)).ifPresent(this::refuseToUndo);
  }

  /** Listeners replace the settings of the one Kafka port, which must not open what those close. */
  private void refuseToUndo(Given list) {
    boolean lacksTls = protocols().stream().anyMatch(protocol -> !protocol.endsWith("SSL"));
    boolean lacksLogin = protocols().stream().anyMatch(protocol -> !protocol.startsWith("SASL_"));
    Stream.of(
            own.find("kafka.port").filter(port -> !port.text().equals("9092")),
            own.find("kafka.host").filter(host -> !host.text().equals("0.0.0.0")),
            own.find("kafka.tls.enable")
                .filter(tls -> lacksTls && own.values().get(ListenerSettings.KAFKA_TLS_ENABLE)),
            own.find("security.mode")
                .filter(
                    mode ->
                        lacksLogin
                            && own.values().get(SecuritySettings.SECURITY_MODE)
                                == SecurityMode.ENFORCE))
        .flatMap(Optional::stream)
        .forEach(
            undone ->
                own.refuse(
                    list,
                    "its listeners would not obey %s; take one of the two out, or set MILLRACE_LISTENERS"
                        .formatted(undone.origin())));
  }

  /** Bitnami's image listens on 9092 whatever is advertised; the others on the advertised ports. */
  private void deriveListeners(Given advertised) {
    boolean keepsPort =
        !advertised.origin().equals("environment KAFKA_ADVERTISED_LISTENERS")
            && advertised.text().matches("PLAINTEXT://[^,]*");
    String text = keepsPort ? DEFAULT_LISTENER : advertised.text().replaceAll("://[^,]*:", "://:");
    kafka.put(LISTENERS, new Given(text, advertised.origin()));
  }

  private Given withoutControllers(Given given) {
    return new Given(
        split(given).stream()
            .filter(entry -> !controllers.contains(nameOf(entry)))
            .collect(Collectors.joining(",")),
        given.origin());
  }

  /** The advertised hosts are names of this server, so HTTP answers to them. */
  private void allowHosts() {
    String name = ListenerSettings.HTTP_ALLOWED_HOSTS.name();
    Set<String> hosts = new LinkedHashSet<>(own.values().get(ListenerSettings.HTTP_ALLOWED_HOSTS));
    if (hosts.addAll(advertisedHosts())) {
      String origin = own.find(name).or(() -> find(ADVERTISED)).orElseThrow().origin();
      own.give(name, new Given(String.join(",", hosts), origin));
    }
  }

  List<String> advertisedHosts() {
    return find(ADVERTISED).stream()
        .flatMap(given -> HOST.matcher(given.text()).results())
        .map(host -> host.group().toLowerCase(Locale.ROOT))
        .toList();
  }

  /** The list of listeners, if Kafka's settings have one. */
  Optional<Given> given() {
    return Optional.ofNullable(kafka.get(LISTENERS));
  }

  /** The setting of Kafka that names the listeners in effect, if one does. */
  Optional<Given> naming() {
    return given()
        .or(() -> Optional.ofNullable(kafka.get(ADVERTISED)))
        .filter(any -> !hasOwnListeners);
  }

  /** The protocols of the listeners for clients. */
  Set<String> protocols() {
    return entries(LISTENERS).stream().map(this::protocolOf).collect(Collectors.toSet());
  }

  /** The protocols of the listeners for clients that are bound to every address. */
  Set<String> reachableProtocols() {
    return entries(LISTENERS).stream()
        .filter(entry -> entry.matches(".*://[0.:\\[\\]]*:[^:]*"))
        .map(this::protocolOf)
        .collect(Collectors.toSet());
  }

  /** Whether some listener, also one of controllers, has TLS or log-ins. */
  boolean isAnyProtected() {
    return Stream.concat(protocols().stream(), controllers.stream().map(this::protocolOf))
        .anyMatch(protocol -> protocol.endsWith("SSL") || protocol.startsWith("SASL_"));
  }

  /** Whether a setting is for a listener of controllers alone. */
  boolean isOfController(String setting) {
    return controllers.stream().anyMatch(listener -> isOf(listener, setting));
  }

  /** The names of the listeners for clients that demand a log-in. */
  List<String> withLogins() {
    return entries(LISTENERS).stream()
        .filter(entry -> protocolOf(entry).startsWith("SASL_"))
        .map(KafkaListenerVariables::nameOf)
        .toList();
  }

  /** The listener for clients that a setting names. One name may begin with another. */
  Optional<String> namedBy(String setting) {
    return entries(LISTENERS).stream()
        .map(KafkaListenerVariables::nameOf)
        .filter(listener -> isOf(listener, setting))
        .max(Comparator.comparingInt(String::length));
  }

  private static boolean isOf(String listener, String setting) {
    return setting
        .toUpperCase(Locale.ROOT)
        .replace('_', '.')
        .startsWith("LISTENER.NAME." + listener.replace('_', '.') + ".");
  }

  private String protocolOf(String entry) {
    return protocols.getOrDefault(nameOf(entry), nameOf(entry));
  }

  private Optional<Given> find(String name) {
    return own.find(name).or(() -> Optional.ofNullable(kafka.get(name)));
  }

  private List<String> entries(String name) {
    return find(name).map(KafkaListenerVariables::split).orElse(List.of());
  }

  /** The entries of a value that is a list. */
  static List<String> split(Given list) {
    return Arrays.stream(list.text().split(","))
        .map(String::strip)
        .filter(entry -> !entry.isEmpty())
        .toList();
  }

  private static String nameOf(String entry) {
    return entry.replaceFirst(":.*", "").strip().toUpperCase(Locale.ROOT);
  }
}
