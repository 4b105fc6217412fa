package io.millrace.bus;

import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.ReplyBatch;
import io.netty.util.collection.LongObjectHashMap;
import java.util.ArrayList;
import java.util.List;

/**
 * The replies to a loop that need not wake it, because their request waits for another shard
 * anyway. The last reply of a {@link Group} is sent as usual. The loop takes the held replies
 * before each message and each check of deadlines, so none is overtaken or taken for missing. There
 * is at most one for each pending call.
 *
 * <p>Threading: {@link #hold} on any thread, the rest on the loop.
 */
public final class HeldReplies {
  private final LongObjectHashMap<Expected> expected = new LongObjectHashMap<>();
  private final List<BusReply> held = new ArrayList<>();

  /** The calls to shards of this node whose first replies are of use only together. */
  public static final class Group {
    private int missing;
  }

  private record Expected(Group group, Runnable whenReplied) {}

  HeldReplies() {}

  synchronized void expect(long correlationId, Group group, Runnable whenReplied) {
    group.missing++;
    expected.put(correlationId, new Expected(group, whenReplied));
  }

  /** Takes a call out of its group; true if held replies may have waited only for it. */
  synchronized boolean leave(long correlationId) {
    Expected call = expected.remove(correlationId);
    return call != null && --call.group.missing == 0 && !held.isEmpty();
  }

  /** Keeps these replies if all of them can wait; otherwise the caller sends them. */
  synchronized boolean hold(ReplyBatch mail) {
    boolean canWait = true;
    for (BusReply reply : mail.replies()) {
      Expected call = expected.remove(reply.correlationId());
      if (call == null) {
        canWait = false;
      } else {
        call.whenReplied.run();
        call.group.missing--;
        canWait &= call.group.missing > 0;
      }
    }
    if (canWait) {
      held.addAll(mail.replies());
    }
    return canWait;
  }

  synchronized List<BusReply> take() {
    if (held.isEmpty()) {
      return List.of();
    }
    List<BusReply> taken = List.copyOf(held);
    held.clear();
    return taken;
  }

  /** Lets all further replies pass. */
  synchronized void close() {
    expected.clear();
  }
}
