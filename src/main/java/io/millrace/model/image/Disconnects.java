package io.millrace.model.image;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The latest disconnect of each subject, which ends the tickets that the subject got until then. It
 * is immutable, and depends on no clock: a disconnect is dropped when one is added that is so much
 * newer that all those tickets have expired. A change copies no map, so a backend can disconnect at
 * every logout.
 *
 * <p>A single ticket that was ended is a disconnect too, whose subject is the ticket's id. Its
 * issuer has a mark that no user's name has, so merged disconnects of subjects spare other tickets.
 *
 * <p>Invariant: a ticket that has ended stays so until it expires. A full list therefore drops
 * nothing: it merges its oldest disconnects into one of every subject. Pages whose tickets end
 * needlessly by that get new ones.
 */
public final class Disconnects {
  public static final Disconnects NONE =
      new Disconnects(PersistentMap.empty(Comparator.<String>naturalOrder()));

  /** The issuer of an administrator's disconnect, which ends the tickets of every issuer. */
  public static final String ANY_ISSUER = "";

  /** The subject of merged disconnects, which end the tickets of every subject. */
  private static final String ANY_SUBJECT = "";

  /** The mark before the issuer of single tickets. Alone, it stands for every ticket. */
  private static final String TICKETS = "\0";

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
   * @param subject empty for every subject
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
    return !subject.isEmpty()
        && (covers(issuer, subject, issuedMs) || covers(ANY_ISSUER, subject, issuedMs));
  }

  /** The issuer of the disconnect that ends one of this user's tickets. */
  public static String issuerOfTicket(String user) {
    return TICKETS + user;
  }

  /** True if this very ticket was ended, and that is not merged yet. */
  public boolean namesTicket(String user, String ticketId) {
    return of(issuerOfTicket(user)).bySubject.get(ticketId) != null;
  }

  /** True if this ticket was ended, or may be among those that were merged. */
  public boolean endsTicket(String user, String ticketId, long issuedMs) {
    return namesTicket(user, ticketId)
        || isAtOrAfter(issuerOfTicket(user), ANY_SUBJECT, issuedMs)
        || isAtOrAfter(TICKETS, ANY_SUBJECT, issuedMs);
  }

  private boolean covers(String issuer, String subject, long issuedMs) {
    return isAtOrAfter(issuer, subject, issuedMs) || isAtOrAfter(issuer, ANY_SUBJECT, issuedMs);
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
      next = next.withOldestMerged();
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

  /**
   * Merges the two oldest disconnects of the issuer that has the most, so that one issuer cannot
   * end the tickets of the others. If each has only one, it merges the two oldest of all.
   */
  private Disconnects withOldestMerged() {
    OfIssuer largest =
        Collections.min(
            byIssuer.values(),
            Comparator.comparingInt((OfIssuer own) -> -own.byAge.size())
                .thenComparing(OfIssuer::oldest, OLDEST_FIRST));
    Iterator<Disconnect> oldestFirst =
        (largest.byAge.size() > 1 ? largest.byAge.values() : all()).iterator();
    Disconnect first = oldestFirst.next();
    Disconnect second = oldestFirst.next();
    boolean hasTickets = first.issuer().startsWith(TICKETS) || second.issuer().startsWith(TICKETS);
    String everyIssuer = hasTickets ? TICKETS : ANY_ISSUER;
    String issuer = first.issuer().equals(second.issuer()) ? first.issuer() : everyIssuer;
    return without(first)
        .without(second)
        .with(new Disconnect(issuer, ANY_SUBJECT, second.timeMs()));
  }
}
