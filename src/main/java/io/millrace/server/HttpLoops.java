package io.millrace.server;

import io.millrace.bus.Ticks;
import io.millrace.endpoint.http.HttpEndpoint;
import io.millrace.model.Metrics;
import io.millrace.model.TimeSource;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.spi.transport.Transport;
import java.lang.reflect.Field;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The event loops of a cluster node's HTTP listeners. They are outside Vert.x's own pool, so no
 * shard, bus connection or heartbeat runs on them. A crowd of pages then competes with the cluster
 * only for processors, which the kernel divides.
 *
 * <p>Threading: thread-safe.
 */
final class HttpLoops {
  private static final int UNUSED_IO_RATIO = 50;
  private static final long LAG_PROBE_MS = 100;

  private final VertxInternal vertx;
  private final EventLoopGroup group;
  private final Map<HttpEndpoint, EventExecutor> listeners = new ConcurrentHashMap<>();

  /** Creates the loops. Each starts its thread when it gets its first task. */
  HttpLoops(Vertx vertx, int count) throws ReflectiveOperationException {
    this.vertx = (VertxInternal) vertx;
    this.group =
        this.vertx
            .transport()
            .eventLoopGroup(
                Transport.IO_EVENT_LOOP_GROUP, count, threadsOf(vertx), UNUSED_IO_RATIO);
  }

  /**
   * The factory of Vert.x's own loop threads, with other names. On any other thread, a timer that
   * is set outside a context would fire on one of Vert.x's loops, and nothing would report a
   * blocked thread.
   */
  private static ThreadFactory threadsOf(Vertx vertx) throws ReflectiveOperationException {
    Field field = vertx.getClass().getDeclaredField("eventLoopThreadFactory");
    field.setAccessible(true);
    ThreadFactory own = (ThreadFactory) field.get(vertx);
    AtomicInteger made = new AtomicInteger();
    return task -> {
      Thread thread = own.newThread(task);
      thread.setName("http-loop-" + made.getAndIncrement());
      return thread;
    };
  }

  /** A deployable that runs this verticle on the next of these loops. */
  Deployable host(Deployable verticle) {
    CloseFuture resources = new CloseFuture();
    ContextInternal own =
        vertx.contextBuilder().withEventLoop(group.next()).withCloseFuture(resources).build();
    if (verticle instanceof HttpEndpoint listener) {
      listeners.put(listener, own.nettyEventLoop());
      resources.future().onComplete(closed -> listeners.remove(listener));
    }
    return new Deployable() {
      @Override
      public Future<?> deploy(Context home) {
        return call(own, () -> verticle.deploy(own))
            .recover(
                failure -> resources.close().transform(closed -> Future.failedFuture(failure)));
      }

      @Override
      public Future<?> undeploy(Context home) {
        return call(own, () -> verticle.undeploy(own)).eventually(resources::close);
      }
    };
  }

  private static Future<Void> call(ContextInternal context, Callable<Future<?>> step) {
    Promise<Void> done = context.promise();
    context.runOnContext(
        now -> {
          try {
            step.call().<Void>mapEmpty().onComplete(done);
          } catch (Exception e) {
            done.fail(e);
          }
        });
    return done.future();
  }

  /** Adds these loops to the metric that the shards report for theirs. */
  void measure(Metrics metrics) {
    int index = 0;
    for (EventExecutor loop : group) {
      probe(
          loop,
          metrics.timer(
              "millrace.event.loop.lag",
              "Delay of an event loop's timer, caused by other work on the loop.",
              "loop",
              "http-" + index++));
    }
  }

  /** Whether all listeners of the calling loop sleep. */
  private boolean isAsleep() {
    return listeners.entrySet().stream()
        .allMatch(each -> !each.getValue().inEventLoop() || each.getKey().isAsleep());
  }

  private void probe(EventExecutor loop, Metrics.Timer lag) {
    long periodMs = loop.inEventLoop() && isAsleep() ? HttpEndpoint.SLEEP_MS : LAG_PROBE_MS;
    long delayNanos = Ticks.delayNanos(TimeSource.SYSTEM, periodMs);
    long dueNanos = TimeSource.SYSTEM.monotonicNanos() + delayNanos;
    Runnable record =
        () -> {
          lag.recordNanos(Math.max(0, TimeSource.SYSTEM.monotonicNanos() - dueNanos));
          probe(loop, lag);
        };
    var _ = loop.schedule(record, delayNanos, TimeUnit.NANOSECONDS);
  }

  /** Ends the threads, after their verticles are undeployed. */
  void close(long timeoutSeconds) throws InterruptedException, TimeoutException {
    if (!group
        .shutdownGracefully(0, timeoutSeconds, TimeUnit.SECONDS)
        .await(timeoutSeconds, TimeUnit.SECONDS)) {
      throw new TimeoutException("the HTTP listener's event loops have not ended");
    }
  }
}
