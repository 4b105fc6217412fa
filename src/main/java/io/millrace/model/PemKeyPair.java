package io.millrace.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The certificates and the private key of a listener, as in the PEM files that settings name.
 *
 * @param certificates the listener's own first
 */
public record PemKeyPair(String certificates, String key) {
  private static final Pattern KEY =
      Pattern.compile(
          "-----BEGIN (RSA |EC |ENCRYPTED |)PRIVATE KEY-----(.*?)-----END", Pattern.DOTALL);

  /** A way to sign with each type of key that the listeners can use. */
  private static final Map<String, String> SIGNATURES =
      Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA");

  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final int LONG_LENGTH = 0x80;
  private static final byte[] VERSION_0 = {2, 1, 0};

  /**
   * The same pair with its key in the form of PKCS 8; it may have been in that of PKCS 1 or SEC 1.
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
    try {
      byte[] given = Base64.getMimeDecoder().decode(block.group(2));
      byte[] pkcs8 = block.group(1).isEmpty() ? given : toPkcs8(given, shown);
      if (!signsFor(pkcs8, shown, algorithm)) {
        throw invalid(mismatch);
      }
      return new PemKeyPair(
          certificates,
          "-----BEGIN PRIVATE KEY-----\n"
              + Base64.getMimeEncoder().encodeToString(pkcs8)
              + "\n-----END PRIVATE KEY-----\n");
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, mismatch + ", or cannot be used: " + e.getMessage(), e);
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

  private static boolean signsFor(byte[] pkcs8, PublicKey shown, String algorithm)
      throws GeneralSecurityException {
    byte[] sample = {1, 2, 3};
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(
        KeyFactory.getInstance(shown.getAlgorithm())
            .generatePrivate(new PKCS8EncodedKeySpec(pkcs8)));
    signature.update(sample);
    byte[] signed = signature.sign();
    signature.initVerify(shown);
    signature.update(sample);
    return signature.verify(signed);
  }

  /**
   * PKCS 8 (RFC 5208) is a version, an algorithm and the key in its traditional form. The algorithm
   * is the first element of the public key, as the JDK encodes it in DER.
   */
  private static byte[] toPkcs8(byte[] traditional, PublicKey shown) {
    byte[] info = shown.getEncoded();
    int start = headerBytes(info, 0);
    int header = headerBytes(info, start);
    int length =
        header == 2 ? info[start + 1] : new BigInteger(1, info, start + 2, header - 2).intValue();
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    content.writeBytes(VERSION_0);
    content.write(info, start, header + length);
    content.writeBytes(element(OCTET_STRING, traditional));
    return element(SEQUENCE, content.toByteArray());
  }

  /** The size of the tag and length of the DER element at this index. */
  private static int headerBytes(byte[] der, int index) {
    int first = Byte.toUnsignedInt(der[index + 1]);
    return first < LONG_LENGTH ? 2 : 2 + first - LONG_LENGTH;
  }

  private static byte[] element(int tag, byte[] content) {
    ByteArrayOutputStream der = new ByteArrayOutputStream();
    der.write(tag);
    int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(content.length | 1) / Byte.SIZE;
    if (content.length >= LONG_LENGTH) {
      der.write(LONG_LENGTH + lengthBytes);
    }
    for (int i = lengthBytes - 1; i >= 0; i--) {
      der.write(content.length >> (Byte.SIZE * i));
    }
    der.writeBytes(content);
    return der.toByteArray();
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
