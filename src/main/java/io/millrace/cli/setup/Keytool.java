package io.millrace.cli.setup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.tls.PemKeyPair;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * The keytool of the running JDK, which generates keys and certificates. Java has no API for that.
 * Keys pass to and from the tool in a temporary keystore with a random password.
 */
final class Keytool {
  private static final String PASSWORD_VARIABLE = "KEYSTORE_PASSWORD";
  private static final String NEW = "new";
  private static final String SIGNER = "signer";
  private static final int PEM_LINE_LENGTH = 64;

  /** The format that keytool opens fastest. Its weak encryption is no risk in a private file. */
  private static final String STORE_TYPE = "JKS";

  private final Path folder;

  /**
   * @param folder for the temporary keystore
   */
  Keytool(Path folder) {
    this.folder = folder;
  }

  /**
   * Generates a P-256 key and its certificate. That is valid from an hour ago, for slow clocks.
   *
   * @param signer empty for a self-signed certificate
   * @param extensions in the syntax of keytool's {@code -ext}
   */
  PemKeyPair generate(
      String subject, long days, Optional<PemKeyPair> signer, List<String> extensions)
      throws IOException, InterruptedException {
    List<String> options =
        new ArrayList<>(List.of("-genkeypair", "-alias", NEW, "-dname", subject));
    options.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1"));
    options.addAll(List.of("-startdate", "-1H", "-validity", Long.toString(days)));
    extensions.forEach(extension -> options.addAll(List.of("-ext", extension)));
    char[] password = SetupFiles.newPassword().toCharArray();
    Path file = Files.createTempFile(folder, ".", ".tmp");
    try {
      KeyStore store = KeyStore.getInstance(STORE_TYPE);
      store.load(null, password);
      if (signer.isPresent()) {
        addSigner(store, signer.get(), password);
        options.addAll(List.of("-signer", SIGNER));
      }
      try (OutputStream out = Files.newOutputStream(file)) {
        store.store(out, password);
      }
      run(options, file, new String(password));
      try (InputStream in = Files.newInputStream(file)) {
        store.load(in, password);
      }
      return new PemKeyPair(
          pem("CERTIFICATE", store.getCertificate(NEW).getEncoded()),
          pem("PRIVATE KEY", store.getKey(NEW, password).getEncoded()));
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot use a keystore: " + e.getMessage(), e);
    } finally {
      SetupFiles.discard(file);
    }
  }

  private static void addSigner(KeyStore store, PemKeyPair signer, char[] password)
      throws GeneralSecurityException {
    store.setKeyEntry(
        SIGNER, signer.privateKey(), password, new Certificate[] {signer.certificate(SIGNER)});
  }

  private static void run(List<String> options, Path store, String password)
      throws IOException, InterruptedException {
    String program = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    List<String> command = new ArrayList<>(List.of(program, "-J-XX:TieredStopAtLevel=1"));
    command.addAll(options);
    command.addAll(List.of("-keystore", store.toString(), "-storetype", STORE_TYPE));
    command.addAll(List.of("-storepass:env", PASSWORD_VARIABLE, "-keypass:env", PASSWORD_VARIABLE));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put(PASSWORD_VARIABLE, password);
    // They may start an agent on a port that this process has.
    builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS"));
    Process process;
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          program + " cannot be run, and is needed for certificates; use a Java that has it",
          e);
    }
    try (InputStream output = process.getInputStream()) {
      process.getOutputStream().close(); // A question would otherwise wait for its answer.
      String said = new String(output.readAllBytes(), Charset.defaultCharset());
      if (process.waitFor() != 0) {
        throw new IOException("keytool has failed: " + said.strip().replaceAll("\\s+", " "));
      }
    } finally {
      process.destroy();
    }
  }

  private static String pem(String label, byte[] der) {
    String text =
        Base64.getMimeEncoder(PEM_LINE_LENGTH, "\n".getBytes(US_ASCII)).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n";
  }
}
