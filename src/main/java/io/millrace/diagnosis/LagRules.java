package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.count;
import static io.millrace.diagnosis.Quantities.duration;

import io.millrace.diagnosis.GroupSpread.Wait;
import io.millrace.diagnosis.GroupStatus.Blocked;
import io.millrace.diagnosis.GroupStatus.Member;
import io.millrace.diagnosis.GroupStatus.Unread;
import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.access.ResourceType;
import io.millrace.model.system.ShellCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rules that find out why a group with members lags. In this order: its readers read without
 * committing, wait for a transaction, or are slowed down by a quota; a member is stuck in a
 * partition, has stopped, or is slower than the others; members are idle, for lack of partitions or
 * until a split's boundary; or all of them are too slow.
 */
final class LagRules {
  /** A member with so much of the unread records is the slow one. */
  private static final double MOST = 0.8;

  /** The members of which the evidence tells. */
  private static final int MAX_SHOWN = 5;

  /** A consumer that asks for records less often does not go on reading. */
  private static final long ACTIVE_MS = TimeUnit.SECONDS.toMillis(10);

  private final long delayMs;

  LagRules(long delayMs) {
    this.delayMs = delayMs;
  }

  /**
   * What to say of a lag.
   *
   * @param clientId of the member that is the cause; empty if all are
   * @param stuck the partitions in which that member does not get on, the longest first
   * @param command the next step, if it is not to describe the group
   */
  private record Explanation(
      String clientId, String cause, String todo, List<Unread> stuck, Optional<String> command) {
    Explanation(String clientId, String cause, String todo, List<Unread> stuck) {
      this(clientId, cause, todo, stuck, Optional.empty());
    }

    Explanation(String clientId, String cause, String todo) {
      this(clientId, cause, todo, List.of());
    }
  }

  /** Whether the group is behind, or has not committed anything for long. */
  boolean isLate(GroupStatus group, long nowMs) {
    return !group.unread().isEmpty()
        && (group.behindMs(nowMs) >= delayMs
            || group.unread().stream().anyMatch(one -> one.unmovedMs() >= delayMs));
  }

  Optional<Problem> examine(GroupStatus group, long nowMs) {
    Optional<Unread> uncommitted = group.unread().stream().filter(this::isUncommitted).findFirst();
    boolean isBehind = group.unreadRecords() > 0 && group.behindMs(nowMs) >= delayMs;
    if (uncommitted.isPresent()) {
      return Optional.of(notCommitting(group, uncommitted.get()));
    } else if (!isBehind) {
      return group
          .blocking()
          .filter(blocked -> hasWaitedLong(group, blocked))
          .map(blocked -> behindTransaction(group, blocked, nowMs));
    }
    Explanation explanation = explain(group, nowMs);
    List<Evidence> evidence = evidenceOfStuck(explanation.stuck());
    evidence.addAll(evidenceOfSpread(group.spread()));
    evidence.addAll(evidenceOfMembers(group));
    evidence.addAll(GroupRules.evidence(group, nowMs));
    Problem problem =
        GroupRules.problem(
            group,
            Kind.GROUP_BEHIND,
            explanation.clientId(),
            text(group, nowMs),
            explanation.cause(),
            evidence,
            explanation.todo());
    return Optional.of(explanation.command().map(problem::withCommand).orElse(problem));
  }

  /** The age of a transaction is unknown if no coordinator knows it. */
  private boolean hasWaitedLong(GroupStatus group, Blocked blocked) {
    return blocked.transaction().ageMs() >= delayMs
        || group.unread().stream().anyMatch(one -> one.isBlocked() && one.unmovedMs() >= delayMs);
  }

  private static String text(GroupStatus group, long nowMs) {
    return "Group %s is %s behind. %s."
        .formatted(group.groupId(), duration(group.behindMs(nowMs)), GroupRules.unread(group));
  }

