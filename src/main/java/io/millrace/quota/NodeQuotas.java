package io.millrace.quota;

import io.millrace.model.Metrics;
import io.millrace.model.TimeSource;
import io.millrace.model.access.Principal;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.model.quota.QuotaImage;
import io.millrace.model.quota.QuotaKey;
import io.millrace.model.quota.QuotaPauses;
import io.millrace.model.quota.RateLimit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The use of quotas by all clients of this node.
 *
 * <p>Threading: thread-safe.
 */
public final class NodeQuotas {
  /** With fewer limits in use, those that are not are kept. */
  private static final int MIN_SWEPT = 1_000;

  private final Supplier<QuotaImage> image;
  private final TimeSource time;
  private final Map<QuotaKey, Metrics.Timer> pauses;
  private final Map<Account, LimitUse> uses = new ConcurrentHashMap<>();
  private volatile int sweptAt = MIN_SWEPT;
  private final AtomicInteger sweeps = new AtomicInteger();

  private record Account(RateLimit limit, String subject) {}

  /**
   * @param image the newest quotas
   */
  public NodeQuotas(Supplier<QuotaImage> image, TimeSource time, Metrics metrics) {
    this.image = image;
    this.time = time;
    this.pauses =
        Arrays.stream(QuotaKey.values())
            .collect(
                Collectors.toMap(
                    Function.identity(),
                    key ->
                        metrics.timer(
                            "millrace.quota.throttle.time",
                            "Throttling of clients that exceeded a quota.",
                            "quota",
                            key.toString())));
  }

  /** The quotas of one client. */
  public ClientQuotas of(Principal principal) {
    return new ClientQuotas(this, principal.name());
  }

  long nowNanos() {
    return time.monotonicNanos();
  }

  QuotaImage image() {
    return image.get();
  }

  /**
   * Counts a new connection.
   *
   * @param address the client's, numeric
   * @return 0; or, if the address opens too many, in how many milliseconds to close it uncounted
   */
  public int connect(String address) {
    QuotaImage quotas = image();
    if (quotas.isEmpty()) {
      return 0;
    }
    int scope = address.indexOf('%');
    RateLimit limit = quotas.limit(scope < 0 ? address : address.substring(0, scope)).orElse(null);
    if (limit == null) {
      return 0;
    }
    LimitUse use = use(limit);
    int pauseMs = use.pauseMs(nowNanos());
    if (pauseMs == 0) {
      use.add(1, nowNanos());
    } else {
      paused(use, pauseMs);
    }
    return pauseMs;
  }

  /** The use of a limit; to be asked for again after a sweep, which may have dropped it. */
  LimitUse use(RateLimit limit) {
    return use(limit, "");
  }

  /** The same for one subject of a user's tickets. */
  LimitUse use(RateLimit limit, String subject) {
    LimitUse use =
        uses.computeIfAbsent(new Account(limit, subject), first -> new LimitUse(limit, nowNanos()));
    if (uses.size() > sweptAt) {
      long nowNanos = nowNanos();
      uses.values().removeIf(each -> each != use && each.isFree(nowNanos));
      sweptAt = Math.max(MIN_SWEPT, 2 * uses.size());
      sweeps.incrementAndGet();
    }
    return use;
  }

  /** How often limits that were not used any more have been dropped. */
  int sweeps() {
    return sweeps.get();
  }

  void paused(LimitUse use, int pauseMs) {
    use.paused(nowNanos());
    Objects.requireNonNull(pauses.get(use.limit().key()))
        .recordNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
  }

  /** The pauses that clients had to make in the last minutes, by quotas that still apply. */
  public List<QuotaPauses> pauses() {
    long nowNanos = nowNanos();
    return uses.values().stream()
        .flatMap(use -> use.pauses(nowNanos).stream())
        .filter(each -> applies(each.limit()))
        .toList();
  }

  private boolean applies(RateLimit limit) {
    QuotaEntity clients = limit.sharedBy();
    Optional<RateLimit> present =
        clients.address().isPresent()
            ? image().limit(clients.address().get())
            : image().limit(limit.key(), clients.user().orElse(""), clients.clientId().orElse(""));
    return present.filter(limit::equals).isPresent();
  }

  int limitsInUse() {
    return uses.size();
  }
}
