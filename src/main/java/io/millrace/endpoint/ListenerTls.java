package io.millrace.endpoint;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.ListenerSettings.TlsClientAuth;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.tls.PemKeyPair;
import io.millrace.tls.TlsEngine;
import io.millrace.tls.TlsFiles;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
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
      apply(settings, engine(settings), options);
    }
  }

  /** Enables TLS with an engine that was chosen before. */
  static void apply(SettingValues settings, TlsEngine engine, NetServerOptions options) {
    PemKeyPair own = keyPair(settings);
    String authorities = authorities(settings);
    options
        .setSsl(true)
        .setKeyCertOptions(optionsOf(own))
        .setEnabledSecureTransportProtocols(protocols(settings))
        .setSslHandshakeTimeout(settings.get(ListenerSettings.HANDSHAKE_TIMEOUT_MS))
        .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS);
    Setting<String> certificate = ListenerSettings.TLS_SNI_CERTIFICATE_FILE;
    Setting<String> key = ListenerSettings.TLS_SNI_KEY_FILE;
    if (!settings.get(certificate).isEmpty() || !settings.get(key).isEmpty()) {
      PemKeyPair second = TlsFiles.keyPair(settings, certificate, key);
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
  public static TlsEngine engine(SettingValues settings) {
    return TlsEngine.choose(settings, authorities(settings));
  }

  /** The authorities of clients' certificates; empty if clients are asked for none. */
  private static String authorities(SettingValues settings) {
    return settings.get(ListenerSettings.TLS_CLIENT_AUTH) == TlsClientAuth.NONE
        ? ""
        : TlsFiles.authorities(settings, ListenerSettings.TLS_CLIENT_CA_FILE);
  }

  /** Reads the listeners' certificates and key; throws as {@link #apply}. */
  static PemKeyPair keyPair(SettingValues settings) {
    return TlsFiles.keyPair(
        settings, ListenerSettings.TLS_CERTIFICATE_FILE, ListenerSettings.TLS_KEY_FILE);
  }

  private static PemKeyCertOptions optionsOf(PemKeyPair pair) {
    return new PemKeyCertOptions()
        .setCertValue(bytes(pair.certificates()))
        .setKeyValue(bytes(pair.key()));
  }

  private static Buffer bytes(String pem) {
    return Buffer.buffer(pem.getBytes(ISO_8859_1));
  }

  /**
   * The enabled versions of TLS.
   *
   * @throws StreamException INVALID_CONFIG if there is none, or one is not known
   */
  public static Set<String> protocols(SettingValues settings) {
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
}
