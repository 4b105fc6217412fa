package io.millrace.endpoint;

import io.millrace.model.TimeSource;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.OpenSSLEngineOptions;
import io.vertx.core.net.SSLEngineOptions;
import io.vertx.core.spi.tls.DefaultSslContextFactory;
import io.vertx.core.spi.tls.SslContextFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * The turns of a listener's TLS handshakes, which keep them from delaying established clients.
 *
 * <p>A connection's first delegated task runs on a worker. With the JDK's engine, that is the key
 * exchange and the signature. BoringSSL signs on the event loop once its task is done. So each loop
 * has one task at a time, and reads its sockets before the next. A busy loop reads them less often,
 * so it takes a few tasks together. A connection has at most one waiting task.
 *
 * <p>Turns alternate between the oldest task and the newest. So a health check need not wait for a
 * crowd that came before it, and some handshakes finish even if the queue is longer than clients
 * wait.
 *
 * <p>Threading: thread-safe; each line belongs to its event loop.
 */
final class HandshakeTurns {
  /**
   * A turn gets one task for each such time that the last turn took, which is about twice what a
   * cold handshake costs.
   */
  private static final long NANOS_PER_TASK = TimeUnit.MILLISECONDS.toNanos(4);

  private static final int MAX_TASKS = 6;

  private final Map<EventExecutor, Line> lines = new ConcurrentHashMap<>();

  private final SocketMemory memory;
  private final BiConsumer<String, String> onFailed;

  /**
   * @param onFailed is told the client's address and the reason of each failed handshake
   */
  HandshakeTurns(SocketMemory memory, BiConsumer<String, String> onFailed) {
    this.onFailed = onFailed;
    this.memory = memory;
  }

  /** Makes the engine that the options have chosen take turns. */
  void applyTo(NetServerOptions options) {
    SSLEngineOptions engine =
        options.getSslEngineOptions() instanceof OpenSSLEngineOptions ? new BoringSsl() : new Jdk();
    options.setSslEngineOptions(engine.setUseWorkerThread(true));
  }

  /** The executor for the tasks of a loop's handshakes; to be used on that loop. */
  Executor of(EventExecutor loop, Executor workers) {
    return lines.computeIfAbsent(loop, first -> new Line(loop, workers));
  }

  private static final class Line implements Executor {
    private final EventExecutor loop;
    private final Executor workers;
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private boolean isBusy;
    private boolean takesNewest;

    Line(EventExecutor loop, Executor workers) {
      this.loop = loop;
      this.workers = workers;
    }

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
      if (!isBusy) {
        next(1);
      }
    }

    private void start(List<Runnable> turn) {
      long beganNanos = TimeSource.SYSTEM.monotonicNanos();
      Runnable next =
          () -> next((TimeSource.SYSTEM.monotonicNanos() - beganNanos) / NANOS_PER_TASK);
      workers.execute(
          () -> {
            try {
              turn.forEach(Runnable::run);
            } finally {
              // Netty runs tasks before it reads again; timers wait for that.
              var _ = loop.schedule(next, 1, TimeUnit.NANOSECONDS);
            }
          });
    }

    private void next(long wanted) {
      isBusy = !tasks.isEmpty();
      if (isBusy) {
        List<Runnable> turn = new ArrayList<>();
        do {
          takesNewest = !takesNewest;
          turn.add(takesNewest ? tasks.removeLast() : tasks.removeFirst());
        } while (turn.size() < Math.min(wanted, MAX_TASKS) && !tasks.isEmpty());
        start(turn);
      }
    }
  }

  private final class BoringSsl extends OpenSSLEngineOptions {
    @Override
    public SslContextFactory sslContextFactory() {
      return factory(SslProvider.OPENSSL, isSessionCacheEnabled());
    }
  }

  private final class Jdk extends JdkSSLEngineOptions {
    @Override
    public SslContextFactory sslContextFactory() {
      return factory(SslProvider.JDK, false);
    }
  }

  private SslContextFactory factory(SslProvider provider, boolean cachesSessions) {
    return new DefaultSslContextFactory(provider, cachesSessions) {
      @Override
      public SslContext create() throws SSLException {
        return new TakingTurns(super.create());
      }
    };
  }

  /**
   * A context whose handlers use the line of their loop. Vert.x has no option for their executor.
   */
  private final class TakingTurns extends DelegatingSslContext {
    TakingTurns(SslContext context) {
      super(context);
    }

    @Override
    protected void initEngine(SSLEngine engine) {}

    @Override
    protected SslHandler newHandler(
        ByteBufAllocator allocator, boolean startTls, Executor workers) {
      return inTurn(super.newHandler(allocator, startTls, workers), startTls, workers);
    }

    @Override
    protected SslHandler newHandler(
        ByteBufAllocator allocator, String host, int port, boolean startTls, Executor workers) {
      return inTurn(super.newHandler(allocator, host, port, startTls, workers), startTls, workers);
    }

    /** Takes the engine of the usual handler, since Netty sets that up for whole buffers. */
    private SslHandler inTurn(SslHandler usual, boolean startTls, Executor workers) {
      HandshakeExecutor tasks =
          new HandshakeExecutor(
              task -> of(ThreadExecutorMap.currentExecutor(), workers).execute(task));
      return tasks.serve(new QueuedTlsHandler(usual.engine(), startTls, tasks, memory, onFailed));
    }
  }
}
