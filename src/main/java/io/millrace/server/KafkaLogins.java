package io.millrace.server;

import io.millrace.endpoint.Listener;
import io.millrace.model.access.Principal;
import io.millrace.model.access.User;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.system.UserText;
import io.millrace.server.GivenSettings.Given;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The log-ins and TLS in a container's settings for Kafka. The ports that Kafka does not have, HTTP
 * and TCP, demand at least as much as the most open of its listeners.
 */
final class KafkaLogins {
  private static final Pattern JAAS_FILE =
      Pattern.compile("-Djava\\.security\\.auth\\.login\\.config==?\"?/([\\w./-]+)");

  /** A comment, an option with its value, or the name before a section's brace. */
  private static final Pattern JAAS_PART =
      Pattern.compile(
          "//[^\\n]*|(?s:/\\*.*?\\*/)|(?<section>[\\w.-]++)\\s*\\{|\"?(?<key>[\\w.@$-]++)\"?\\s*=\\s*"
              + "(?:(?<quote>[\"'])(?<quoted>(?:\\\\.|(?!\\k<quote>).)*+)\\k<quote>|(?<bare>[^\\s;]+))");

  private static final String USER = "user_";
  private static final String OF_LISTENER = "listener.name.";
  private static final String ALL_LISTENERS = "";

  private final Map<String, Given> kafka;
  private final GivenSettings own;
  private final KafkaListenerVariables listeners;
  private final Path root;
  private final Map<String, String> passwords = new TreeMap<>();
  private final List<Listing> listings = new ArrayList<>();

  /** A user in the list of one listener, or in that of all which have none. */
  private record Listing(String user, String listener, Given source) {}

  /**
   * @param kafka Kafka's settings, from which {@link #apply} takes those that it understands
   */
  KafkaLogins(
      Map<String, Given> kafka, GivenSettings own, KafkaListenerVariables listeners, Path root) {
    this.kafka = kafka;
    this.own = own;
    this.listeners = listeners;
    this.root = root;
  }

  /** Returns the passwords of the listed users, by name. */
  Map<String, String> apply() {
    take(listeners::isOfController).forEach(own::ignore);
    Set<String> protocols = listeners.protocols();
    boolean hasLogins = !listeners.withLogins().isEmpty();
    if (hasLogins) {
      readUsers();
      listeners.withLogins().forEach(this::refuseUnlisted);
    }
    Optional<Given> list = listeners.given();
    if (list.isEmpty()) {
      Optional.ofNullable(kafka.get("ssl.client.auth")).ifPresent(this::implyTls);
      return passwords;
    }
    if (hasLogins) {
      allowAllWithoutAuthorizer(list.get());
      own.imply(SecuritySettings.SECURITY_MODE.name(), "enforce", list.get());
    } else {
      take(name -> name.matches(".*\\bsasl\\b.*|client\\.(users|passwords)")).forEach(own::ignore);
    }
    if (protocols.stream().noneMatch(KafkaLogins::hasTls)) {
      take(name -> name.matches(".*\\b(ssl|tls)\\b.*")).forEach(own::ignore);
    }
    implyTls(list.get());
    if (listeners.reachableProtocols().isEmpty()) {
      keepOnLoopback(list.get());
    }
    return passwords;
  }

  /** Gives TLS to HTTP and TCP if each listener that is bound to every address has it. */
  private void implyTls(Given cause) {
    if (listeners.protocols().stream().anyMatch(KafkaLogins::hasTls)
        && listeners.reachableProtocols().stream().allMatch(KafkaLogins::hasTls)) {
      own.imply(ListenerSettings.TCP_TLS_ENABLE.name(), "true", cause);
      own.imply(ListenerSettings.HTTP_TLS_ENABLE.name(), "true", cause);
    }
  }

  private static boolean hasTls(String protocol) {
    return protocol.endsWith("SSL");
  }

  /** Takes back the image's open addresses, which matter in the network of the host. */
  private void keepOnLoopback(Given list) {
    for (Listener port : ImagePorts.OTHERS) {
      new ImagePorts(own)
          .keepOnLoopback(
              port,
              list,
              "binds no listener to every address; --set %s=0.0.0.0 opens it"
                  .formatted(port.host()));
    }
  }

  /** Without an authorizer, Kafka lets every client do everything once it is connected. */
  private void allowAllWithoutAuthorizer(Given list) {
    if (kafka.containsKey(KafkaStartNames.AUTHORIZER)
        || own.has(SecuritySettings.SECURITY_MODE.name())) {
      return;
    }
    Set<String> users = new TreeSet<>(passwords.keySet());
    if (listeners.protocols().contains("PLAINTEXT")) {
      users.add(Principal.ANONYMOUS.name());
    }
    if (!users.isEmpty()) {
      String all = users.stream().map(name -> "User:" + name).collect(Collectors.joining(";"));
      kafka.merge(
          SecuritySettings.SUPER_USERS.name(),
          new Given(all, list.origin()),
          (listed, added) -> new Given(listed.text() + ";" + all, listed.origin()));
    }
  }

