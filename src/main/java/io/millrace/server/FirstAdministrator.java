package io.millrace.server;

import io.millrace.model.access.ScramMechanism;
import io.millrace.model.access.ScramVerifier;
import io.millrace.model.access.User;
import io.millrace.model.config.KafkaListeners;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.system.UserText;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Arrays;

/**
 * The first user of a cluster, who may do everything, and the file with the random password: a
 * properties file of Kafka clients in the data directory, which only its owner can read.
 */
final class FirstAdministrator {
  private static final int SECRET_BITS = 130;

  private final Path file;
  private final Path fresh;
  private final boolean kafkaTls;
  private final boolean tcpTls;
  private final SecureRandom random = new SecureRandom();

  FirstAdministrator(Path dataDirectory, SettingValues settings) {
    this.file = dataDirectory.resolve("admin.properties").toAbsolutePath();
    this.fresh = dataDirectory.resolve("admin.properties.new");
    this.kafkaTls =
        KafkaListeners.of(settings).stream()
            .filter(listener -> listener.protocol().requiresLogin())
            .findFirst()
            .orElseGet(() -> KafkaListeners.first(settings))
            .protocol()
            .hasTls();
    this.tcpTls = settings.get(ListenerSettings.TCP_TLS_ENABLE);
  }

  Path file() {
    return file;
  }

  /**
   * Makes the user with a new password, which is in a file beside the present one until {@link
   * #keep} or {@link #discard}.
   */
  User create() throws IOException {
    String password = randomText();
    write(password);
    byte[] salt = randomText().getBytes(StandardCharsets.UTF_8);
    return new User(
        User.ADMIN,
        true,
        Arrays.stream(ScramMechanism.values())
            .map(
                mechanism ->
                    ScramVerifier.of(mechanism, password, salt, ScramVerifier.MIN_ITERATIONS))
            .toList());
  }

  /** Writes the log-in beside the present file. */
  void write(String password) throws IOException {
    discard();
    Files.writeString(Files.createFile(fresh, onlyForOwner()), properties(escaped(password)));
  }

  /** Whether the present file exists, and lacks this password. */
  boolean hasOtherPassword(String password) throws IOException {
    return Files.exists(file)
        && !UserText.read(file).contains("password=\"" + escaped(password) + "\"");
  }

  /** The password, escaped for JAAS and then for a properties file. */
  private static String escaped(String password) {
    return password.replaceAll("[\\\\\"]", "\\\\$0").replace("\\", "\\\\");
  }

  /** The cluster has stored the user. */
  void keep() throws IOException {
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /** The cluster has refused the user. */
  void discard() throws IOException {
    Files.deleteIfExists(fresh);
  }

  private String properties(String password) {
    return String.join(
        System.lineSeparator(),
        "# The first user of this cluster, who may do everything.",
        "# millrace reads this file with --login, Kafka's tools with --command-config.",
        "security.protocol=" + (kafkaTls ? "SASL_SSL" : "SASL_PLAINTEXT"),
        "sasl.mechanism=SCRAM-SHA-512",
        "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required"
            + " username=\""
            + User.ADMIN
            + "\" password=\""
            + password
            + "\";",
        // security.protocol describes Kafka's port, and millrace connects to the TCP port.
        tcpTls == kafkaTls ? "" : "tls.enabled=" + tcpTls + System.lineSeparator());
  }

  private String randomText() {
    return new BigInteger(SECRET_BITS, random).toString(Character.MAX_RADIX);
  }

  /** Windows has no such permissions; the file gets those of its directory. */
  private static FileAttribute<?>[] onlyForOwner() {
    return FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
        }
        : new FileAttribute<?>[0];
  }
}
