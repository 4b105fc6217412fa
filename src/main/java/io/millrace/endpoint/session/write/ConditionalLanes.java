package io.millrace.endpoint.session.write;

import io.millrace.model.ClientCondition;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * The conditional writes to different keys of one partition that are in flight together, and so
 * share an fsync and a round of replication. Each has a producer of its own, because a conflict
 * would leave a gap in a shared sequence. They are sent in their order. Only those that have to be
 * sent again can change places.
 *
 * <p>Threading: its loop's event loop.
 */
final class ConditionalLanes {
  /** Each costs the partition a producer id. */
  private static final int MAX_LANES = 16;

  private final Supplier<EndpointProducer> newLane;
  private final Map<EndpointProducer, ByteBuffer> keysByLane = new LinkedHashMap<>(0);

  ConditionalLanes(Supplier<EndpointProducer> newLane) {
    this.newLane = newLane;
  }

  /** Sends the writes at the head of a queue that need not wait for those in flight. */
  void takeFrom(ArrayDeque<PlainPart> queue) {
    while (!queue.isEmpty() && takes(queue.element())) {
      PlainPart part = queue.remove();
      ByteBuffer key = Objects.requireNonNull(part.peek().getKey());
      EndpointProducer lane = newLane.get();
      // The part's own bytes are released at its deadline, which its batch may outlast.
      keysByLane.put(lane, ByteBuffer.allocate(key.remaining()).put(key.duplicate()).flip());
      lane.sendAlone(part);
    }
  }

  /** A lane that still waits for its producer id must not be overtaken. */
  private boolean takes(PlainPart part) {
    return isFor(part)
        && keysByLane.size() < MAX_LANES
        && !keysByLane.containsValue(part.peek().getKey())
        && keysByLane.keySet().stream().allMatch(EndpointProducer::isSending);
  }

  static boolean isFor(PlainPart part) {
    return part.hasNext() && part.condition() instanceof ClientCondition.KeyOffset;
  }

  void onEnded(EndpointProducer lane) {
    keysByLane.remove(lane);
  }

  boolean isEmpty() {
    return keysByLane.isEmpty();
  }

  void close() {
    List.copyOf(keysByLane.keySet()).forEach(EndpointProducer::close);
  }
}
