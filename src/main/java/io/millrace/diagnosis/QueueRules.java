package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.count;
import static io.millrace.diagnosis.Quantities.duration;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.InternalTopics;
import io.millrace.model.ShellCommand;
import io.millrace.model.share.QueueDescription;
import io.millrace.model.share.QueuePartition;
import io.millrace.model.share.ShareCounts;
import io.millrace.model.share.ShareObstacle;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rules that find out what is wrong with a queue: what its leaders report, nobody works, or its
 * workers are too slow.
 */
final class QueueRules {
  /** The problems that do not explain why a queue is behind. */
  private static final Set<Kind> LOSSES =
      Set.of(
          Kind.QUEUE_DEAD_LETTERS,
          Kind.QUEUE_RECORDS_REMOVED,
          Kind.QUEUE_RETENTION,
          Kind.QUEUE_COMPACTED);

  private static final Advice SCHEDULES_OFF =
      new Advice(
          Kind.QUEUE_INVALID_DUE_TIME,
          "ignores the header deliver-at, so scheduled jobs run at once",
          "Set share.schedule.enable=true with 'millrace queue set', unless this queue is meant to get them early.");

  private final long delayMs;

  /**
   * @param delayMs how long a record must have waited before a queue with workers is behind
   */
  QueueRules(long delayMs) {
    this.delayMs = delayMs;
  }

  /** What to say of an obstacle; the text follows the queue's name. */
  private record Advice(Kind kind, String text, String todo) {}

  List<Problem> examine(GroupStatus group) {
    ShareCounts counts = QueueDescription.countsOf(group.queue());
    boolean isLate = QueueDescription.behindMsOf(group.queue()) >= delayMs;
    boolean ignoresDueTimes =
        group.queue().stream()
            .anyMatch(
                each -> each.status().obstacles().containsKey(ShareObstacle.IGNORED_DUE_TIME));
    List<Problem> problems = new ArrayList<>();
    for (ShareObstacle obstacle : ShareObstacle.values()) {
      Advice advice = advice(obstacle);
      // Busy workers reach the limit of locks all the time.
      if (advice != null && (obstacle != ShareObstacle.LOCK_LIMIT || isLate)) {
        group.queue().stream()
            .filter(each -> each.status().obstacles().containsKey(obstacle))
            .findFirst()
            .ifPresent(
                first ->
                    problems.add(
                        problem(
                            group,
                            advice,
                            "In %s: %s."
                                .formatted(
                                    first.partition(), first.status().obstacles().get(obstacle)),
                            List.of(first))));
      }
    }
    if (group.members().isEmpty() && counts.locked() == 0 && counts.waiting() > 0) {
      problems.add(
          problem(
              group,
              new Advice(
                  Kind.NO_WORKERS,
                  "has no workers for " + count(counts.waiting(), "waiting record"),
                  "Nothing, if its workers run only from time to time, or ask over HTTP. Otherwise start them again."),
              "It has no members, and no record is locked.",
              group.queue()));
    } else if (isLate
        && problems.stream()
            .map(Problem::kind)
            .allMatch(
                kind ->
                    LOSSES.contains(kind)
                        || (ignoresDueTimes && kind == Kind.QUEUE_INVALID_DUE_TIME))) {
      problems.add(
          problem(
              group,
              new Advice(
                  Kind.QUEUE_BEHIND,
                  "is behind by " + duration(QueueDescription.behindMsOf(group.queue())),
                  "Start more workers: any number can share a partition."),
              counts.locked() == 0
                  ? "Its workers have taken none of the records that wait."
                  : "Its workers have not reached the records that wait.",
              group.queue()));
    }
    return problems;
  }