  /** Whether its reader goes on, and the committed position does not. */
  private boolean isUncommitted(Unread one) {
    // Before an open transaction there may be a marker, which a reader passes without a commit.
    return one.unmovedMs() >= delayMs
        && !(one.isBlocked() && one.position() >= 0)
        && one.reader()
            .filter(reader -> reader.offset() > one.position() && reader.silentMs() < ACTIVE_MS)
            .isPresent();
  }

  private static Problem notCommitting(GroupStatus group, Unread one) {
    Reader reader = one.reader().orElseThrow();
    String partition = one.partition().topic() + " " + one.partition().partition();
    return GroupRules.problem(
        group,
        Kind.NOT_COMMITTING,
        reader.clientId(),
        "Group %s is consuming records but not committing offsets.".formatted(group.groupId()),
        "Client %s has not committed for %s in %s, although it keeps fetching."
            .formatted(nameOf(group, one), duration(one.unmovedMs()), partition),
        List.of(
            new Evidence("partition", partition),
            new Evidence("read up to", "%,d".formatted(reader.offset())),
            one.position() < 0
                ? new Evidence("committed", "nothing")
                : new Evidence(
                    "committed", "%,d".formatted(one.position()), Optional.of(next(one)))),
        "Commit offsets after processing: set enable.auto.commit=true, or commit in the"
            + " application. If it already does, the consumer is stuck processing records. "
            + (one.position() < 0
                ? "After a restart, auto.offset.reset decides where it starts."
                : "After a restart it will reprocess %s."
                    .formatted(count(reader.offset() - one.position(), "record"))));
  }

  private static String nameOf(GroupStatus group, Unread one) {
    return group.members().stream()
        .filter(member -> member.memberId().equals(one.memberId()))
        .findFirst()
        .map(Member::name)
        .orElse(one.memberId());
  }

  private Explanation explain(GroupStatus group, long nowMs) {
    Member slowest =
        group.members().stream()
            .max(Comparator.comparingLong(member -> total(group, isReadBy(member))))
            .orElseThrow();
    List<Unread> its = group.unread().stream().filter(isReadBy(slowest)).toList();
    Optional<Reader> reader = its.stream().flatMap(one -> one.reader().stream()).findFirst();
    String quota = reader.map(Reader::quota).orElse("");
    if (!quota.isEmpty()) {
      return new Explanation(
          slowest.clientId(),
          "%s is throttled by its quota %s.".formatted(slowest.name(), quota),
          "To let it consume faster, raise its quota. 'millrace quota list' shows all quotas.");
    }
    Optional<Explanation> stuck =
        group.members().stream()
            .flatMap(member -> stuck(group, member, nowMs).stream())
            .findFirst();
    if (stuck.isPresent()) {
      return stuck.get();
    }
    long unmovedMs = its.stream().mapToLong(Unread::unmovedMs).min().orElse(0);
    if (isLong(unmovedMs)) {
      return new Explanation(
          slowest.clientId(),
          "%s has stalled: it is still a member, but has not committed for %s%s."
              .formatted(
                  slowest.name(),
                  duration(unmovedMs),
                  reader.filter(one -> one.silentMs() >= ACTIVE_MS).isPresent()
                      ? " and is not fetching"
                      : ""),
          "Check this consumer: it is probably stuck on a record or blocked by another system."
              + " If you stop it, the other members take over its partitions.",
          stalled(group, its));
    }
    int members = group.members().size();
    if (members - group.spread().idleMembers() > 1
        && total(group, isReadBy(slowest)) >= MOST * group.unreadRecords()) {
      return new Explanation(
          slowest.clientId(),
          "One of its %s members is slow: %s accounts for nearly all of the lag."
              .formatted(members, slowest.name()),
          "Check this consumer for long garbage collection pauses or a slow downstream system."
              + " If you stop it, the other members take over its partitions.");
    }
    Optional<Explanation> idle = idle(group);
    if (idle.isPresent()) {
      return idle.get();
    }
    return new Explanation(
        "",
        (members == 1
                ? "Its only member, " + slowest.name() + ", consumes"
                : "All of its " + members + " members consume")
            + " more slowly than records are produced.",
        "Add consumers, up to one per partition, or speed up their processing.");
  }

