package io.millrace.server;

import io.millrace.access.login.CertificatePrincipals;
import io.millrace.access.login.TokenNames;
import io.millrace.cluster.ClusterConfig;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.ListenerTls;
import io.millrace.endpoint.http.AllowedNames;
import io.millrace.endpoint.http.TrustedProxies;
import io.millrace.model.StreamException;
import io.millrace.model.config.ClusterSettings;
import io.millrace.model.config.ControllerSettings;
import io.millrace.model.config.KafkaListeners;
import io.millrace.model.config.KafkaSettings;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.ListenerSettings.TlsClientAuth;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.RequestSizes;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SecuritySettings.SecurityMode;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.StreamSettings;
import io.millrace.model.config.TopicDefaults;
import io.millrace.model.config.TopicSettings;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The checks that need more than one setting: that settings fit each other, and that no listener is
 * open to other machines without TLS and client authentication unless {@code insecure.allow}
 * accepts the risk.
 */
final class SettingsCheck {
  private SettingsCheck() {}

  /** A sentence for each contradiction; empty if the broker may start. */
  static List<String> problems(SettingValues settings) {
    List<String> problems = outsideCluster(settings);
    cluster(settings, problems);
    return problems;
  }

  /** The same without the cluster's addresses and files, which only the node itself can check. */
  static List<String> outsideCluster(SettingValues settings) {
    List<String> problems = new ArrayList<>();
    read(() -> listeners(settings, problems), problems);
    objectStore(settings, problems);
    ControllerSettings.impossiblePin(settings).ifPresent(problems::add);
    if (settings.get(ServerSettings.DATA_DIR).isBlank()) {
      problems.add("data.dir is empty; name the directory that this node keeps its data in");
    }
    atMost(
        settings,
        ListenerSettings.HANDSHAKE_MAX_BYTES,
        ListenerSettings.SOCKET_REQUEST_MAX_BYTES,
        problems);
    atMost(
        settings,
        StreamSettings.STREAM_PING_INTERVAL_MS,
        StreamSettings.STREAM_PING_TIMEOUT_MS,
        problems);
    atMost(
        settings, ServerSettings.NUM_PARTITIONS, ServerSettings.MAX_PARTITIONS_PER_TOPIC, problems);
    replicaSelector(settings.get(KafkaSettings.REPLICA_SELECTOR_CLASS), problems);
    read(() -> new CertificatePrincipals(settings, TokenNames.NONE), problems);
    read(() -> IssuersFile.issuers(settings), problems);
    read(() -> AllowedNames.hosts(settings, ListenerSettings.HTTP_ALLOWED_HOSTS), problems);
    read(() -> AllowedNames.origins(settings, ListenerSettings.HTTP_ALLOWED_ORIGINS), problems);
    read(() -> new TrustedProxies(settings), problems);
    settings
        .get(ListenerSettings.MAX_CONNECTIONS_PER_IP_OVERRIDES)
        .forEach(override -> read(() -> ListenerSettings.connectionOverride(override), problems));
    return problems;
  }

  private static void listeners(SettingValues settings, List<String> problems) {
    problems.addAll(new KafkaListenerCheck(settings).problems());
    for (Listener listener : Listener.values()) {
      exposure(settings, listener, problems);
    }
    if (problems.isEmpty()) { // Otherwise the remedy is named already.
      clientAuthentication(settings, problems);
    }
    tlsFiles(settings, problems);
  }

  /** Whether any listener that is on has TLS. */
  static boolean hasTls(SettingValues settings) {
    return KafkaListeners.of(settings).stream()
            .anyMatch(each -> each.isNamed() && each.protocol().hasTls())
        || Stream.of(Listener.values())
            .anyMatch(each -> isListening(settings, each) && settings.get(each.tlsEnable()));
  }

