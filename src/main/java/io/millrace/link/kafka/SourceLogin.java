package io.millrace.link.kafka;

import io.millrace.link.SourceException;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.link.LagCause;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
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
 * client; only its {@code security.}, {@code ssl.} and {@code sasl.} settings count.
 */
final class SourceLogin {
  private static final int MAX_BYTES = 1 << 20;

  private SourceLogin() {}

  /**
   * Reads the file, and prepares connections by it. Blocking.
   *
   * @throws SourceException if it cannot be used; the sentence quotes no value of it
   */
  static ChannelBuilder open(SettingValues link, Path directory) {
    String name = link.get(LinkSettings.CLIENT_CONFIG);
    Path file = directory.resolve(name).toAbsolutePath();
    Map<String, String> given = name.isEmpty() ? Map.of() : read(file);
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
      throw refused("cannot log in by %s: %s".formatted(file, withoutSecrets(e, given)));
    }
  }

  private static Map<String, String> read(Path file) {
    Properties all = new Properties();
    try (InputStream in = Files.newInputStream(file)) {
      all.load(new StringReader(text(in.readNBytes(MAX_BYTES))));
    } catch (NoSuchFileException e) {
      throw refused("there is no file " + file + "; every node needs it in its link.config.dir");
    } catch (IOException | IllegalArgumentException e) {
      throw refused("cannot read " + file + ": " + e);
    }
    Map<String, String> given = new HashMap<>();
    for (String name : all.stringPropertyNames()) {
      if (name.matches("(security|ssl|sasl)\\..*")) {
        given.put(name, all.getProperty(name));
      }
    }
    if (!given.containsKey(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG)) {
      throw refused(file + " has no security.protocol; expected the properties of a Kafka client");
    }
    return given;
  }

  /** The text of a file in UTF-8, or with a byte order mark in UTF-16. */
  private static String text(byte[] bytes) {
    boolean isUtf16 = bytes.length > 1 && (bytes[0] & bytes[1] & 0xfe) == 0xfe;
    return new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
        .replaceFirst("^\uFEFF", "");
  }

  /** Credentials go to whatever addresses the source names, so those must prove who they are. */
  private static void requireSecure(AbstractConfig config, SecurityProtocol protocol, Path file) {
    String hostCheck = config.getString(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG);
    if (protocol == SecurityProtocol.SASL_PLAINTEXT) {
      throw refused(
          file + " would log in without TLS; use SASL_SSL, or give the link --insecure-allow");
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
