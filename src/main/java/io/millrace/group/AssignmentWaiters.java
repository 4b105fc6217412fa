package io.millrace.group;

import io.millrace.group.Reconciliation.FreePartitions;
import io.millrace.model.ErrorCode;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply.Done;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The waiting requests of a group's members that are answered once a heartbeat of the member would
 * change its assignment. They are checked in the batch after a change, when the change has been
 * replayed.
 */
final class AssignmentWaiters {
  private static final GroupError NO_MEMBER = GroupError.of(ErrorCode.UNKNOWN_MEMBER_ID);

  private final ConsumerGroupState state;
  private final GroupContext context;
  private final SplitAnchors anchors;

  /** Member ids by request. */
  private final Map<Long, String> waiting = new LinkedHashMap<>();

  private boolean isCheckDue;

  AssignmentWaiters(ConsumerGroupState state, SplitAnchors anchors, GroupContext context) {
    this.anchors = anchors;
    this.state = state;
    this.context = context;
  }

  void await(GroupBatch batch, long requestId, String memberId) {
    GroupError news = newsOf(memberId, needsTarget());
    if (news == null) {
      waiting.put(requestId, memberId);
    } else {
      batch.reply(requestId, new Done(news));
    }
  }

  /** The target assignment or the owner of a partition changed. */
  void onChange() {
    if (!waiting.isEmpty() && !isCheckDue) {
      isCheckDue = true;
      context.inNextBatch(this::answer);
    }
  }

  /** The client that sent this request disconnected. */
  void forget(long requestId) {
    waiting.remove(requestId);
  }

  /** The group was deleted or replaced. */
  void stop() {
    List<Long> left = List.copyOf(waiting.keySet());
    waiting.clear();
    if (!left.isEmpty()) {
      context.inNextBatch(batch -> left.forEach(id -> batch.reply(id, new Done(NO_MEMBER))));
    }
  }

  private void answer(GroupBatch batch) {
    isCheckDue = false;
    boolean needsTarget = needsTarget();
    Iterator<Map.Entry<Long, String>> left = waiting.entrySet().iterator();
    while (left.hasNext()) {
      Map.Entry<Long, String> request = left.next();
      GroupError news = newsOf(request.getValue(), needsTarget);
      if (news != null) {
        batch.reply(request.getKey(), new Done(news));
        left.remove();
        needsTarget &= news.isError(); // One heartbeat computes the target for all.
      }
    }
  }

  private boolean needsTarget() {
    return state.epoch() > state.targetEpoch();
  }

  /** The answer for this member; null if it must wait. */
  private @Nullable GroupError newsOf(String memberId, boolean needsTarget) {
    ConsumerMember member = state.find(memberId);
    if (member == null) {
      return NO_MEMBER;
    }
    return needsTarget || canMove(member) ? GroupError.NONE : null;
  }

  /**
   * Whether its next heartbeat would bring it closer to its target, whatever partitions it reports.
   */
  private boolean canMove(ConsumerMember member) {
    FreePartitions free =
        (topicId, partition) -> {
          String owner = state.owner(topicId, partition);
          return owner == null || owner.equals(member.memberId());
        };
    MemberProgress now = member.progress();
    return !new Reconciliation(
            state.targetEpoch(), state.target(member.memberId()), anchors.restrict(free), null)
        .next(now)
        .equals(now);
  }
}
