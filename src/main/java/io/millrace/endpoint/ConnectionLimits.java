package io.millrace.endpoint;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SecuritySettings.SecurityMode;
import io.millrace.model.config.SettingValues;
import io.millrace.model.memory.MemoryPlan;
import io.millrace.model.system.IpAddresses;
import io.millrace.model.system.OpenFiles;
import java.net.InetAddress;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits on the open connections of this node, in total and per client address; shared by all
 * listeners and event loops. Where clients must log in, half of the connections are kept for those
 * that have done so.
 *
 * <p>Kafka has no limit per address by default, and all clients behind a load balancer share one.
 * So the default of that limit exempts Kafka connections that have authenticated or need not.
 *
 * <p>A full node can still be watched and repaired: each {@link Reserve} has a few connections
 * beyond these limits.
 *
 * <p>Invariant: {@code 0 <= unknown <= open <= max.connections}, and per address no more than its
 * limit.
 *
 * <p>Threading: thread-safe.
 */
public final class ConnectionLimits {
  /** The peer of a proxy's connections while they serve no client. It has no limit of its own. */
  private static final String NO_CLIENT = "";

  /** The prefix of the peer under which the routes of an address are counted. */
  private static final String ROUTES_OF = "routes of ";

  /** The number of connections in each reserve. */
  static final int RESERVED = 16;

  /** The purposes with connections of their own, which do not take those of one another. */
  public enum Reserve {
    PROBES,
    METRICS,
    HTTP_ADMINISTRATION,
    COMMANDS
  }

