package io.millrace.endpoint.session.handler;

import io.millrace.bus.request.OffsetsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Topics;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.handler.AdminHandler.Call;
import io.millrace.model.ErrorCode;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.DeleteRecords;
import io.millrace.protocol.stream.message.ListOffsets;
import io.millrace.protocol.stream.message.ListedOffset;
import io.millrace.protocol.stream.message.OffsetsListed;
import io.millrace.protocol.stream.message.RecordsDeleted;
import io.millrace.protocol.stream.message.StreamPartition;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/** The handlers of requests that find offsets in partitions, and delete the records before one. */
final class OffsetHandlers {
  private static final long HIGH_WATERMARK = -1;

  private OffsetHandlers() {}

  /** Finds offsets by time. */
  static void listOffsets(
      StreamSession session, ListOffsets message, ByteBuf frame, ClientAccess access) {
    SessionLoop loop = session.loop();
    if (message.getTimestampMs() < OffsetsRequest.EARLIEST) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "timestampMs is "
              + message.getTimestampMs()
              + ", expected -1 for latest, -2 for earliest, or a time");
    }
    List<OffsetsRequest.Entry> entries = new ArrayList<>();
    for (StreamPartition named : message.getPartitions()) {
      TopicImage topic = access.requireTopic(Operation.DESCRIBE, named.getTopic());
      entries.add(
          new OffsetsRequest.Entry(
              Topics.requirePartition(topic, named.getPartition()),
              message.getTimestampMs(),
              -1,
              session.isolation()));
    }
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(loop.offsets(entries), reply -> toMessage(message, reply));
  }

  private static OffsetsListed toMessage(ListOffsets message, OffsetsReply reply) {
    List<ListedOffset> offsets = new ArrayList<>();
    for (int i = 0; i < reply.results().size(); i++) {
      StreamPartition named = message.getPartitions().get(i);
      OffsetResult result = reply.results().get(i);
      offsets.add(
          new ListedOffset(
              named.getTopic(),
              named.getPartition(),
              result.offset(),
              result.timestampMs(),
              result.error().id()));
    }
    return new OffsetsListed(message.getRequestId(), offsets);
  }

  /** Raises a partition's log start offset. */
  static Call<?> deleteRecords(SessionLoop loop, DeleteRecords message, ClientAccess access) {
    TopicImage topic = access.requireTopic(Operation.DELETE, message.getTopic());
    PartitionId partition = Topics.requirePartition(topic, message.getPartition());
    return new Call<>(
        () ->
            before(loop, partition, message.getBeforeOffset())
                .compose(
                    offset ->
                        access
                            .orders()
                            .noteDeletion(
                                topic.name(),
                                partition.partition(),
                                loop.partitions()
                                    .deleteRecords(partition, offset, loop.requestDeadline()))),
        start -> new RecordsDeleted(message.getRequestId(), start));
  }

  private static Future<Long> before(SessionLoop loop, PartitionId partition, long offset) {
    if (offset != HIGH_WATERMARK) {
      return Future.succeededFuture(offset);
    }
    return loop.offsets(List.of(new OffsetsRequest.Entry(partition, OffsetsRequest.LATEST)))
        .map(
            reply -> {
              OffsetResult result = reply.results().get(0);
              if (result.error() != ErrorCode.NONE) {
                throw new StreamException(result.error(), result.reason());
              }
              return result.highWatermark();
            });
  }
}
