package io.millrace.endpoint.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The window against a model of a library that queues messages, in simulated milliseconds. */
final class PongWindowTest {
  private static final int RECORD_BYTES = 190;
  private static final int ENVELOPE_BYTES = 200;

  /** A ping or its pong if it has a payload, and otherwise a message. */
  private record Frame(long arrivalMs, ByteBuffer payload, int records) {}

  private final ArrayDeque<Frame> toClient = new ArrayDeque<>();
  private final ArrayDeque<Frame> toServer = new ArrayDeque<>();
  private final ArrayDeque<Frame> queue = new ArrayDeque<>();
  private long nowMs;
  private long oneWayMs = 1;
  private final PongWindow window = new PongWindow(() -> nowMs, this::ping);
  private int pings;
  private long handled;
  private double busyUntilMs;
  private boolean isPaused;
  private long readMs;
  private long longestPauseMs;

  @ParameterizedTest
  @CsvSource({"5,1,97", "20,1,97", "20,150,97", "200,1,97", "200,700,90", "5000,15,97"})
  void shouldKeepASlowReaderBusyAndItsPausesShort(
      int recordsPerSecond, int oneWay, int busyPercent) {
    // given
    oneWayMs = oneWay;

    // when
    run(300_000, recordsPerSecond, this::sendBacklog);

    // then
    assertThat(longestPauseMs).isLessThan(12_000);
    assertThat(handled).isGreaterThan(recordsPerSecond * 300L * busyPercent / 100);
  }

  @Test
  void shouldSoonFillALongLink() {
    // given
    oneWayMs = 15;

    // when
    run(1_000, 500_000, this::sendBacklog);

    // then
    assertThat(handled).isGreaterThan(330_000);
  }

  @ParameterizedTest
  @CsvSource({"1000,1", "20,11", "2,18"})
  void shouldSeldomPingAReaderAtTheEnd(int intervalMs, int mostPings) {
    // when
    run(
        30_000,
        100_000,
        () -> {
          if (nowMs % intervalMs == 0) {
            assertThat(window.hasRoomAtEnd(0)).isTrue();
            send(1);
          }
        });

    // then
    assertThat(pings).isLessThanOrEqualTo(mostPings);
  }

  @Test
  void shouldNotTakeATrickleForSpeed() {
    // when
    run(
        3_600_000,
        20,
        () -> {
          if (nowMs % 2_000 == 0) {
            send(1);
            window.ping();
          }
        });

    // then
    assertThat(window.hasRoomAtEnd(48 << 10)).isFalse();
  }

  @Test
  void shouldNotLimitAClientThatEchoesNoPing() {
    // given
    window.ping();
    sendBacklog();
    window.onPong(ByteBuffer.allocate(0));
    window.onPong(ByteBuffer.wrap("a heartbeat of 24 bytes.".getBytes(StandardCharsets.US_ASCII)));

    // when
    nowMs = PongWindow.FIRST_PONG_MS;

    // then
    assertThat(window.hasRoom()).isTrue();
    assertThat(window.hasRoomAtEnd(1 << 30)).isTrue();
    assertThat(window.messageBytes()).isEqualTo(Integer.MAX_VALUE);
  }

  private void run(long durationMs, int recordsPerSecond, Runnable server) {
    window.ping();
    for (; nowMs < durationMs; nowMs++) {
      while (hasArrived(toServer)) {
        window.onPong(toServer.remove().payload());
      }
      server.run();
      readSocket();
      while (busyUntilMs < nowMs + 1 && !queue.isEmpty()) {
        int records = queue.remove().records();
        handled += records;
        busyUntilMs = Math.max(busyUntilMs, nowMs) + records * 1000.0 / recordsPerSecond;
      }
      isPaused &= queue.size() > 4;
      longestPauseMs = Math.max(longestPauseMs, nowMs - readMs);
    }
  }

  private void readSocket() {
    if (isPaused) {
      return;
    }
    readMs = nowMs;
    while (hasArrived(toClient)) {
      Frame frame = toClient.remove();
      if (frame.payload() == null) {
        queue.add(frame);
      } else {
        toServer.add(new Frame(nowMs + oneWayMs, frame.payload(), 0));
      }
    }
    isPaused = queue.size() > 16;
  }

  private boolean hasArrived(ArrayDeque<Frame> link) {
    return !link.isEmpty() && link.element().arrivalMs() <= nowMs;
  }

  private void sendBacklog() {
    while (window.hasRoom()) {
      send(Math.max(1, (Math.min(8_192, window.messageBytes()) - ENVELOPE_BYTES) / RECORD_BYTES));
    }
  }

  private void send(int records) {
    toClient.add(new Frame(nowMs + oneWayMs, null, records));
    window.onSent(ENVELOPE_BYTES + (long) records * RECORD_BYTES);
  }

  private void ping(ByteBuffer payload) {
    pings++;
    toClient.add(new Frame(nowMs + oneWayMs, payload, 0));
  }
}
