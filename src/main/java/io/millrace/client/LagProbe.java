package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.message.ListOffsets;
import io.millrace.protocol.stream.message.OffsetsListed;
import io.millrace.protocol.stream.message.StreamPartition;
import java.util.List;
import java.util.Map;

/**
 * The measurement of a consumer's lag. It costs requests, so it begins only when the application
 * asks for the metrics.
 *
 * <p>Threading: {@link #metrics} from any thread; the rest on the loop.
 */
final class LagProbe {
  private static final int INTERVAL_MS = 2_000;
  private static final int TIMEOUT_MS = 10_000;

  private final EventLoop loop;
  private final StreamState state;
  private final ConsumerDelivery delivery;
  private boolean mayStart = true; // Guarded by this.

  LagProbe(EventLoop loop, StreamState state, ConsumerDelivery delivery) {
    this.loop = loop;
    this.state = state;
    this.delivery = delivery;
  }

  synchronized ClientMetrics metrics() {
    if (mayStart) {
      mayStart = false;
      loop.execute(this::ask);
    }
    return state.connection().metrics();
  }

  /** The consumer closes, and its loop may take no more tasks. */
  synchronized void close() {
    mayStart = false;
  }

  private void ask() {
    if (!state.isOpen()) {
      publish(ClientMetrics.UNKNOWN);
      return;
    }
    List<StreamPartition> named = AdminGroupRequests.named(delivery.delivered().offsets().keySet());
    state
        .connection()
        .request(
            id -> new ListOffsets(id, named, Admin.LATEST),
            TIMEOUT_MS,
            Reply.of(
                OffsetsListed.class,
                listed -> publish(lag(OffsetAnswer.byPartition(listed.getOffsets()))),
                failure -> publish(ClientMetrics.UNKNOWN)));
  }

  private long lag(Map<TopicPartition, OffsetAnswer> ends) {
    long lag = 0;
    for (Map.Entry<TopicPartition, OffsetAnswer> end : ends.entrySet()) {
      ConsumerPositions.Place place = delivery.delivered().place(end.getKey());
      if (place != null) {
        long position = delivery.target().finishedOffset(end.getKey(), place).offset();
        if (position < 0 || end.getValue().error() != ErrorCode.NONE) {
          return ClientMetrics.UNKNOWN;
        }
        lag += Math.max(0, end.getValue().offset() - position);
      }
    }
    return lag;
  }

  private void publish(long lag) {
    state.connection().metrics().lag = lag;
    if (!state.connection().channel().isClosed()) {
      loop.schedule(INTERVAL_MS, this::ask);
    }
  }
}
