package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.count;
import static io.millrace.diagnosis.Quantities.duration;
import static io.millrace.diagnosis.Sentences.sentence;

import io.millrace.diagnosis.GroupStatus.Unread;
import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.system.ShellCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The rules that find out what is wrong with a consumer group: nobody reads, a rebalance does not
 * end, records were deleted before it read them, or its members lag ({@link LagRules}).
 */
public final class GroupRules {
  /** Twice the usual interval of automatic commits, by which a healthy group's offsets trail. */
  private static final long NOTICEABLE_MS = 10_000;

  private final LagRules lag;
  private final QueueRules queues;

  /**
   * @param delayMs how old the first unread record must be before a group with members is behind
   */
  public GroupRules(long delayMs) {
    this.lag = new LagRules(delayMs);
    this.queues = new QueueRules(delayMs);
  }

  /** Whether a closer look at who reads may tell more. */
  public boolean isSuspicious(GroupStatus group, long nowMs) {
    return group.queue().isEmpty()
        && !group.isRebalancing()
        && !group.members().isEmpty()
        && lag.isLate(group, nowMs);
  }

  /** The problems of a group; none if it keeps up. */
  public List<Problem> examine(GroupStatus group, long nowMs) {
    if (!group.queue().isEmpty()) {
      return queues.examine(group);
    }
    List<Problem> problems = new ArrayList<>();
    if (group.isRebalancing()) {
      problems.add(rebalance(group));
    } else if (!group.members().isEmpty()) {
      lag.examine(group, nowMs).ifPresent(problems::add);
    } else if (group.unreadRecords() + group.behindTransaction() > 0) {
      problems.add(withoutMembers(group, nowMs));
    }
    MixedConditions.examine(group).ifPresent(problems::add);
    missed(group).ifPresent(problems::add);
    return problems;
  }

  /** The sentences about a group that has no problem yet; empty unless it is noticeably behind. */
  public static Optional<String> youngLag(String groupId, long records, long behindMs) {
    return records == 0 || behindMs < NOTICEABLE_MS
        ? Optional.empty()
        : Optional.of(
            "Group %s is %s behind. Its lag is %s. No cause is known yet; a lag counts as a problem after problem.delay.ms."
                .formatted(groupId, duration(behindMs), count(records, "record")));
  }

  private static Problem rebalance(GroupStatus group) {
    return problem(
        group,
        Kind.REBALANCE,
        "Group %s is rebalancing. Some partitions are not consumed until it finishes."
            .formatted(group.groupId()),
        group.rebalanceCause().isEmpty()
            ? "Its members have not agreed on a partition assignment yet."
            : sentence(group.rebalanceCause()),
        List.of(
            new Evidence("state", group.state().toString()),
            new Evidence("members", String.valueOf(group.members().size()))),
        "If the rebalance is waiting for a member, check that consumer: it is stuck, or still"
            + " processing its last poll. If you stop it, the others continue without it.");
  }

  private static Problem withoutMembers(GroupStatus group, long nowMs) {
    return problem(
        group,
        Kind.NO_MEMBERS,
        "Group %s has no active consumers. %s.".formatted(group.groupId(), unread(group)),
        group.rebalanceCause().isEmpty()
            ? "It has committed offsets but no members."
            : sentence(group.rebalanceCause()) + " The group has been empty since then.",
        evidence(group, nowMs),
        "No action is needed if the application runs only occasionally. Otherwise restart its"
            + " consumers, which resume from their committed offsets.");
  }

