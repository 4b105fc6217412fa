package io.millrace.client;

import org.jspecify.annotations.Nullable;

/**
 * The state of a consumer's stream: its connection, its subscription, and how far it is open. Only
 * {@link ConsumerStream} changes it; the delivery, the seeks and the membership read it.
 *
 * <pre>
 * NONE --subscribe sent--&gt; OPENING --subscribed--&gt; OPEN --subscribe sent again--&gt; OPENING
 * OPENING, OPEN --refused, lost or ended--&gt; NONE
 * </pre>
 *
 * <p>Threading: the loop; {@link #connection} from any thread.
 */
final class StreamState {
  enum Phase {
    /** No stream; if there is a subscription, one is opened as soon as it can be. */
    NONE,
    OPENING,
    OPEN
  }

  private final Connection connection;
  private Phase phase = Phase.NONE;
  private int streamId;
  private @Nullable Subscription subscription;

  StreamState(Connection connection) {
    this.connection = connection;
  }

  Connection connection() {
    return connection;
  }

  Phase phase() {
    return phase;
  }

  /** The id of the latest stream. Messages with another id belong to an earlier one. */
  int streamId() {
    return streamId;
  }

  @Nullable Subscription subscription() {
    return subscription;
  }

  /** True while there is a subscription, with or without a connection. */
  boolean hasSubscription() {
    return subscription != null;
  }

  boolean isOpen() {
    return phase == Phase.OPEN && connection.isReady();
  }

  void beginSubscription(Subscription next) {
    subscription = next;
  }

  /** Ends the subscription, and its stream with it. */
  void endSubscription() {
    phase = Phase.NONE;
    subscription = null;
  }

  /** Begins a stream with a new id. */
  void toOpening() {
    phase = Phase.OPENING;
    streamId++;
  }

  void toOpen() {
    phase = Phase.OPEN;
  }

  /** Ends the stream, and keeps the subscription for the next one. */
  void toNone() {
    phase = Phase.NONE;
  }
}
