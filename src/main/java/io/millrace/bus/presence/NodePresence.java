package io.millrace.bus.presence;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.StreamSettings;
import io.millrace.model.image.ClusterImage;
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
  private final AtomicLong usedBytes = new AtomicLong();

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
   * @throws StreamException LIMIT_EXCEEDED
   */
  public void reserve(long bytes) {
    long most = get(StreamSettings.PRESENCE_MEMORY_BYTES);
    if (usedBytes.addAndGet(bytes) > most) {
      release(bytes);
      throw new StreamException(
          ErrorCode.LIMIT_EXCEEDED,
          "the presence rows of this node fill its %s bytes; raise presence.memory.bytes"
              .formatted(most));
    }
  }

  public void release(long bytes) {
    usedBytes.addAndGet(-bytes);
  }
}
