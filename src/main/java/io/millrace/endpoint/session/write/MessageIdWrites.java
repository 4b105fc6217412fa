package io.millrace.endpoint.session.write;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.Acks;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.config.AutomaticIdWindow;
import io.millrace.model.config.StateTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.MirrorImage;
import io.millrace.protocol.stream.message.PlainHeader;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.ProduceIf;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.ProduceWithId;
import io.millrace.record.MessageStamp;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The handler of produceWithId. It runs as a produceRecords or a produceIf whose parts have the id.
 * The first one to a topic without a window waits for the {@link AutomaticIdWindow}.
 *
 * <p>Threading: its loop's event loop.
 */
public final class MessageIdWrites {
  private final EndpointProducers producers;
  private final Map<TopicId, Future<?>> askedWindows = new HashMap<>();

  public MessageIdWrites(EndpointProducers producers) {
    this.producers = producers;
  }

  public void produce(
      StreamSession session, ProduceWithId message, ByteBuf frame, ClientAccess access) {
    List<PlainRecord> records = message.getRecords();
    TopicImage topic = WrittenKeys.requireTopic(access, message.getTopic(), records);
    SessionLoop loop = session.loop();
    boolean getsWindow = AutomaticIdWindow.isDue(topic.settings());
    if (!getsWindow && topic.settings().get(TopicSettings.MESSAGE_ID_WINDOW_MS) == 0) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, TopicSettings.withoutMessageIds(topic.name()));
    } else if (records.isEmpty()) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "produceWithId has no records");
    }
    MessageId id = MessageId.of(access.identity(), message.getMessageId());
    if (getsWindow) {
      requireWritable(topic);
      Request.repeatAfter(askForWindow(access, topic), session, message, frame);
      return;
    }
    if (access.identity().holder().isNamed()) {
      var share =
          new MessageIdShares.Share(
              access.identity().principal().name(),
              access.identity().holder().subject(),
              topic.settings().get(TopicSettings.MESSAGE_ID_WINDOW_MS));
      // An id takes memory in each partition that its records may go to.
      int ids = Math.min(records.size(), topic.partitions().size());
      producers.messageIds().take(share, ids, loop.nowNanos());
    }
    session.routing.onWriteWithId(topic, records);
    records.forEach(MessageIdWrites::removeCopiedStamps);
    if (message.getIfKeyOffset() != null || message.getIfEndOffset() != null) {
      new ConditionalRequest(session, producers, conditional(message), access).begin(frame, id);
      return;
    }
    SubjectStamp.add(topic, access.identity().holder(), records);
    for (PlainRecord record : records) {
      if (record.getKey() == null && record.getPartition() == null) {
        record.put("partition", id.partition(topic.partitions().size()));
      }
    }
    ProduceRecords plain =
        new ProduceRecords(
            message.getRequestId(), message.getTopic(), records, -1, message.getTimeoutMs());
    new PlainRequest(session, producers, plain, topic, Acks.ALL).begin(frame, id);
  }

  /** A write that is certain to fail must not change its topic. */
  private static void requireWritable(TopicImage topic) {
    MirrorImage mirror = topic.readOnlyMirror().orElse(null);
    if (mirror != null) {
      throw new StreamException(mirror.writeError(), mirror.refusal(topic.name()));
    } else if (StateTopics.holdsState(topic.name(), topic.settings())) {
      throw new StreamException(
          ErrorCode.INVALID_TOPIC,
          StateTopics.describe(topic.name()) + "; clients cannot write to it");
    }
  }

  /** All writes of the loop share one request for a topic. */
  private Future<?> askForWindow(ClientAccess access, TopicImage topic) {
    Future<?> asked = askedWindows.get(topic.id());
    if (asked == null) {
      asked = access.controller().giveIdWindow(topic);
      askedWindows.put(topic.id(), asked);
      asked.onComplete(done -> askedWindows.remove(topic.id()));
    }
    return asked;
  }

  private static ProduceIf conditional(ProduceWithId message) {
    return new ProduceIf(
        message.getRequestId(),
        message.getTopic(),
        message.getRecords(),
        message.getIfKeyOffset(),
        message.getIfEndOffset(),
        message.getTimeoutMs());
  }

  /** A record that was read and is passed on has the stamp of its source, which must not count. */
  private static void removeCopiedStamps(PlainRecord record) {
    List<PlainHeader> headers = record.getHeaders();
    if (!headers.isEmpty()) {
      record.put(
          "headers",
          headers.stream().filter(each -> !each.getName().equals(MessageStamp.HEADER)).toList());
    }
  }
}
