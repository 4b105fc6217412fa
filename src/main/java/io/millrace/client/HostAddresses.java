package io.millrace.client;

import io.millrace.model.system.IpAddresses;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import javax.net.ssl.SSLException;

/**
 * The attempts to connect to the addresses of a host name, one after the other. The family of the
 * resolver's first address comes first, in random order. Addresses that have failed come last.
 *
 * <p>Threading: the loop.
 */
final class HostAddresses {
  private static final int MAX_FAILED = 256;

  private final VertxInternal vertx;

  /** The latest failure is last. */
  private final List<InetSocketAddress> failed = new ArrayList<>();

  HostAddresses(Vertx vertx) {
    this.vertx = (VertxInternal) vertx;
  }

  /** Connects. Each attempt gets an address that still has the name, which TLS verifies. */
  <T> Future<T> connect(BrokerAddress address, Function<SocketAddress, Future<T>> attempt) {
    SocketAddress named = SocketAddress.inetSocketAddress(address.port(), address.host());
    if (IpAddresses.parse(IpAddresses.withoutZone(address.host())).isPresent()) {
      return attempt.apply(named);
    }
    // No public interface lists a name's addresses by the application's resolver options. Vert.x
    // 5.0
    // has only the form with a callback.
    Promise<List<InetSocketAddress>> resolved = Promise.promise();
    vertx.nameResolver().resolveAll(address.host(), resolved::handle);
    return resolved
        .future()
        .compose(
            all -> all.size() < 2 ? attempt.apply(named) : connect(ordered(address, all), attempt));
  }

  private <T> Future<T> connect(
      Iterator<InetSocketAddress> rest, Function<SocketAddress, Future<T>> attempt) {
    InetSocketAddress next = rest.next();
    failed.remove(next);
    failed.add(next); // Already now, since the caller may give up and call again before it ends.
    if (failed.size() > MAX_FAILED) {
      failed.remove(0);
    }
    return attempt
        .apply(SocketAddress.inetSocketAddress(next))
        .onSuccess(open -> failed.remove(next))
        .recover(
            cause ->
                rest.hasNext() && !(cause instanceof SSLException)
                    ? connect(rest, attempt)
                    : Future.failedFuture(cause));
  }

  private Iterator<InetSocketAddress> ordered(
      BrokerAddress address, List<InetSocketAddress> resolved) {
    List<InetSocketAddress> all = new ArrayList<>();
    resolved.forEach(each -> all.add(withName(address, each.getAddress())));
    Class<?> family = all.get(0).getAddress().getClass();
    Collections.shuffle(all);
    all.sort(
        Comparator.<InetSocketAddress>comparingInt(failed::indexOf)
            .thenComparing(each -> !family.isInstance(each.getAddress())));
    return all.iterator();
  }

  private static InetSocketAddress withName(BrokerAddress address, InetAddress ip) {
    try {
      return new InetSocketAddress(
          InetAddress.getByAddress(address.host(), ip.getAddress()), address.port());
    } catch (UnknownHostException e) {
      throw new IllegalStateException("the resolver has returned the malformed address " + ip, e);
    }
  }
}
