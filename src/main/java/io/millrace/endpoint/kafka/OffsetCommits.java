package io.millrace.endpoint.kafka;

import io.millrace.model.ErrorCode;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.Operation;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The offsets that a request commits, each with the place in the response for its error. Partitions
 * that do not exist get theirs at once and are not sent to the group's coordinator.
 */
public final class OffsetCommits {
  private final KafkaCall call;
  private final TopicLookup topics;
  private final List<OffsetCommit> commits = new ArrayList<>();
  private final List<Consumer<Short>> errorCodes = new ArrayList<>();

  /**
   * @param topicIdVersion the first version of the API that names topics by their ids
   */
  public OffsetCommits(KafkaCall call, int topicIdVersion) {
    this.call = call;
    this.topics = new TopicLookup(call.access(), Operation.READ, call.version() >= topicIdVersion);
  }

  /** Adds a partition of a topic that the request names. */
  public void add(
      String name,
      Uuid id,
      int partition,
      long offset,
      int leaderEpoch,
      @Nullable String metadata,
      Consumer<Short> errorCode) {
    TopicImage topic = topics.find(name, id);
    if (topic == null) {
      errorCode.accept(topics.error(name, id).code());
    } else if (!topic.hasPartition(partition)) {
      errorCode.accept(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
    } else {
      commits.add(
          new OffsetCommit(
              new TopicPartition(topic.name(), partition),
              offset,
              leaderEpoch,
              metadata == null ? "" : metadata));
      errorCodes.add(errorCode);
    }
  }

  /**
   * Sends the commits to the group's coordinator, and the response once it has the results.
   *
   * @param errors the errors of a coordinator as this version of the API knows them
   */
  public void send(
      Function<List<OffsetCommit>, GroupRequest<GroupReply.OffsetsCommitted>> request,
      Function<ErrorCode, Errors> errors,
      ApiMessage response) {
    if (commits.isEmpty()) {
      call.answer(response);
      return;
    }
    CoordinatorCalls.ask(
        call,
        request.apply(commits),
        done -> {
          for (int i = 0; i < errorCodes.size(); i++) {
            GroupError error =
                done.error().isError() ? done.error() : done.partitions().get(i).error();
            if (error.isError()) {
              call.onRefused(error.reason());
            }
            errorCodes.get(i).accept(errors.apply(error.code()).code());
          }
          call.answer(response);
        });
  }
}