  private final Map<Reserve, Integer> reserved = new EnumMap<>(Reserve.class);
  private final Supplier<SettingValues> settings;
  private final OpenFiles files;
  private final IntSupplier replicas;
  private final SocketMemory memory;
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
    this(settings, OpenFiles.ofProcess(), () -> 0);
  }

  /**
   * @param files how many the process may have open, which bounds its connections, too
   * @param replicas returns the number of this node's replicas, whose logs need files
   */
  public ConnectionLimits(Supplier<SettingValues> settings, OpenFiles files, IntSupplier replicas) {
    this(settings, files, replicas, new SocketMemory(MemoryPlan.ofProcess(settings.get())));
  }

  /**
   * @param memory the budget that each connection counts toward
   */
  public ConnectionLimits(
      Supplier<SettingValues> settings,
      OpenFiles files,
      IntSupplier replicas,
      SocketMemory memory) {
    this.memory = memory;
    this.replicas = replicas;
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
   * @throws StreamException THROTTLED if the node is full; LIMIT_EXCEEDED if the address has too
   *     many
   */
  public Slot open(String address) {
    return open(address, SocketMemory.Use.CLIENT, false, false);
  }

  /**
   * Registers a new HTTP connection, which may be a health check, as {@link #open(String)} does.
   */
  public Slot openHttp(String address) {
    return open(address, SocketMemory.Use.CONNECTION, false, false);
  }

  /** Registers a new connection of a Kafka client, as {@link #open(String)} does. */
  public Slot openKafka(String address, boolean mustLogIn) {
    return open(address, SocketMemory.Use.CLIENT, true, !mustLogIn);
  }

  private synchronized Slot open(
      String address, SocketMemory.Use use, boolean isKafka, boolean isExempt) {
    applySettings();
    int wanted = applied.get(ListenerSettings.MAX_CONNECTIONS);
    int maxTotal = maxTotal();
    String totalLimit =
        maxTotal == wanted ? "max.connections" : "the open files that logs leave, see ulimit -n";
    int maxUnknown = maxUnknown();
    String peer = normalized(address);
    if (open >= maxTotal) {
      throw refused(
          ErrorCode.THROTTLED,
          "this server has " + open + " connections open",
          maxTotal,
          totalLimit);
    }
    if (unknown >= maxUnknown) {
      throw refused(
          ErrorCode.THROTTLED,
          "this server has " + unknown + " connections open that have not authenticated",
          maxUnknown,
          "half of " + totalLimit);
    }
    requireRoom(peer, isExempt);
    if (!memory.hasRoomFor(use)) {
      throw memory.refusal();
    }
    memory.add(SocketMemory.CONNECTION_BYTES);
    open++;
    files.addConnections(1);
    unknown++;
    openByAddress.merge(peer, 1, Integer::sum);
    Slot slot = new Slot(peer, isKafka);
    if (isExempt) {
      slot.exempt();
    }
    return slot;
  }

  /**
   * Registers a new connection of a trusted proxy, which counts for the client that it {@link
   * Slot#serve serves}.
   */
  public Slot openProxied() {
    return openHttp(NO_CLIENT);
  }

  /**
   * Registers a connection that the limits have refused. The caller serves nothing but the
   * reserve's purpose on it.
   *
   * @return empty if that reserve is used up too
   */
  public synchronized Optional<Slot> openReserved(Reserve reserve, StreamException refusal) {
    if (reserved.getOrDefault(reserve, 0) >= RESERVED) {
      return Optional.empty();
    }
    reserved.merge(reserve, 1, Integer::sum);
    files.addConnections(1);
    Slot slot = new Slot(NO_CLIENT, false);
    slot.reservation = new Reservation(reserve, refusal);
    return Optional.of(slot);
  }

  private record Reservation(Reserve reserve, StreamException refusal) {}

  private void applySettings() {
    SettingValues now = settings.get();
    if (!now.given().equals(applied.given())) {
      applied = now;
      readOverrides();
    }
  }

  private void requireRoom(String peer, boolean isExempt) {
    int limit = limitOf(peer);
    int mine = openByAddress.getOrDefault(peer, 0);
    if (!hasGivenLimit(peer)) {
      mine = isExempt ? 0 : mine - exemptByAddress.getOrDefault(peer, 0);
    }
    if (mine >= limit && !peer.equals(NO_CLIENT)) {
      throw refused(
          ErrorCode.LIMIT_EXCEEDED,
          "your address has " + mine + " connections open",
          limit,
          "max.connections.per.ip");
    }
  }

  private int maxTotal() {
    return Math.min(
        applied.get(ListenerSettings.MAX_CONNECTIONS), files.forConnections(replicas.getAsInt()));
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

  private static StreamException refused(ErrorCode code, String what, int limit, String setting) {
    return new StreamException(
        code, what + ", the limit is " + limit + " (" + setting + "); close some and try again");
  }

  public SocketMemory memory() {
    return memory;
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
    memory.add(-SocketMemory.CONNECTION_BYTES);
    files.addConnections(-1);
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
    private String peer;
    private final boolean isKafka;
    private boolean isExempt;
    private boolean closed;
    private boolean known;
    private long identityBytes;
    private @Nullable Reservation reservation;

    private Slot(String peer, boolean isKafka) {
      this.peer = peer;
      this.isKafka = isKafka;
    }

    /** The reason why the limits have refused it; empty unless it is in a reserve. */
    public Optional<StreamException> refusal() {
      return Optional.ofNullable(reservation).map(Reservation::refusal);
    }

    /** Whether {@link #setKnown} was called. */
    public boolean isKnown() {
      synchronized (ConnectionLimits.this) {
        return known;
      }
    }

    private void exempt() {
      if (isKafka && !isExempt) {
        isExempt = true;
        exemptByAddress.merge(peer, 1, Integer::sum);
      }
    }

    /**
     * Counts a proxy's connection for this client, instead of the last one.
     *
     * @throws StreamException LIMIT_EXCEEDED if the client has too many
     */
    public void serve(String address) {
      String next = normalized(address);
      synchronized (ConnectionLimits.this) {
        if (!closed && !next.equals(peer)) {
          applySettings();
          requireRoom(next, false);
          openByAddress.computeIfPresent(peer, (last, count) -> count == 1 ? null : count - 1);
          openByAddress.merge(next, 1, Integer::sum);
          peer = next;
        }
      }
    }

    /**
     * Counts the connection as a producer's route, which must not take the place of a connection
     * that a client needs. So the routes of an address have its limit to themselves.
     *
     * @return false if it has to close, also whenever the node is over half full
     */
    public boolean keepAsRoute() {
      synchronized (ConnectionLimits.this) {
        if (!closed && !peer.startsWith(ROUTES_OF)) {
          if (openByAddress.getOrDefault(ROUTES_OF + peer, 0) >= limitOf(peer)) {
            return false;
          }
          openByAddress.computeIfPresent(peer, (last, count) -> count == 1 ? null : count - 1);
          peer = ROUTES_OF + peer;
          openByAddress.merge(peer, 1, Integer::sum);
        }
        return open <= maxTotal() / 2;
      }
    }

    /** Counts a proxy's idle connection for no client. */
    public void serveNobody() {
      serve(NO_CLIENT);
    }

    /**
     * Counts the heap of the client's identity until the connection closes, instead of the last.
     */
    public void countIdentity(long sizeBytes) {
      synchronized (ConnectionLimits.this) {
        if (!closed) {
          memory.add(sizeBytes - identityBytes);
          identityBytes = sizeBytes;
        }
      }
    }

    /** The client has logged in, or need not. */
    public void setKnown() {
      synchronized (ConnectionLimits.this) {
        if (!closed && !known) {
          known = true;
          unknown -= reservation == null ? 1 : 0;
          exempt();
        }
      }
    }

    /** Frees the place; does nothing if called again. */
    @Override
    public void close() {
      synchronized (ConnectionLimits.this) {
        if (!closed) {
          countIdentity(0);
          closed = true;
          if (reservation == null) {
            ConnectionLimits.this.close(peer, known, isExempt);
          } else {
            reserved.merge(reservation.reserve(), -1, Integer::sum);
            files.addConnections(-1);
          }
        }
      }
    }
  }
}
