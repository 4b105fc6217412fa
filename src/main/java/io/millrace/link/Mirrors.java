package io.millrace.link;

import io.millrace.model.PartitionId;
import io.millrace.model.link.MirrorStatus;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The state that a node's shards share about mirrors: the way to their sources, and the status of
 * the partitions that the node leads.
 *
 * <p>Threading: safe from any thread.
 */
public final class Mirrors {
  private final Function<String, Source> sources;
  private final Map<PartitionId, MirrorStatus> statuses = new ConcurrentHashMap<>();

  /**
   * @param sources by the name of their link
   */
  public Mirrors(Function<String, Source> sources) {
    this.sources = sources;
  }

  /** The source of a link; it changes with the link's settings, so ask each time. */
  public Source source(String link) {
    return sources.apply(link);
  }

  public void report(PartitionId partition, MirrorStatus status) {
    statuses.put(partition, status);
  }

  public void forget(PartitionId partition) {
    statuses.remove(partition);
  }

  /** A view that follows the changes. */
  public Map<PartitionId, MirrorStatus> statuses() {
    return Collections.unmodifiableMap(statuses);
  }
}
