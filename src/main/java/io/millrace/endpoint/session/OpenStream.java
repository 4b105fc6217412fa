package io.millrace.endpoint.session;

import io.millrace.model.PartitionId;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.message.Position;
import io.vertx.core.Future;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A stream of a session, from its subscription to its end.
 *
 * <p>Threading: its session's.
 */
public interface OpenStream {
  /** True if it can continue on another node without losing locks or sending rows again. */
  default boolean canMove() {
    return false;
  }

  /** True if it reads for a consumer group, and so loses its partitions with its connection. */
  default boolean isMember() {
    return false;
  }

  /**
   * Opens the stream and tells the client; fails if it cannot be opened.
   *
   * @param after delays the start until it completes
   */
  Future<Void> start(Future<Void> after);

  /** Counts the heap that it shares with other streams, and returns an estimate of its own. */
  long countHeap();

  /** The session timeout of its group or queue; 0 if it is a member of none. */
  int sessionTimeoutMs();

  /** Changes the credit. */
  void grant(long records, long bytes);

  /** Sends records if there are some and credit and socket allow it. */
  void pump();

  /** The client's program has shown that it runs. */
  default void onClientAlive() {}

  /** The token with which a client continues the stream; null if there is none yet. */
  default @Nullable String resumeToken() {
    return null;
  }

  /** The positions in its partitions; none before it has started, and for a queue. */
  default Map<PartitionId, Position> positions() {
    return Map.of();
  }

  /** Whether it subscribes to a topic; false for a queue. */
  default boolean reads(TopicImage topic) {
    return false;
  }

  /** Whether it names the partitions of its topic, and so does not follow new ones. */
  default boolean hasChosenPartitions() {
    return false;
  }

  /** Follows a change of topics or rights. */
  void onImage();

  /** Ends the membership, if there is one, because the server stops. */
  Future<Void> leaveGroup();

  /**
   * Stops reading; completes when a member has left its group.
   *
   * @param forGood whether the stream was ended, not only the connection
   */
  Future<Void> close(boolean forGood);

  /** The version of their schema that it shows values as. */
  default int schemaVersion() {
    return ContentDecoder.AS_WRITTEN;
  }
}
