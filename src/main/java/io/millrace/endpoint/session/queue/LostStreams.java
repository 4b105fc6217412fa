package io.millrace.endpoint.session.queue;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicImage;
import io.millrace.model.share.Acknowledgement;
import io.millrace.protocol.stream.DecodeLimits;
import io.millrace.protocol.stream.message.LostStream;
import io.millrace.protocol.stream.message.SubscribeWorker;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The earlier streams that a worker names when it subscribes. */
final class LostStreams {
  private LostStreams() {}

  /** The member id of the stream with this token. */
  static String memberOf(String token) {
    return UUID.nameUUIDFromBytes(token.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /**
   * @throws StreamException INVALID_REQUEST
   */
  static void requireValid(SubscribeWorker message) {
    List<LostStream> lost = message.getLost();
    if (lost.size() > DecodeLimits.MAX_LOST_STREAMS) {
      throw invalid(
          "lost has %s streams, expected at most %s"
              .formatted(lost.size(), DecodeLimits.MAX_LOST_STREAMS));
    } else if (message.getToken().isEmpty()
        || lost.stream().anyMatch(each -> each.getToken().equals(message.getToken()))) {
      throw invalid("the token is empty or that of a lost stream, expected a new random text");
    } else if (lost.stream()
        .flatMap(each -> each.getReceived().stream())
        .anyMatch(last -> last.getNumber() < 1)) {
      throw invalid("a received message has a number below 1, expected a count from 1");
    }
  }

  private static StreamException invalid(String message) {
    return new StreamException(ErrorCode.INVALID_REQUEST, message);
  }

  /** Returns, in each partition, what the stream fetched after its last message from there. */
  static void disown(QueueAccess access, LostStream lost, List<TopicImage> topics) {
    Map<String, Long> received = new HashMap<>();
    lost.getReceived()
        .forEach(
            last ->
                received.merge(
                    last.getTopic() + "/" + last.getPartition(), last.getNumber(), Math::max));
    Map<PartitionId, List<Acknowledgement>> parts = new LinkedHashMap<>();
    for (TopicImage topic : topics) {
      for (int i = 0; i < topic.partitions().size(); i++) {
        long first =
            FetchNumbers.firstAfter(received.getOrDefault(topic.name().value() + "/" + i, 0L));
        parts.put(
            topic.partitionId(i),
            List.of(Acknowledgement.disown(first, Acknowledgement.LAST_FETCH)));
      }
    }
    AcknowledgeCall.disown(access.as(memberOf(lost.getToken())), parts, () -> true);
  }
}
