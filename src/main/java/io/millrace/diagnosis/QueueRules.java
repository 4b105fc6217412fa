package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.count;
import static io.millrace.diagnosis.Quantities.duration;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.InternalTopics;
import io.millrace.model.share.QueueDescription;
import io.millrace.model.share.QueuePartition;
import io.millrace.model.share.ShareCounts;
import io.millrace.model.share.ShareObstacle;
import io.millrace.model.system.ShellCommand;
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
          "ignores the deliver-at header, so scheduled jobs run immediately",
          "Set share.schedule.enable=true with 'millrace queue set', unless this queue is meant to get them early.");
  private static final Advice DEAD_LETTERS_REFUSED =
      new Advice(
          Kind.QUEUE_DEAD_LETTERS_REFUSED,
          "cannot write its dead letters",
          "The records are kept and the write is retried. The dead-letter topic must exist,"
              + " be writable and have errors.deadletterqueue.group.enable=true. 'millrace"
              + " queue set --dead-letter-topic' sets that up.");
  private static final Advice HAS_DEAD_LETTERS =
      new Advice(
          Kind.QUEUE_DEAD_LETTERS,
          "has dead letters",
          "Inspect them in the console's Dead letters tab or with 'millrace queue peek"
              + " --dead'. Fix the cause and run 'millrace queue redeliver', or discard them"
              + " with 'millrace queue purge --dead'. The console can do both too.");
  private static final Advice HAS_ONLY_COPIES =
      new Advice(
          Kind.QUEUE_DEAD_LETTERS,
          "has dead letters that only its dead-letter topic still has",
          "Read them in that topic. Fix the cause, and run 'millrace queue requeue'.");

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
      Advice advice =
          obstacle == ShareObstacle.DEAD_LETTERS && counts.deadLetters() == 0
              ? HAS_ONLY_COPIES
              : advice(obstacle);
      // Busy workers reach the limit of locks all the time.
      if (advice != null && (obstacle != ShareObstacle.LOCK_LIMIT || isLate)) {
        List<QueuePartition> affected =
            group.queue().stream()
                .filter(each -> each.status().obstacles().containsKey(obstacle))
                .toList();
        if (!affected.isEmpty()) {
          problems.add(
              problem(group, advice, cause(obstacle, affected, counts), affected.subList(0, 1)));
        }
      }
    }
    if (group.members().isEmpty() && counts.locked() == 0 && counts.waiting() > 0) {
      problems.add(
          problem(
              group,
              new Advice(
                  Kind.NO_WORKERS,
                  "has no workers for " + count(counts.waiting(), "waiting record"),
                  "No action is needed if its workers run only occasionally or poll over HTTP."
                      + " Otherwise restart them."),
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
                  "has a backlog of " + duration(QueueDescription.behindMsOf(group.queue())),
                  "Start more workers: any number can share a partition."),
              counts.locked() == 0
                  ? "Its workers have not acquired any of the waiting records."
                  : "Its workers have not reached the waiting records yet.",
              group.queue()));
    }
    return problems;
  }

  /** The sentence of the first affected partition, and what that leaves out. */
  private static String cause(
      ShareObstacle obstacle, List<QueuePartition> affected, ShareCounts counts) {
    QueuePartition first = affected.get(0);
    String cause =
        "In %s: %s.".formatted(first.partition(), first.status().obstacles().get(obstacle));
    if (obstacle == ShareObstacle.DEAD_LETTERS
        && counts.deadLetters() > first.status().counts().deadLetters()) {
      return "It has %s in all. %s".formatted(count(counts.deadLetters(), "dead letter"), cause);
    }
    return affected.size() == 1
        ? cause
        : "%s This affects %s.".formatted(cause, count(affected.size(), "partition"));
  }

  /** The advice on an obstacle; null if it is no problem. */
  private static @Nullable Advice advice(ShareObstacle obstacle) {
    return switch (obstacle) {
      case LOCK_LIMIT ->
          new Advice(
              Kind.QUEUE_LOCK_LIMIT,
              "delivers no more records until some are acknowledged",
              "Have workers fetch fewer records at a time, or raise"
                  + " share.partition.max.record.locks.");
      case EXPIRED_LOCKS ->
          new Advice(
              Kind.QUEUE_LOCKS_EXPIRE,
              "has locks that expire without an acknowledgement",
              "Check that worker: it is stuck, has crashed or needs more time. Have it renew its"
                  + " locks or fetch fewer records, or raise share.record.lock.duration.ms.");
      case KEY_WINDOW ->
          new Advice(
              Kind.QUEUE_KEY_WINDOW,
              "is blocked, because its window is full of records waiting for their keys",
              "Find the record that blocks its key with 'millrace queue peek', and process or"
                  + " purge it. Alternatively, raise share.key.window.");
      case STATE_LIMIT ->
          new Advice(
              Kind.QUEUE_STATE_LIMIT,
              "reads no new records, because its state has reached the size limit",
              "No records are lost. Process or purge delayed records, or raise"
                  + " share.state.max.bytes and state.memory.bytes.");
      case DEAD_LETTER_TOPIC -> DEAD_LETTERS_REFUSED;
      case STATE_WRITE ->
          new Advice(
              Kind.QUEUE_STATE_UNWRITTEN,
              "cannot store its state, so it delivers no records",
              "Make sure that the partitions of "
                  + InternalTopics.SHARE_STATE
                  + " have a leader and enough in-sync replicas.");
      case UNREADABLE ->
          new Advice(
              Kind.QUEUE_UNREADABLE,
              "cannot read its records",
              "Check the server log of the partition's leader. To skip these records, purge"
                  + " them.");
      case INVALID_DUE_TIME ->
          new Advice(
              Kind.QUEUE_INVALID_DUE_TIME,
              "receives records whose deliver-at is not a valid time",
              "Correct the header in the producer.");
      case IGNORED_DUE_TIME -> SCHEDULES_OFF;
      case DEAD_LETTERS -> HAS_DEAD_LETTERS;
      case REMOVED_RECORDS ->
          new Advice(
              Kind.QUEUE_RECORDS_REMOVED,
              "has lost records that it had not finished",
              "'millrace why topic' shows what deleted them. Time-based retention waits for"
                  + " queues only up to the topic's queue.retention.ms.");
      case RETENTION ->
          new Advice(
              Kind.QUEUE_RETENTION,
              "has unfinished records that retention is going to delete",
              "Raise the topic's queue.retention.ms, the age up to which retention waits for queues, with 'millrace topic alter'. retention.bytes never waits.");
      case COMPACTION ->
          new Advice(
              Kind.QUEUE_COMPACTED,
              "has unfinished records in a compacted topic",
              "No action is needed if only the latest record of each key matters. Otherwise set"
                  + " the topic's cleanup.policy=delete.");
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
