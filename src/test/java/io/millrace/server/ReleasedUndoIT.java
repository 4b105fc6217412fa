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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The write-ahead log, the trash and the key history of a released node that was killed open whole.
 */
class ReleasedUndoIT {
  private static final List<Integer> NUMBERS = IntStream.rangeClosed(1, 3_000).boxed().toList();

  @TempDir private Path data;
  private Server server;

  private void start(String release) {
    Released.unpack(release, "undo/", data);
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

  @AfterEach
  void stop() {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"6782901", "c0a246d"})
  void shouldHaveEveryAcknowledgedRecordAndRestoreADeletedTopic(String release) {
    // given
    start(release);

    // when
    TerminalRun.run("topic", "restore", "gone", "-b", address());

    // then
    assertThat(numbersOf("gone")).isEqualTo(NUMBERS);
    assertThat(numbersOf("durable")).isEqualTo(NUMBERS);
  }

  @Test
  void shouldHaveTheHistoryOfAKey() {
    // given
    start("c0a246d");

    // when
    String history =
        TerminalRun.run(
            "history", "rooms", "room-7", "--max", "500", "--format", "raw", "-b", address());

    // then
    assertThat(history.lines()).hasSize(100).doesNotHaveDuplicates();
  }

  private List<Integer> numbersOf(String topic) {
    return TerminalRun.run("consume", topic, "--format", "raw", "-b", address())
        .lines()
        .map(Integer::valueOf)
        .sorted()
        .toList();
  }

  private String address() {
    return "127.0.0.1:" + server.port(Listener.TCP);
  }
}
