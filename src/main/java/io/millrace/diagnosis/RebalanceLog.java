package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.duration;
import static io.millrace.diagnosis.Sentences.sentence;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.TimeSource;
import io.millrace.model.system.ShellCommand;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The last rebalances of the groups that this node coordinates, and the rule that finds groups that
 * rebalance again and again for the same reason.
 *
 * <p>Threading: thread-safe.
 */
public final class RebalanceLog {
  private static final int MAX_GROUPS = 1_000;
  private static final int MAX_REBALANCES = 20;
  private static final int MAX_CAUSE = 300;
  private static final long RECENT_MS = TimeUnit.MINUTES.toMillis(10);

  /** A deployment replaces each member once. */
  private static final int OFTEN = 3;

  private static final List<String> PLACES = List.of("first cause", "second cause", "third cause");

  /** What else happened during a rebalance is only counted. */
  private static final String UNNAMED = "joined, left or changed";

  /** The end of the causes that splits give: one for the split, and one for each boundary. */
  private static final String OF_SPLIT = " a split";

  private final TimeSource time;
  private final Map<String, ArrayDeque<Rebalance>> groups = new LinkedHashMap<>(16, 0.75f, true);

  private record Rebalance(long timeMs, String cause) {}

  public RebalanceLog(TimeSource time) {
    this.time = time;
  }

  /**
   * A group rebalances.
   *
   * @param cause phrases between semicolons, each the same if the same client causes a rebalance in
   *     the same way
   */
  public synchronized void add(String groupId, String cause) {
    if (cause.endsWith(OF_SPLIT) && !cause.contains("; ")) {
      return;
    }
    ArrayDeque<Rebalance> last = groups.computeIfAbsent(groupId, first -> new ArrayDeque<>());
    if (last.size() == MAX_REBALANCES) {
      last.removeFirst();
    }
    last.add(
        new Rebalance(time.wallClockMs(), cause.substring(0, Math.min(MAX_CAUSE, cause.length()))));
    if (groups.size() > MAX_GROUPS) {
      groups.remove(groups.keySet().iterator().next());
    }
  }

  /**
   * The groups that have rebalanced again and again in the last minutes.
   *
   * @param delayMs the least time for which they have done so
   */
  public synchronized List<Problem> problems(long delayMs) {
    long nowMs = time.wallClockMs();
    groups.values().removeIf(last -> nowMs - last.getLast().timeMs() > RECENT_MS);
    List<Problem> problems = new ArrayList<>();
    groups.forEach(
        (groupId, last) -> problem(groupId, last, delayMs, nowMs).ifPresent(problems::add));
    return problems;
  }

  private static Optional<Problem> problem(
      String groupId, ArrayDeque<Rebalance> last, long delayMs, long nowMs) {
    List<Rebalance> recent =
        last.stream().filter(each -> nowMs - each.timeMs() <= RECENT_MS).toList();
    Map<String, Integer> counts = new LinkedHashMap<>();
    recent.forEach(
        each ->
            Stream.of(each.cause().split("; "))
                .distinct()
                .filter(phrase -> !phrase.isEmpty() && !phrase.endsWith(UNNAMED))
                .filter(phrase -> !phrase.endsWith(OF_SPLIT))
                .forEach(phrase -> counts.merge(phrase, 1, Integer::sum)));
    // Who leaves again and again joins as often; the reason is in why it leaves.
    List<Map.Entry<String, Integer>> causes =
        counts.entrySet().stream()
            .sorted(
                Comparator.comparing((Map.Entry<String, Integer> each) -> isArrival(each.getKey()))
                    .thenComparing(Map.Entry.comparingByValue(Comparator.reverseOrder())))
            .filter(each -> each.getValue() >= OFTEN)
            .toList();
    long firstMs = recent.get(0).timeMs();
    if (causes.isEmpty() || recent.get(recent.size() - 1).timeMs() - firstMs < delayMs) {
      return Optional.empty();
    }
    String cause = causes.get(0).getKey();
    List<Evidence> evidence = new ArrayList<>();
    for (int i = 0; i < Math.min(PLACES.size(), causes.size()); i++) {
      evidence.add(
          new Evidence(
              PLACES.get(i),
              "%s times: %s".formatted(causes.get(i).getValue(), causes.get(i).getKey())));
    }
    evidence.add(
        new Evidence("last", duration(nowMs - recent.get(recent.size() - 1).timeMs()) + " ago"));
    return Optional.of(
        new Problem(
            Kind.REBALANCES_OFTEN,
            List.of("group " + groupId),
            firstMs,
            "Group %s rebalances repeatedly: %s times in %s."
                .formatted(groupId, recent.size(), duration(nowMs - firstMs)),
            sentence("%s times, %s".formatted(causes.get(0).getValue(), cause)),
            evidence,
            todo(cause),
            ShellCommand.of("millrace group describe", groupId),
            List.of(Resource.group(groupId))));
  }

  private static boolean isArrival(String cause) {
    return cause.contains(" joined") || cause.contains(" rejoined");
  }

  private static String todo(String cause) {
    if (cause.contains("no heartbeat")) {
      return "Check this client: it or its network pauses for longer than its session.timeout.ms."
          + " Common causes are long garbage collections and CPU starvation.";
    } else if (cause.contains("poll timeout")
        || cause.contains("did not rejoin")
        || cause.contains("did not revoke")) {
      return "The consumer takes too long between polls. Speed up its processing, lower"
          + " max.poll.records, or raise max.poll.interval.ms.";
    } else if (cause.startsWith("topics or partitions")) {
      return "No action is needed, unless a program creates and deletes these topics by mistake.";
    }
    return "Check this client's log: it may be crashing and restarting. No action is needed during"
        + " a deployment.";
  }
}
