package io.millrace.server;

import io.millrace.endpoint.ConnectionMemory;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.KafkaSettings;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.TopicDefaults;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.system.UserText;
import io.millrace.server.GivenSettings.Given;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The settings that a container gets as the images of Apache, Confluent and Bitnami expect them: in
 * {@code KAFKA_*} and {@code KAFKA_CFG_*} variables, or in a mounted {@code server.properties}.
 * They fill in what Millrace's own sources have left open.
 */
final class KafkaVariables {
  private static final List<String> FILES =
      List.of(
          "etc/kafka/server.properties",
          "opt/kafka/config/server.properties",
          "opt/bitnami/kafka/config/server.properties",
          "bitnami/kafka/config/server.properties",
          "mnt/shared/config/server.properties");

  /** Names that sound like a protection, and are about parts that do not exist here. */
  private static final Pattern OTHER_PARTS =
      Pattern.compile(
          "(zookeeper|controller|jmx|log4j|rest|kafka\\.rest)\\..*|.*inter\\.broker\\.protocol"
              + "|sasl\\.mechanism\\.controller\\.protocol|(confluent|rlmm)\\..*(replica|isr).*"
              + "|confluent\\.metrics\\..*|ssl\\.endpoint\\.identification\\.algorithm");

  private static final Pattern HARMLESS =
      Pattern.compile(".*(replication\\.factor|min\\.isr)=1|security\\.protocol=PLAINTEXT");

  private static final int KAFKAS_REQUEST_BYTES = 100 << 20;
  private static final int REQUEST_OVERHEAD_BYTES = 1 << 20;

  private KafkaVariables() {}

  /**
   * Adds Kafka's settings to the given ones.
   *
   * @param root the root of the file system
   * @return the passwords of the users whom the settings list, by name
   */
  static Map<String, String> apply(Map<String, String> environment, Path root, GivenSettings own) {
    Map<String, Given> kafka = new TreeMap<>();
    FILES.stream().map(root::resolve).filter(Files::exists).forEach(file -> read(file, kafka, own));
    kafka.putAll(variables(environment));
    kafka.remove("heap.opts"); // The image's start script has passed it to the JVM.
    if (environment.containsKey("CLUSTER_ID")) {
      own.ignore(new Given("", "CLUSTER_ID"));
    }
    KafkaListenerVariables listeners = new KafkaListenerVariables(kafka, own);
    listeners.apply();
    new KafkaQuorum(kafka, own, listeners).apply();
    Map<String, String> passwords = new KafkaLogins(kafka, own, listeners, root).apply();
    Map<String, Given> translated = KafkaStartNames.translate(kafka, own);
    Optional<Given> logDirs = Optional.ofNullable(translated.remove("data.dir"));
    translated.forEach((name, given) -> take(name, given, own));
    Optional.ofNullable(kafka.get("message.max.bytes")).ifPresent(size -> fitRequests(size, own));
    new KafkaVolumes(root, own).apply(logDirs);
    listeners
        .naming()
        .or(() -> plaintextConsent(environment))
        .ifPresent(new ImagePorts(own)::openOnlyKafka);
    warnOfOwnAddress(own);
    return passwords;
  }

  /** The variable by which a file for Bitnami's image asks for its default listener. */
  private static Optional<Given> plaintextConsent(Map<String, String> environment) {
    String variable = "ALLOW_PLAINTEXT_LISTENER";
    return Optional.ofNullable(environment.get(variable))
        .filter(text -> text.matches("(?i)yes|true|1"))
        .map(text -> new Given(text, "environment " + variable));
  }

  /**
   * A client on the host and a container that uses the published port both arrive from the gateway,
   * but only the first can use localhost. So the address stays the container's own.
   */
  private static void warnOfOwnAddress(GivenSettings own) {
    int port = own.values().get(ListenerSettings.KAFKA_PORT);
    if (port >= 0
        && own.values().get(ListenerSettings.KAFKA_HOST).equals("0.0.0.0")
        && !own.has(KafkaSettings.ADVERTISED_LISTENERS.name())) {
      own.warn(
          "Kafka clients are sent to this container's own address, which the host cannot reach"
              + " with Docker Desktop; for clients there, set advertised.listeners, as with"
              + " -e KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:"
              + port);
    }
  }

