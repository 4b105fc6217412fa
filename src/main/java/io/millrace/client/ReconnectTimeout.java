package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The timer that gives up a subscription when no broker can be reached for {@code
 * reconnect.timeout.ms}.
 *
 * <p>Threading: the loop.
 */
final class ReconnectTimeout {
  private final EventLoop loop;
  private final int timeoutMs;
  private final Connection connection;
  private final Consumer<StreamException> whenOver;
  private EventLoop.@Nullable Timer timer;

  /**
   * @param timeoutMs 0 to wait without a limit
   */
  ReconnectTimeout(
      EventLoop loop, int timeoutMs, Connection connection, Consumer<StreamException> whenOver) {
    this.loop = loop;
    this.timeoutMs = timeoutMs;
    this.connection = connection;
    this.whenOver = whenOver;
  }

  /** Starts the timer, unless it runs already: there is no connection to a broker. */
  void begin() {
    if (timeoutMs > 0 && timer == null) {
      timer = loop.schedule(timeoutMs, this::onOver);
    }
  }

  void end() {
    EventLoop.Timer running = timer;
    timer = null;
    if (running != null) {
      running.cancel();
    }
  }

  private void onOver() {
    timer = null;
    whenOver.accept(
        new StreamException(
            ErrorCode.CONNECTION_LOST,
            "no broker was reached for "
                + timeoutMs
                + " ms (reconnect.timeout.ms): "
                + connection.channel().lastFailure().getMessage()));
  }
}
