package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.TerminalRun;
import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.Released;
import io.millrace.testing.SettingPairs;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The write-ahead log and the trash of a released node that was killed open whole. */
class ReleasedUndoIT {
  private static final List<Integer> NUMBERS = IntStream.rangeClosed(1, 3_000).boxed().toList();

  @TempDir private static Path data;
  private static Server server;

  @BeforeAll
  static void start() {
    Released.unpack("6782901", "undo/", data);
    // The sample gets older, and nothing in it may expire.
    server =
        Server.open(
            BrokerSettings.of(
                SettingPairs.ofBroker(
                    data,
                    "log.retention.check.interval.ms",
                    Integer.toString(Integer.MAX_VALUE),
                    "log.trash.ms",
                    "9000000000000",
                    "log.trash.min.free.percent",
                    "0")));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void shouldHaveEveryAcknowledgedRecord() {
    assertThat(numbersOf("durable")).isEqualTo(NUMBERS);
  }

  @Test
  void shouldRestoreADeletedTopicFromTheTrash() {
    // when
    TerminalRun.run("topic", "restore", "gone", "-b", address());

    // then
    assertThat(numbersOf("gone")).isEqualTo(NUMBERS);
  }

  private static List<Integer> numbersOf(String topic) {
    return TerminalRun.run("consume", topic, "--format", "raw", "-b", address())
        .lines()
        .map(Integer::valueOf)
        .sorted()
        .toList();
  }

  private static String address() {
    return "127.0.0.1:" + server.port(Listener.TCP);
  }
}
