package io.millrace.client;

import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.ProduceRound;
import io.millrace.protocol.stream.message.RoundBatch;
import io.millrace.protocol.stream.message.Welcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The batches that a connection has gathered for its next message. Their request ids follow each
 * other. They are not copied, so the round must be written before their memory is used again.
 *
 * <p>Threading: the loop.
 */
final class OpenRound {
  /** Larger rounds would save nothing, and make the broker wait for their end. */
  static final int MAX_BYTES = 64 * 1024;

  /** The most that a round adds to a batch, beside the name of its topic. */
  private static final int BATCH_OVERHEAD_BYTES = 32;

  private final int timeoutMs;
  private final List<RoundBatch> batches = new ArrayList<>();
  private long firstRequestId;
  private int acks;
  private String lastTopic = "";
  private int sizeBytes;
  private int maxBytes;

  OpenRound(int timeoutMs) {
    this.timeoutMs = timeoutMs;
  }

  /** Starts over for a new wire. A broker that does not know rounds gets each batch alone. */
  void onUp(Welcome broker) {
    clear();
    maxBytes =
        broker.getFeatures().contains(Features.PRODUCE_ROUNDS)
            ? Math.min(MAX_BYTES, broker.getMaxFrameBytes())
            : 0;
  }

  /** Adds a batch. If that cannot be in one message with those before it, they are written. */
  void add(
      Wire wire,
      long requestId,
      int batchAcks,
      String topic,
      int partition,
      int partitionCount,
      ByteBuffer batch) {
    int batchBytes = BATCH_OVERHEAD_BYTES + topic.length() + batch.remaining();
    if (requestId != firstRequestId + batches.size()
        || batchAcks != acks
        || batchBytes > maxBytes - sizeBytes) {
      write(wire);
    }
    if (batches.isEmpty()) {
      firstRequestId = requestId;
      acks = batchAcks;
    }
    boolean repeatsTopic = !batches.isEmpty() && topic.equals(lastTopic);
    lastTopic = topic;
    sizeBytes += batchBytes;
    batches.add(new RoundBatch(repeatsTopic ? "" : topic, partition, partitionCount, batch));
    if (acks == 0 || sizeBytes > maxBytes) {
      write(wire);
    }
  }

  /** Writes the batches, and begins the next round. */
  void write(Wire wire) {
    if (batches.isEmpty()) {
      return;
    }
    List<RoundBatch> round = List.copyOf(batches);
    clear();
    if (round.size() > 1) {
      wire.send(new ProduceRound(firstRequestId, acks, timeoutMs, round));
    } else {
      RoundBatch only = round.getFirst();
      wire.writeProduce(
          firstRequestId,
          only.getTopic(),
          only.getPartition(),
          only.getPartitionCount(),
          acks,
          timeoutMs,
          only.getBatch());
    }
  }

  private void clear() {
    batches.clear();
    sizeBytes = 0;
  }
}
