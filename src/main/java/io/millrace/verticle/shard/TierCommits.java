package io.millrace.verticle.shard;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.image.TierPointer;
import java.util.concurrent.CompletionStage;

/**
 * The way of leaders' pointers to the controller.
 *
 * <p>Threading: any thread; stages complete on any thread.
 */
@FunctionalInterface
public interface TierCommits {
  /**
   * Asks for the next pointer of a partition. Commits count in the order of the calls.
   *
   * @return never fails. NONE once the shards of this node have an image with the pointer; the
   *     controller's refusal; or the error of the request, after which the commit may count or not,
   *     and can be repeated
   */
  CompletionStage<ErrorCode> commit(PartitionId partition, int leaderEpoch, TierPointer next);
}
