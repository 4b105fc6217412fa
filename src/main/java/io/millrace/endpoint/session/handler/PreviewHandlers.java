package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.PreviewAdmin;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.DeletionPreview;
import io.millrace.protocol.stream.message.PreviewDeletion;
import io.millrace.protocol.stream.message.PreviewSettings;
import io.millrace.protocol.stream.message.Previewed;
import io.millrace.protocol.stream.message.TopicPreview;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The handlers of requests for what a change would delete. */
final class PreviewHandlers {
  private PreviewHandlers() {}

  static void deletion(
      StreamSession session, PreviewDeletion message, ByteBuf frame, ClientAccess access) {
    Map<Integer, Long> starts = new HashMap<>();
    message.getStarts().forEach(start -> starts.put(start.getPartition(), start.getOffset()));
    Request.answer(
        session,
        message,
        frame,
        () -> admin(session, access).ofRecords(message.getTopic(), starts),
        previews -> reply(message.getRequestId(), previews));
  }

  static void settings(
      StreamSession session, PreviewSettings message, ByteBuf frame, ClientAccess access) {
    PreviewAdmin admin = admin(session, access);
    Request.answer(
        session,
        message,
        frame,
        () ->
            message.getTopic().isEmpty()
                ? admin.ofClusterSettings(message.getSettings())
                : admin.ofTopicSettings(message.getTopic(), message.getSettings()),
        previews -> reply(message.getRequestId(), previews));
  }

  private static PreviewAdmin admin(StreamSession session, ClientAccess access) {
    return new PreviewAdmin(session.loop().admin(), session.loop().settings(), access);
  }

  private static Previewed reply(long requestId, List<DeletionPreview> previews) {
    return new Previewed(
        requestId,
        previews.stream()
            .map(
                each ->
                    new TopicPreview(
                        each.topic(),
                        each.records(),
                        each.localBytes(),
                        each.storedBytes(),
                        each.compacts(),
                        each.uncountedPartitions()))
            .toList());
  }
}