  /** Members that have no partition, although the others cannot keep up. */
  private static Optional<Explanation> idle(GroupStatus group) {
    GroupSpread spread = group.spread();
    int members = group.members().size();
    if (spread.idleMembers() == 0) {
      return Optional.empty();
    }
    String idle =
        "%s of its %s members %s idle"
            .formatted(spread.idleMembers(), members, spread.idleMembers() == 1 ? "is" : "are");
    Optional<Wait> nearest = nearest(spread).findFirst();
    if (nearest.isPresent()) {
      Wait next = nearest.get();
      return Optional.of(
          new Explanation(
              "",
              "%s: %s was split, and a new partition stays with its parent's member until the group has passed the boundary. The next one is %s ahead."
                  .formatted(idle, next.topic(), count(next.recordsLeft(), "record")),
              "Wait, or speed up the processing. More consumers or another split do not help before then.",
              List.of(),
              Optional.of(ShellCommand.of("millrace topic describe", next.topic().value()))));
    }
    return spread.partitionCounts().entrySet().stream()
        .filter(topic -> topic.getValue() < members)
        .filter(topic -> group.unreadRecords(topic.getKey().value()) > 0)
        .max(Comparator.comparingLong(topic -> group.unreadRecords(topic.getKey().value())))
        .map(
            topic ->
                new Explanation(
                    "",
                    "%s, since %s has only %s."
                        .formatted(idle, topic.getKey(), count(topic.getValue(), "partition")),
                    "Split the topic to double its partitions, or speed up the processing. The idle members get partitions once the group has consumed its present lag.",
                    List.of(),
                    Optional.of(
                        ShellCommand.of(
                            "millrace topic split --dry-run", topic.getKey().value()))));
  }

  private static Stream<Wait> nearest(GroupSpread spread) {
    return spread.waits().stream().sorted(Comparator.comparingLong(Wait::recordsLeft));
  }

  private static List<Evidence> evidenceOfSpread(GroupSpread spread) {
    List<Evidence> evidence = new ArrayList<>();
    if (spread.idleMembers() > 0) {
      evidence.add(new Evidence("idle members", String.valueOf(spread.idleMembers())));
    }
    for (Wait each : nearest(spread).limit(MAX_SHOWN).toList()) {
      evidence.add(
          new Evidence(
              "boundary of %s %s".formatted(each.topic(), each.child().partition()),
              "%s left before offset %,d of partition %s"
                  .formatted(
                      count(each.recordsLeft(), "record"),
                      each.child().boundary(),
                      each.child().parent())));
    }
    return evidence;
  }

  /**
   * A member that stands still in some partitions and keeps up in the others. One that is behind in
   * the others too may only be busy with them: consumers work off a partition at a time.
   */
  private Optional<Explanation> stuck(GroupStatus group, Member member, long nowMs) {
    List<Unread> its = group.unread().stream().filter(isReadBy(member)).toList();
    List<Unread> stalled = stalled(group, its);
    long waiting = its.stream().filter(one -> group.spread().isWaiting(one.partition())).count();
    long others = member.positions() - stalled.size() - waiting;
    boolean isBusy =
        its.stream()
            .anyMatch(
                one ->
                    one.records() > 0
                        && !isLong(one.unmovedMs())
                        && nowMs - one.firstMs() >= delayMs);
    if (stalled.isEmpty() || others <= 0 || isBusy) {
      return Optional.empty();
    }
    Unread longest = stalled.get(0);
    RecordOffset at = next(longest);
    String show =
        "millrace consume --partition %s --from %s --max 1"
            .formatted(at.partition().partition(), at.offset());
    return Optional.of(
        new Explanation(
            member.clientId(),
            "%s is stuck in %s%s: it has made no progress for %s, but keeps up in %s."
                .formatted(
                    member.name(),
                    at,
                    stalled.size() == 1
                        ? ""
                        : " and in " + count(stalled.size() - 1, "more partition"),
                    duration(longest.unmovedMs()),
                    count(others, "other partition")),
            "Check this consumer's log: it is probably failing or stuck on this record, or on"
                + " another"
                + " from the same poll. '%s' shows the record."
                    .formatted(ShellCommand.of(show, at.partition().topic().value())),
            stalled));
  }

