package io.millrace.endpoint;

import io.millrace.model.ErrorCode;
import io.millrace.model.IpAddresses;
import io.millrace.model.OpenFiles;
import io.millrace.model.StreamException;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SecuritySettings.SecurityMode;
import io.millrace.model.config.SettingValues;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Limits on the open connections of this node, in total and per client address; shared by all
 * listeners and event loops. Where clients must log in, half of the connections are kept for those
 * that have done so.
 *
 * <p>Kafka has no limit per address by default, and all clients behind a load balancer share one.
 * So the default of that limit exempts Kafka connections that have authenticated or need not.
 *
 * <p>Invariant: {@code 0 <= unknown <= open <= max.connections}, and per address no more than its
 * limit.
 *
 * <p>Threading: thread-safe.
 */
public final class ConnectionLimits {
  private final Supplier<SettingValues> settings;
  private final OpenFiles files;
  private SettingValues applied;
  private final Map<String, Integer> overrides = new HashMap<>();
  private final Map<String, Integer> openByAddress = new HashMap<>();
  private final Map<String, Integer> exemptByAddress = new HashMap<>();
  private int open;
  private int unknown;

  /**
   * @param settings returns the broker's; a lower limit closes no connection
   * @throws StreamException INVALID_CONFIG if an override is not {@code address:number}
   */
  public ConnectionLimits(Supplier<SettingValues> settings) {
    this(settings, OpenFiles.ofProcess());
  }

  /**
   * @param files how many the process may have open, which bounds its connections, too
   */
  ConnectionLimits(Supplier<SettingValues> settings, OpenFiles files) {
    this.settings = settings;
    this.files = files;
    this.applied = settings.get();
    readOverrides();
  }

  private void readOverrides() {
    overrides.clear();
    ListenerSettings.connectionOverrides(applied)
        .forEach((address, limit) -> overrides.put(normalized(address), limit));
  }

  /**
   * Registers a new connection.
   *
   * @param address the peer's, numeric
   * @return what counts it out again, once
   * @throws StreamException LIMIT_EXCEEDED if there are too many
   */
  public Slot open(String address) {
    return open(address, false, false);
  }

  /** Registers a new connection of a Kafka client, as {@link #open(String)} does. */
  public Slot openKafka(String address, boolean mustLogIn) {
    return open(address, true, !mustLogIn);
  }

  private synchronized Slot open(String address, boolean isKafka, boolean isExempt) {
    SettingValues now = settings.get();
    if (!now.given().equals(applied.given())) {
      applied = now;
      readOverrides();
    }
    int wanted = now.get(ListenerSettings.MAX_CONNECTIONS);
    int maxTotal = maxTotal();
    String totalLimit =
        maxTotal == wanted ? "max.connections" : "half of the open files, see ulimit -n";
    int maxUnknown = maxUnknown();
    String peer = normalized(address);
    int limit = limitOf(peer);
    int mine = openByAddress.getOrDefault(peer, 0);
    if (!hasGivenLimit(peer)) {
      mine = isExempt ? 0 : mine - exemptByAddress.getOrDefault(peer, 0);
    }
    if (open >= maxTotal) {
      throw refused("this server has " + open + " connections open", maxTotal, totalLimit);
    }
    if (unknown >= maxUnknown) {
      throw refused(
          "this server has " + unknown + " connections open that have not logged in",
          maxUnknown,
          "half of " + totalLimit);
    }
    if (mine >= limit) {
      throw refused(
          "your address has " + mine + " connections open", limit, "max.connections.per.ip");
    }
    open++;
    unknown++;
    openByAddress.merge(peer, 1, Integer::sum);
    Slot slot = new Slot(peer, isKafka);
    if (isExempt) {
      slot.exempt();
    }
    return slot;
  }

  private int maxTotal() {
    return Math.min(applied.get(ListenerSettings.MAX_CONNECTIONS), files.forConnections());
  }

  private int maxUnknown() {
    return applied.get(SecuritySettings.SECURITY_MODE) == SecurityMode.ENFORCE
        ? (maxTotal() + 1) / 2
        : maxTotal();
  }

  private int limitOf(String peer) {
    return overrides.getOrDefault(peer, applied.get(ListenerSettings.MAX_CONNECTIONS_PER_IP));
  }

  private boolean hasGivenLimit(String peer) {
    return overrides.containsKey(peer)
        || applied.given().containsKey(ListenerSettings.MAX_CONNECTIONS_PER_IP.name());
  }

  /** Whether nine tenths of a limit on the Kafka connections of this address are in use. */
  public synchronized boolean isRunningShort(String address) {
    String peer = normalized(address);
    return isNear(open, maxTotal())
        || isNear(unknown, maxUnknown())
        || (hasGivenLimit(peer) && isNear(openByAddress.getOrDefault(peer, 0), limitOf(peer)));
  }

  private static boolean isNear(int count, int limit) {
    return count >= limit - limit / 10;
  }

  private static StreamException refused(String what, int limit, String setting) {
    return new StreamException(
        ErrorCode.LIMIT_EXCEEDED,
        what + ", the limit is " + limit + " (" + setting + "); close some and try again");
  }

  /** The number of connections that are open now. */
  public synchronized int openNow() {
    return open;
  }

  private synchronized void close(String peer, boolean isKnown, boolean isExempt) {
    if (isExempt) {
      exemptByAddress.computeIfPresent(peer, (address, count) -> count == 1 ? null : count - 1);
    }
    open--;
    unknown -= isKnown ? 0 : 1;
    openByAddress.computeIfPresent(peer, (address, count) -> count == 1 ? null : count - 1);
  }

  /**
   * Different spellings of one address count as one: IPv6 addresses have several, and a scope id
   * says nothing about the client.
   */
  private static String normalized(String address) {
    String bare = IpAddresses.withoutZone(address);
    return bare.contains(":")
        ? IpAddresses.parse(bare).map(InetAddress::getHostAddress).orElse(bare)
        : bare;
  }

  /** One registered connection. */
  public final class Slot implements AutoCloseable {
    private final String peer;
    private final boolean isKafka;
    private boolean isExempt;
    private boolean closed;
    private boolean known;

    private Slot(String peer, boolean isKafka) {
      this.peer = peer;
      this.isKafka = isKafka;
    }

    private void exempt() {
      if (isKafka && !isExempt) {
        isExempt = true;
        exemptByAddress.merge(peer, 1, Integer::sum);
      }
    }

    /** The client has logged in, or need not. */
    public void setKnown() {
      synchronized (ConnectionLimits.this) {
        if (!closed && !known) {
          known = true;
          unknown--;
          exempt();
        }
      }
    }

    /** Frees the place; does nothing if called again. */
    @Override
    public void close() {
      synchronized (ConnectionLimits.this) {
        if (!closed) {
          closed = true;
          ConnectionLimits.this.close(peer, known, isExempt);
        }
      }
    }
  }
}
