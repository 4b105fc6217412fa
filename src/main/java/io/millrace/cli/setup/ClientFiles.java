package io.millrace.cli.setup;

import static io.millrace.model.config.ListenerSettings.HTTP_PORT;
import static io.millrace.model.config.ListenerSettings.KAFKA_PORT;
import static io.millrace.model.config.ListenerSettings.TCP_PORT;
import static java.util.stream.Collectors.joining;

import io.millrace.model.access.User;
import io.millrace.model.config.Setting;
import io.millrace.model.system.UserText;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings of the administrator and of applications. In a file that exists, only the addresses
 * and the path of a moved directory are replaced, since its owner may have added credentials or
 * another authority.
 */
final class ClientFiles {
  static final String ADMIN = "admin.properties";
  static final String FOLDER = "clients";
  static final String AUTHORITY = "ca.pem";

  private static final char LAST_ASCII = '~';

  private static final String SERVERS = "bootstrap.servers";

  /** The addresses as Java's properties may spell them, with the lines that continue them. */
  private static final Pattern SERVERS_LINE =
      Pattern.compile(
          "(?m)^[ \\t]*bootstrap\\.servers(?=[ \\t=:]|$)[ \\t]*[=:]?((?:[^\\\\\\r\\n]++|\\\\\\R|\\\\.)*+)");

  private static final Pattern GENERATED_PATH =
      Pattern.compile(
          "(?m)^[ \\t]*ssl\\.truststore\\.location[ \\t=:]+(.*[/\\\\]clients[/\\\\]+ca\\.pem)[ \\t]*$");

  private final Path root;
  private final Path trusted;
  private final SetupPlan before;
  private final SetupPlan plan;
  private final Consumer<String> report;

  /** The CA's path where the directory was last written, as it is spelled in properties. */
  private final String formerPath;

  /**
   * @param before the plan from which the existing files were written
   */
  ClientFiles(Path root, SetupPlan before, SetupPlan plan, Consumer<String> report)
      throws IOException {
    this.root = root;
    this.trusted = root.resolve(FOLDER).resolve(AUTHORITY).toAbsolutePath().normalize();
    this.before = before;
    this.plan = plan;
    this.report = report;
    Path admin = root.resolve(ADMIN);
    Matcher path =
        GENERATED_PATH.matcher(Files.exists(admin) ? SetupFiles.read(admin, UserText::read) : "");
    this.formerPath = path.find() ? path.group(1) : escaped(trusted.toString());
  }

  void write(String authority, String password) throws IOException {
    Path folder = Files.createDirectories(root.resolve(FOLDER));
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
            .formatted(escaped(trusted.toString()));
    String login =
        "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required"
            + " username=\"%s\" password=\"%s\";\n";
    properties(
        folder.resolve("kafka.properties"),
        KAFKA_PORT,
        kafka + "#" + login.formatted("USER", "PASSWORD"));
    String credentials = "#sasl.username=USER\n#sasl.password=PASSWORD\n";
    properties(
        folder.resolve("millrace.properties"),
        TCP_PORT,
        "tls.enabled=true\ntls.trust.pem=" + escaped(trusted.toString()) + "\n" + credentials);
    properties(
        folder.resolve("librdkafka.properties"),
        KAFKA_PORT,
        """
        security.protocol=sasl_ssl
        ssl.ca.location=%s
        ssl.endpoint.identification.algorithm=https
        sasl.mechanisms=SCRAM-SHA-512
        %s"""
            .formatted(trusted, credentials));
    // This file has the former path, so it is changed last.
    String quoted = password.replace("\\", "\\\\").replace("\"", "\\\"");
    properties(
        root.resolve(ADMIN), KAFKA_PORT, kafka + login.formatted(User.ADMIN, escaped(quoted)));
    Path urls = folder.resolve("urls.json");
    if (Files.exists(urls)) {
      reportEdit(urls, SetupFiles.read(urls, UserText::read), ClientFiles::urls);
    }
    SetupFiles.writePublic(urls, urls(plan) + "\n");
  }

  private static String urls(SetupPlan plan) {
    return new JsonArray(plan.addresses(HTTP_PORT).stream().map(at -> "https://" + at).toList())
        .encode();
  }

  /** Each of these files is private, as it has a password or is meant to get one. */
  private void properties(Path file, Setting<Integer> port, String rest) throws IOException {
    Function<SetupPlan, String> addresses = of -> String.join(",", of.addresses(port));
    String line = SERVERS + "=" + addresses.apply(plan);
    if (Files.notExists(file)) {
      SetupFiles.writeSecret(file, line + "\n" + rest);
      return;
    }
    String text = SetupFiles.read(file, UserText::read);
    Matcher servers = SERVERS_LINE.matcher(withCurrentPath(file, text));
    if (servers.find()) {
      reportEdit(file, servers.group(1), addresses);
    } else {
      report.accept(
          "not updated: %s has no %s; the nodes are at %s"
              .formatted(file, SERVERS, addresses.apply(plan)));
    }
    SetupFiles.writeSecret(file, servers.replaceAll(Matcher.quoteReplacement(line)));
  }

  private String withCurrentPath(Path file, String text) throws IOException {
    // librdkafka knows no escapes.
    boolean isPlain = file.endsWith("librdkafka.properties");
    String former = isPlain ? unescaped(formerPath) : formerPath;
    String current = isPlain ? trusted.toString() : escaped(trusted.toString());
    String moved =
        text.replaceAll(
            "(?m)(?<=[=: \\t])" + Pattern.quote(former) + "(?=[ \\t]*$)",
            Matcher.quoteReplacement(current));
    if (!moved.equals(text)) {
      report.accept("updated: %s names %s instead of %s".formatted(file, trusted, former));
    }
    return moved;
  }

  private void reportEdit(Path file, String found, Function<SetupPlan, String> addresses) {
    String given = found.replaceAll("[\\s\\\\]", "");
    if (!given.equals(addresses.apply(before)) && !given.equals(addresses.apply(plan))) {
      report.accept("replaced: %s had the addresses %s".formatted(file, given));
    }
  }

  private static String unescaped(String value) throws IOException {
    Properties line = new Properties();
    line.load(new StringReader("value=" + value));
    return line.getProperty("value", "");
  }

  /** The text as a value of Java's properties, which Kafka reads as Latin-1. */
  private static String escaped(String text) {
    return text.replace("\\", "\\\\")
        .chars()
        .mapToObj(c -> c < ' ' || c > LAST_ASCII ? "\\u%04x".formatted(c) : Character.toString(c))
        .collect(joining());
  }
}
