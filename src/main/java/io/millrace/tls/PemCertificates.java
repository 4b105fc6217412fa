package io.millrace.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The certificates in the text of a PEM file, which may hold a key, too. */
public final class PemCertificates {
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----");

  private PemCertificates() {}

  /**
   * The certificates that can be read, in their order.
   *
   * @param onUnreadable is told of each of the others
   */
  public static List<X509Certificate> parse(
      String pem, Consumer<CertificateException> onUnreadable) {
    List<X509Certificate> found = new ArrayList<>();
    for (Matcher block = CERTIFICATE.matcher(pem); block.find(); ) {
      try {
        found.add(
            (X509Certificate)
                CertificateFactory.getInstance("X.509")
                    .generateCertificate(
                        new ByteArrayInputStream(block.group().getBytes(ISO_8859_1))));
      } catch (CertificateException e) {
        onUnreadable.accept(e);
      }
    }
    return found;
  }
}
