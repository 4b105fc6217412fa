package io.millrace.endpoint;

import io.millrace.diagnosis.NodeCertificates;
import io.millrace.diagnosis.NodeCertificates.Certificate;
import io.millrace.model.Metrics;
import io.millrace.model.Metrics.Sample;
import io.millrace.model.TimeSource;
import io.millrace.tls.PemCertificates;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The days until the certificates that a listener uses expire: its own, their chain and those of
 * the authorities that it trusts. It also tells the node's diagnosis of them.
 *
 * <p>Threading: thread-safe.
 */
public final class CertificateMeters {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateMeters.class);
  private static final double DAY_MS = (double) TimeUnit.DAYS.toMillis(1);

  private final String listener;
  private final NodeCertificates ofNode;
  private final TimeSource time;
  private volatile Map<Name, Long> expiriesMs = Map.of();

  private record Name(String setting, String subject) {}

  /**
   * @param listener its title
   */
  public CertificateMeters(
      Metrics metrics, String listener, NodeCertificates ofNode, TimeSource time) {
    this.ofNode = ofNode;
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
    List<Certificate> all = new ArrayList<>();
    files.forEach(
        (setting, pem) -> {
          for (X509Certificate each : PemCertificates.parse(pem, cause -> warn(setting, cause))) {
            String subject = each.getSubjectX500Principal().getName();
            long fromMs = each.getNotBefore().toInstant().toEpochMilli();
            long untilMs = each.getNotAfter().toInstant().toEpochMilli();
            found.merge(new Name(setting, subject), untilMs, Math::max);
            all.add(new Certificate(setting, subject, fromMs, untilMs));
          }
        });
    expiriesMs = found;
    ofNode.onUse(listener, all);
  }

  private static void warn(String setting, CertificateException cause) {
    LOG.warn("cannot read when a certificate in {} expires: {}", setting, cause.getMessage());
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
