package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.test.Millrace;
import io.millrace.test.MillraceBroker;
import io.millrace.testing.Await;
import io.millrace.testing.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The package {@code io.millrace.test} with the jar of this build. The artifact itself, Spring, the
 * class archive and the times are checked by {@code scripts/full.d/91-test-broker.sh}.
 */
class MillraceBrokerIT {
  private static final int PIPE_BYTES = 65_536;

  private static MillraceBroker fresh;

  @BeforeAll
  static void useTheJarOfThisBuild() {
    System.setProperty("millrace.test.jar", BrokerProcess.JAR.toString());
    System.setProperty("millrace.test.cache.dir", "");
  }

  @AfterAll
  static void requireTheFreshBrokerClosed() {
    if (fresh != null) {
      assertThat(fresh.logFile().getParent()).doesNotExist();
    }
  }

  private static String get(String url) throws IOException {
    try (InputStream body = URI.create(url).toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static Optional<ProcessHandle> brokerOf(ProcessHandle test) {
    return test.children()
        .filter(child -> child.info().commandLine().orElse("").contains("--test-broker"))
        .findAny();
  }

  @Test
  void shouldLeaveOnlyTheDataThatATestNamed(@TempDir Path data) {
    // given
    MillraceBroker broker =
        MillraceBroker.start(Map.of("data.dir", data.toString(), "security.mode", "enforce"));
    broker.createTopic("kept", 1);

    // when
    broker.close();
    broker.close();

    // then
    assertThat(broker.logFile().getParent()).doesNotExist();
    assertThat(brokerOf(ProcessHandle.current())).isEmpty();
    assertThat(broker.dataDirectory().resolve("admin.properties")).exists();
    assertThat(data.resolve("kept-0")).exists();
    assertThatThrownBy(() -> broker.createTopic("late", 1)).hasMessageEndingWith("is closed");
  }

  @Test
  void shouldRefuseToTurnAListenerOff() {
    assertThatThrownBy(() -> MillraceBroker.start(Map.of("tcp.port", "-1")))
        .hasMessageStartingWith("Millrace could not start: tcp.port is -1");
  }

  @Test
  void shouldNameEachWrongSetting() {
    // given
    Map<String, String> settings = Map.of("num.partition", "3", "event.loops", "vier\nfünf");

    // when // then
    assertThatThrownBy(() -> MillraceBroker.start(settings))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageStartingWith("Millrace could not start: ")
        .hasMessageContainingAll("num.partition'", "num.partitions", "event.loops", "fünf");
    assertThat(brokerOf(ProcessHandle.current())).isEmpty();
  }

  @Test
  void shouldDeleteNoDirectoryButThatOfATest(@TempDir Path data) throws Exception {
    // given
    List<String> command = new ArrayList<>(Programs.java());
    command.addAll(List.of("-jar", BrokerProcess.JAR.toString(), "--test-broker", data.toString()));

    // when
    Process process = new ProcessBuilder(command).start();
    process.getOutputStream().close();

    // then
    assertThat(process.waitFor()).isEqualTo(2);
    assertThat(data).exists();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotOutliveAKilledTest(boolean afterItsStart, @TempDir Path temporary)
      throws Exception {
    // given
    List<String> command = new ArrayList<>(Programs.java());
    command.add("-Djava.io.tmpdir=" + temporary);
    command.add("-Dmillrace.test.jar=" + BrokerProcess.JAR);
    command.add("-Dmillrace.test.cache.dir=");
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Killed.class.getName()));
    Process test = new ProcessBuilder(command).redirectErrorStream(true).start();
    ProcessHandle broker = Await.until(() -> brokerOf(test.toHandle()).orElseThrow());
    try {
      if (afterItsStart) {
        assertThat(test.inputReader().readLine()).isEqualTo("ready");
      }

      // when
      test.destroyForcibly();

      // then: an orphan that nobody has reaped yet has no command
      Await.until(
          () -> {
            Await.require(broker.info().command().isEmpty(), "the broker is running");
            return null;
          });
      assertThat(temporary).isEmptyDirectory();
    } finally {
      test.destroyForcibly();
      broker.destroyForcibly();
    }
  }

  /** A test that never closes its broker. */
  static final class Killed {
    public static void main(String[] arguments) throws InterruptedException {
      MillraceBroker.start();
      System.out.println("ready");
      Thread.currentThread().join();
    }
  }

  @Nested
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  @Millrace(
      topics = "orders",
      partitions = 3,
      settings = {"logger.root=debug", "logger.io.netty=debug", "auto.create.topics.enable=false"},
      fresh = true)
  final class Annotated {
    Annotated(MillraceBroker broker) {
      fresh = broker;
    }

    @Test
    void shouldTakeRecordsForItsTopics(MillraceBroker broker) throws Exception {
      // when
      try (var producer =
          new KafkaProducer<>(
              Map.of("bootstrap.servers", broker.bootstrapServers()),
              new StringSerializer(),
              new StringSerializer())) {
        producer.send(new ProducerRecord<>("orders", 2, "17", "tea")).get();
      }

      // then
      assertThat(get(broker.httpUrl() + "/v1/topics/orders/records?partition=2&offset=0"))
          .contains("\"tea\"");
    }

    @Test
    void shouldCreateTopicsAndSayWhyNot(MillraceBroker broker) throws IOException {
      // when
      broker.createTopic("prices", 1, Map.of("cleanup.policy", "compact"));

      // then
      assertThatThrownBy(() -> broker.createTopic("a b", 1)).hasMessageContaining("is not valid");
      assertThatThrownBy(() -> broker.createTopic("prices", 1)).hasMessageContaining("exists");
      assertThat(get(broker.httpUrl() + "/v1/topics/prices")).contains("\"compact\"");
    }

    @Test
    void shouldLogMoreThanAPipeHolds(MillraceBroker broker) throws IOException {
      // when
      URI tcp = URI.create("tcp://" + broker.tcpAddress());
      for (int i = 0; i < 2000 && Files.size(broker.logFile()) < 2 * PIPE_BYTES; i++) {
        try (Socket socket = new Socket(tcp.getHost(), tcp.getPort())) {
          socket.getOutputStream().write("no frame at all".getBytes(StandardCharsets.UTF_8));
          socket.getInputStream().readAllBytes();
        }
      }

      // then
      assertThat(broker.logFile()).content().contains(" DEBUG ").hasSizeGreaterThan(PIPE_BYTES);
      assertThat(get(broker.registryUrl() + "/subjects")).isEqualTo("[]");
    }

    @Test
    void shouldRefuseToBeClosedByATest(MillraceBroker broker) {
      assertThatThrownBy(broker::close).hasMessageContaining("@Millrace closes this broker");
    }

    @Nested
    final class Inner {
      @Test
      void shouldHaveTheBrokerOfItsOuterClass(MillraceBroker broker) {
        assertThat(broker).isSameAs(fresh);
      }
    }
  }
}
