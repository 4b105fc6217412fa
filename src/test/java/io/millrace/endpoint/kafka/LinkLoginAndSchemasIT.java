package io.millrace.endpoint.kafka;

import static io.millrace.endpoint.kafka.KafkaCluster.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.endpoint.TestTls;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Links to a source that demands a log-in over TLS, and to one that has schemas. */
class LinkLoginAndSchemasIT {
  @TempDir Path folder;
  private KafkaBroker westBroker;
  private LinkSite west;

  @BeforeEach
  void start() {
    westBroker =
        new KafkaBroker(
            folder.resolve("west"),
            "tcp.port",
            "0",
            "http.port",
            "0",
            "link.config.dir",
            folder.toString());
    west = new LinkSite(westBroker.client(), westBroker.tcpPort());
  }

  @AfterEach
  void stop() {
    west.close();
    westBroker.close();
  }

  @Test
  void shouldCopyWithAPasswordOrACertificateOverTls() throws IOException {
    // given
    try (KafkaBroker source =
            new KafkaBroker(
                folder.resolve("east"),
                "security.mode",
                "enforce",
                "super.users",
                "User:CN=Millrace test client (never trust)",
                "kafka.tls.enable",
                "true",
                "tls.certificate.file",
                TestTls.pem("server", "cert"),
                "tls.key.file",
                TestTls.pem("server", "key"),
                "tls.client.auth",
                "requested",
                "tls.client.ca.file",
                TestTls.pem("ca", "cert"));
        LinkSite east = new LinkSite(withCertificate(source), -1)) {
      east.create("orders", 1, Map.of());
      east.write("orders", "a", "b");
      store("password", withPassword(source));
      store("certificate", east.client());

      // when
      west.link("password", east, "--client-config password --prefix p.");
      west.link("certificate", east, "--client-config certificate --prefix c.");

      // then
      west.awaitValues("p.orders", "a", "b");
      west.awaitValues("c.orders", "a", "b");
    }
  }

  private static Properties trusting(KafkaBroker source, String protocol) {
    Properties client = source.client();
    client.put("security.protocol", protocol);
    client.put("ssl.truststore.type", "PEM");
    client.put("ssl.truststore.location", TestTls.pem("ca", "cert"));
    return client;
  }

  private Properties withPassword(KafkaBroker source) throws IOException {
    Properties client = new Properties();
    try (Reader file = Files.newBufferedReader(folder.resolve("east/admin.properties"))) {
      client.load(file);
    }
    client.putAll(trusting(source, "SASL_SSL"));
    return client;
  }

  private static Properties withCertificate(KafkaBroker source) throws IOException {
    Properties client = trusting(source, "SSL");
    client.put("ssl.keystore.type", "PEM");
    client.put("ssl.keystore.key", Files.readString(Path.of(TestTls.pem("client", "key"))));
    client.put(
        "ssl.keystore.certificate.chain", Files.readString(Path.of(TestTls.pem("client", "cert"))));
    return client;
  }

  private void store(String name, Properties client) throws IOException {
    try (Writer file = Files.newBufferedWriter(folder.resolve(name))) {
      client.store(file, null);
    }
  }

  @Test
  void shouldServeMirroredSchemasAndContinueTheirIdsAfterThePromotion() throws IOException {
    // given
    try (KafkaBroker source = new KafkaBroker(folder.resolve("east"), "http.port", "0");
        LinkSite east = new LinkSite(source.client(), -1)) {
      assertThat(register(source, "long").out()).contains("id 1");
      west.link("move", east, "--topics none");
      assertThat(register(source, "string").out()).contains("id 2");
      until(
          "the second schema is served here",
          () -> schema(westBroker, "get string-value").out().contains("\"string\""));
      register(westBroker, "bytes").assertFailed(1, "read-only until 'millrace link promote move'");
      west.tryCommand("schema adopt").assertFailed(1, "is a mirror of link 'move'");

      // when
      west.command("link promote move --accept topic:none");

      // then
      assertThat(register(westBroker, "bytes").out()).contains("id 3");
      assertThat(register(westBroker, "long").out()).contains("id 1");
    }
  }

  private CommandResult register(KafkaBroker broker, String type) throws IOException {
    Path file = Files.writeString(folder.resolve(type + ".avsc"), '"' + type + '"');
    return schema(broker, "register %s-value %s".formatted(type, file));
  }

  private static CommandResult schema(KafkaBroker broker, String words) {
    return TerminalRun.result(
        "schema %s --registry http://127.0.0.1:%s/registry"
            .formatted(words, broker.httpPort())
            .split(" "));
  }
}
