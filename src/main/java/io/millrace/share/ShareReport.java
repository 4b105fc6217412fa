package io.millrace.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.ShareCounts;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareObstacle;
import io.millrace.model.share.ShareStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The figures of a queue's partition, for operators. */
final class ShareReport {
  private ShareReport() {}

  /**
   * @param logEndOffset the end of what the queue can read
   * @param image says whether all nodes can read the numbers of dead letters
   */
  static ShareStatus of(
      SharePartition partition,
      ClusterImage image,
      Map<ShareObstacle, String> obstacles,
      long logEndOffset,
      ShareInspection asked,
      long purged,
      long nowMs) {
    Backlog backlog = partition.backlog();
    Runs runs = backlog.runs();
    Runs.Overdue overdue = runs.overdue(nowMs);
    ShareCounts counts =
        new ShareCounts(
            runs.count(RecordState.AVAILABLE)
                + runs.count(RecordState.UNREAD)
                + overdue.count()
                + Math.max(0, logEndOffset - backlog.end()),
            runs.count(RecordState.WITHHELD),
            runs.count(RecordState.GIVEN),
            runs.count(RecordState.DELAYED) + runs.count(RecordState.SCHEDULED) - overdue.count(),
            runs.count(RecordState.MOVING),
            partition.deadLetters());
    if (image.supports(Feature.DEAD_LETTER_COUNTS)) {
      DeadLetters letters = partition.letters();
      counts = counts.withDeadLetters(letters.redeliverableCount(), letters.goneCount());
    }
    long waiting =
        Math.min(
            Math.min(runs.first(RecordState.AVAILABLE, 0), overdue.firstOffset()),
            backlog.firstUnread());
    return new ShareStatus(
        ErrorCode.NONE,
        "",
        backlog.start(),
        backlog.end(),
        logEndOffset,
        counts.waiting() > 0 ? waiting : -1,
        overdue.nextDueMs() == Page.NEVER ? -1 : overdue.nextDueMs(),
        counts,
        obstacles,
        listed(backlog, asked, logEndOffset),
        purged);
  }

  private static List<Run> listed(Backlog backlog, ShareInspection asked, long logEndOffset) {
    long left = Math.min(asked.maxRecords(), ShareInspection.MAX_RECORDS);
    List<Run> listed =
        new ArrayList<>(backlog.runs().find(null, asked.firstOffset(), asked.lastOffset(), left));
    left -= listed.stream().mapToLong(Run::length).sum();
    long first = Math.max(asked.firstOffset(), backlog.end());
    long length = Math.min(left, Math.min(asked.lastOffset(), logEndOffset - 1) - first + 1);
    if (length > 0) {
      listed.add(new Run(first, first + length - 1, RecordState.UNREAD, 0));
    }
    return listed;
  }
}
