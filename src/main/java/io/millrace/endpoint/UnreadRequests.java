package io.millrace.endpoint;

import io.millrace.bus.Admission;
import io.millrace.model.config.ServerSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The unread requests of one event loop's closed connections. When a peer closes, Netty's epoll
 * transport reads all that the socket holds, even while reading is paused. Those bytes wait here,
 * in memory or on disk, since they can be writes that their sender will not repeat.
 *
 * <p>Threading: its event loop.
 */
public final class UnreadRequests {
  private static final Logger LOG = LoggerFactory.getLogger(UnreadRequests.class);

  private record Kept(Admission room, long sizeBytes, Runnable giveUp) {}

  private final ListenerServices services;
  private final Map<ReceivedBytes, Kept> kept = new LinkedHashMap<>();

  public UnreadRequests(ListenerServices services) {
    this.services = services;
  }

  /**
   * Finds room for a connection's requests, until {@link #release}.
   *
   * @param giveUp discards the requests when the node stops
   * @param onDropped called with the reason if there is no room
   * @return whether there is room
   */
  public boolean keep(
      ReceivedBytes bytes, long sizeBytes, Runnable giveUp, Consumer<String> onDropped) {
    ConnectionMemory limits = services.memory();
    if (limits.disconnected().tryTake(sizeBytes)) {
      kept.put(bytes, new Kept(limits.disconnected(), sizeBytes, giveUp));
      return true;
    }
    String cause = "closed connections have left too many unread (request.spill.bytes)";
    if (limits.spilled().tryTake(sizeBytes)) {
      try {
        bytes.spill(Path.of(services.settings().get(ServerSettings.DATA_DIR)));
        kept.put(bytes, new Kept(limits.spilled(), sizeBytes, giveUp));
        return true;
      } catch (IOException e) {
        limits.spilled().release(sizeBytes);
        cause = "they cannot be written to disk: " + e.getMessage();
      }
    }
    onDropped.accept(
        "%s bytes of its requests are dropped: it has disconnected, and %s"
            .formatted(sizeBytes, cause));
    return false;
  }

  /** Remembers, for {@code why}, that the requests of a client are lost. */
  public void reportDropped(String peer, String reason) {
    services.logins().journal().refusals().onConnection(peer, reason);
  }

  /** Frees the room of these requests, if they have any. */
  public void release(ReceivedBytes bytes) {
    Kept ended = kept.remove(bytes);
    if (ended != null) {
      ended.room().release(ended.sizeBytes());
    }
  }

  /** Drops all requests, with a warning. */
  public void close() {
    if (!kept.isEmpty()) {
      LOG.warn(
          "dropping the requests of closed connections, since the node stops: bytes={}",
          kept.keySet().stream().mapToLong(ReceivedBytes::sizeBytes).sum());
    }
    List.copyOf(kept.values()).forEach(each -> each.giveUp().run());
  }
}
