package io.millrace.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The newest image of the schema registry on this node, which follows the coordinator's log.
 *
 * <p>Threading: set by the node's SchemaVerticle, read by any thread.
 */
public final class LatestSchemas {
  private final List<Waiting> waiting = new ArrayList<>();
  private volatile SchemaImage image = SchemaImage.EMPTY;
  private volatile Supplier<CompletableFuture<Long>> committedEnd =
      () -> CompletableFuture.completedFuture(0L);
  private volatile boolean isLoaded;
  private long endOffset;

  private record Waiting(long endOffset, CompletableFuture<SchemaImage> future) {}

  public SchemaImage get() {
    return image;
  }

  /**
   * An image with all that is committed now; fails if nobody can say how much that is.
   *
   * @return completed by any thread
   */
  public CompletableFuture<SchemaImage> newest() {
    return committedEnd
        .get()
        .thenCompose(this::at)
        .thenApply(
            newest -> {
              isLoaded = true;
              return newest;
            });
  }

  /** Whether the image has had all that was committed, at some moment since the node's start. */
  public boolean isLoaded() {
    return isLoaded;
  }

  /** Sets who asks the leader of the log for its committed end offset. */
  public void askWith(Supplier<CompletableFuture<Long>> question) {
    committedEnd = question;
  }

  /** The first image that has all records below this offset. */
  public synchronized CompletableFuture<SchemaImage> at(long wantedEndOffset) {
    if (wantedEndOffset <= endOffset) {
      return CompletableFuture.completedFuture(image);
    }
    waiting.removeIf(one -> one.future().isDone());
    Waiting added = new Waiting(wantedEndOffset, new CompletableFuture<>());
    waiting.add(added);
    return added.future();
  }

  /**
   * Replaces the image.
   *
   * @param newEndOffset the offset after the last record in it
   */
  public void set(SchemaImage newer, long newEndOffset) {
    List<Waiting> reached;
    synchronized (this) {
      image = newer;
      endOffset = newEndOffset;
      reached = waiting.stream().filter(one -> one.endOffset() <= newEndOffset).toList();
      waiting.removeAll(reached);
    }
    reached.forEach(one -> one.future().complete(newer));
  }
}