  /** The advice on an obstacle; null if it is no problem. */
  private static @Nullable Advice advice(ShareObstacle obstacle) {
    return switch (obstacle) {
      case LOCK_LIMIT ->
          new Advice(
              Kind.QUEUE_LOCK_LIMIT,
              "gives out no more records until some are acknowledged",
              "Let workers take fewer records at once, or raise share.partition.max.record.locks.");
      case EXPIRED_LOCKS ->
          new Advice(
              Kind.QUEUE_LOCKS_EXPIRE,
              "has locks that end without an acknowledgement",
              "Look at that worker: it hangs, has crashed, or needs longer. Let it renew its locks or take fewer records, or raise share.record.lock.duration.ms.");
      case KEY_WINDOW ->
          new Advice(
              Kind.QUEUE_KEY_WINDOW,
              "looks no further, since records that wait for their keys fill its window",
              "See with 'millrace queue peek' which record holds up its key, and finish or purge it; or raise share.key.window.");
      case STATE_LIMIT ->
          new Advice(
              Kind.QUEUE_STATE_LIMIT,
              "looks at no new records, since its state is at the limit",
              "Nothing is lost. Finish or purge delayed records, or raise share.state.max.bytes and state.memory.bytes.");
      case DEAD_LETTER_TOPIC ->
          new Advice(
              Kind.QUEUE_DEAD_LETTERS_REFUSED,
              "cannot write its dead letters",
              "They are kept and tried again. The topic must exist, take writes, and have errors.deadletterqueue.group.enable=true, as after 'millrace queue set --dead-letter-topic'.");
      case STATE_WRITE ->
          new Advice(
              Kind.QUEUE_STATE_UNWRITTEN,
              "cannot store its state, and so gives out nothing",
              "See to it that the partitions of "
                  + InternalTopics.SHARE_STATE
                  + " have a leader and enough replicas in sync.");
      case UNREADABLE ->
          new Advice(
              Kind.QUEUE_UNREADABLE,
              "cannot read its records",
              "Look at the log of the partition's leader. To go on without these records, purge them.");
      case INVALID_DUE_TIME ->
          new Advice(
              Kind.QUEUE_INVALID_DUE_TIME,
              "gets records whose deliver-at is no time",
              "Correct the header in the producer.");
      case IGNORED_DUE_TIME -> SCHEDULES_OFF;
      case DEAD_LETTERS ->
          new Advice(
              Kind.QUEUE_DEAD_LETTERS,
              "has dead letters",
              "The console's Dead letters tab shows, redelivers and purges them. Or see them with 'millrace queue peek --dead'. Mend the cause and run 'millrace queue redeliver', or give them up with 'millrace queue purge --dead'.");
      case REMOVED_RECORDS ->
          new Advice(
              Kind.QUEUE_RECORDS_REMOVED,
              "has lost records that it had not finished",
              "'millrace why topic' tells what has removed them. Retention by time waits for queues up to the topic's queue.retention.ms.");
      case RETENTION ->
          new Advice(
              Kind.QUEUE_RETENTION,
              "has unfinished records that retention is going to delete",
              "Raise the topic's queue.retention.ms, the age up to which retention waits for queues, with 'millrace topic alter'. retention.bytes never waits.");
      case COMPACTION ->
          new Advice(
              Kind.QUEUE_COMPACTED,
              "has unfinished records in a compacted topic",
              "Nothing, if only the last record of each key matters. Otherwise set the topic's cleanup.policy=delete.");
      case EARLIER_REMOVALS, GONE_DEAD_LETTERS, MOVED_KEYS -> null;
    };
  }

  private static Problem problem(
      GroupStatus group, Advice advice, String cause, List<QueuePartition> partitions) {
    List<Evidence> evidence = new ArrayList<>();
    QueueDescription.countsOf(partitions)
        .unfinished()
        .forEach(
            (state, records) -> {
              if (records > 0) {
                evidence.add(new Evidence(state, count(records, "record")));
              }
            });
    evidence.add(new Evidence("members", String.valueOf(group.members().size())));
    List<Resource> resources = new ArrayList<>(List.of(Resource.group(group.groupId())));
    partitions.stream()
        .map(each -> each.partition().topic().value())
        .distinct()
        .forEach(topic -> resources.add(Resource.topic(topic)));
    return new Problem(
        advice.kind(),
        List.of("group " + group.groupId()),
        Problem.SINCE_SEEN,
        "Queue %s %s.".formatted(group.groupId(), advice.text()),
        cause,
        evidence,
        advice.todo(),
        ShellCommand.of("millrace queue describe", group.groupId()),
        resources);
  }
}
