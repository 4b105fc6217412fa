package io.millrace.cli.setup;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.system.UserText;
import io.millrace.tls.PemKeyPair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A certificate authority of a setup, with its key. Its files are written once. */
final class Authority {
  private static final long DAYS = 3650;
  private static final long ISSUED_DAYS = 365;
  private static final int NAME_SUFFIX_LENGTH = 8;
  private static final String SIGNS_HANDSHAKES = "KeyUsage:critical=digitalSignature";
  private static final String NO_AUTHORITY = "BasicConstraints:critical=ca:false";

  /**
   * The two authorities. The bus trusts only its own, so that no certificate for a listener or a
   * client can pass for a node.
   */
  enum Kind {
    LISTENERS("ca", "server"),
    NODES("nodes-ca", "node");

    private final String name;

    /** The issued certificate in a node's folder. */
    final String certificateFile;

    final String keyFile;

    Kind(String name, String issued) {
      this.name = name;
      this.certificateFile = issued + ".pem";
      this.keyFile = issued + ".key";
    }

    /** The authority's own key. */
    String ownKeyFile() {
      return name + ".key";
    }
  }

  private final Kind kind;
  private final PemKeyPair own;
  private final X509Certificate certificate;
  private final Keytool keytool;
  private final long issuedDays;

  private Authority(Kind kind, Path folder, Instant now) throws IOException {
    Path certificateFile = folder.resolve(kind.name + ".pem");
    Path keyFile = folder.resolve(kind.ownKeyFile());
    this.kind = kind;
    this.keytool = new Keytool(folder);
    this.own =
        new PemKeyPair(read(certificateFile), read(keyFile))
            .checked(certificateFile.toString(), keyFile.toString());
    this.certificate = own.certificate(certificateFile.toString());
    Instant end = certificate.getNotAfter().toInstant();
    // Clients refuse a certificate once its authority has expired, and alerts should say when.
    this.issuedDays = Math.min(ISSUED_DAYS, Duration.between(now, end).toDays());
    if (issuedDays < 1) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s is valid only until %s; set up a new directory, which gets new authorities"
              .formatted(certificateFile, end));
    }
  }

  /**
   * Reads an authority.
   *
   * @param mayCreate true if nothing can have been signed yet
   * @throws StreamException INVALID_CONFIG if a file is missing or wrong, or it has expired
   */
  static Authority open(Kind kind, Path folder, boolean mayCreate, Instant now)
      throws IOException, InterruptedException {
    Path certificateFile = folder.resolve(kind.name + ".pem");
    Path keyFile = folder.resolve(kind.ownKeyFile());
    if (mayCreate && Files.notExists(certificateFile) && Files.notExists(keyFile)) {
      // Trust stores find an authority by its name, so those of two setups must differ.
      String suffix = SetupFiles.newPassword().substring(0, NAME_SUFFIX_LENGTH);
      PemKeyPair made =
          new Keytool(SetupFiles.privateFolder(folder))
              .generate(
                  "CN=Millrace " + kind.name + " " + suffix,
                  DAYS,
                  Optional.empty(),
                  List.of(
                      "BasicConstraints:critical=ca:true,pathlen:0",
                      "KeyUsage:critical=keyCertSign,cRLSign"));
      SetupFiles.writeSecret(keyFile, made.key());
      SetupFiles.writePublic(certificateFile, made.certificates());
    }
    return new Authority(kind, folder, now);
  }

  /** The certificate of an authority, whose key is not needed. */
  static String pem(Kind kind, Path folder) throws IOException {
    return read(folder.resolve(kind.name + ".pem"));
  }

  private static String read(Path file) throws IOException {
    return SetupFiles.read(existing(file), UserText::pem);
  }

  /** A file that a setup writes only once. */
  static Path existing(Path file) {
    if (Files.notExists(file)) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          file
              + " is missing, and a new one would not fit the existing files; restore it from your"
              + " backup, or set up a new directory");
    }
    return file;
  }

  Kind kind() {
    return kind;
  }

  String pem() {
    return own.certificates();
  }

  /** The lifetime of a certificate that is issued now. */
  long issuedDays() {
    return issuedDays;
  }

  /** True if this PEM file has the authority's own certificate. */
  boolean isIn(Path file) throws IOException {
    return read(file).replaceAll("\\s", "").contains(pem().replaceAll("\\s", ""));
  }

  /** True if the certificate in this file names this authority as its issuer. */
  boolean hasIssued(Path file) throws IOException {
    X509Certificate issued = new PemKeyPair(read(file), "").certificate(file.toString());
    return issued.getIssuerX500Principal().equals(certificate.getSubjectX500Principal());
  }

  /** Writes a new key and its certificate into the node's folder, and returns when that expires. */
  Instant issue(PlannedNode node, Path folder) throws IOException, InterruptedException {
    PemKeyPair made =
        kind == Kind.NODES
            ? generate(Integer.toString(node.id()), "serverAuth,clientAuth", node.host())
            : generate("Millrace node " + node.id(), "serverAuth", node.host());
    SetupFiles.writeSecret(folder.resolve(kind.keyFile), made.key());
    SetupFiles.writePublic(folder.resolve(kind.certificateFile), made.certificates());
    return made.certificate(kind.certificateFile).getNotAfter().toInstant();
  }

  private PemKeyPair generate(String commonName, String usage, Host host)
      throws IOException, InterruptedException {
    // With the loopback names, commands on the node's machine need no address.
    String names =
        Stream.of(host.alternativeName(), "dns:localhost", "ip:127.0.0.1")
            .distinct()
            .collect(Collectors.joining(","));
    return keytool.generate(
        "CN=" + commonName,
        issuedDays,
        Optional.of(own),
        List.of(
            NO_AUTHORITY,
            SIGNS_HANDSHAKES,
            "ExtendedKeyUsage=" + usage,
            "SubjectAlternativeName=" + names));
  }
}
