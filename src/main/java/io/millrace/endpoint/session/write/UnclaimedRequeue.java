package io.millrace.endpoint.session.write;

import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.transaction.TransactionContent;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.group.GroupRequest.CommitOffsets;
import io.millrace.model.share.DeadLetterAction;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareStatus;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;

/**
 * The guard on transactions of {@code queue requeue} of 0.3.0, which claims no dead letters. That
 * command writes each job to the partition in which it died. The leader of that partition also
 * decides on redeliveries, so it can refuse whichever of the two comes second.
 */
final class UnclaimedRequeue {
  /** The queue has stored the note, or remembers no dead letters of the partition. */
  private static final Set<ErrorCode> NO_OBJECTION =
      Set.of(
          ErrorCode.NONE,
          ErrorCode.UNSUPPORTED_VERSION,
          ErrorCode.GROUP_ID_NOT_FOUND,
          ErrorCode.NOT_FOUND);

  private UnclaimedRequeue() {}

  /** Tells the queue of such a transaction; fails if it must not be written. */
  static Future<Void> announce(SessionLoop loop, TransactionContent content, long deadlineNanos) {
    String group = content.offsets().map(CommitOffsets::groupId).orElse("");
    int queueLength = group.length() - OwnShareSettings.REQUEUE_SUFFIX.length();
    // The command that claims has the name of its group as its transactional id.
    if (queueLength <= 0
        || !group.endsWith(OwnShareSettings.REQUEUE_SUFFIX)
        || content.partitions().isEmpty()
        || content.commitId().filter(id -> id.transactionalId().equals(group)).isPresent()) {
      return Future.succeededFuture();
    }
    List<ShareInspection> notes =
        content.partitions().stream()
            .map(
                each ->
                    new ShareInspection(
                        each.id(),
                        0,
                        ShareInspection.ALL,
                        0,
                        false,
                        DeadLetterAction.NOTE_REQUEUE,
                        0,
                        0))
            .toList();
    return loop.clients()
        .shares()
        .inspect(group.substring(0, queueLength), notes, deadlineNanos)
        .compose(UnclaimedRequeue::verdict);
  }

  private static Future<Void> verdict(List<ShareStatus> answers) {
    for (ShareStatus answer : answers) {
      if (!NO_OBJECTION.contains(answer.error())) {
        return Future.failedFuture(new StreamException(answer.error(), answer.reason()));
      }
    }
    return Future.succeededFuture();
  }
}
