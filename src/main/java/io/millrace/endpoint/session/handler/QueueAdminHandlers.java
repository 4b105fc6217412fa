package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.QueueAdmin;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.handler.AdminHandler.Call;
import io.millrace.model.share.QueueRange;
import io.millrace.model.share.ShareCounts;
import io.millrace.model.share.ShareInspection;
import io.millrace.protocol.stream.QueueEntries;
import io.millrace.protocol.stream.message.AlterQueue;
import io.millrace.protocol.stream.message.CountQueue;
import io.millrace.protocol.stream.message.DescribeQueue;
import io.millrace.protocol.stream.message.HandleDeadLetters;
import io.millrace.protocol.stream.message.PeekQueue;
import io.millrace.protocol.stream.message.PurgeQueue;
import io.millrace.protocol.stream.message.QueueAltered;
import io.millrace.protocol.stream.message.QueueCounted;
import io.millrace.protocol.stream.message.QueueDescribed;
import io.millrace.protocol.stream.message.QueueInspected;
import java.util.List;

/** The handlers of an operator's requests about queues. */
final class QueueAdminHandlers {
  private QueueAdminHandlers() {}

  private static QueueAdmin admin(SessionLoop loop, ClientAccess access) {
    return new QueueAdmin(loop.admin(), access);
  }

  static Call<?> describe(SessionLoop loop, DescribeQueue message, ClientAccess access) {
    return new Call<>(
        () -> admin(loop, access).describe(message.getGroup()),
        queue ->
            new QueueDescribed(
                message.getRequestId(),
                queue.group(),
                queue.state(),
                queue.memberCount(),
                queue.settings(),
                QueueEntries.of(queue.partitions())));
  }

  static Call<?> count(SessionLoop loop, CountQueue message, ClientAccess access) {
    return new Call<>(
        () -> admin(loop, access).describe(message.getGroup()),
        queue -> {
          List<ShareCounts> counts =
              queue.partitions().stream().map(each -> each.status().counts()).toList();
          return new QueueCounted(
              message.getRequestId(),
              queue.state(),
              queue.memberCount(),
              queue.settings(),
              QueueEntries.of(queue.partitions()),
              counts.stream().map(ShareCounts::deadLetters).toList(),
              counts.stream().map(ShareCounts::goneDeadLetters).toList(),
              queue.hasHiddenTopics());
        });
  }

  static Call<?> peek(SessionLoop loop, PeekQueue message, ClientAccess access) {
    QueueRange range =
        range(
            message.getTopic(),
            message.getPartition(),
            message.getFirstOffset(),
            message.getLastOffset());
    return new Call<>(
        () -> admin(loop, access).peek(message.getGroup(), range, message.getMaxRecords()),
        found -> new QueueInspected(message.getRequestId(), QueueEntries.of(found)));
  }

  static Call<?> purge(SessionLoop loop, PurgeQueue message, ClientAccess access) {
    QueueRange range =
        range(
            message.getTopic(),
            message.getPartition(),
            message.getFirstOffset(),
            message.getLastOffset());
    return new Call<>(
        () -> admin(loop, access).purge(message.getGroup(), range),
        found -> new QueueInspected(message.getRequestId(), QueueEntries.of(found)));
  }

  static Call<?> deadLetters(SessionLoop loop, HandleDeadLetters message, ClientAccess access) {
    QueueRange range =
        range(
            message.getTopic(),
            message.getPartition(),
            message.getFirstOffset(),
            message.getLastOffset());
    return new Call<>(
        () ->
            admin(loop, access)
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

  static Call<?> alter(SessionLoop loop, AlterQueue message, ClientAccess access) {
    return new Call<>(
        () -> admin(loop, access).alter(message.getGroup(), message.getSettings()),
        settings -> new QueueAltered(message.getRequestId(), settings));
  }
}
