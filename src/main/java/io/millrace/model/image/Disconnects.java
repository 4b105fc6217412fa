package io.millrace.model.image;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The latest disconnect of each subject, which ends the tickets that the subject got until then. It
 * is immutable, and depends on no clock: a disconnect is dropped when one is added that is so much
 * newer that all those tickets have expired. A change copies no map, so a backend can disconnect at
 * every logout.
 */
public final class Disconnects {
  public static final Disconnects NONE =
      new Disconnects(PersistentMap.empty(Comparator.<String>naturalOrder()));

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

  /** The disconnects of one issuer; at least one. */
  private record OfIssuer(
      PersistentMap<String, Disconnect> bySubject, PersistentMap<Disconnect, Disconnect> byAge) {
    static final OfIssuer NONE =
        new OfIssuer(
            PersistentMap.empty(Comparator.<String>naturalOrder()),
            PersistentMap.empty(OLDEST_FIRST));

    OfIssuer with(Disconnect added) {
      long priority = priorityOf(added.subject());
      return new OfIssuer(
          bySubject.with(added.subject(), added, priority), byAge.with(added, added, priority));
    }

    OfIssuer without(Disconnect removed) {
      return new OfIssuer(bySubject.without(removed.subject()), byAge.without(removed));
    }

    Disconnect oldest() {
      return byAge.values().iterator().next();
    }
  }

  private final PersistentMap<String, OfIssuer> byIssuer;

  private Disconnects(PersistentMap<String, OfIssuer> byIssuer) {
    this.byIssuer = byIssuer;
  }

  /** Part of a digest, so that no client can choose subjects with which a tree becomes a list. */
  private static long priorityOf(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
  }

  /** True if a ticket that was issued at this wall-clock time has ended. */
  public boolean ends(String issuer, String subject, long issuedMs) {
    return isAtOrAfter(issuer, subject, issuedMs) || isAtOrAfter(ANY_ISSUER, subject, issuedMs);
  }

  private boolean isAtOrAfter(String issuer, String subject, long timeMs) {
    Disconnect found = of(issuer).bySubject.get(subject);
    return found != null && found.timeMs() >= timeMs;
  }

  private OfIssuer of(String issuer) {
    return Objects.requireNonNullElse(byIssuer.get(issuer), OfIssuer.NONE);
  }

  /** All disconnects, oldest first. */
  public List<Disconnect> all() {
    return byIssuer.values().stream()
        .flatMap(one -> one.byAge.values().stream())
        .sorted(OLDEST_FIRST)
        .toList();
  }

  /** A copy with these disconnects, within the limits of age and number. */
  public Disconnects with(List<Disconnect> added) {
    long newestMs = added.stream().mapToLong(Disconnect::timeMs).max().orElse(0);
    Disconnects next = withoutOlderThan(newestMs - KEEP_MS);
    for (Disconnect each : added) {
      next = next.with(each);
    }
    while (next.size() > MAX_SUBJECTS) {
      next = next.without(next.firstToDrop());
    }
    return next;
  }

  private Disconnects with(Disconnect added) {
    if (isAtOrAfter(added.issuer(), added.subject(), added.timeMs())) {
      return this;
    }
    OfIssuer own = of(added.issuer());
    Disconnect earlier = own.bySubject.get(added.subject());
    return with(added.issuer(), (earlier == null ? own : own.without(earlier)).with(added));
  }

  private Disconnects with(String issuer, OfIssuer own) {
    return new Disconnects(
        own.byAge.size() == 0
            ? byIssuer.without(issuer)
            : byIssuer.with(issuer, own, priorityOf(issuer)));
  }

  private Disconnects without(Disconnect removed) {
    return with(removed.issuer(), of(removed.issuer()).without(removed));
  }

  private Disconnects withoutOlderThan(long timeMs) {
    Disconnects next = this;
    for (OfIssuer own : byIssuer.values()) {
      for (Disconnect each : own.byAge.values()) {
        if (each.timeMs() >= timeMs) {
          break;
        }
        next = next.without(each);
      }
    }
    return next;
  }

  private int size() {
    return byIssuer.values().stream().mapToInt(own -> own.byAge.size()).sum();
  }

  /** The oldest of the issuer that has the most, so that none can push out those of the others. */
  private Disconnect firstToDrop() {
    return Collections.min(
            byIssuer.values(),
            Comparator.comparingInt((OfIssuer own) -> -own.byAge.size())
                .thenComparing(OfIssuer::oldest, OLDEST_FIRST))
        .oldest();
  }
}
