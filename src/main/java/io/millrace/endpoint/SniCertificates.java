package io.millrace.endpoint;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.util.List;
import java.util.function.Function;
import javax.net.ssl.KeyManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * A listener's certificate, with a second one for the clients that ask for one of its names (SNI).
 * Given both as a list, Vert.x may give either to a client that names no host.
 */
final class SniCertificates extends PemKeyCertOptions {
  private final PemKeyCertOptions second;

  SniCertificates(PemKeyCertOptions first, PemKeyCertOptions second) {
    super(first);
    this.second = second;
  }

  PemKeyCertOptions second() {
    return second;
  }

  @Override
  public Function<String, KeyManagerFactory> keyManagerFactoryMapper(Vertx vertx) throws Exception {
    return second.keyManagerFactoryMapper(vertx);
  }

  @Override
  public SniCertificates copy() {
    return new SniCertificates(this, second.copy());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SniCertificates that && contents().equals(that.contents());
  }

  @Override
  public int hashCode() {
    return contents().hashCode();
  }

  private List<Buffer> contents() {
    return List.of(getCertValue(), getKeyValue(), second.getCertValue(), second.getKeyValue());
  }
}