  /** Runs a reader, and adds its refusal to the problems. */
  static void read(Runnable reading, List<String> problems) {
    try {
      reading.run();
    } catch (StreamException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
  }

  /** A sentence for each setting that is valid but probably unintended. */
  static List<String> warnings(SettingValues settings) {
    List<String> warnings;
    try {
      warnings = new KafkaListenerCheck(settings).warnings();
    } catch (StreamException e) {
      return List.of(); // The malformed setting is among the problems.
    }
    for (Listener listener : Listener.values()) {
      if (isOpen(settings, listener) && settings.get(ListenerSettings.INSECURE_ALLOW)) {
        warnings.add(
            "insecure.allow=true: whoever reaches %s port %s can read and write everything"
                .formatted(settings.get(listener.host()), settings.get(listener.port())));
      }
    }
    if (isListening(settings, Listener.HTTP)
        && !isLoopback(settings.get(ListenerSettings.HTTP_HOST))
        && !settings.get(ListenerSettings.HTTP_DOTLESS_HOSTS_ALLOW)
        && settings.get(ListenerSettings.HTTP_ALLOWED_HOSTS).isEmpty()) {
      warnings.add(
          "http.allowed.hosts is empty: HTTP and WebSocket answer only requests whose Host header"
              + " is a loopback name or the address that they came to; list the names that clients"
              + " use");
    }
    sizes(settings, warnings);
    warnings.addAll(PublicSecrets.warnings(settings));
    return warnings;
  }

  /** Warns of a size limit that accepts what a later limit rejects. */
  private static void sizes(SettingValues settings, List<String> warnings) {
    int request = settings.get(ListenerSettings.SOCKET_REQUEST_MAX_BYTES);
    int message = TopicDefaults.of(settings).get(TopicSettings.MAX_MESSAGE_BYTES);

    int batch = RequestSizes.batchBytes(settings);
    if (message > batch) {
      warnings.add(
          String.format(
              "topic.defaults.max.message.bytes is %s, but no batch larger than %s bytes is accepted;"
                  + " raise socket.request.max.bytes, or larger records are refused",
              message, batch));
    }
    int frame = settings.get(ClusterSettings.CLUSTER_FRAME_MAX_BYTES);
    if (ClusterConfig.isWanted(settings) && request > frame) {
      warnings.add(
          String.format(
              "socket.request.max.bytes is %s, but no message larger than %s bytes is taken from"
                  + " another node; raise cluster.frame.max.bytes, or larger batches are never"
                  + " replicated",
              request, frame));
    }
  }

  /** False for every name but localhost: what a name resolves to can change. */
  static boolean isLoopback(String host) {
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    return literal == null ? host.equalsIgnoreCase("localhost") : literal.isLoopbackAddress();
  }

  /** Whether all listeners for clients are on loopback. */
  static boolean isLocal(SettingValues settings) {
    return Stream.of(Listener.values())
            .filter(listener -> isListening(settings, listener))
            .allMatch(listener -> isLoopback(settings.get(listener.host())))
        && KafkaListeners.of(settings).stream()
            .allMatch(listener -> !listener.isNamed() || isLoopback(listener.address().host()));
  }

  private static boolean isListening(SettingValues settings, Listener listener) {
    boolean isReplaced = listener == Listener.KAFKA && KafkaListeners.first(settings).isNamed();
    return !isReplaced && settings.get(listener.port()) >= 0;
  }

  /** Whether other machines can reach the listener without TLS and client authentication. */
  static boolean isOpen(SettingValues settings, Listener listener) {
    boolean isProtected =
        settings.get(listener.tlsEnable())
            && (settings.get(ListenerSettings.TLS_CLIENT_AUTH) == TlsClientAuth.REQUIRED
                || settings.get(SecuritySettings.SECURITY_MODE) == SecurityMode.ENFORCE);
    return isListening(settings, listener)
        && !isLoopback(settings.get(listener.host()))
        && !isProtected;
  }

  private static void exposure(SettingValues settings, Listener listener, List<String> problems) {
    if (isOpen(settings, listener) && !settings.get(ListenerSettings.INSECURE_ALLOW)) {
      problems.add(
          String.format(
              "%s is '%s', which other machines can reach, without TLS and client authentication;"
                  + " set %s=true and security.mode=enforce or tls.client.auth=required, or"
                  + " %s=127.0.0.1, or accept the risk with insecure.allow=true",
              listener.host(),
              settings.get(listener.host()),
              listener.tlsEnable(),
              listener.host()));
    }
  }

  private static void clientAuthentication(SettingValues settings, List<String> problems) {
    if (asksForCertificates(settings) && !hasTls(settings)) {
      problems.add(
          clientAuth(settings)
              + ", but no listener has TLS, so no client is asked for a"
              + " certificate; set tcp.tls.enable, http.tls.enable or kafka.tls.enable=true, or"
              + " tls.client.auth=none");
    }
  }

  private static void cluster(SettingValues settings, List<String> problems) {
    if (!ClusterConfig.isWanted(settings)) {
      return;
    }
    try {
      ClusterConfig config = ClusterConfig.of(settings);
      if (settings.get(SecuritySettings.SECURITY_MODE) == SecurityMode.ENFORCE
          && config.tls().isEmpty()
          && !isLoopback(config.bus().host())
          && !settings.get(ListenerSettings.INSECURE_ALLOW)) {
        problems.add(
            "security.mode is enforce, but nodes on different machines exchange passwords' hashes"
                + " and records in plain text; set the three cluster.tls.* files, or accept the"
                + " risk with insecure.allow=true");
      }
    } catch (StreamException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
  }

  private static void objectStore(SettingValues settings, List<String> problems) {
    boolean hasFile = !settings.get(RemoteSettings.S3_CREDENTIALS_FILE).isEmpty();
    if (RemoteSettings.bucketOf(settings).isPresent()
        && hasFile == settings.get(RemoteSettings.S3_CREDENTIALS_CHAIN)) {
      problems.add(
          "%s names a bucket; set either %s or %s=true"
              .formatted(
                  RemoteSettings.STORAGE_URL,
                  RemoteSettings.S3_CREDENTIALS_FILE,
                  RemoteSettings.S3_CREDENTIALS_CHAIN));
    }
  }

  private static void tlsFiles(SettingValues settings, List<String> problems) {
    boolean anyTls =
        Stream.of(Listener.values()).anyMatch(listener -> settings.get(listener.tlsEnable()));
    if (!anyTls && !hasTls(settings)) {
      return;
    }
    required(settings, ListenerSettings.TLS_CERTIFICATE_FILE, "TLS is enabled", problems);
    required(settings, ListenerSettings.TLS_KEY_FILE, "TLS is enabled", problems);
    if (asksForCertificates(settings)) {
      required(settings, ListenerSettings.TLS_CLIENT_CA_FILE, clientAuth(settings), problems);
    }
    if (hasTls(settings)) {
      read(() -> ListenerTls.protocols(settings), problems);
      Setting<String> certificate = ListenerSettings.TLS_SNI_CERTIFICATE_FILE;
      Setting<String> key = ListenerSettings.TLS_SNI_KEY_FILE;
      if (!settings.get(certificate).isEmpty()) {
        required(settings, key, certificate + " is set", problems);
      } else if (!settings.get(key).isEmpty()) {
        required(settings, certificate, key + " is set", problems);
      }
    }
  }

  private static boolean asksForCertificates(SettingValues settings) {
    return settings.get(ListenerSettings.TLS_CLIENT_AUTH) != TlsClientAuth.NONE;
  }

  private static String clientAuth(SettingValues settings) {
    String value = settings.get(ListenerSettings.TLS_CLIENT_AUTH).name().toLowerCase(Locale.ROOT);
    return ListenerSettings.TLS_CLIENT_AUTH + " is " + value;
  }

  private static void required(
      SettingValues settings, Setting<String> file, String because, List<String> problems) {
    if (settings.get(file).isBlank()) {
      problems.add(file + " is empty, but " + because + "; name a PEM file");
    }
  }

  private static void replicaSelector(String selector, List<String> problems) {
    if (!selector.isEmpty() && !selector.equals(KafkaSettings.RACK_AWARE_SELECTOR)) {
      problems.add(
          "%s is '%s', expected nothing or %s; there are no others here"
              .formatted(
                  KafkaSettings.REPLICA_SELECTOR_CLASS,
                  selector,
                  KafkaSettings.RACK_AWARE_SELECTOR));
    }
  }

  private static void atMost(
      SettingValues settings,
      Setting<Integer> smaller,
      Setting<Integer> larger,
      List<String> problems) {
    if (settings.get(smaller) > settings.get(larger)) {
      problems.add(
          "%s is %s, expected at most %s (%s)"
              .formatted(smaller, settings.get(smaller), larger, settings.get(larger)));
    }
  }
}
