package io.millrace.tls;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.ListenerSettings.TlsEngineChoice;
import io.millrace.model.config.SettingValues;
import io.netty.handler.ssl.OpenSsl;
import io.vertx.core.net.OpenSSLEngineOptions;
import io.vertx.core.net.TCPSSLOptions;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation of TLS for a port: BoringSSL, or the JDK's where BoringSSL does not load or
 * may not accept the same peers. With both, the JDK checks the chains of certificates, and its
 * security settings limit the cipher suites. A port keeps its engine until the node stops.
 *
 * <p>Threading: immutable. {@link #choose} may unpack and load the library, so it blocks.
 */
public final class TlsEngine {
  /** The keys whose signatures BoringSSL verifies; Netty has no way to add others. */
  public static final String BORINGSSL_PEER_KEYS = "RSA, P-256 and P-384";

  private static final Logger LOG = LoggerFactory.getLogger(TlsEngine.class);
  private static final Set<Integer> BORINGSSL_CURVE_BITS = Set.of(256, 384);
  private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

  /** BoringSSL cannot turn these off. */
  private static final List<String> TLS_13_SUITES =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  private final String description;

  /** Empty for the JDK's engine, which has its own. */
  private final List<String> boringSslSuites;

  private TlsEngine(String description, List<String> boringSslSuites) {
    this.description = description;
    this.boringSslSuites = boringSslSuites;
  }

  /**
   * Chooses the engine as {@code tls.engine} says.
   *
   * @param peerCertificates PEM text of certificates with such keys as peers are expected to have;
   *     empty if they need none
   * @throws StreamException INVALID_CONFIG if the setting demands BoringSSL, which cannot be used
   */
  public static TlsEngine choose(SettingValues settings, String peerCertificates) {
    TlsEngineChoice choice = settings.get(ListenerSettings.TLS_ENGINE);
    if (choice == TlsEngineChoice.JDK) {
      return jdk(ListenerSettings.TLS_ENGINE + " is jdk");
    }
    if (choice == TlsEngineChoice.AUTO && !peerCertificates.isEmpty()) {
      // An authority may have signed keys of any kind.
      return jdk("peers have certificates, and it verifies more kinds of keys");
    }
    SSLContext jvm = jvmContext();
    Optional<String> obstacle =
        unverifiableKey(peerCertificates).or(TlsEngine::loadFailure).or(() -> restriction(jvm));
    if (obstacle.isEmpty()) {
      return new TlsEngine("BoringSSL", commonSuites(jvm));
    }
    if (choice == TlsEngineChoice.BORINGSSL) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s is boringssl, but %s; set it to auto or jdk"
              .formatted(ListenerSettings.TLS_ENGINE, obstacle.get()));
    }
    return jdk(obstacle.get());
  }

  private static TlsEngine jdk(String reason) {
    return new TlsEngine("the JDK's engine, since " + reason, List.of());
  }

  /**
   * Has a server or client use this engine.
   *
   * @param peerCertificates as for {@link #choose}; they may have been renewed since
   * @throws StreamException INVALID_CONFIG if they need the other engine
   */
  public void applyTo(TCPSSLOptions options, String peerCertificates) {
    if (boringSslSuites.isEmpty()) {
      return;
    }
    Optional<String> obstacle = unverifiableKey(peerCertificates);
    if (obstacle.isPresent()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s; restart the node with %s=jdk"
              .formatted(obstacle.get(), ListenerSettings.TLS_ENGINE));
    }
    options.setSslEngineOptions(new OpenSSLEngineOptions());
    // Vert.x would enable all that BoringSSL has, also those that the JDK has given up.
    boringSslSuites.forEach(options::addEnabledCipherSuite);
  }

  private static Optional<String> unverifiableKey(String pem) {
    // Vert.x refuses a file with a certificate that cannot be read.
    return PemCertificates.parse(pem, cause -> LOG.debug("cannot read a certificate", cause))
        .stream()
        .filter(certificate -> !isVerifiable(certificate.getPublicKey()))
        .findFirst()
        .map(
            certificate ->
                "BoringSSL verifies only %s keys, and the certificate of '%s' has another"
                    .formatted(BORINGSSL_PEER_KEYS, certificate.getSubjectX500Principal()));
  }

  private static boolean isVerifiable(PublicKey key) {
    return key instanceof ECPublicKey point
        ? BORINGSSL_CURVE_BITS.contains(point.getParams().getCurve().getField().getFieldSize())
        : key.getAlgorithm().equals("RSA");
  }

  private static Optional<String> loadFailure() {
    if (OpenSsl.isAvailable()) {
      return Optional.empty();
    }
    LOG.debug("BoringSSL does not load", OpenSsl.unavailabilityCause());
    return Optional.of(
        "BoringSSL does not load: it needs Linux on x86-64 or Arm64, and a java.io.tmpdir that is"
            + " writable and not mounted noexec");
  }

  /** Why BoringSSL cannot keep to the JVM's security settings, such as disabled algorithms. */
  private static Optional<String> restriction(SSLContext jvm) {
    String provider = jvm.getProvider().getName();
    if (!provider.equals("SunJSSE")) {
      return Optional.of("the JVM's security settings prefer the provider " + provider);
    }
    SSLParameters enabled = serverParameters(jvm);
    List<String> suites = commonSuites(jvm);
    return List.of(enabled.getProtocols()).containsAll(PROTOCOLS)
            && suites.containsAll(TLS_13_SUITES)
            && suites.size() > TLS_13_SUITES.size()
        ? Optional.empty()
        : Optional.of("BoringSSL cannot keep to the JVM's protocols and cipher suites");
  }

  /** The cipher suites that the JVM enables and BoringSSL has, in the JVM's order. */
  private static List<String> commonSuites(SSLContext jvm) {
    return Stream.of(serverParameters(jvm).getCipherSuites())
        .filter(OpenSsl.availableJavaCipherSuites()::contains)
        .toList();
  }

  private static SSLParameters serverParameters(SSLContext jvm) {
    return jvm.createSSLEngine().getSSLParameters();
  }

  /** A context without the JVM's trusted certificates, which take long to read. */
  private static SSLContext jvmContext() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[0], new TrustManager[0], null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM has no TLS", e);
    }
  }

  /** The engine's name for the log; for the JDK's, with the reason. */
  @Override
  public String toString() {
    return description;
  }
}