  private void readUsers() {
    for (Given mechanisms : take(name -> name.endsWith("sasl.enabled.mechanisms"))) {
      if (mechanisms.text().matches("(?i)(PLAIN|SCRAM-SHA-256|SCRAM-SHA-512|OAUTHBEARER|[, ])*+")) {
        own.ignore(mechanisms);
      } else {
        own.refuse(mechanisms, "expected PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER");
      }
    }
    new TreeMap<>(kafka)
        .forEach(
            (name, jaas) -> {
              if (name.endsWith("sasl.jaas.config")) {
                kafka.remove(name);
                readJaas(jaas.text(), listenerOf(name), jaas);
              }
            });
    Given options = kafka.get("opts");
    Matcher file = JAAS_FILE.matcher(options == null ? "" : options.text());
    if (options != null && file.find()) {
      kafka.remove("opts");
      try {
        readJaas(UserText.read(root.resolve(file.group(1))), ALL_LISTENERS, options);
      } catch (IOException e) {
        own.refuse(options, "its JAAS file cannot be read: " + e);
      }
    }
    Given users = kafka.remove("client.users");
    if (users != null) {
      readLists(users, kafka.remove("client.passwords"));
    }
  }

  private void readLists(Given users, @Nullable Given secrets) {
    String[] names = users.text().split("[,;\\s]+", -1);
    String[] words = secrets == null ? new String[0] : secrets.text().split("[,;\\s]+", -1);
    if (names.length != words.length) {
      own.refuse(users, "expected a password for each user in KAFKA_CLIENT_PASSWORDS");
      return;
    }
    for (int i = 0; i < names.length; i++) {
      add(names[i], words[i], ALL_LISTENERS, users);
    }
  }

  /** Reads the options {@code user_NAME}, except in the sections for ZooKeeper and controllers. */
  private void readJaas(String text, String ofListener, Given source) {
    String listener = ofListener;
    boolean isForClients = true;
    Matcher part = JAAS_PART.matcher(text);
    while (part.find()) {
      String section = part.group("section");
      String key = part.group("key");
      if (section != null) {
        isForClients =
            section.endsWith("KafkaServer") && !listeners.isOfController(OF_LISTENER + section);
        listener = section.contains(".") ? listenerOf(OF_LISTENER + section) : ALL_LISTENERS;
      } else if (isForClients && key != null && key.startsWith(USER)) {
        String quoted = part.group("quoted");
        String password = quoted == null ? part.group("bare") : quoted.replaceAll("\\\\(.)", "$1");
        add(key.substring(USER.length()), password, listener, source);
      }
    }
  }

  /** A setting for a listener that does not exist stands for itself, and so counts for none. */
  private String listenerOf(String setting) {
    return setting.startsWith(OF_LISTENER)
        ? listeners.namedBy(setting).orElse(setting)
        : ALL_LISTENERS;
  }

  /** Users belong to the cluster, so the password of an inner listener would open the outer one. */
  private void refuseUnlisted(String listener) {
    Set<String> listed = usersOf(usersOf(listener).isEmpty() ? ALL_LISTENERS : listener);
    listings.stream()
        .filter(listing -> !listed.contains(listing.user()))
        .forEach(
            listing ->
                own.refuse(
                    listing.source(),
                    ("'%s' is not listed for the listener %s, but could authenticate there; list"
                            + " that user for every SASL listener, or for none")
                        .formatted(listing.user(), listener)));
  }

  private Set<String> usersOf(String listener) {
    return listings.stream()
        .filter(listing -> listing.listener().equals(listener))
        .map(Listing::user)
        .collect(Collectors.toSet());
  }

  private void add(String name, String password, String listener, Given source) {
    listings.add(new Listing(name, listener, source));
    if (!name.matches("[!-~]{1,255}") || (User.isReserved(name) && !name.equals(User.ADMIN))) {
      own.refuse(source, "no user can have the name '" + name + "'");
    } else if (password.isEmpty() || password.matches("\\$\\{.*:.*}")) {
      own.refuse(source, "the password of '" + name + "' is empty or a placeholder; write it out");
    } else if (password.contains("\uFFFD")) {
      own.refuse(
          source,
          "the password of '%s' has characters that the locale lacks; set LC_ALL=C.UTF-8"
              .formatted(name));
    } else if (!passwords.computeIfAbsent(name, same -> password).equals(password)) {
      own.refuse(source, "'" + name + "' has two passwords; a user has one for all listeners");
    }
  }

  private List<Given> take(Predicate<String> isWanted) {
    List<Given> taken =
        kafka.entrySet().stream()
            .filter(entry -> isWanted.test(entry.getKey()))
            .map(Map.Entry::getValue)
            .toList();
    kafka.keySet().removeIf(isWanted);
    return taken;
  }
}
