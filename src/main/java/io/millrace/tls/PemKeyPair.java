package io.millrace.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.X509KeyManager;

/**
 * The certificates and the private key of a listener, as in the PEM files that settings name.
 *
 * @param certificates the listener's own first
 */
public record PemKeyPair(String certificates, String key) {
  private static final Pattern KEY =
      Pattern.compile(
          "-----BEGIN (RSA |EC |ENCRYPTED |)PRIVATE KEY-----(.*?)-----END [A-Z ]+-----",
          Pattern.DOTALL);

  /** A way to sign with each type of key that the listeners can use. */
  private static final Map<String, String> SIGNATURES =
      Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA");

  /**
   * The same pair without any text around its key, which is in the form of PKCS 8, PKCS 1 or SEC 1.
   *
   * @param certificateSetting the name of the setting, for errors
   * @param keySetting the name of the setting, for errors
   * @throws StreamException INVALID_CONFIG if the key is missing, encrypted, neither RSA nor EC, or
   *     not that of the first certificate
   */
  public PemKeyPair checked(String certificateSetting, String keySetting) {
    Matcher block = KEY.matcher(key);
    if (!block.find()) {
      throw invalid(
          "%s has no private key in the form of PKCS 8, PKCS 1 or SEC 1".formatted(keySetting));
    } else if (block.group(1).startsWith("ENCRYPTED") || block.group(2).contains("ENCRYPTED")) {
      throw invalid(
          "the key in %s is encrypted; decrypt it with 'openssl pkey -in OLD -out NEW'"
              .formatted(keySetting));
    }
    PublicKey shown = certificate(certificateSetting).getPublicKey();
    String algorithm = SIGNATURES.get(shown.getAlgorithm());
    if (algorithm == null) {
      throw invalid(
          "the first certificate in %s has a key of the type %s, expected RSA or EC"
              .formatted(certificateSetting, shown.getAlgorithm()));
    }
    String mismatch =
        "the key in %s does not belong to the first certificate in %s"
            .formatted(keySetting, certificateSetting);
    PemKeyPair pair = new PemKeyPair(certificates, block.group());
    try {
      if (!signsFor(pair.privateKey(), shown, algorithm)) {
        throw invalid(mismatch);
      }
      return pair;
    } catch (GeneralSecurityException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, mismatch + ", or cannot be used: " + e.getMessage(), e);
    }
  }

  /** The key, as Vert.x reads it for a listener. */
  public PrivateKey privateKey() throws GeneralSecurityException {
    // Only the first, since the certificates of a CA's file need not be a chain.
    X509Certificate own = certificate("the certificate");
    PemKeyCertOptions options =
        new PemKeyCertOptions()
            .setCertValue(Buffer.buffer(PemCertificates.text(List.of(own))))
            .setKeyValue(Buffer.buffer(key));
    try {
      // The options need a Vert.x instance only to read files.
      X509KeyManager keys = (X509KeyManager) options.getKeyManagerFactory(null).getKeyManagers()[0];
      return keys.getPrivateKey(
          keys.chooseServerAlias(own.getPublicKey().getAlgorithm(), null, null));
    } catch (Exception e) {
      throw new GeneralSecurityException(e.getMessage(), e);
    }
  }

  /**
   * The first certificate.
   *
   * @param setting the name of the setting, for errors
   * @throws StreamException INVALID_CONFIG if it cannot be read
   */
  public X509Certificate certificate(String setting) {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(certificates.getBytes(ISO_8859_1)));
    } catch (CertificateException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, setting + " cannot be read: " + e.getMessage(), e);
    }
  }

  private static boolean signsFor(PrivateKey key, PublicKey shown, String algorithm)
      throws GeneralSecurityException {
    byte[] sample = {1, 2, 3};
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    signature.update(sample);
    byte[] signed = signature.sign();
    signature.initVerify(shown);
    signature.update(sample);
    return signature.verify(signed);
  }

  private static StreamException invalid(String reason) {
    return new StreamException(ErrorCode.INVALID_CONFIG, reason);
  }

  /** Does not show the key. */
  @Override
  public String toString() {
    return "PemKeyPair[" + certificates + "]";
  }
}
