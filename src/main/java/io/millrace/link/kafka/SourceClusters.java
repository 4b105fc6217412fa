package io.millrace.link.kafka;

import io.millrace.bus.MemoryBudget;
import io.millrace.link.Source;
import io.millrace.model.TimeSource;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.config.ReplicationSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.link.LinkImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The sources of a node's links. Each gets its thread at its first use, and is closed when its link
 * changes or goes.
 *
 * <p>Threading: safe from any thread.
 */
public final class SourceClusters {
  private final SettingValues node;
  private final Supplier<ClusterImage> images;
  private final BiConsumer<String, Runnable> threads;
  private final TimeSource time;
  private final MemoryBudget memory;
  private final Map<String, SourceCluster> open = new HashMap<>();
  private boolean isClosed;

  /**
   * @param images returns the node's newest image
   * @param threads starts a thread for the link of this name
   */
  public SourceClusters(
      SettingValues node,
      Supplier<ClusterImage> images,
      BiConsumer<String, Runnable> threads,
      TimeSource time) {
    this.node = node;
    this.images = images;
    this.threads = threads;
    this.time = time;
    this.memory = new MemoryBudget(node.get(ReplicationSettings.LINK_MEMORY_BYTES));
  }

  /** The source of a link; one that fails all requests if the node does not know the link. */
  public synchronized Source of(String name) {
    LinkImage link = isClosed ? null : images.get().links().get(name);
    SourceCluster source = open.get(name);
    if (link != null
        && source != null
        && link.settings().given().equals(source.settings().given())) {
      return source;
    }
    closeOutdated();
    if (link == null) {
      SourceCluster closed =
          new SourceCluster(name, LinkSettings.of(Map.of()), List.of(), node, memory, time);
      closed.close();
      return closed;
    }
    return open.computeIfAbsent(name, first -> start(link));
  }

  private SourceCluster start(LinkImage link) {
    List<String> firstUsed =
        images
            .get()
            .linkFiles()
            .getOrDefault(link.clientFile(), link.settings().get(LinkSettings.BOOTSTRAP_SERVERS));
    SourceCluster source =
        new SourceCluster(link.name(), link.settings(), firstUsed, node, memory, time);
    threads.accept(link.name(), source);
    return source;
  }

  /** Called when the node has a new image. */
  public synchronized void closeOutdated() {
    for (String name : List.copyOf(open.keySet())) {
      LinkImage link = isClosed ? null : images.get().links().get(name);
      SourceCluster source = Objects.requireNonNull(open.get(name));
      if (link == null || !link.settings().given().equals(source.settings().given())) {
        source.close();
        open.remove(name);
      }
    }
  }

  public synchronized void close() {
    isClosed = true;
    closeOutdated();
  }
}
