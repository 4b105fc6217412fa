package io.millrace.bus.presence;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.StreamSettings;
import io.millrace.model.image.ClusterImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * The presence state that the loops of a node share: its epoch, and the memory of its rows.
 *
 * <p>Threading: thread-safe.
 */
public final class NodePresence {
  private final SettingValues settings;
  private final String processId;
  private final AtomicLong serials = new AtomicLong();
  private final Map<String, Integer> rowsByPerson = new HashMap<>();
  private long usedBytes;

  /**
   * @param processId random; the epoch of a single node, whose registration names no process
   */
  public NodePresence(SettingValues settings, String processId) {
    this.settings = settings;
    this.processId = processId;
  }

  public <T> T get(Setting<T> setting) {
    return settings.get(setting);
  }

  /** The owner of a new row on this node. */
  public RowOwner newOwner(ClusterImage image, NodeId self, TopicId topic) {
    return new RowOwner(processOf(image, self), topic, serials.incrementAndGet());
  }

  /** The {@link RowOwner#process} of each node that is not fenced. */
  Set<String> liveProcesses(ClusterImage image) {
    return image.brokers().stream()
        .filter(broker -> !broker.fenced())
        .map(broker -> processOf(image, broker.id()))
        .collect(Collectors.toSet());
  }

  private String processOf(ClusterImage image, NodeId node) {
    return node.value()
        + "/"
        + image
            .broker(node)
            .map(broker -> broker.life().id())
            .filter(id -> !id.isEmpty())
            .orElse(processId);
  }

  /**
   * Counts a row.
   *
   * @param person its issuer and subject; empty for an anonymous client, which can take any name
   * @throws StreamException LIMIT_EXCEEDED
   */
  public synchronized void reserve(String person, long bytes) {
    int mostRows = get(StreamSettings.PRESENCE_MAX_ROWS_PER_SUBJECT);
    if (!person.isEmpty() && rowsByPerson.getOrDefault(person, 0) >= mostRows) {
      throw new StreamException(
          ErrorCode.LIMIT_EXCEEDED,
          "this subject has %s presence rows (presence.max.rows.per.subject); leave a room first"
              .formatted(mostRows));
    }
    long most = get(StreamSettings.PRESENCE_MEMORY_BYTES);
    if (usedBytes + bytes > most) {
      throw new StreamException(
          ErrorCode.LIMIT_EXCEEDED,
          "the presence rows of this node fill its %s bytes; raise presence.memory.bytes"
              .formatted(most));
    }
    usedBytes += bytes;
    rowsByPerson.merge(person, 1, Integer::sum);
  }

  public synchronized void release(String person, long bytes) {
    usedBytes -= bytes;
    rowsByPerson.computeIfPresent(person, (same, rows) -> rows == 1 ? null : rows - 1);
  }
}
