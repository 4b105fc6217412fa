package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Tools;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The TLS examples of the manual, run as they stand: certificates made by its {@code openssl}
 * lines, a broker with the settings of its {@code serve} line, and clients of it.
 */
class TlsExamplesIT {
  private static final Path GUIDE = Path.of("docs/operate/tls.md");
  private static final Pattern SETTING = Pattern.compile("--set (\\S+)=(\\S+)");
  private static final Pattern KAFKA_PORT = Pattern.compile("kafka localhost:(\\d+)");
  private static final long LIMIT_SECONDS = 60;

  @TempDir private Path folder;
  private BrokerProcess broker;

  @BeforeEach
  void startBroker() throws Exception {
    Tools.require("openssl", "curl");
    run(block("sh", "openssl req -x509"));
    String[] settings =
        SETTING
            .matcher(block("sh", "millrace serve --set tcp.tls"))
            .results()
            .map(setting -> setting.group(1) + "=" + inFolder(setting.group(2)))
            .toArray(String[]::new);
    assertThat(settings).hasSize(7);
    broker = BrokerProcess.start(folder.resolve("data"), settings);
  }

  @AfterEach
  void stopBroker() {
    if (broker != null) {
      broker.close();
    }
  }

  @Test
  void shouldAnswerClientsThatAreSetUpAsTheGuideSays() throws Exception {
    // given
    String tcp = "localhost:" + broker.tcpPort();
    String http = "localhost:" + broker.httpPort();
    String clients = block("sh", "curl --cacert");

    // when
    String overHttp = run(line(clients, "curl").replace("localhost:8080", http));
    String overTcp = run(line(clients, "millrace").replace("localhost:7070", tcp));
    Properties kafka = kafkaProperties();

    // then
    assertThat(overHttp).isEqualTo("{\"topics\":[]}");
    assertThat(overTcp).contains("TOPIC");
    try (Admin admin = Admin.create(kafka)) {
      assertThat(admin.describeCluster().nodes().get(LIMIT_SECONDS, TimeUnit.SECONDS)).hasSize(1);
    }
  }

  private Properties kafkaProperties() throws IOException {
    Matcher port = KAFKA_PORT.matcher(broker.output());
    assertThat(port.find()).isTrue();
    Properties properties = new Properties();
    properties.load(new StringReader(block("properties", "security.protocol=SSL")));
    properties.replaceAll((name, value) -> inFolder(value.toString()));
    properties.put("bootstrap.servers", "localhost:" + port.group(1));
    return properties;
  }

  /** The fenced block of the guide that has this text. */
  private static String block(String language, String text) throws IOException {
    List<String> found =
        Pattern.compile("(?ms)^```" + language + "\n(.*?)^```$")
            .matcher(Files.readString(GUIDE))
            .results()
            .map(block -> block.group(1))
            .filter(block -> block.contains(text))
            .toList();
    assertThat(found).as("blocks of %s with '%s'", GUIDE, text).hasSize(1);
    return found.get(0);
  }

  private static String line(String block, String beginning) {
    List<String> found = block.lines().filter(line -> line.startsWith(beginning)).toList();
    assertThat(found).as("lines that begin with '%s'", beginning).hasSize(1);
    return found.get(0);
  }

  private String inFolder(String value) {
    return value.matches("[a-z-]+\\.(pem|key)") ? folder.resolve(value).toString() : value;
  }

  /** What these lines print; they run where the certificates are. */
  private String run(String lines) throws IOException, InterruptedException {
    String here = Path.of("").toAbsolutePath() + "/scripts/";
    Path errors = folder.resolve("errors");
    ProcessBuilder bash =
        new ProcessBuilder(
                Arrays.asList("bash", "-ec", lines.replaceFirst("^millrace ", here + "millrace ")))
            .directory(folder.toFile())
            .redirectError(errors.toFile());
    bash.environment().put("MILLRACE_JAR", BrokerProcess.JAR.toString());
    Process process = bash.start();
    try {
      String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)).as(lines).isTrue();
      assertThat(process.exitValue()).as("%s%n%s", lines, Files.readString(errors)).isZero();
      return printed;
    } finally {
      process.destroyForcibly();
    }
  }
}
