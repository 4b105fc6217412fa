package io.millrace.verticle;

import io.millrace.bus.Sender;
import io.millrace.bus.TypedBus;
import io.millrace.bus.request.Address;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplyBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A collector of the replies that one event produces; sends each loop its replies as one message.
 */
public final class Outbox {
  private final Post post;
  private final List<PendingReply> pending = new ArrayList<>();

  public Outbox(TypedBus bus) {
    this(new BusPost(bus));
  }

  /** Creates an outbox with another transport. */
  public Outbox(Post post) {
    this.post = post;
  }

  /** The transport of replies to a loop. */
  @FunctionalInterface
  public interface Post {
    void send(Address<ReplyBatch> to, ReplyBatch mail);
  }

  public void reply(Address<ReplyBatch> to, BusReply reply) {
    pending.add(new PendingReply(to, reply));
  }

  /** Sends this reply at once. */
  public void send(Address<ReplyBatch> to, BusReply reply) {
    send(to, List.of(reply));
  }

  /** Sends the collected replies; those to a closed loop are discarded. */
  public void flush() {
    if (pending.isEmpty()) {
      return;
    }
    if (pending.size() == 1) {
      PendingReply only = pending.get(0);
      pending.clear();
      send(only.to(), List.of(only.reply()));
      return;
    }
    Map<Address<ReplyBatch>, List<BusReply>> byLoop = new HashMap<>();
    pending.forEach(
        letter -> byLoop.computeIfAbsent(letter.to(), to -> new ArrayList<>()).add(letter.reply()));
    pending.clear();
    byLoop.forEach(this::send);
  }

  private void send(Address<ReplyBatch> to, List<BusReply> replies) {
    post.send(to, new ReplyBatch(replies));
  }

  /**
   * Sends replies, or else discards them. A follower is then answered without the records, since
   * all partitions of its fetch would otherwise wait for the timeout.
   *
   * @return false if nothing was sent
   */
  static boolean deliver(Sender<ReplyBatch> sender, ReplyBatch mail) {
    if (sender.send(mail)) {
      return true;
    }
    boolean hasRecords = mail.sizeBytes() > 0;
    List<BusReply> throttled = new ArrayList<>();
    for (BusReply reply : mail.replies()) {
      if (hasRecords && reply instanceof ReplicaFetchReply fetched) {
        throttled.add(fetched.throttled());
      }
    }
    mail.discard();
    return !throttled.isEmpty() && sender.send(new ReplyBatch(throttled));
  }

  private static final class BusPost implements Post {
    private final TypedBus bus;
    private final Map<Address<ReplyBatch>, Sender<ReplyBatch>> senders = new HashMap<>();

    BusPost(TypedBus bus) {
      this.bus = bus;
    }

    @Override
    public void send(Address<ReplyBatch> to, ReplyBatch mail) {
      if (!deliver(senders.computeIfAbsent(to, bus::sender), mail)) {
        senders.remove(to);
      }
    }
  }

  private record PendingReply(Address<ReplyBatch> to, BusReply reply) {}
}
