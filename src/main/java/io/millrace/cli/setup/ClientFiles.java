package io.millrace.cli.setup;

import static io.millrace.model.config.ListenerSettings.HTTP_PORT;
import static io.millrace.model.config.ListenerSettings.KAFKA_PORT;
import static io.millrace.model.config.ListenerSettings.TCP_PORT;
import static java.util.stream.Collectors.joining;

import io.millrace.model.access.User;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;

/**
 * The settings of the administrator and of applications. In a file that exists, only the addresses
 * are replaced, since its owner may have added credentials or another authority.
 */
final class ClientFiles {
  static final String ADMIN = "admin.properties";
  static final String FOLDER = "clients";
  static final String AUTHORITY = "ca.pem";

  private static final char LAST_ASCII = '~';

  private ClientFiles() {}

  static void write(Path root, SetupPlan plan, String authority, String password)
      throws IOException {
    Path folder = Files.createDirectories(root.resolve(FOLDER));
    Path trusted = folder.resolve(AUTHORITY).toAbsolutePath().normalize();
    if (Files.notExists(trusted)) {
      SetupFiles.writePublic(trusted, authority);
    }
    String kafka =
        """
        security.protocol=SASL_SSL
        ssl.truststore.type=PEM
        ssl.truststore.location=%s
        sasl.mechanism=SCRAM-SHA-512
        """
            .formatted(escaped(trusted));
    String login =
        "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required"
            + " username=\"%s\" password=\"%s\";\n";
    properties(
        root.resolve(ADMIN),
        plan.addresses(KAFKA_PORT),
        kafka + login.formatted(User.ADMIN, password));
    properties(
        folder.resolve("kafka.properties"),
        plan.addresses(KAFKA_PORT),
        kafka + "#" + login.formatted("USER", "PASSWORD"));
    String credentials = "#sasl.username=USER\n#sasl.password=PASSWORD\n";
    properties(
        folder.resolve("millrace.properties"),
        plan.addresses(TCP_PORT),
        "tls.enabled=true\ntls.trust.pem=" + escaped(trusted) + "\n" + credentials);
    properties(
        folder.resolve("librdkafka.properties"),
        plan.addresses(KAFKA_PORT),
        """
        security.protocol=sasl_ssl
        ssl.ca.location=%s
        ssl.endpoint.identification.algorithm=https
        sasl.mechanisms=SCRAM-SHA-512
        %s"""
            .formatted(trusted, credentials));
    List<String> urls = plan.addresses(HTTP_PORT).stream().map(at -> "https://" + at).toList();
    SetupFiles.writePublic(folder.resolve("urls.json"), new JsonArray(urls).encode() + "\n");
  }

  /** Each of these files is private, as it has a password or is meant to get one. */
  private static void properties(Path file, List<String> addresses, String rest)
      throws IOException {
    String line = "bootstrap.servers=" + String.join(",", addresses);
    SetupFiles.writeSecret(
        file,
        Files.exists(file)
            ? Files.readString(file)
                .replaceFirst("(?m)^bootstrap\\.servers=.*", Matcher.quoteReplacement(line))
            : line + "\n" + rest);
  }

  /** The path as a value of Java's properties, which Kafka reads as Latin-1. */
  private static String escaped(Path path) {
    return path.toString()
        .replace("\\", "\\\\")
        .chars()
        .mapToObj(c -> c < ' ' || c > LAST_ASCII ? "\\u%04x".formatted(c) : Character.toString(c))
        .collect(joining());
  }
}
