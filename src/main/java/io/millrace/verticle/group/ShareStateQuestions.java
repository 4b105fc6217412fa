package io.millrace.verticle.group;

import io.millrace.bus.LoopBus;
import io.millrace.bus.client.ShareStateClient;
import io.millrace.group.AskShareState;
import io.millrace.group.GroupCoordinator;
import io.millrace.group.GroupRecord;
import io.millrace.model.ErrorCode;
import io.millrace.model.group.GroupReply;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import io.millrace.verticle.coordinator.EffectOrigin;
import io.vertx.core.Future;

/**
 * Asks the coordinators of queues' state for the group coordinators.
 *
 * <p>Threading: the verticle's context.
 */
final class ShareStateQuestions {
  private static final long RETRY_MS = 100;

  private final LoopBus loop;
  private final ShareStateClient coordinators;

  ShareStateQuestions(LoopBus loop, ShareStateClient coordinators) {
    this.loop = loop;
    this.coordinators = coordinators;
  }

  void carryOut(
      AskShareState question,
      EffectOrigin<GroupCoordinator, GroupRecord, GroupReply> origin,
      long deadlineNanos) {
    ask(question.request(), deadlineNanos)
        .onSuccess(
            answer ->
                origin.report(
                    (coordinator, id, nowNanos, nowMs) ->
                        coordinator.onShareState(question, answer, nowNanos, nowMs)));
  }

  /** Waits for a coordinator that loads, as all do whose topic was just created. */
  private Future<ShareStateReply.Offsets> ask(
      ShareStateRequest<ShareStateReply.Offsets> request, long deadlineNanos) {
    return coordinators
        .ask(request, deadlineNanos)
        .compose(
            answer ->
                answer.error() == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
                        && !loop.isClosed()
                        && deadlineNanos - loop.nowNanos() > 0
                    ? loop.later(RETRY_MS).compose(now -> ask(request, deadlineNanos))
                    : Future.succeededFuture(answer));
  }
}
