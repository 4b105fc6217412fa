package io.millrace.endpoint;

import io.millrace.model.TimeSource;
import java.security.cert.X509Certificate;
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

  /** Warns if the certificate is not valid now, once for each problem. */
  public void check(X509Certificate certificate) {
    Instant now = Instant.ofEpochMilli(time.wallClockMs());
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    String problem =
        now.isAfter(until)
            ? "expired at " + until
            : now.isBefore(from) ? "is not valid before " + from : "";
    if (!problem.isEmpty() && !problem.equals(logged)) {
      LOG.warn("the certificate in {} {}, so peers refuse it; replace the file", setting, problem);
    }
    logged = problem;
  }
}
