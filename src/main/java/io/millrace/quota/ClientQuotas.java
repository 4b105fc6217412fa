package io.millrace.quota;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.TicketHolder;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.model.quota.QuotaImage;
import io.millrace.model.quota.QuotaKey;
import io.millrace.model.quota.RateLimit;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The quotas of one client of this node. Without any quota in the cluster a request costs one look
 * at {@link #isUnlimited}.
 *
 * <p>Threading: one event loop.
 */
public final class ClientQuotas {
  /** The reason for which a write is refused while the node {@link #refusesWrites}. */
  public static final String OVERDRAWN =
      "the client has used up its quota producer_byte_rate; nothing was written";

  /**
   * The debt up to which a writer's pauses stay short. librdkafka keeps sending to a muted
   * connection, and resends what has had no response for a minute, which can store it twice. It
   * keeps a record for five minutes, so a larger backlog would expire at the quota's rate anyway.
   */
  private static final long OVERDRAWN_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** Each new connection can write once before it is muted, so pauses alone set no limit. */
  private static final long FAR_OVERDRAWN_NANOS = TimeUnit.MINUTES.toNanos(10);

  private static final int LOW_BYTES_PER_SECOND = 1 << 20;

  private static final int DISCONNECTS_PER_SECOND = 100;

  private final NodeQuotas node;
  private final String user;
  private final Map<QuotaKey, Optional<LimitUse>> limits = new EnumMap<>(QuotaKey.class);
  private QuotaImage image = QuotaImage.EMPTY;
  private int sweeps;
  private String clientId = "";
  private TicketHolder holder = TicketHolder.NONE;
  private boolean isTiming;
  private boolean isLenient;
  private boolean isChangingTooMuch;

  ClientQuotas(NodeQuotas node, String user) {
    this.node = node;
    this.user = user;
  }

  /** True if neither the cluster nor the client's ticket has any quota. */
  public boolean isUnlimited() {
    return node.image().isEmpty() && !holder.hasQuota();
  }

  /** Sets the quotas of a ticket's subject. Those of its issuer apply too. */
  public void setHolder(TicketHolder next) {
    holder = next;
  }

  private @Nullable LimitUse limitOfSubject(QuotaKey key) {
    int rate =
        switch (key) {
          case PRODUCER_BYTE_RATE -> holder.producerByteRate();
          case CONSUMER_BYTE_RATE -> holder.consumerByteRate();
          default -> 0;
        };
    return rate == 0
        ? null
        : node.use(new RateLimit(key, QuotaEntity.ofUser(user), rate), holder.subject());
  }

  /** The limit that demands the longer pause now. */
  private @Nullable LimitUse strictest(QuotaKey key) {
    LimitUse shared = limit(key);
    LimitUse own = limitOfSubject(key);
    return own == null
            || (shared != null
                && shared.owedNanos(node.nowNanos()) > own.owedNanos(node.nowNanos()))
        ? shared
        : own;
  }

  /** Sets the name that the client gives itself; empty for none. */
  public void identify(String newClientId) {
    if (!newClientId.equals(clientId)) {
      clientId = newClientId;
      limits.clear();
    }
  }

  /**
   * Sets whether changes of topics beyond the quota are made all the same, and the client pauses
   * afterwards: older clients do not know the error.
   */
  public void setLenient(boolean lenient) {
    isLenient = lenient;
  }

  private @Nullable LimitUse limit(QuotaKey key) {
    QuotaImage newest = node.image();
    if (newest.isEmpty()) {
      return null;
    }
    if (newest != image || node.sweeps() != sweeps) {
      image = newest;
      sweeps = node.sweeps();
      limits.clear();
    }
    Optional<LimitUse> known = limits.get(key);
    if (known == null) {
      known = newest.limit(key, user, clientId).map(node::use);
      limits.put(key, known);
    }
    return known.orElse(null);
  }

  /** Counts use: bytes or partitions. */
  public void use(QuotaKey key, double amount) {
    LimitUse shared = limit(key);
    LimitUse own = limitOfSubject(key);
    add(own, amount);
    if (shared == null || own == null) {
      add(shared, amount);
    } else if (amount > 0) {
      double share = own.takeShare(amount, node.nowNanos());
      add(shared, share);
      shared.addExcess(amount - share, node.nowNanos());
    }
  }

  private void add(@Nullable LimitUse limit, double amount) {
    if (limit != null && amount > 0) {
      limit.add(amount, node.nowNanos());
    }
  }

  /** Runs a part of a request and counts its time; parts of a part are counted with it. */
  public void timed(Runnable part) {
    if (isTiming || limit(QuotaKey.REQUEST_PERCENTAGE) == null) {
      part.run();
      return;
    }
    isTiming = true;
    long beganNanos = node.nowNanos();
    try {
      part.run();
    } finally {
      isTiming = false;
      useTime(node.nowNanos() - beganNanos);
    }
  }

  /** Counts time that the server has worked for the client. */
  public void useTime(long nanos) {
    use(QuotaKey.REQUEST_PERCENTAGE, nanos * 1e-7);
  }

  /** Whether the client must pause before it uses more. */
  public boolean isExceeded(QuotaKey key) {
    LimitUse limit = strictest(key);
    return limit != null && limit.pauseMs(node.nowNanos()) > 0;
  }

  /**
   * How long a connection is muted after a write, in milliseconds. Beyond the usual pause, that is
   * until the client owes only five minutes. A refusal instead would let later writes overtake this
   * one.
   */
  public int pauseAfterWriteMs() {
    LimitUse limit = strictest(QuotaKey.PRODUCER_BYTE_RATE);
    int overdrawnMs = (int) TimeUnit.NANOSECONDS.toMillis(owedForWritesNanos() - OVERDRAWN_NANOS);
    if (limit == null || overdrawnMs <= LimitUse.MAX_PAUSE_MS) {
      return pauseMs(QuotaKey.REQUEST_PERCENTAGE, QuotaKey.PRODUCER_BYTE_RATE);
    }
    node.paused(limit, overdrawnMs);
    return overdrawnMs;
  }

  /**
   * The rest of a pause. A long one becomes short if its quota has changed or its client has left.
   */
  public long remainingPauseNanos(long plannedNanos, boolean isConnected) {
    return isConnected && owedForWritesNanos() > OVERDRAWN_NANOS
        ? plannedNanos
        : Math.min(plannedNanos, TimeUnit.MILLISECONDS.toNanos(LimitUse.MAX_PAUSE_MS));
  }

  /**
   * Whether writes must be refused. If the client would resend one, its connection must take no
   * later one.
   */
  public boolean refusesWrites() {
    return owedForWritesNanos() > FAR_OVERDRAWN_NANOS;
  }

  private long owedForWritesNanos() {
    LimitUse limit = strictest(QuotaKey.PRODUCER_BYTE_RATE);
    return limit == null ? 0 : limit.owedNanos(node.nowNanos());
  }

  /** Whether requests in flight could write minutes' worth of the quota before they are counted. */
  public boolean hasLowWriteRate() {
    return anyWriteLimit(limit -> limit.limit().rate() < LOW_BYTES_PER_SECOND);
  }

  private boolean anyWriteLimit(Predicate<LimitUse> test) {
    LimitUse shared = limit(QuotaKey.PRODUCER_BYTE_RATE);
    LimitUse own = limitOfSubject(QuotaKey.PRODUCER_BYTE_RATE);
    return (shared != null && test.test(shared)) || (own != null && test.test(own));
  }

  /** How long the client must pause now because of any of these, in milliseconds. */
  public int pauseMs(QuotaKey... keys) {
    int longestMs = 0;
    for (QuotaKey key : keys) {
      LimitUse limit = strictest(key);
      int pauseMs = limit == null ? 0 : limit.pauseMs(node.nowNanos());
      if (limit != null && pauseMs > 0) {
        node.paused(limit, pauseMs);
        longestMs = Math.max(longestMs, pauseMs);
      }
    }
    return longestMs;
  }

  /** The most that the client can use at once after it was idle. */
  public int burst(QuotaKey key) {
    LimitUse limit = limit(key);
    return limit == null
        ? Integer.MAX_VALUE
        : (int) (limit.limit().rate() * (LimitUse.BURST_NANOS / 1e9));
  }

  /**
   * Lets the client go on only if it has not used up the quota.
   *
   * @throws StreamException QUOTA_EXCEEDED if it has
   */
  public void require(QuotaKey key) {
    if (isExceeded(key)) {
      throw new StreamException(
          ErrorCode.QUOTA_EXCEEDED,
          "the client has used up its quota " + key + "; try again later");
    }
  }

  /**
   * Counts partitions that the client is about to create or delete.
   *
   * @throws StreamException QUOTA_EXCEEDED if it must pause first
   */
  public void changeTopics(int partitions) {
    isChangingTooMuch |= isExceeded(QuotaKey.CONTROLLER_MUTATION_RATE);
    if (!isLenient) {
      require(QuotaKey.CONTROLLER_MUTATION_RATE);
    }
    use(QuotaKey.CONTROLLER_MUTATION_RATE, partitions);
  }

  /**
   * Counts a disconnect of a subject. Each one changes the metadata and needs no permission, so
   * every user has this limit.
   *
   * @return how long the disconnect must wait, in milliseconds
   */
  public int countDisconnect() {
    RateLimit rate =
        new RateLimit(
            QuotaKey.CONTROLLER_MUTATION_RATE, QuotaEntity.ofUser(user), DISCONNECTS_PER_SECOND);
    LimitUse own = node.use(rate, "disconnects");
    own.add(1, node.nowNanos());
    return own.pauseMs(node.nowNanos());
  }

  /** How long the client must pause because it has changed too many topics since the last call. */
  public int pauseAfterChangesMs() {
    boolean isTooMuch = isChangingTooMuch;
    isChangingTooMuch = false;
    return isTooMuch ? pauseMs(QuotaKey.CONTROLLER_MUTATION_RATE) : 0;
  }
}
