package io.millrace.client;

import io.millrace.model.TimeSource;
import io.millrace.model.config.SettingValues;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An {@link EventLoop} of Vert.x. A client created on an event loop stays on that one, so that a
 * verticle calls it without a change of threads; any other gets the next event loop.
 */
final class VertxEventLoop implements EventLoop {
  private final ContextInternal context;
  private final CloseFuture lifetime;
  private final Callbacks callbacks;

  /**
   * The owner of the opener's client. Vert.x lets the garbage collector take a client whose owner
   * is unreachable.
   */
  private final CloseFuture sockets = new CloseFuture();

  private VertxEventLoop(
      VertxInternal vertx, @Nullable ContextInternal creator, boolean followsContexts) {
    this.context =
        creator != null && creator.threadingModel() == ThreadingModel.EVENT_LOOP
            ? creator
            : vertx.createEventLoopContext();
    this.lifetime = creator == null ? vertx.closeFuture() : creator.closeFuture();
    this.callbacks =
        followsContexts
            ? new Callbacks(creator == null ? context : creator, context)
            : Callbacks.ON_LOOP;
  }

  /** The loop of a client that calls its application there. */
  static VertxEventLoop of(Vertx vertx) {
    return new VertxEventLoop((VertxInternal) vertx, currentContext(vertx), false);
  }

  /** The loop of a client of a {@link MillraceClient}. */
  static VertxEventLoop following(Vertx vertx, @Nullable ContextInternal creator) {
    return new VertxEventLoop((VertxInternal) vertx, creator, true);
  }

  /** The caller's context without a request's local values; null if it has none of this Vert.x. */
  @SuppressWarnings("ReferenceEquality") // The same instance of Vert.x.
  static @Nullable ContextInternal currentContext(Vertx vertx) {
    ContextInternal current = ContextInternal.current();
    return current != null && current.owner() == vertx ? current.unwrap() : null;
  }

  /** An opener whose sockets outlast the owner, so that the client can still flush and commit. */
  Wire.Opener opener(SettingValues settings) {
    ContextInternal unowned =
        context
            .owner()
            .contextBuilder()
            .withEventLoop(context.nettyEventLoop())
            .withCloseFuture(sockets)
            .build();
    return Callbacks.within(unowned, () -> Wire.Opener.of(context.owner(), settings));
  }

  void closeWithOwner(ClientOwner.Member client) {
    ClientOwner.of(lifetime).add(client);
  }

  @Override
  public boolean isOwnerClosing() {
    return lifetime.isClosed() || context.owner().closeFuture().isClosed();
  }

  @Override
  public Future<Void> codecLoaded() {
    CompletableFuture<Void> loaded = CodecLoading.begin();
    return loaded.isDone() && !loaded.isCompletedExceptionally()
        ? Future.succeededFuture()
        : Future.fromCompletionStage(loaded, context);
  }

  @Override
  public Callbacks callbacks() {
    return callbacks;
  }

  /** Netty keeps running tasks that add tasks, but takes scheduled ones only after it has read. */
  @Override
  public void executeAfterIo(Runnable task) {
    var _ =
        context.nettyEventLoop().schedule(() -> context.dispatch(task), 0, TimeUnit.NANOSECONDS);
  }

  @Override
  public void execute(Runnable task) {
    context.runOnContext(ignored -> task.run());
  }

  @Override
  public Timer schedule(long delayMs, Runnable task) {
    // Vert.x has no timer of 0 ms; 1 ms is the shortest.
    long id = context.setTimer(Math.max(1, delayMs), ignored -> task.run());
    return () -> context.owner().cancelTimer(id);
  }

  @Override
  public boolean isCurrent() {
    return context.inThread();
  }

  @Override
  public long nanoTime() {
    return TimeSource.SYSTEM.monotonicNanos();
  }

  @Override
  public long wallClockMs() {
    return TimeSource.SYSTEM.wallClockMs();
  }

  @Override
  public void report(Throwable failure) {
    callbacks.creatorOr(context).reportException(failure);
  }
}
