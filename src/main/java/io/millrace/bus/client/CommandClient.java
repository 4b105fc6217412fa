package io.millrace.bus.client;

import io.millrace.model.TopicName;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.Map;

/**
 * The interface to the controller. Its futures complete once the change is committed and durable
 * and the local shards have opened or closed their partitions; they fail with {@link
 * io.millrace.model.StreamException}.
 *
 * <p>Threading: as the client that implements it.
 */
@FunctionalInterface
public interface CommandClient {
  /**
   * Has the controller execute a command, on whichever node it is. Fails with POLICY_VIOLATION for
   * a command that makes no sense on a single-node cluster.
   */
  <R extends ControllerResult> Future<R> execute(ControllerCommand<R> command);

  /**
   * Creates a topic.
   *
   * @param partitions -1 for the broker's {@code num.partitions}
   * @param settings as users write them
   * @param validateOnly whether to only check the request; the result is then the topic that would
   *     be created
   */
  default Future<TopicImage> createTopic(
      TopicName name, int partitions, Map<String, String> settings, boolean validateOnly) {
    return changeTopic(
        new ControllerCommand.CreateTopic(
            name, partitions, ControllerCommand.CreateTopic.DEFAULT, settings, validateOnly));
  }

  default Future<Void> deleteTopic(TopicName name) {
    return execute(new ControllerCommand.DeleteTopic(name)).mapEmpty();
  }

  /** Changes settings of a topic; an empty value resets a setting to its default. */
  default Future<TopicImage> alterTopic(TopicName name, Map<String, String> changes) {
    return changeTopic(new ControllerCommand.AlterTopic(name, changes));
  }

  /**
   * Adds partitions until there are {@code totalPartitions}; fails with INVALID_PARTITIONS if that
   * is not more than now.
   */
  default Future<TopicImage> createPartitions(TopicName name, int totalPartitions) {
    return changeTopic(new ControllerCommand.CreatePartitions(name, totalPartitions));
  }

  private Future<TopicImage> changeTopic(ControllerCommand<ControllerResult.TopicChanged> command) {
    return execute(command).map(ControllerResult.TopicChanged::topic);
  }
}
