package io.millrace.endpoint;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.millrace.model.Metrics;
import io.millrace.model.Metrics.Sample;
import io.millrace.model.TimeSource;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The days until the certificates that a listener uses expire: its own, their chain and those of
 * the authorities that it trusts.
 *
 * <p>Threading: thread-safe.
 */
public final class CertificateMeters {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateMeters.class);
  private static final double DAY_MS = (double) TimeUnit.DAYS.toMillis(1);

  /** A file may hold the key, too. */
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----");

  private final String listener;
  private final TimeSource time;
  private volatile Map<Name, Long> expiriesMs = Map.of();

  private record Name(String setting, String subject) {}

  /**
   * @param listener its title
   */
  public CertificateMeters(Metrics metrics, String listener, TimeSource time) {
    this.listener = listener;
    this.time = time;
    metrics.gauges(
        "millrace.certificate.expiry.days",
        "Days until a certificate in use expires; negative afterwards.",
        this::samples);
  }

  /**
   * Replaces the certificates. Of several with one subject in a file, such as an authority's old
   * and new one, that which lasts longest counts.
   *
   * @param files the PEM text by the name of its setting
   */
  public void onUse(Map<String, String> files) {
    Map<Name, Long> found = new HashMap<>();
    files.forEach(
        (setting, pem) -> {
          for (Matcher block = CERTIFICATE.matcher(pem); block.find(); ) {
            try {
              X509Certificate each = parse(block.group());
              found.merge(
                  new Name(setting, each.getSubjectX500Principal().getName()),
                  each.getNotAfter().toInstant().toEpochMilli(),
                  Math::max);
            } catch (CertificateException e) {
              LOG.warn("cannot read when a certificate in {} expires: {}", setting, e.getMessage());
            }
          }
        });
    expiriesMs = found;
  }

  private static X509Certificate parse(String pem) throws CertificateException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(pem.getBytes(ISO_8859_1)));
  }

  private List<Sample> samples() {
    long nowMs = time.wallClockMs();
    return expiriesMs.entrySet().stream()
        .map(
            each ->
                Sample.of(
                    (each.getValue() - nowMs) / DAY_MS,
                    "listener",
                    listener,
                    "setting",
                    each.getKey().setting(),
                    "subject",
                    each.getKey().subject()))
        .toList();
  }
}
