package io.millrace.link.kafka;

import io.millrace.link.SourceException;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.link.LagCause;
import io.millrace.model.system.UserText;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * The TLS and SASL settings of a link, from its file on this node. The file is that of any Kafka
 * client; only its {@code security.}, {@code ssl.} and {@code sasl.} settings count, and its {@code
 * bootstrap.servers} say where its credentials may go.
 *
 * <p>Threading: the link's thread.
 */
final class SourceLogin {

  private static final String SERVERS = CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;

  private final SettingValues link;
  private final Path file;
  private final List<String> firstUsed;
  private List<SourceAddress> allowed = List.of();

  /**
   * @param firstUsed the addresses that stand in for those of a file that names none
   */
  SourceLogin(SettingValues link, Path directory, List<String> firstUsed) {
    this.link = link;
    this.file = directory.resolve(link.get(LinkSettings.CLIENT_CONFIG)).toAbsolutePath();
    this.firstUsed = firstUsed;
  }

  /**
   * The link's addresses that its file is for. Blocking.
   *
   * @throws SourceException if there is none
   */
  List<SourceAddress> addresses() {
    if (allowed.isEmpty()) {
      allowed = allowedBy(read());
    }
    return allowed;
  }

  private List<SourceAddress> allowedBy(Map<String, String> given) {
    boolean hasCredentials =
        given
                .getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "")
                .toUpperCase(Locale.ROOT)
                .contains("SASL")
            || given.keySet().stream()
                .anyMatch(
                    name -> name.startsWith("ssl.keystore.") || name.startsWith("ssl.engine."));
    List<String> named =
        Stream.of(given.getOrDefault(SERVERS, "").split(",", -1))
            .map(each -> each.strip().replaceFirst("^\\w+://", ""))
            .filter(each -> !each.isEmpty())
            .toList();
    List<String> bound = named.isEmpty() ? firstUsed : named;
    List<String> wanted = link.get(LinkSettings.BOOTSTRAP_SERVERS);
    List<SourceAddress> usable =
        wanted.stream()
            .filter(each -> !hasCredentials || bound.stream().anyMatch(each::equalsIgnoreCase))
            .map(SourceAddress::parse)
            .toList();
    if (usable.isEmpty()) {
      throw refused(
          "the credentials in %s are not for %s, but for %s; if they may go there, add that address to bootstrap.servers in the file, on every node"
              .formatted(
                  file,
                  String.join(",", wanted),
                  named.isEmpty()
                      ? String.join(",", bound) + ", where they were first used"
                      : "the addresses that it names"));
    }
    return usable;
  }

  /**
   * Reads the file, and prepares connections by it. Blocking.
   *
   * @throws SourceException if it cannot be used; the sentence quotes no value of it
   */
  ChannelBuilder open() {
    Map<String, String> given = read();
    List<SourceAddress> before = allowed;
    allowed = allowedBy(given);
    if (!allowed.containsAll(before)) {
      // Requests for the former addresses are waiting.
      throw refused(file + " names other addresses now; the link reconnects");
    }
    given.remove(SERVERS);
    try {
      AbstractConfig config = new AbstractConfig(AdminClientConfig.configDef(), given, false);
      SecurityProtocol protocol =
          SecurityProtocol.forName(config.getString(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG));
      if (!link.get(LinkSettings.INSECURE_ALLOW)) {
        requireSecure(config, protocol, file);
      }
      return protocol.name.startsWith("SASL")
          ? BoundedSaslChannels.of(config, protocol)
          : ClientUtils.createChannelBuilder(config, Time.SYSTEM, new LogContext());
    } catch (KafkaException | IllegalArgumentException | SecurityException e) {
      throw refused("cannot authenticate with %s: %s".formatted(file, withoutSecrets(e, given)));
    }
  }

  private Map<String, String> read() {
    if (link.get(LinkSettings.CLIENT_CONFIG).isEmpty()) {
      return new HashMap<>();
    }
    Properties all;
    try {
      all = UserText.properties(file);
    } catch (NoSuchFileException e) {
      throw refused("there is no file " + file + "; every node needs it in its link.config.dir");
    } catch (IOException | IllegalArgumentException e) {
      throw refused("cannot read " + file + ": " + e);
    }
    Map<String, String> given = new HashMap<>();
    for (String name : all.stringPropertyNames()) {
      if (name.equals(SERVERS) || name.matches("(security|ssl|sasl)\\..*")) {
        given.put(name, all.getProperty(name));
      }
    }
    if (!given.containsKey(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG)) {
      throw refused(file + " has no security.protocol; expected the properties of a Kafka client");
    }
    return given;
  }

  /** Credentials go to whatever addresses the source names, so those must prove who they are. */
  private static void requireSecure(AbstractConfig config, SecurityProtocol protocol, Path file) {
    String hostCheck = config.getString(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG);
    if (protocol == SecurityProtocol.SASL_PLAINTEXT) {
      throw refused(
          file
              + " would authenticate without TLS; use SASL_SSL, or give the link --insecure-allow");
    } else if (protocol != SecurityProtocol.PLAINTEXT
        && (hostCheck == null || hostCheck.isEmpty())) {
      throw refused(
          file
              + " turns off the check of host names; remove that, or give the link --insecure-allow");
    }
  }

  /**
   * The parser of {@code sasl.jaas.config} quotes words of it, which may be parts of a password.
   */
  private static String withoutSecrets(RuntimeException failure, Map<String, String> given) {
    if (failure instanceof IllegalArgumentException
        && given.containsKey(SaslConfigs.SASL_JAAS_CONFIG)) {
      return "its sasl.jaas.config is malformed; expected MODULE required username=\"U\" password=\"P\";";
    }
    Throwable cause = failure.getCause();
    return failure.getMessage() + (cause == null ? "" : " (" + cause.getMessage() + ")");
  }

  private static SourceException refused(String sentence) {
    return new SourceException(LagCause.REFUSED, sentence);
  }
}
