package io.millrace.share.state;

import io.millrace.coordinator.CoordinatorResult;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A coordinator of the state of queues with its log, as its runtime drives it: records are replayed
 * at once and committed later, and replies wait for that. The log is kept as compaction leaves it.
 */
public final class StateStore {
  private final ShareStateCodec codec = new ShareStateCodec();
  private final Map<ByteBuffer, byte[]> compacted = new LinkedHashMap<>();
  private final Deque<Uncommitted> uncommitted = new ArrayDeque<>();
  private final StateMemory memory;
  private final long maxBytes;
  private final BiConsumer<ShareStateRequest<?>, List<ShareStateRecord>> whenCommitted;
  private ShareStateCoordinator coordinator;
  private ClusterImage image = ClusterImage.empty();

  private record Uncommitted(
      ShareStateRequest<?> request, List<ShareStateRecord> records, Runnable reply) {}

  public StateStore(
      StateMemory memory,
      long maxBytes,
      BiConsumer<ShareStateRequest<?>, List<ShareStateRecord>> whenCommitted) {
    this.memory = memory;
    this.maxBytes = maxBytes;
    this.whenCommitted = whenCommitted;
    this.coordinator = new ShareStateCoordinator(memory, maxBytes);
    coordinator.loaded(0);
  }

  /** Handles a request, whose reply comes with its {@link #commitNext}. */
  public <R extends ShareStateReply> void send(
      ShareStateRequest<R> request, long nowMs, Consumer<R> whenAnswered) {
    CoordinatorResult<ShareStateRecord, ShareStateReply> result =
        coordinator.handle(1, request, nowMs);
    replay(result.records());
    @SuppressWarnings("unchecked") // A request names the type of its reply.
    R reply = (R) result.replies().get(0).response();
    uncommitted.add(new Uncommitted(request, result.records(), () -> whenAnswered.accept(reply)));
  }

  /** Handles and commits a request. */
  public <R extends ShareStateReply> R ask(ShareStateRequest<R> request, long nowMs) {
    List<R> replies = new ArrayList<>();
    send(request, nowMs, replies::add);
    while (replies.isEmpty()) {
      commitNext();
    }
    return replies.get(0);
  }

  /** Commits the oldest request, if one waits. */
  public void commitNext() {
    Uncommitted next = uncommitted.poll();
    if (next != null) {
      next.records().forEach(this::keep);
      whenCommitted.accept(next.request(), next.records());
      next.reply().run();
    }
  }

  public void onImage(ClusterImage next) {
    image = next;
    List<ShareStateRecord> records = coordinator.onImage(next, 0, 0).records();
    replay(records);
    records.forEach(this::keep);
  }

  private void replay(List<ShareStateRecord> records) {
    records.forEach(coordinator::replay);
    coordinator.countMemory();
  }

  private void keep(ShareStateRecord record) {
    ByteBuffer key = ByteBuffer.wrap(codec.key(record));
    byte[] value = codec.value(record);
    compacted.remove(key);
    if (value != null) {
      compacted.put(key, value);
    }
  }

  /** Loads another coordinator from the log; uncommitted requests are lost without a reply. */
  public void failOver() {
    uncommitted.clear();
    coordinator.close();
    coordinator = new ShareStateCoordinator(memory, maxBytes);
    compacted.forEach(
        (key, value) ->
            coordinator.replay(
                codec.decode(key.duplicate(), ByteBuffer.wrap(value)).orElseThrow()));
    onImage(image);
    coordinator.loaded(0);
  }

  /** The number of keys that have a value. */
  public int keyCount() {
    return compacted.size();
  }
}
