package io.millrace.cli.common;

import io.millrace.client.ClientSettings;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.system.UserText;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** The client's PEM files, for HTTPS to a registry. */
public final class RegistryTls {
  public static final String TRUST = ClientSettings.TLS_TRUST_PEM.name();
  private static final String CERTIFICATE = ClientSettings.TLS_CERTIFICATE_PEM.name();
  private static final String KEY = ClientSettings.TLS_KEY_PEM.name();
  public static final List<String> FILES = List.of(TRUST, CERTIFICATE, KEY);

  private RegistryTls() {}

  /** The settings that name files: the saved ones, under the log-in's, under the properties. */
  static Map<String, String> files(LoginOptions login, Map<String, String> properties) {
    Map<String, String> files = SavedClientSettings.read(System.getenv());
    files.putAll(login.trust());
    files.putAll(properties);
    files.keySet().retainAll(FILES);
    files.values().removeIf(String::isEmpty);
    return files;
  }

  /**
   * A context with these files. The JDK's authorities stay trusted, since the registry of a broker
   * with a private authority may be a public service.
   *
   * @throws StreamException INVALID_CONFIG if a file cannot be used
   */
  static SSLContext context(Map<String, String> files) throws InterruptedException {
    Vertx vertx = CommandVertx.open();
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys(files, vertx), authorities(files.get(TRUST), vertx), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new StreamException(ErrorCode.INVALID_CONFIG, "TLS cannot be set up: " + e, e);
    } finally {
      AdminSession.await(vertx.close());
    }
  }

  private static KeyManager @Nullable [] keys(Map<String, String> files, Vertx vertx) {
    String certificate = files.get(CERTIFICATE);
    String key = files.get(KEY);
    if (certificate == null && key == null) {
      return null;
    } else if (certificate == null || key == null) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s and %s belong together: give both or none".formatted(CERTIFICATE, KEY));
    }
    return read(
        "%s '%s' with %s '%s'".formatted(CERTIFICATE, certificate, KEY, key),
        () ->
            new PemKeyCertOptions()
                .addCertValue(pem(certificate, "CERTIFICATE"))
                .addKeyValue(pem(key, "PRIVATE KEY"))
                .getKeyManagerFactory(vertx)
                .getKeyManagers());
  }

  private static TrustManager[] authorities(@Nullable String file, Vertx vertx)
      throws GeneralSecurityException {
    if (file == null) {
      return trusting(null);
    }
    KeyStore store =
        read(
            "%s '%s'".formatted(TRUST, file),
            () -> new PemTrustOptions().addCertValue(pem(file, "CERTIFICATE")).loadKeyStore(vertx));
    for (X509Certificate usual : ((X509TrustManager) trusting(null)[0]).getAcceptedIssuers()) {
      store.setCertificateEntry("jdk-" + store.size(), usual);
    }
    return trusting(store);
  }

  private static TrustManager[] trusting(@Nullable KeyStore store) throws GeneralSecurityException {
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers();
  }

  private static Buffer pem(String file, String kind) throws IOException {
    return Buffer.buffer(UserText.pem(Path.of(file), kind));
  }

  private static <T> T read(String what, Callable<T> reader) {
    try {
      return reader.call();
    } catch (Exception e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          what + " cannot be read: " + (e instanceof FileSystemException ? e : e.getMessage()),
          e);
    }
  }
}
