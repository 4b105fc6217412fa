package io.millrace.diagnosis;

import io.millrace.model.PartitionId;
import io.millrace.model.image.TopicImage;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;

/**
 * The clients that read from this node. Nothing is written down while they read: who wants to know
 * asks the event loops that serve them.
 *
 * <p>Threading: thread-safe.
 */
public final class Readers {
  private final Set<Source> sources = new CopyOnWriteArraySet<>();
  private volatile Streams streams = topic -> CompletableFuture.completedStage(List.of());

  /** The open streams of the node's sessions. */
  @FunctionalInterface
  public interface Streams {
    /** Finds the readers that a split of the topic would affect; called on any thread. */
    CompletionStage<List<SplitRisk.Client>> risksOfSplit(TopicImage topic);
  }

  public void setStreams(Streams ofNode) {
    streams = ofNode;
  }

  public Streams streams() {
    return streams;
  }

  /** A partition, and a client that reads it. */
  public record Reading(PartitionId partition, Reader reader) {}

  /** The clients of one event loop. */
  @FunctionalInterface
  public interface Source {
    /** Finds who reads these partitions; called on any thread. */
    CompletionStage<List<Reading>> find(Set<PartitionId> partitions);
  }

  public void add(Source source) {
    sources.add(source);
  }

  public void remove(Source source) {
    sources.remove(source);
  }

  /** Finds who reads these partitions. A loop that stops meanwhile leaves it incomplete. */
  public CompletionStage<List<Reading>> find(Set<PartitionId> partitions) {
    CompletionStage<List<Reading>> all = CompletableFuture.completedStage(List.of());
    for (Source source : sources) {
      all =
          all.thenCombine(
              source.find(partitions),
              (some, more) -> Stream.concat(some.stream(), more.stream()).toList());
    }
    return all;
  }
}
