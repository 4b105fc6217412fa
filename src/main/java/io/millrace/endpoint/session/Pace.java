package io.millrace.endpoint.session;

/**
 * The flow control of a client that grants no credit. When it has room again, its transport calls
 * {@link StreamSession#onWritable}.
 *
 * <p>Threading: its session's.
 */
public interface Pace {
  /** The pace of a client that only its credit and its socket limit. */
  Pace UNLIMITED = new Pace() {};

  /** Whether another message of a backlog may be sent. */
  default boolean hasRoom() {
    return true;
  }

  /** Whether so many bytes of new records may be sent to a client that has caught up. */
  default boolean hasRoomAtEnd(long sizeBytes) {
    return true;
  }

  /** Runs writes that use none of its room. */
  default void exempt(Runnable writes) {
    writes.run();
  }

  /** The size of the JSON messages that suit the client now. */
  default int messageBytes() {
    return Integer.MAX_VALUE;
  }
}
