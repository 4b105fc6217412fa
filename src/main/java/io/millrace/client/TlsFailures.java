package io.millrace.client;

import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * The wording of a failed connection that names the TLS setting at fault. Vert.x reports every
 * failed handshake as "Failed to create SSL connection", so the reason is taken from its causes.
 */
final class TlsFailures {
  /** The advice for a client without TLS whose peer has not answered. */
  static final String IF_ENCRYPTED = "; if the broker uses TLS, set tls.enabled=true";

  private static final int MAX_CAUSES = 10;

  private TlsFailures() {}

  /** The reason with its remedy, or the failure's own message if TLS is not the cause. */
  static String reason(Throwable failure) {
    List<Throwable> causes =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
    if (!has(causes, SSLException.class)) {
      return ClientExceptions.reason(failure);
    }
    String detail = ClientExceptions.reason(causes.get(causes.size() - 1));
    String words = detail.toLowerCase(Locale.ROOT);
    if (has(causes, NotSslRecordException.class)) {
      return "that port does not use TLS; enable it on the broker, or set tls.enabled=false";
    } else if (has(causes, CertificateExpiredException.class)
        || has(causes, CertificateNotYetValidException.class)) {
      return "the broker's certificate is not valid at this time (%s); renew it, or correct the clock"
          .formatted(detail);
    } else if (words.startsWith("no subject alternative") || words.startsWith("no name matching")) {
      return "the broker's certificate does not name this host (%s); use one of its names in bootstrap.servers, as tls.verify.hostname demands"
          .formatted(detail);
    } else if (has(causes, CertificateException.class)) {
      return "the broker's certificate is not trusted (%s); set tls.trust.pem to the certificate of the CA that has signed it"
          .formatted(detail);
    } else if (words.matches(".*alert.*(certificate|unknown_ca).*")) {
      return "the broker demands a client certificate that it trusts (%s); set tls.certificate.pem and tls.key.pem"
          .formatted(detail);
    }
    return "TLS has failed (%s); check that this port uses TLS, as tls.enabled says"
        .formatted(detail);
  }

  private static boolean has(List<Throwable> causes, Class<? extends Throwable> type) {
    return causes.stream().anyMatch(type::isInstance);
  }
}
