package io.millrace.endpoint;

import io.millrace.model.TimeSource;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The warning about a certificate that peers refuse for its dates. Without it only they would learn
 * why they cannot connect.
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

  /**
   * @param setting the name of the setting with the certificate's file
   */
  public CertificateExpiry(String setting, TimeSource time) {
    this.setting = setting;
    this.time = time;
  }

  /** Warns if the certificate is not valid now or expires soon, once for each problem. */
  public void check(X509Certificate certificate) {
    Instant now = Instant.ofEpochMilli(time.wallClockMs());
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    String problem = "";
    if (now.isAfter(until)) {
      problem = "expired at " + until + ", so peers refuse it";
    } else if (now.isBefore(from)) {
      problem = "is not valid before " + from + ", so peers refuse it";
    } else if (now.isAfter(until.minus(Duration.between(from, until).dividedBy(LATE_PARTS)))) {
      problem = "expires at " + until;
    }
    if (!problem.isEmpty() && !problem.equals(logged)) {
      LOG.warn("the certificate in {} {}; replace the file", setting, problem);
    }
    logged = problem;
  }
}