  /** Warns of the variables that look like a broker's settings, where they are not read. */
  static void warnOfUnread(Map<String, String> environment, GivenSettings own) {
    List<String> unread =
        variables(environment).entrySet().stream()
            .filter(entry -> KafkaStartNames.isKnown(entry.getKey()))
            .map(entry -> entry.getValue().origin().replace("environment ", ""))
            .toList();
    if (!unread.isEmpty()) {
      own.warn(
          "these variables are ignored: %s; begin their names with MILLRACE_, or set %s=true"
              .formatted(String.join(", ", unread), ServerSettings.KAFKA_VARIABLES_ENABLE));
    }
  }

  private static Map<String, Given> variables(Map<String, String> environment) {
    Map<String, Given> found = new TreeMap<>();
    environment.forEach(
        (variable, text) -> {
          String name = KafkaStartNames.ofVariable(variable.replaceFirst("^KAFKA_(CFG_)?", ""));
          if (variable.startsWith("KAFKA_")
              && hasValue(name, text)
              && (variable.startsWith("KAFKA_CFG_") || !found.containsKey(name))) {
            found.put(name, new Given(text.strip(), "environment " + variable));
          }
        });
    return found;
  }

  /** An empty text is no value, except that an empty policy keeps all records. */
  private static boolean hasValue(String name, String text) {
    return !text.isBlank() || name.equals("log.cleanup.policy");
  }

  private static void read(Path file, Map<String, Given> kafka, GivenSettings own) {
    Properties properties = new Properties();
    try {
      properties = UserText.properties(file);
    } catch (IOException | IllegalArgumentException e) {
      own.problems().add(file + " cannot be read: " + e);
    }
    for (String name : properties.stringPropertyNames()) {
      String text = properties.getProperty(name, "").strip();
      if (hasValue(name, text)) {
        kafka.put(name, new Given(text, name + " in " + file));
      }
    }
  }

  private static void take(String name, Given given, GivenSettings own) {
    Optional<String> instead = KafkaStartNames.instead(name);
    Optional<Given> stronger = own.find(name);
    if (stronger.isPresent()) {
      if (!stronger.get().text().equals(given.text())) {
        own.warn(
            "%s is ignored: %s sets %s too"
                .formatted(given.origin(), stronger.get().origin(), name));
      }
    } else if (BrokerSettings.named(name).isPresent()) {
      own.give(name, given);
    } else if (instead.isEmpty()
        || OTHER_PARTS.matcher(name).matches()
        || HARMLESS.matcher(name + "=" + given.text()).matches()) {
      own.ignore(given);
    } else {
      own.refuse(
          given,
          "it is not understood, and to ignore it could lose or expose records; take it out, and "
              + instead.get());
    }
  }

  /** Kafka reads larger requests by default, so its users raise only the size of messages. */
  private static void fitRequests(Given size, GivenSettings own) {
    Setting<Integer> request = ListenerSettings.SOCKET_REQUEST_MAX_BYTES;
    long message = TopicDefaults.of(own.values()).get(TopicSettings.MAX_MESSAGE_BYTES);
    long needed = Math.min(KAFKAS_REQUEST_BYTES, message + REQUEST_OVERHEAD_BYTES);
    if (needed > request.defaultValue()) {
      int ofKafka = ConnectionMemory.of(own.values()).kafkaRequestBytes(own.values());
      if (!own.has(request.name()) && ofKafka > needed) {
        // Otherwise the next setting would lower the limit of Kafka's port.
        own.imply(KafkaSettings.KAFKA_REQUEST_MAX_BYTES.name(), Integer.toString(ofKafka), size);
      }
      own.imply(request.name(), Long.toString(needed), size);
    }
  }
}
