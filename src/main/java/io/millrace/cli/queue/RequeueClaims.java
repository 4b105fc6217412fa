package io.millrace.cli.queue;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.queue.DeadLetter.Origin;
import io.millrace.client.Admin;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.share.DeadLetterAction;
import io.millrace.model.share.QueueRange;
import io.millrace.model.share.Run;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareObstacle;
import io.millrace.model.share.ShareStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The claims of {@code queue requeue} on some dead letters. A queue does not redeliver a claimed
 * letter, and grants no claim on one that it has redelivered, so the two commands never both bring
 * a job back.
 */
final class RequeueClaims {
  private static final Set<ErrorCode> NOT_REMEMBERED =
      Set.of(ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.NOT_FOUND);

  private final Admin admin;
  private final String group;
  private final Map<Origin, Verdict> verdicts = new HashMap<>();
  private final Set<Origin> movedKeys = new HashSet<>();

  enum Verdict {
    /** The queue has nothing against writing the copy. */
    WRITE,
    /**
     * The record was delivered again or purged after this copy was made, or another copy was
     * requeued.
     */
    SETTLED,
    /** The record is delivered again, but the topic may remove it before it is done. */
    UNFINISHED,
    /** The queue no longer knows which of these holds. */
    FORGOTTEN
  }

  RequeueClaims(Admin admin, String group) {
    this.admin = admin;
    this.group = group;
  }

  void claim(List<Origin> origins) throws InterruptedException {
    for (List<Origin> range : ranges(origins)) {
      ShareStatus status = ask(range, DeadLetterAction.CLAIM);
      if (status.error() == ErrorCode.NONE) {
        range.forEach(origin -> verdicts.put(origin, verdict(origin, status.runs())));
      }
      if (status.obstacles().containsKey(ShareObstacle.MOVED_KEYS)) {
        movedKeys.addAll(range);
      }
    }
  }

  /** Lets the queue redeliver letters again, of which it is certain that they were not written. */
  void unclaim(List<Origin> origins) throws InterruptedException {
    for (List<Origin> range : ranges(origins.stream().filter(verdicts::containsKey).toList())) {
      ask(range, DeadLetterAction.UNCLAIM);
    }
  }

  /** A copy without a topic id is from before queues could redeliver. */
  Verdict verdictOn(Origin origin) {
    return verdicts.getOrDefault(
        origin, origin.topicId() == null ? Verdict.WRITE : Verdict.FORGOTTEN);
  }

  /** Whether the queue has key order, and the topic has got partitions since the record's write. */
  boolean hasMovedKey(Origin origin) {
    return movedKeys.contains(origin);
  }

  private static Verdict verdict(Origin origin, List<Run> remembered) {
    for (Run run : remembered) {
      if (run.firstOffset() <= origin.offset() && origin.offset() <= run.lastOffset()) {
        return switch (run.state()) {
          case UNREAD -> Verdict.FORGOTTEN;
          case AVAILABLE -> Verdict.UNFINISHED;
          case REQUEUED -> Verdict.WRITE;
          default -> Verdict.SETTLED;
        };
      }
    }
    return Verdict.WRITE;
  }

  /** The neighbours that differ only in their consecutive offsets, which share a request. */
  private static List<List<Origin>> ranges(List<Origin> origins) {
    List<List<Origin>> ranges = new ArrayList<>();
    int from = 0;
    for (int i = 1; i <= origins.size(); i++) {
      Origin last = origins.get(i - 1);
      if (i == origins.size()
          || i - from == ShareInspection.MAX_RECORDS
          || !origins.get(i).equals(last.at(last.offset() + 1))) {
        ranges.add(origins.subList(from, i));
        from = i;
      }
    }
    return ranges;
  }

  /** The answer, which has an error if the queue remembers no dead letters of that partition. */
  private ShareStatus ask(List<Origin> origins, DeadLetterAction action)
      throws InterruptedException {
    Origin first = origins.get(0);
    QueueRange range =
        new QueueRange(
            first.partition().topic().value(),
            first.partition().partition(),
            first.offset(),
            first.offset() + origins.size() - 1);
    ShareStatus status =
        AdminSession.await(
            admin
                .queues()
                .changeDead(group, range, action, first.deliveryCount(), first.claim())
                .map(all -> all.get(0).status())
                .otherwise(
                    failure ->
                        ShareStatus.failed(
                            StreamException.of(failure).code(),
                            String.valueOf(failure.getMessage()))));
    if (!NOT_REMEMBERED.contains(status.error()) && status.error() != ErrorCode.NONE) {
      throw new StreamException(
          status.error(), "cannot ask the queue about %s: %s".formatted(first, status.reason()));
    }
    return status;
  }
}
