package io.millrace.bus;

import io.millrace.testing.SimulatedTime;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Timer;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** A context of Vert.x that has only timers, in virtual time. */
public final class SimulatedTimers {
  private final SimulatedTime time;
  private final Set<Long> timers = new HashSet<>();
  private long nextTimer;
  public final CloseFuture closeFuture = new CloseFuture();

  public SimulatedTimers(SimulatedTime time) {
    this.time = time;
  }

  public ContextInternal context() {
    return fake(ContextInternal.class);
  }

  private <T> T fake(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, this::answer));
  }

  private Object answer(Object proxy, Method method, Object[] arguments) {
    return switch (method.getName()) {
      case "owner" -> fake(VertxInternal.class);
      case "getOrCreateContext" -> fake(ContextInternal.class);
      case "closeFuture" -> closeFuture;
      case "timer" -> {
        Promise<Void> due = Promise.promise();
        time.after(((TimeUnit) arguments[1]).toNanos((long) arguments[0]), due::complete);
        yield Proxy.newProxyInstance(
            Timer.class.getClassLoader(),
            new Class<?>[] {Timer.class},
            (timer, called, given) -> called.invoke(due.future(), given));
      }
      case "runOnContext" -> time.afterMs(0, () -> ((Handler<?>) arguments[0]).handle(null));
      case "cancelTimer" -> timers.remove((Long) arguments[0]);
      case "setPeriodic" -> {
        long id = nextTimer++;
        timers.add(id);
        repeat(id, (long) arguments[0], (long) arguments[1], (Handler<?>) arguments[2]);
        yield id;
      }
      default -> throw new AssertionError("unexpected call of " + method);
    };
  }

  private void repeat(long id, long delayMs, long periodMs, Handler<?> handler) {
    time.afterMs(
        delayMs,
        () -> {
          if (timers.contains(id)) {
            handler.handle(null);
            repeat(id, periodMs, periodMs, handler);
          }
        });
  }
}
