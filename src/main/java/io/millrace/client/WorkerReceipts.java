package io.millrace.client;

import io.millrace.protocol.stream.DecodeLimits;
import io.millrace.protocol.stream.message.LastDelivery;
import io.millrace.protocol.stream.message.LostStream;
import io.millrace.protocol.stream.message.QueueRecords;
import io.millrace.protocol.stream.message.SubscribeQueue;
import io.millrace.protocol.stream.message.SubscribeWorker;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The deliveries that a worker's latest streams have received. From these the broker learns which
 * locked records never arrived.
 *
 * <p>Threading: the loop.
 */
final class WorkerReceipts {
  private final Deque<LostStream> lost = new ArrayDeque<>();
  private final Map<String, LastDelivery> received = new LinkedHashMap<>();
  private @Nullable String token;
  private long messages;

  /** Begins the next stream, and returns the message that opens it. */
  SpecificRecord open(SubscribeQueue plain) {
    if (token != null) {
      lost.add(new LostStream(token, List.copyOf(received.values())));
    }
    if (lost.size() > DecodeLimits.MAX_LOST_STREAMS) {
      lost.remove();
    }
    received.clear();
    messages = 0;
    token = UUID.randomUUID().toString();
    return new SubscribeWorker(
        plain.getStreamId(),
        plain.getGroup(),
        plain.getTopics(),
        plain.getFromEarliest(),
        plain.getCreditRecords(),
        plain.getCreditBytes(),
        token,
        List.copyOf(lost));
  }

  /** Forgets a stream that did not open, and so has locked nothing. */
  void onRefused() {
    token = null;
  }

  void onRecords(QueueRecords message) {
    if (!message.getMore()) {
      received.put(
          message.getTopic() + "/" + message.getPartition(),
          new LastDelivery(message.getTopic(), message.getPartition(), ++messages));
    }
  }
}
