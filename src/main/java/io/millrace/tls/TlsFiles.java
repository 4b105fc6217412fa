package io.millrace.tls;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.system.UserText;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The reader of a node's PEM files, for a start, a reload and {@code cluster setup}. It returns
 * only what it has parsed, in the form that Vert.x takes, because Vert.x's own errors name no file.
 *
 * <p>Threading: reads files, so it is used where that may block.
 */
public final class TlsFiles {
  private static final int MAX_CHECKED = 16;

  /**
   * The results of checks, by what was read. Each listener reads its files every 10 s, and Vert.x
   * parses a key only into a key store, whose encryption makes a check ten times as slow.
   */
  private static final Map<PemKeyPair, PemKeyPair> CHECKED = new ConcurrentHashMap<>();

  private TlsFiles() {}

  /**
   * A key, and its certificate followed by each issuer once.
   *
   * @throws StreamException INVALID_CONFIG with the file and its setting
   */
  public static PemKeyPair keyPair(
      SettingValues settings, Setting<String> certificate, Setting<String> key) {
    List<X509Certificate> found = certificates(settings, certificate);
    String file = named(settings, certificate);
    PemKeyPair read =
        new PemKeyPair(
            PemCertificates.text(chain(found, file)), read(settings, key, "PRIVATE KEY"));
    if (CHECKED.size() >= MAX_CHECKED) {
      CHECKED.clear();
    }
    return CHECKED.computeIfAbsent(read, pair -> pair.checked(file, named(settings, key)));
  }

  /** The PEM text of trusted CAs; throws as {@link #keyPair}. */
  public static String authorities(SettingValues settings, Setting<String> file) {
    return PemCertificates.text(certificates(settings, file));
  }

  private static List<X509Certificate> certificates(SettingValues settings, Setting<String> file) {
    List<X509Certificate> found =
        PemCertificates.parse(
            read(settings, file, "CERTIFICATE"),
            cause -> {
              throw new StreamException(
                  ErrorCode.INVALID_CONFIG,
                  "a certificate in %s is corrupt (%s); copy it again, with all of its lines"
                      .formatted(named(settings, file), cause.getMessage()),
                  cause);
            });
    if (found.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          named(settings, file) + " has no line '-----BEGIN CERTIFICATE-----'");
    }
    return found;
  }

  /**
   * The first certificate and its issuers. RFC 8446, 4.4.2 allows any order, and Java's key store
   * only this one. A certificate that is left over means that an intermediate is wrong or missing.
   */
  private static List<X509Certificate> chain(List<X509Certificate> found, String file) {
    List<X509Certificate> rest = new ArrayList<>(new LinkedHashSet<>(found));
    List<X509Certificate> chain = new ArrayList<>(List.of(rest.remove(0)));
    while (!rest.isEmpty()) {
      X509Certificate last = chain.get(chain.size() - 1);
      X509Certificate issuer =
          rest.stream()
              .filter(each -> each.getSubjectX500Principal().equals(last.getIssuerX500Principal()))
              .findFirst()
              .orElseThrow(() -> outsideChain(file, rest.get(0), chain));
      rest.remove(issuer);
      chain.add(issuer);
    }
    return chain;
  }

  private static StreamException outsideChain(
      String file, X509Certificate stray, List<X509Certificate> chain) {
    return new StreamException(
        ErrorCode.INVALID_CONFIG,
        ("%s has a certificate of '%s', which is not in the chain of its first one ('%s'); expected"
                + " the node's certificate, and then only its issuers")
            .formatted(
                file, stray.getSubjectX500Principal(), chain.get(0).getSubjectX500Principal()));
  }

  private static String read(SettingValues settings, Setting<String> file, String kind) {
    String path = settings.get(file);
    if (path.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, file + " is not set, expected a PEM file with a " + kind);
    }
    try {
      return UserText.pem(Path.of(path), kind);
    } catch (IOException | InvalidPathException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s cannot be read (%s), expected a PEM file with a %s"
              .formatted(named(settings, file), reason(e), kind),
          e);
    }
  }

  /** The JDK's message for these two is only the path. */
  private static String reason(Exception cause) {
    if (cause instanceof NoSuchFileException) {
      return "there is no such file";
    }
    return cause instanceof AccessDeniedException
        ? "permission denied"
        : String.valueOf(cause.getMessage());
  }

  private static String named(SettingValues settings, Setting<String> file) {
    return "%s '%s'".formatted(file, settings.get(file));
  }
}
