package io.millrace.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.ClusterSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.tls.PemKeyPair;
import io.millrace.tls.TlsEngine;
import io.millrace.tls.TlsFiles;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS of the bus: both ends prove which node they are, by the common name of a certificate
 * that the cluster's own authority has signed.
 */
public final class ClusterTls {
  private final PemKeyPair own;
  private final String authority;
  private final TlsEngine engine;

  private ClusterTls(SettingValues settings, PemKeyPair own, String authority) {
    this.own = own;
    this.authority = authority;
    this.engine = TlsEngine.choose(settings, peerCertificates());
  }

  /**
   * Reads the files that the settings name; empty if they name none.
   *
   * @throws StreamException INVALID_CONFIG if only some are named, one cannot be read, or the
   *     certificate is another node's or another key's
   */
  public static Optional<ClusterTls> of(SettingValues settings) {
    List<Setting<String>> files =
        List.of(
            ClusterSettings.CLUSTER_TLS_CERTIFICATE,
            ClusterSettings.CLUSTER_TLS_KEY,
            ClusterSettings.CLUSTER_TLS_CA);
    List<Setting<String>> unset =
        files.stream().filter(file -> settings.get(file).isEmpty()).toList();
    if (unset.equals(files)) {
      return Optional.empty();
    } else if (!unset.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          unset.get(0)
              + " is not set, expected a PEM file; the three cluster.tls.* files are given"
              + " together or not at all");
    }
    ClusterTls tls =
        new ClusterTls(
            settings,
            TlsFiles.keyPair(
                settings, ClusterSettings.CLUSTER_TLS_CERTIFICATE, ClusterSettings.CLUSTER_TLS_KEY),
            TlsFiles.authorities(settings, ClusterSettings.CLUSTER_TLS_CA));
    int nodeId = settings.get(ServerSettings.NODE_ID);
    String name = PeerName.of(tls.ownCertificate()).orElse("");
    if (nodeId < 0 || !name.equals(Integer.toString(nodeId))) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          String.format(
              "%s is for '%s' and %s is %s; with cluster.tls.* the certificate's common name must"
                  + " be node.id, %s",
              ClusterSettings.CLUSTER_TLS_CERTIFICATE,
              name,
              ServerSettings.NODE_ID,
              nodeId,
              nodeId < 0
                  ? "which a node with an empty data directory must be given"
                  : "so use a certificate with CN=" + nodeId));
    }
    return Optional.of(tls);
  }

  /** The certificate of this node. */
  public X509Certificate ownCertificate() {
    return own.certificate(ClusterSettings.CLUSTER_TLS_CERTIFICATE.name());
  }

  /** The PEM text of this node's and the authority's certificates, by their settings. */
  public Map<String, String> certificates() {
    return Map.of(
        ClusterSettings.CLUSTER_TLS_CERTIFICATE.name(),
        own.certificates(),
        ClusterSettings.CLUSTER_TLS_CA.name(),
        authority);
  }

  /** The engine for these files, if the node starts with them. */
  public TlsEngine engine() {
    return engine;
  }

  /** The other nodes are expected to have such keys as this one or the authority. */
  private String peerCertificates() {
    return own.certificates() + authority;
  }

  /**
   * @param running the engine that the node has started with
   * @throws StreamException INVALID_CONFIG if the files need another
   */
  void applyTo(EventBusOptions options, TlsEngine running) {
    running.applyTo(options, peerCertificates());
    options
        .setSsl(true)
        .setTrustAll(false) // The event bus trusts every server by default.
        .setKeyCertOptions(
            new PemKeyCertOptions()
                .setCertValue(bytes(own.certificates()))
                .setKeyValue(bytes(own.key())))
        .setTrustOptions(new PemTrustOptions().addCertValue(bytes(authority)))
        .setClientAuth(ClientAuth.REQUIRED);
  }

  private static Buffer bytes(String pem) {
    return Buffer.buffer(pem.getBytes(ISO_8859_1));
  }

  /** Whether it has the same certificates and key. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ClusterTls tls
        && own.equals(tls.own)
        && authority.equals(tls.authority);
  }

  @Override
  public int hashCode() {
    return own.hashCode();
  }
}
