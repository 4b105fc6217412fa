package io.millrace.client;

import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The open clients of one verticle instance, or of a Vert.x instance outside its verticles. They
 * share one close hook, since Vert.x runs all hooks at once, and a handler that is finishing still
 * needs its producer.
 *
 * <p>Threading: any.
 */
final class ClientOwner {
  /**
   * The time that unfinished work gets. It is short, because Vert.x has cancelled the owner's
   * timers, and such work may never finish.
   */
  static final int GRACE_MS = 5_000;

  /** An entry is removed when its owner closes. */
  private static final Map<CloseFuture, ClientOwner> OWNERS = new ConcurrentHashMap<>();

  private final Set<Member> members = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosing;

  /**
   * An open client.
   *
   * @param hasHandlers true for consumers and queue workers, which close first
   * @param closed completes when the client is closed, by whichever call
   */
  record Member(boolean hasHandlers, Runnable close, Future<Void> closed) {}

  /** The owner that closes with this future. */
  static ClientOwner of(CloseFuture lifetime) {
    ClientOwner fresh = new ClientOwner();
    ClientOwner known = OWNERS.putIfAbsent(lifetime, fresh);
    if (known != null) {
      return known;
    }
    lifetime.future().onComplete(closed -> OWNERS.remove(lifetime));
    if (!lifetime.add(done -> fresh.close().onComplete(afterCallbacks(lifetime, done)))) {
      fresh.isClosing = true;
    }
    return fresh;
  }

  /**
   * Ends a verticle's hook on its context, so that the callbacks of the last sends run before that
   * closes.
   */
  @SuppressWarnings("ReferenceEquality") // The same deployment.
  private static Completable<Void> afterCallbacks(CloseFuture lifetime, Completable<Void> done) {
    ContextInternal context = ContextInternal.current();
    return context != null && context.isDeployment() && context.closeFuture() == lifetime
        ? (nothing, failure) -> context.runOnContext(turn -> done.complete(null, failure))
        : done;
  }

  /**
   * Adds a client. One that comes after the close, as in a verticle's stop, is its creator's to
   * close.
   */
  void add(Member member) {
    if (!isClosing) {
      members.add(member);
      member.closed().onComplete(closed -> members.remove(member));
    }
  }

  boolean isClosing() {
    return isClosing;
  }

  /** Closes all clients; fails if one of them does. */
  Future<Void> close() {
    isClosing = true;
    Future<Void> readers = close(true);
    return readers.transform(closed -> close(false)).compose(closed -> readers);
  }

  private Future<Void> close(boolean withHandlers) {
    List<Member> closing =
        members.stream().filter(member -> member.hasHandlers() == withHandlers).toList();
    closing.forEach(member -> member.close().run());
    return Future.join(closing.stream().map(Member::closed).toList()).mapEmpty();
  }
}
