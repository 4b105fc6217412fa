package io.millrace.endpoint;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * The TLS of a connection whose handshake may wait for its turn. That wait does not count toward
 * the handshake's timeout, and the connection counts toward the {@link SocketMemory} from its
 * start.
 *
 * <p>Threading: the connection's event loop.
 */
final class QueuedTlsHandler extends SslHandler {
  /** The heap of an engine and its handler. BoringSSL keeps most of its state outside the heap. */
  private static final int BORINGSSL_BYTES = 2_500;

  private static final int JDK_BYTES = 9_000;

  private final HandshakeExecutor tasks;
  private final SocketMemory memory;
  private final BiConsumer<String, String> onFailed;
  private long timeoutMs;

  /**
   * @param onFailed is told the client's address and the reason if the handshake fails
   */
  QueuedTlsHandler(
      SSLEngine engine,
      boolean startTls,
      HandshakeExecutor tasks,
      SocketMemory memory,
      BiConsumer<String, String> onFailed) {
    super(engine, startTls, tasks);
    this.tasks = tasks;
    this.memory = memory;
    this.onFailed = onFailed;
    super.setHandshakeTimeoutMillis(0);
  }

  @Override
  public void setHandshakeTimeoutMillis(long handshakeTimeoutMs) {
    timeoutMs = handshakeTimeoutMs;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) throws Exception {
    super.handlerAdded(context);
    AcceptPace.applyTo(context.channel());
    if (!memory.hasRoomFor(SocketMemory.Use.CONNECTION)) {
      var _ = context.close();
      return;
    }
    int engineBytes =
        engine() instanceof ReferenceCountedOpenSslEngine ? BORINGSSL_BYTES : JDK_BYTES;
    // The listener counts the connection itself only after the handshake.
    memory.add(engineBytes + SocketMemory.CONNECTION_BYTES);
    handshakeFuture().addListener(done -> memory.add(-SocketMemory.CONNECTION_BYTES));
    context.channel().closeFuture().addListener(closed -> memory.add(-engineBytes));
    if (context.channel().remoteAddress() instanceof InetSocketAddress client) {
      handshakeFuture()
          .addListener(
              done ->
                  FailedHandshakes.reasonOf(done.cause())
                      .ifPresent(
                          why -> onFailed.accept(client.getAddress().getHostAddress(), why)));
    }
    checkAfter(context, TimeUnit.MILLISECONDS.toNanos(timeoutMs));
  }

  private void checkAfter(ChannelHandlerContext context, long delayNanos) {
    var timer = context.executor().schedule(() -> check(context), delayNanos, TimeUnit.NANOSECONDS);
    handshakeFuture().addListener(done -> timer.cancel(false));
  }

  private void check(ChannelHandlerContext context) {
    long leftNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMs) - tasks.nanosSinceTurn();
    if (leftNanos > 0) {
      checkAfter(context, leftNanos);
    } else {
      context.fireUserEventTriggered(
          new SslHandshakeCompletionEvent(
              new SSLException("handshake timed out after " + timeoutMs + "ms")));
      var _ = context.close();
    }
  }
}
