package io.millrace.share;

import io.millrace.model.BatchResult;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.TopicImage;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The connection from the leaders of queues to the rest of the cluster. Each request is answered
 * exactly once and never before it returns, with an error if nobody has decided it in time; it may
 * then still take effect.
 *
 * <p>Threading: called on the shard's thread, and answers there.
 */
public interface SharePeers {
  /** Asks the coordinator of a queue's state. */
  <R extends ShareStateReply> void ask(ShareStateRequest<R> request, Consumer<R> whenAnswered);

  /** Creates a share group unless it exists. */
  void openGroup(String groupId, Consumer<GroupError> whenAnswered);

  /**
   * Asks the coordinator of a queue's group how old partitions are. With the answer, the shard's
   * image has the settings that the queue was created with.
   */
  void findOrigins(GroupRequest.FindOrigins request, Consumer<GroupReply.Origins> whenAnswered);

  /** Appends a batch of dead letters with acks=all. */
  void append(PartitionId partition, ByteBuffer batch, Consumer<BatchResult> whenAnswered);

  /** Ends the outputs of these keys as failed in each topic, with the given reasons. */
  void failOutputs(
      List<TopicImage> topics, Map<ByteBuffer, String> reasons, Consumer<GroupError> whenAnswered);

  /** Creates a topic that takes dead letters. */
  void createTopic(TopicName name, Consumer<GroupError> whenAnswered);

  void alterTopic(TopicName name, Map<String, String> changes, Consumer<GroupError> whenAnswered);
}
