package io.millrace.endpoint;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The warning about a certificate that peers refuse for its dates. Without it only they would learn
 * why they cannot connect. A renewal with such a certificate waits while the former one is valid.
 *
 * <p>Threading: one thread at a time.
 */
public final class CertificateExpiry {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiry.class);

  /** The warning comes in the last tenth of a lifetime. Tools that renew do so earlier. */
  private static final int LATE_PARTS = 10;

  private final String setting;
  private final TimeSource time;
  private String logged = "";
  private @Nullable X509Certificate accepted;

  /**
   * @param setting the name of the setting with the certificate's file
   */
  public CertificateExpiry(String setting, TimeSource time) {
    this.setting = setting;
    this.time = time;
  }

  /**
   * Warns if the certificate is not valid now or expires soon, once for each problem.
   *
   * @throws StreamException INVALID_CONFIG if it is not valid now, and the last accepted one is
   */
  public void check(X509Certificate certificate) {
    Instant now = Instant.ofEpochMilli(time.wallClockMs());
    String problem = refusal(certificate, now);
    if (!problem.isEmpty() && accepted != null && refusal(accepted, now).isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, "the new certificate in " + setting + " " + problem);
    }
    accepted = certificate;
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    if (problem.isEmpty()
        && now.isAfter(until.minus(Duration.between(from, until).dividedBy(LATE_PARTS)))) {
      problem = "expires at " + until;
    }
    if (!problem.isEmpty() && !problem.equals(logged)) {
      LOG.warn("the certificate in {} {}; replace the file", setting, problem);
    }
    logged = problem;
  }

  /** The reason why peers refuse a certificate for its dates; empty if they do not. */
  private static String refusal(X509Certificate certificate, Instant now) {
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    if (now.isAfter(until)) {
      return "expired at " + until + ", so peers refuse it";
    }
    return now.isBefore(from) ? "is not valid before " + from + ", so peers refuse it" : "";
  }
}
