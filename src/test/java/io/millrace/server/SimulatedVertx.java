package io.millrace.server;

import io.millrace.bus.request.BusMessage;
import io.millrace.bus.wire.BusCodec;
import io.millrace.testing.SimulatedTime;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Timer;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.MessageProducer;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.FutureInternal;
import io.vertx.core.internal.VertxInternal;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * The Vert.x of one process in virtual time: one event loop, timers, workers and the event bus, as
 * far as the verticles use them. So a simulation runs the verticles themselves, and no copy of
 * their wiring. Messages to other processes pass through the real codec.
 */
final class SimulatedVertx {
  private final SimulatedTime time;
  private final BiConsumer<String, Buffer> network;
  private final Consumer<Runnable> runner;
  private final BusCodec codec;
  private final VertxInternal vertx = fake(VertxInternal.class, this::onVertx);
  private final ContextInternal context = fake(ContextInternal.class, this::onVertx);
  private final WorkerExecutor worker = fake(WorkerExecutor.class, this::onVertx);
  private final EventBus bus = fake(EventBus.class, this::onBus);
  private final Map<String, Handler<Message<Object>>> consumers = new HashMap<>();
  private final Set<Long> timers = new HashSet<>();
  private final ArrayDeque<Runnable> heldUp = new ArrayDeque<>();
  private long nextTimer;
  private boolean paused;
  private boolean ended;

  /**
   * @param network takes an address and the frame for it
   * @param runner runs each event of this process
   */
  SimulatedVertx(
      SimulatedTime time, BiConsumer<String, Buffer> network, Consumer<Runnable> runner) {
    this.time = time;
    this.network = network;
    this.runner = runner;
    this.codec = new BusCodec(time);
  }

  Vertx vertx() {
    return vertx;
  }

  Future<?> deploy(VerticleBase verticle) {
    verticle.init(vertx, context);
    return attempt(verticle::start).compose(started -> started);
  }

  Future<?> undeploy(VerticleBase verticle) {
    return attempt(verticle::stop).compose(stopped -> stopped);
  }

  void execute(Runnable task) {
    after(0, task);
  }

  void after(long delayMs, Runnable task) {
    time.after(delayMs * SimulatedTime.MS, () -> run(task));
  }

  /** Runs a task on a worker; now and then the disk is slow. */
  void onWorker(Runnable task) {
    time.after(time.between(0, time.random().nextInt(50) == 0 ? 300 : 2), () -> run(task));
  }

  /** Runs an event now, unless the process stands still or has ended. */
  void run(Runnable task) {
    if (paused) {
      heldUp.add(task);
    } else if (!ended) {
      runner.accept(task);
    }
  }

  void pause() {
    paused = true;
  }

  void resume() {
    paused = false;
    while (!heldUp.isEmpty()) {
      run(heldUp.remove());
    }
  }

  boolean isPaused() {
    return paused;
  }

  /** Ends the process, also within an event: nothing leaves it any more. */
  void end() {
    ended = true;
    paused = false;
    heldUp.clear();
  }

  boolean hasEnded() {
    return ended;
  }

  boolean consumes(String address) {
    return consumers.containsKey(address);
  }

  /** Takes a frame of another process. */
  void receive(String address, Buffer frame) {
    run(() -> deliver(address, codec.decodeFromWire(0, frame)));
  }

  private void deliver(String address, BusMessage body) {
    Handler<Message<Object>> consumer = consumers.get(address);
    if (consumer != null) {
      consumer.handle(fake(Message.class, (name, arguments) -> only("body", name, body)));
    }
  }

