package io.millrace.bus.client;

import io.millrace.bus.Admission;
import io.millrace.bus.LoopBus;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.model.InternalTopics;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * The client of the coordinators that store the state of queues, on all nodes. It creates their
 * topic with the first request.
 *
 * <p>Threading: the loop of its {@link LoopBus}.
 */
public final class ShareStateClient {
  private final MetadataClient metadata;
  private final CoordinatorClient coordinators;

  /**
   * @param admission shared by the clients of all loops
   * @param settings the broker's
   */
  public ShareStateClient(
      LoopBus loop, MetadataClient metadata, Admission admission, SettingValues settings) {
    this.metadata = metadata;
    this.coordinators =
        new CoordinatorClient(
            loop, metadata, admission, CoordinatorTopic.ofShares(settings), settings, false);
  }

  /**
   * Sends a request. The future never fails: if no coordinator has decided, the response has an
   * error as those of {@link GroupClient}.
   */
  public <R extends ShareStateReply> Future<R> ask(
      ShareStateRequest<R> request, long deadlineNanos) {
    ClusterImage image = metadata.image();
    Future<R> answer;
    if (image.topic(InternalTopics.SHARE_STATE).filter(TopicImage::isInternal).isPresent()) {
      answer = send(request, deadlineNanos);
    } else {
      answer =
          image
              .queuesRefusal()
              .<Future<R>>map(Future::failedFuture)
              .orElseGet(
                  () ->
                      coordinators
                          .find(request.groupId())
                          .compose(found -> send(request, deadlineNanos)));
    }
    return answer.otherwise(
        failure ->
            request.failed(
                StreamException.of(failure).code(), String.valueOf(failure.getMessage())));
  }

  @SuppressWarnings("unchecked") // each request names the kind of its reply
  private <R extends ShareStateReply> Future<R> send(
      ShareStateRequest<R> request, long deadlineNanos) {
    Promise<CoordinatorReply> promise = Promise.promise();
    if (request instanceof ShareStateRequest.FindNeeded find) {
      coordinators.ask(find.coordinator(), request, request.sizeBytes(), deadlineNanos, promise);
    } else {
      coordinators.ask(request.groupId(), request, request.sizeBytes(), deadlineNanos, promise);
    }
    return promise.future().map(reply -> (R) ((CoordinatorReply.Answered) reply).response());
  }
}
