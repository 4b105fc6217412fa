package io.millrace.server;

import io.millrace.endpoint.Listener;
import io.millrace.model.config.KafkaListener;
import io.millrace.model.config.KafkaListeners;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.ListenerSettings.TlsClientAuth;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SecuritySettings.SecurityMode;
import io.millrace.model.config.SettingValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The checks of the listeners in {@code listeners} against each other and the other settings. */
final class KafkaListenerCheck {
  private final SettingValues settings;
  private final List<KafkaListener> named;

  /** Throws as {@link KafkaListeners#of}. */
  KafkaListenerCheck(SettingValues settings) {
    this.settings = settings;
    this.named = KafkaListeners.of(settings).stream().filter(KafkaListener::isNamed).toList();
  }

  /** A sentence for each reason to refuse the start. */
  List<String> problems() {
    List<String> problems = sharedPorts();
    for (KafkaListener listener : named) {
      if (listener.protocol().requiresLogin() && !isEnforced()) {
        problems.add(
            subject(listener)
                + ", but the node's other ports let everyone do everything; set"
                + " security.mode=enforce");
      }
      if (!listener.protocol().hasTls() && settings.get(ListenerSettings.KAFKA_TLS_ENABLE)) {
        problems.add(
            subject(listener)
                + ", but kafka.tls.enable is true; remove that setting, since"
                + " listener.security.protocol.map says which listeners have TLS");
      }
      if (isOpen(listener) && !settings.get(ListenerSettings.INSECURE_ALLOW)) {
        problems.add(
            subject(listener)
                + ", which other machines can reach, without TLS and client authentication; make it"
                + " SASL_SSL, or SSL with tls.client.auth=required, or give it the host 127.0.0.1"
                + " in listeners, or accept the risk with insecure.allow=true");
      }
    }
    return problems;
  }

  /** A sentence for each listener that is less protected than it may seem, or cannot be reached. */
  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    for (KafkaListener listener : named) {
      if (isEnforced() && !authenticates(listener)) {
        warnings.add(
            subject(listener)
                + ": clients that do not authenticate have the permissions of User:ANONYMOUS"
                + " and User:*");
      } else if (isOpen(listener)) {
        warnings.add(
            "insecure.allow=true: "
                + subject(listener)
                + (isEnforced()
                    ? ", so records and the passwords of PLAIN cross the network as plain text"
                    : ", and whoever reaches it can read and write everything"));
      }
    }
    KafkaListeners.of(settings).stream()
        .flatMap(listener -> listener.advertised().stream())
        .filter(at -> AdvertisedEndpoints.EVERY_ADDRESS.contains(at.host()))
        .forEach(
            at ->
                warnings.add(
                    "advertised.listeners has "
                        + at.host()
                        + ", which clients cannot connect to; name the host at which they reach this node"));
    return warnings;
  }

  /** Vert.x would hand the connections of a shared address to its listeners in turn. */
  private List<String> sharedPorts() {
    Map<Integer, String> owners = new HashMap<>();
    for (Listener other : List.of(Listener.TCP, Listener.HTTP, Listener.SCHEMA_REGISTRY)) {
      owners.put(settings.get(other.port()), other.port().name());
    }
    List<String> problems = new ArrayList<>();
    for (KafkaListener listener : named) {
      int port = listener.address().port();
      String owner = owners.putIfAbsent(port, listener.name());
      if (port > 0 && owner != null) {
        problems.add(
            "listeners gives %s the port %s, which %s has too; give each its own"
                .formatted(listener.name(), port, owner));
      }
    }
    return problems;
  }

  /** Whether other machines can reach a listener without TLS and client authentication. */
  boolean hasOpenListener() {
    return named.stream().anyMatch(this::isOpen);
  }

  private boolean isOpen(KafkaListener listener) {
    return !SettingsCheck.isLoopback(listener.address().host())
        && !(listener.protocol().hasTls() && authenticates(listener));
  }

  private boolean authenticates(KafkaListener listener) {
    return listener.protocol().requiresLogin()
        || (listener.protocol().hasTls()
            && settings.get(ListenerSettings.TLS_CLIENT_AUTH) == TlsClientAuth.REQUIRED);
  }

  private boolean isEnforced() {
    return settings.get(SecuritySettings.SECURITY_MODE) == SecurityMode.ENFORCE;
  }

  private static String subject(KafkaListener listener) {
    return "the listener %s is %s on %s"
        .formatted(listener.name(), listener.protocol(), listener.address().host());
  }
}
