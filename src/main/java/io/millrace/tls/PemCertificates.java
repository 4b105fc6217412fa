package io.millrace.tls;

import java.io.ByteArrayInputStream;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The certificates in the text of a PEM file, which may hold a key, too. */
public final class PemCertificates {
  private static final String BEGIN = "-----BEGIN CERTIFICATE-----";
  private static final String END = "-----END CERTIFICATE-----";

  /** A whole block, or else the first or last line of a broken one. */
  private static final Pattern CERTIFICATE =
      Pattern.compile(BEGIN + "([^-]*)" + END + "|" + BEGIN + "|" + END);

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
        found.add(decode(block.group(1)));
      } catch (CertificateException e) {
        onUnreadable.accept(e);
      }
    }
    return found;
  }

  /** Takes any white space, as Vert.x does; the JDK's reader of PEM does not. */
  private static X509Certificate decode(@Nullable String base64) throws CertificateException {
    if (base64 == null) {
      throw new CertificateException("its BEGIN or END line is missing");
    }
    try {
      byte[] der = Base64.getDecoder().decode(base64.replaceAll("\\s", ""));
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(der));
    } catch (IllegalArgumentException e) {
      throw new CertificateException("it is not in Base64", e);
    }
  }

  /** The PEM text of these certificates. */
  static String text(List<X509Certificate> certificates) {
    StringBuilder text = new StringBuilder();
    for (X509Certificate each : certificates) {
      try {
        String base64 = Base64.getMimeEncoder().encodeToString(each.getEncoded());
        text.append(String.join("\n", BEGIN, base64, END, ""));
      } catch (CertificateEncodingException e) {
        throw new IllegalStateException("a parsed certificate keeps its bytes", e);
      }
    }
    return text.toString();
  }
}
