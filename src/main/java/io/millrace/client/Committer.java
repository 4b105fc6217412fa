package io.millrace.client;

import io.millrace.model.TopicPartition;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import java.util.Map;
import java.util.Set;

/**
 * The commits of a {@link GroupRunner}: offsets alone ({@link OffsetCommitter}), or together with
 * results ({@link ResultCommitter}).
 *
 * <p>Threading: the loop, unless a method says otherwise.
 */
interface Committer {
  /**
   * Begins to commit.
   *
   * @param intervalMs the time between commits, if they are periodic
   * @param onCommit takes the outcome of each commit
   * @param onRoom called when {@link #hasRoom} may have become true
   * @param onFatal takes an error after which nothing can be committed
   */
  void attach(
      int intervalMs,
      Completable<Map<TopicPartition, CommittedOffset>> onCommit,
      Runnable onRoom,
      Handler<Throwable> onFatal);

  /** A partition begins an assignment, and has had no turn in it. */
  default void onAssigned(TopicPartition name, WorkerPartition partition) {}

  /** Forgets partitions that the member does not have any more. */
  void drop(Set<TopicPartition> partitions);

  /** Commits what is due. That includes these partitions, for which somebody waits. */
  void proceed(Set<TopicPartition> urgent);

  /** True if no commit of these partitions is needed or unanswered. */
  boolean isCommitted(Set<TopicPartition> of);

  /** True if it commits the finished records of a lost partition when that is assigned again. */
  boolean outlastsLoss();

  /** Whether another handler call may begin. Any thread. */
  default boolean hasRoom() {
    return true;
  }

  /** Frees what it has opened; the future does not fail. */
  default Future<Void> close() {
    return Future.succeededFuture();
  }
}
