package io.millrace.model.access;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The latest disconnect of each subject, which ends the tickets that the subject got until then. It
 * is immutable, and depends on no clock: a disconnect is dropped when one is added that is so much
 * newer that all those tickets have expired.
 */
public final class Disconnects {
  public static final Disconnects NONE = new Disconnects(Map.of());

  /** The issuer of an administrator's disconnect, which ends the tickets of every issuer. */
  public static final String ANY_ISSUER = "";

  /** The longest that a ticket can be valid. */
  public static final int TICKET_MAX_SECONDS = 3_600;

  static final int MAX_SUBJECTS = 10_000;

  /** The life of a ticket, and room for clocks that differ. */
  static final long KEEP_MS = TimeUnit.SECONDS.toMillis(TICKET_MAX_SECONDS + 300);

  private static final Comparator<Disconnect> OLDEST_FIRST =
      Comparator.comparingLong(Disconnect::timeMs)
          .thenComparing(Disconnect::issuer)
          .thenComparing(Disconnect::subject);

  /**
   * One disconnect.
   *
   * @param issuer the user whose tickets it ends, or {@link #ANY_ISSUER}
   * @param timeMs wall-clock time
   */
  public record Disconnect(String issuer, String subject, long timeMs) {}

  private record Holder(String issuer, String subject) {}

  private final Map<Holder, Disconnect> latest;

  private Disconnects(Map<Holder, Disconnect> latest) {
    this.latest = latest;
  }

  /** True if a ticket that was issued at this wall-clock time has ended. */
  public boolean ends(String issuer, String subject, long issuedMs) {
    return isAtOrAfter(new Holder(issuer, subject), issuedMs)
        || isAtOrAfter(new Holder(ANY_ISSUER, subject), issuedMs);
  }

  private boolean isAtOrAfter(Holder holder, long issuedMs) {
    Disconnect found = latest.get(holder);
    return found != null && found.timeMs() >= issuedMs;
  }

  /** All disconnects, oldest first. */
  public List<Disconnect> all() {
    return latest.values().stream().sorted(OLDEST_FIRST).toList();
  }

  /** A copy with these disconnects, within the limits of age and number. */
  public Disconnects with(List<Disconnect> added) {
    Map<Holder, Disconnect> next = new HashMap<>(latest);
    long newestMs = added.stream().mapToLong(Disconnect::timeMs).max().orElse(0);
    next.values().removeIf(each -> each.timeMs() < newestMs - KEEP_MS);
    for (Disconnect each : added) {
      next.merge(holderOf(each), each, (one, other) -> one.timeMs() < other.timeMs() ? other : one);
    }
    while (next.size() > MAX_SUBJECTS) {
      next.remove(holderOf(firstToDrop(next.values())));
    }
    return new Disconnects(next);
  }

  private static Holder holderOf(Disconnect disconnect) {
    return new Holder(disconnect.issuer(), disconnect.subject());
  }

  /** The oldest of the issuer that has the most, so that none can push out those of the others. */
  private static Disconnect firstToDrop(Collection<Disconnect> all) {
    Map<String, Long> counts =
        all.stream().collect(Collectors.groupingBy(Disconnect::issuer, Collectors.counting()));
    return Collections.min(
        all,
        Comparator.comparingLong((Disconnect each) -> -counts.getOrDefault(each.issuer(), 0L))
            .thenComparing(OLDEST_FIRST));
  }
}
