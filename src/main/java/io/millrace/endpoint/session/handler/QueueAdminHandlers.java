package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.QueueAdmin;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.share.QueueRange;
import io.millrace.model.share.ShareInspection;
import io.millrace.protocol.stream.QueueEntries;
import io.millrace.protocol.stream.message.AlterQueue;
import io.millrace.protocol.stream.message.DescribeQueue;
import io.millrace.protocol.stream.message.HandleDeadLetters;
import io.millrace.protocol.stream.message.PeekQueue;
import io.millrace.protocol.stream.message.PurgeQueue;
import io.millrace.protocol.stream.message.QueueAltered;
import io.millrace.protocol.stream.message.QueueDescribed;
import io.millrace.protocol.stream.message.QueueInspected;
import io.netty.buffer.ByteBuf;

/** The handlers of an operator's requests about queues. */
final class QueueAdminHandlers {
  private QueueAdminHandlers() {}

  private static QueueAdmin admin(StreamSession session, ClientAccess access) {
    return new QueueAdmin(session.loop().admin(), access);
  }

  static void describe(
      StreamSession session, DescribeQueue message, ByteBuf frame, ClientAccess access) {
    Request.answer(
        session,
        message,
        frame,
        () -> admin(session, access).describe(message.getGroup()),
        queue ->
            new QueueDescribed(
                message.getRequestId(),
                queue.group(),
                queue.state(),
                queue.memberCount(),
                queue.settings(),
                QueueEntries.of(queue.partitions())));
  }

  static void peek(StreamSession session, PeekQueue message, ByteBuf frame, ClientAccess access) {
    QueueRange range =
        range(
            message.getTopic(),
            message.getPartition(),
            message.getFirstOffset(),
            message.getLastOffset());
    Request.answer(
        session,
        message,
        frame,
        () -> admin(session, access).peek(message.getGroup(), range, message.getMaxRecords()),
        found -> new QueueInspected(message.getRequestId(), QueueEntries.of(found)));
  }

  static void purge(StreamSession session, PurgeQueue message, ByteBuf frame, ClientAccess access) {
    QueueRange range =
        range(
            message.getTopic(),
            message.getPartition(),
            message.getFirstOffset(),
            message.getLastOffset());
    Request.answer(
        session,
        message,
        frame,
        () -> admin(session, access).purge(message.getGroup(), range),
        found -> new QueueInspected(message.getRequestId(), QueueEntries.of(found)));
  }

  static void deadLetters(
      StreamSession session, HandleDeadLetters message, ByteBuf frame, ClientAccess access) {
    QueueRange range =
        range(
            message.getTopic(),
            message.getPartition(),
            message.getFirstOffset(),
            message.getLastOffset());
    Request.answer(
        session,
        message,
        frame,
        () ->
            admin(session, access)
                .deadLetters(
                    message.getGroup(),
                    range,
                    QueueEntries.action(message.getAction()),
                    message.getMaxRecords(),
                    message.getDeliveryCount(),
                    message.getClaim()),
        found -> new QueueInspected(message.getRequestId(), QueueEntries.of(found)));
  }

  private static QueueRange range(String topic, int partition, long first, long last) {
    return new QueueRange(topic, partition, first, last == -1 ? ShareInspection.ALL : last);
  }

  static void alter(StreamSession session, AlterQueue message, ByteBuf frame, ClientAccess access) {
    Request.answer(
        session,
        message,
        frame,
        () -> admin(session, access).alter(message.getGroup(), message.getSettings()),
        settings -> new QueueAltered(message.getRequestId(), settings));
  }
}