  /** Records that were deleted before the group read them. */
  private static Optional<Problem> missed(GroupStatus group) {
    List<Unread> missed = group.unread().stream().filter(one -> one.deleted() > 0).toList();
    if (missed.isEmpty()) {
      return Optional.empty();
    }
    Unread most =
        missed.stream().max(Comparator.comparingLong(Unread::deleted)).orElse(missed.get(0));
    String topic = most.partition().topic().value();
    List<Evidence> evidence = new ArrayList<>();
    evidence.add(
        new Evidence(
            "partition " + most.partition().partition(),
            "the committed offset is %,d, the log start offset is %,d"
                .formatted(most.position(), most.position() + most.deleted())));
    if (most.retentionMs() >= 0) {
      evidence.add(new Evidence("retention.ms", duration(most.retentionMs())));
    }
    return Optional.of(
        new Problem(
            Kind.GROUP_MISSED_RECORDS,
            List.of("group " + group.groupId(), "topic " + topic),
            Problem.SINCE_SEEN,
            "Group %s has missed %s of %s."
                .formatted(
                    group.groupId(),
                    count(missed.stream().mapToLong(Unread::deleted).sum(), "record"),
                    String.join(", ", topics(missed))),
            "Retention or a user deleted them before the group consumed them.",
            evidence,
            "To prevent this, increase the topic's retention (retention.ms, retention.bytes) or"
                + " keep the group's lag lower.",
            ShellCommand.of("millrace topic describe", topic),
            resources(group)));
  }

  private static Problem problem(
      GroupStatus group,
      Kind kind,
      String text,
      String cause,
      List<Evidence> evidence,
      String todo) {
    return problem(group, kind, "", text, cause, evidence, todo);
  }

  /**
   * @param clientId of the member that is the cause; empty if it is not one
   */
  static Problem problem(
      GroupStatus group,
      Kind kind,
      String clientId,
      String text,
      String cause,
      List<Evidence> evidence,
      String todo) {
    String subject = "group " + group.groupId();
    return new Problem(
        kind,
        clientId.isEmpty() ? List.of(subject) : List.of(subject, "client " + clientId),
        Problem.SINCE_SEEN,
        text,
        cause,
        evidence,
        todo,
        ShellCommand.of("millrace group describe", group.groupId()),
        resources(group));
  }

  static List<Resource> resources(GroupStatus group) {
    List<Resource> resources = new ArrayList<>();
    resources.add(Resource.group(group.groupId()));
    topics(group.unread()).forEach(topic -> resources.add(Resource.topic(topic)));
    return resources;
  }

  private static SortedSet<String> topics(List<Unread> unread) {
    SortedSet<String> topics = new TreeSet<>();
    unread.forEach(one -> topics.add(one.partition().topic().value()));
    return topics;
  }

  /** What is unread, and when the first of it will be deleted. */
  static List<Evidence> evidence(GroupStatus group, long nowMs) {
    List<Evidence> evidence = new ArrayList<>();
    evidence.add(
        new Evidence(
            "unread",
            "%s in %s"
                .formatted(
                    count(group.unreadRecords(), "record"),
                    String.join(", ", topics(group.unread())))));
    if (group.behindTransaction() > 0) {
      evidence.add(
          new Evidence("behind a transaction", count(group.behindTransaction(), "record")));
    }
    group.unread().stream()
        .filter(one -> one.retentionMs() >= 0 && one.firstMs() != Long.MAX_VALUE)
        .min(Comparator.comparingLong(one -> one.firstMs() + one.retentionMs()))
        .ifPresent(
            first ->
                evidence.add(
                    new Evidence(
                        "kept in " + first.partition().topic(),
                        "%s: the oldest unconsumed record expires in %s"
                            .formatted(
                                duration(first.retentionMs()),
                                duration(first.firstMs() + first.retentionMs() - nowMs)))));
    return evidence;
  }

  /** The lag and the records behind open transactions, as a sentence without its full stop. */
  static String unread(GroupStatus group) {
    long waiting = group.behindTransaction();
    return "Its lag is "
        + count(group.unreadRecords(), "record")
        + (waiting == 0
            ? ""
            : ", and " + areRecords(waiting) + " held back by an open transaction");
  }

  private static String areRecords(long count) {
    return count(count, "record") + (count == 1 ? " is" : " are");
  }
}
