package io.millrace.endpoint.access;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.BearerToken;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.system.UserText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * The URL of an issuer's keys. The files of its authorities and of its bearer token are read for
 * each fetch, since Kubernetes replaces them while the node runs.
 *
 * <p>Threading: thread-safe; blocks.
 */
final class KeySource {
  private static final int TIMEOUT_MS = 5_000;
  private static final int MAX_BYTES = 1 << 20;

  private final String url;
  private final String caFile;
  private final String tokenFile;

  KeySource(SettingValues issuer) {
    this.url = issuer.get(SecuritySettings.OAUTH_JWKS_URL);
    this.caFile = issuer.get(SecuritySettings.OAUTH_JWKS_CA_FILE);
    this.tokenFile = issuer.get(SecuritySettings.OAUTH_JWKS_TOKEN_FILE);
  }

  /**
   * Fetches the JSON Web Key Set.
   *
   * @throws StreamException INVALID_CONFIG if one of the files cannot be used
   */
  String fetch() throws IOException {
    URLConnection connection = URI.create(url).toURL().openConnection();
    connection.setConnectTimeout(TIMEOUT_MS);
    connection.setReadTimeout(TIMEOUT_MS);
    connection.setUseCaches(false);
    if (connection instanceof HttpsURLConnection https && !caFile.isEmpty()) {
      https.setSSLSocketFactory(trustingOnlyTheFile());
    }
    if (connection instanceof HttpURLConnection http) {
      ask(http);
    }
    try (InputStream body = connection.getInputStream()) {
      return new String(body.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
    }
  }

  private void ask(HttpURLConnection http) throws IOException {
    if (!tokenFile.isEmpty()) {
      http.setRequestProperty("Authorization", "Bearer " + BearerToken.read(tokenFile));
      // The token is for this address only.
      http.setInstanceFollowRedirects(false);
    }
    int status = http.getResponseCode();
    if (status != HttpURLConnection.HTTP_OK) {
      http.disconnect();
      throw new IOException("the issuer answered with status " + status);
    }
  }

  private SSLSocketFactory trustingOnlyTheFile() {
    try {
      // A file in DER passes through Latin-1 unchanged.
      InputStream pem =
          new ByteArrayInputStream(
              UserText.pem(Path.of(caFile)).getBytes(StandardCharsets.ISO_8859_1));
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (Certificate one : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
        store.setCertificateEntry("authority-" + store.size(), one);
      }
      if (store.size() == 0) {
        throw new CertificateException("it has no certificate");
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (IOException | GeneralSecurityException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s '%s' cannot be read: %s".formatted(SecuritySettings.OAUTH_JWKS_CA_FILE, caFile, e),
          e);
    }
  }

  @Override
  public String toString() {
    return BrokerSettings.withoutCredentials(url);
  }
}
