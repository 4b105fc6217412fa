package io.millrace.endpoint;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.millrace.model.ErrorCode;
import io.millrace.model.PemKeyPair;
import io.millrace.model.StreamException;
import io.millrace.model.UserText;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.ListenerSettings.TlsClientAuth;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.tls.TlsEngine;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * TLS configuration of a listener from the {@code tls.*} settings: PEM files, which are read at
 * start and whenever {@link CertificateReload} asks.
 *
 * <p>Threading: reads files, so it is used where that may block.
 */
public final class ListenerTls {
  private static final List<String> KNOWN_PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

  private ListenerTls() {}

  /**
   * Enables TLS in a listener's options if its setting says so.
   *
   * @throws StreamException INVALID_CONFIG if a file is missing, unreadable or not PEM, the key is
   *     not the certificate's, a protocol is not known, or the engine cannot be used
   */
  public static void apply(
      SettingValues settings, Setting<Boolean> enable, NetServerOptions options) {
    if (settings.get(enable)) {
      apply(settings, enable, engine(settings, enable), options);
    }
  }

  /** Enables TLS with an engine that was chosen before. */
  static void apply(
      SettingValues settings, Setting<Boolean> enable, TlsEngine engine, NetServerOptions options) {
    PemKeyPair own = keyPair(settings, enable);
    String authorities = authorities(settings, enable);
    options
        .setSsl(true)
        .setKeyCertOptions(optionsOf(own))
        .setEnabledSecureTransportProtocols(protocols(settings))
        .setSslHandshakeTimeout(settings.get(ListenerSettings.HANDSHAKE_TIMEOUT_MS))
        .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS);
    Setting<String> certificate = ListenerSettings.TLS_SNI_CERTIFICATE_FILE;
    Setting<String> key = ListenerSettings.TLS_SNI_KEY_FILE;
    if (!settings.get(certificate).isEmpty() || !settings.get(key).isEmpty()) {
      PemKeyPair second = keyPair(settings, certificate, key, enable);
      options
          .setSni(true)
          .setKeyCertOptions(new SniCertificates(optionsOf(own), optionsOf(second)));
    }
    TlsClientAuth clients = settings.get(ListenerSettings.TLS_CLIENT_AUTH);
    if (clients != TlsClientAuth.NONE) {
      options
          .setClientAuth(
              clients == TlsClientAuth.REQUIRED ? ClientAuth.REQUIRED : ClientAuth.REQUEST)
          .setTrustOptions(new PemTrustOptions().addCertValue(bytes(authorities)));
    }
    engine.applyTo(options, authorities);
  }

  /** Chooses the engine for the files as they are now; throws as {@link #apply}. */
  public static TlsEngine engine(SettingValues settings, Setting<Boolean> enable) {
    return TlsEngine.choose(settings, authorities(settings, enable));
  }

  /** The authorities of clients' certificates; empty if clients are asked for none. */
  private static String authorities(SettingValues settings, Setting<Boolean> enable) {
    return settings.get(ListenerSettings.TLS_CLIENT_AUTH) == TlsClientAuth.NONE
        ? ""
        : pem(settings, ListenerSettings.TLS_CLIENT_CA_FILE, "CERTIFICATE", enable);
  }

  /** Reads the listeners' certificates and key; throws as {@link #apply}. */
  static PemKeyPair keyPair(SettingValues settings, Setting<Boolean> enable) {
    return keyPair(
        settings, ListenerSettings.TLS_CERTIFICATE_FILE, ListenerSettings.TLS_KEY_FILE, enable);
  }

  private static PemKeyPair keyPair(
      SettingValues settings,
      Setting<String> certificate,
      Setting<String> key,
      Setting<Boolean> enable) {
    return new PemKeyPair(
            pem(settings, certificate, "CERTIFICATE", enable),
            pem(settings, key, "PRIVATE KEY", enable))
        .checked(certificate.name(), key.name());
  }

  private static PemKeyCertOptions optionsOf(PemKeyPair pair) {
    return new PemKeyCertOptions()
        .setCertValue(bytes(pair.certificates()))
        .setKeyValue(bytes(pair.key()));
  }

  private static Buffer bytes(String pem) {
    return Buffer.buffer(pem.getBytes(ISO_8859_1));
  }

  private static Set<String> protocols(SettingValues settings) {
    Set<String> protocols = new LinkedHashSet<>(settings.get(ListenerSettings.TLS_PROTOCOLS));
    if (protocols.isEmpty() || !KNOWN_PROTOCOLS.containsAll(protocols)) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          ListenerSettings.TLS_PROTOCOLS
              + " is '"
              + String.join(",", protocols)
              + "', expected one or more of "
              + String.join(", ", KNOWN_PROTOCOLS));
    }
    return protocols;
  }

  private static String pem(
      SettingValues settings, Setting<String> file, String content, Setting<Boolean> enable) {
    String path = settings.get(file);
    if (path.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          file + " is not set, and " + enable + "=true needs a PEM file with a " + content);
    }
    String text;
    try {
      text = UserText.pem(Path.of(path));
    } catch (IOException | IllegalArgumentException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, file + " is '" + path + "', which cannot be read", e);
    }
    if (!text.contains(" " + content + "-----")) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          file
              + " is '"
              + path
              + "', which is not a PEM file of the expected kind: it has no line '-----BEGIN "
              + content
              + "-----'");
    }
    return text;
  }
}