  private Object onVertx(String method, Object[] arguments) {
    return switch (method) {
      case "getOrCreateContext" -> context;
      case "owner" -> vertx;
      case "eventBus" -> bus;
      case "promise" -> Promise.promise();
      case "createSharedWorkerExecutor" -> worker;
      case "runOnContext", "execute" -> {
        execute(() -> SimulatedVertx.<Handler<Void>>last(arguments).handle(null));
        yield null;
      }
      case "setTimer" -> timer((long) arguments[0], 0, last(arguments));
      case "setPeriodic" ->
          timer((long) arguments[0], (long) arguments[arguments.length - 2], last(arguments));
      case "timer" -> {
        TimeUnit unit = arguments.length > 1 ? last(arguments) : TimeUnit.MILLISECONDS;
        yield timerFuture(unit.toNanos((long) arguments[0]));
      }
      case "closeFuture" -> new CloseFuture();
      case "cancelTimer" -> timers.remove((Long) arguments[0]);
      case "executeBlocking" -> blocking((Callable<?>) arguments[0]);
      default -> only("close", method, Future.succeededFuture());
    };
  }

  private long timer(long delayMs, long periodMs, Handler<Long> handler) {
    if (delayMs < 1) {
      throw new IllegalArgumentException("Vert.x refuses a timer of " + delayMs + " ms");
    }
    long id = nextTimer++;
    timers.add(id);
    after(delayMs, () -> fire(id, periodMs, handler));
    return id;
  }

  private Object timerFuture(long delayNanos) {
    Promise<Void> over = Promise.promise();
    time.after(delayNanos, () -> run(over::complete));
    return Proxy.newProxyInstance(
        Timer.class.getClassLoader(),
        new Class<?>[] {Timer.class, FutureInternal.class},
        (proxy, method, arguments) -> method.invoke(over.future(), arguments));
  }

  private void fire(long id, long periodMs, Handler<Long> handler) {
    if (periodMs == 0 ? timers.remove(id) : timers.contains(id)) {
      if (periodMs > 0) {
        after(periodMs, () -> fire(id, periodMs, handler));
      }
      handler.handle(id);
    }
  }

  private <T> Future<T> blocking(Callable<T> task) {
    Promise<T> result = Promise.promise();
    onWorker(() -> attempt(task).onComplete(result));
    return result.future();
  }

  static <T> Future<T> attempt(Callable<T> task) {
    try {
      return Future.succeededFuture(task.call());
    } catch (Exception e) {
      return Future.failedFuture(e);
    }
  }

  private Object onBus(String method, Object[] arguments) {
    return switch (method) {
      case "consumer", "localConsumer" -> consumer((String) arguments[0]);
      case "sender" -> sender((String) arguments[0], (DeliveryOptions) arguments[1]);
      case "send" -> {
        write((String) arguments[0], last(arguments), (BusMessage) arguments[1]);
        yield bus;
      }
      default -> only("registerCodec", method, bus);
    };
  }

  private MessageConsumer<?> consumer(String address) {
    return fake(
        MessageConsumer.class,
        (method, arguments) -> {
          if (method.equals("handler")) {
            consumers.put(address, last(arguments));
            return null;
          }
          consumers.remove(address);
          return only("unregister", method, Future.succeededFuture());
        });
  }

  private MessageProducer<?> sender(String address, DeliveryOptions options) {
    return fake(
        MessageProducer.class,
        (method, arguments) ->
            method.equals("address")
                ? address
                : only("write", method, write(address, options, last(arguments))));
  }

  private Future<Void> write(String address, DeliveryOptions options, BusMessage message) {
    if (consumes(address)) {
      execute(() -> deliver(address, codec.transform(message)));
    } else if (options.isLocalOnly()) {
      return Future.failedFuture("no consumer of " + address);
    } else {
      Buffer frame = Buffer.buffer();
      codec.encodeToWire(frame, message);
      if (!ended) {
        network.accept(address, frame);
      }
    }
    return Future.succeededFuture();
  }

  private static Object only(String known, String method, Object result) {
    if (!method.equals(known)) {
      throw new AssertionError("SimulatedVertx lacks the method " + method);
    }
    return result;
  }

  @SuppressWarnings("unchecked")
  private static <T> T last(Object[] arguments) {
    return (T) arguments[arguments.length - 1];
  }

  /** An implementation that gets the name and the arguments of each call. */
  @SuppressWarnings("unchecked")
  private static <T> T fake(Class<? super T> type, BiFunction<String, Object[], Object> calls) {
    return (T)
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> calls.apply(method.getName(), arguments));
  }
}
