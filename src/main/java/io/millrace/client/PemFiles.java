package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.system.UserText;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.function.Function;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * The client's PEM files as options of Vert.x. They are checked when the client is created. Vert.x
 * copies the options for each connection, and a copy reads the files again, so a running client
 * takes a changed file.
 */
final class PemFiles {
  private static final String TRUST = "tls.trust.pem";
  private static final String CERTIFICATE = "tls.certificate.pem";
  private static final String KEY = "tls.key.pem";

  private PemFiles() {}

  /**
   * The trusted CAs.
   *
   * @throws StreamException INVALID_CONFIG if the file cannot be used
   */
  static TrustOptions trust(Vertx vertx, String file) {
    TrustOptions options = new Trust(file);
    check("%s is '%s'".formatted(TRUST, file), () -> options.getTrustManagerFactory(vertx));
    return options;
  }

  /**
   * The client's certificate and key.
   *
   * @throws StreamException INVALID_CONFIG if a file cannot be used
   */
  static KeyCertOptions identity(Vertx vertx, String certificate, String key) {
    KeyCertOptions options = new Identity(certificate, key);
    check(
        "%s is '%s' with %s '%s'".formatted(CERTIFICATE, certificate, KEY, key),
        () -> options.getKeyManagerFactory(vertx));
    return options;
  }

  private static void check(String files, Callable<?> parser) {
    try {
      var _ = parser.call();
    } catch (StreamException e) {
      throw e;
    } catch (Exception e) {
      throw unusable(files, e);
    }
  }

  private static Buffer read(String setting, String file, String kind) {
    String named = "%s is '%s'".formatted(setting, file);
    if (!Files.isReadable(Path.of(file))) {
      throw ClientSettings.contradiction(named + ", which is not a file that can be read");
    }
    try {
      return Buffer.buffer(UserText.pem(Path.of(file), kind));
    } catch (IOException e) {
      throw unusable(named, e);
    }
  }

  private static StreamException unusable(String files, Exception cause) {
    return new StreamException(
        ErrorCode.INVALID_CONFIG, files + ", which cannot be used: " + cause.getMessage(), cause);
  }

  private static final class Trust implements TrustOptions {
    private final String file;

    Trust(String file) {
      this.file = file;
    }

    @Override
    public TrustOptions copy() {
      return new Trust(file);
    }

    @Override
    public TrustManagerFactory getTrustManagerFactory(Vertx vertx) throws Exception {
      return current().getTrustManagerFactory(vertx);
    }

    @Override
    public Function<String, TrustManager[]> trustManagerMapper(Vertx vertx) throws Exception {
      return current().trustManagerMapper(vertx);
    }

    private TrustOptions current() {
      return new PemTrustOptions().addCertValue(read(TRUST, file, "CERTIFICATE"));
    }
  }

  private static final class Identity implements KeyCertOptions {
    private final String certificate;
    private final String key;

    Identity(String certificate, String key) {
      this.certificate = certificate;
      this.key = key;
    }

    @Override
    public KeyCertOptions copy() {
      return new Identity(certificate, key);
    }

    @Override
    public KeyManagerFactory getKeyManagerFactory(Vertx vertx) throws Exception {
      return current().getKeyManagerFactory(vertx);
    }

    @Override
    public Function<String, KeyManagerFactory> keyManagerFactoryMapper(Vertx vertx)
        throws Exception {
      return current().keyManagerFactoryMapper(vertx);
    }

    private KeyCertOptions current() {
      return new PemKeyCertOptions()
          .addCertValue(read(CERTIFICATE, certificate, "CERTIFICATE"))
          .addKeyValue(read(KEY, key, "PRIVATE KEY"));
    }
  }
}