  /** The partitions whose unread records have long waited at one position, the longest first. */
  private List<Unread> stalled(GroupStatus group, List<Unread> partitions) {
    return partitions.stream()
        .filter(one -> one.records() > 0 && isLong(one.unmovedMs()))
        .filter(one -> !group.spread().isWaiting(one.partition()))
        .sorted(Comparator.comparingLong(Unread::unmovedMs).reversed())
        .toList();
  }

  private boolean isLong(long unmovedMs) {
    return unmovedMs > 0 && unmovedMs >= delayMs;
  }

  /** The first record that the group has not committed and that still exists. */
  private static RecordOffset next(Unread one) {
    return new RecordOffset(one.partition(), one.position() + one.deleted());
  }

  /** Of several positions none is singled out: it is not known which record is the cause. */
  private static List<Evidence> evidenceOfStuck(List<Unread> stuck) {
    List<Evidence> evidence = new ArrayList<>();
    List<RecordOffset> shown = stuck.stream().limit(MAX_SHOWN).map(LagRules::next).toList();
    if (!shown.isEmpty()) {
      evidence.add(
          new Evidence(
              "stuck in",
              shown.stream().map(RecordOffset::toString).collect(Collectors.joining(", "))
                  + (stuck.size() > MAX_SHOWN ? ", ..." : ""),
              shown.size() == 1 ? Optional.of(shown.get(0)) : Optional.empty()));
    }
    return evidence;
  }

  private static List<Evidence> evidenceOfMembers(GroupStatus group) {
    List<Evidence> evidence = new ArrayList<>();
    for (Member member : group.members().stream().limit(MAX_SHOWN).toList()) {
      long partitions = group.unread().stream().filter(isReadBy(member)).count();
      evidence.add(
          new Evidence(
              member.name(),
              "lag of %s in %s"
                  .formatted(
                      count(total(group, isReadBy(member)), "record"),
                      count(partitions, "partition"))));
    }
    return evidence;
  }

  private static Problem behindTransaction(GroupStatus group, Blocked blocked, long nowMs) {
    String transactionalId = blocked.transaction().transactionalId();
    List<Evidence> evidence = GroupRules.evidence(group, nowMs);
    if (blocked.transaction().ageMs() >= 0) {
      evidence.add(new Evidence("open for", duration(blocked.transaction().ageMs())));
    }
    List<Resource> resources = new ArrayList<>(GroupRules.resources(group));
    resources.add(new Resource(ResourceType.TRANSACTIONAL_ID, transactionalId));
    return new Problem(
        Kind.GROUP_BEHIND,
        List.of("group " + group.groupId()),
        Problem.SINCE_SEEN,
        "Group %s is blocked by a transaction. %s."
            .formatted(group.groupId(), GroupRules.unread(group)),
        "It consumes with read_committed, and the transaction of %s in %s is still open."
            .formatted(
                transactionalId.isEmpty() ? "an unknown producer" : transactionalId,
                blocked.topic()),
        evidence,
        TransactionRules.TODO,
        ShellCommand.of("millrace topic describe", blocked.topic()),
        resources);
  }

  private static Predicate<Unread> isReadBy(Member member) {
    return one -> one.memberId().equals(member.memberId());
  }

  private static long total(GroupStatus group, Predicate<Unread> which) {
    return group.unread().stream().filter(which).mapToLong(Unread::records).sum();
  }
}
