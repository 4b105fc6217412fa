package io.millrace.endpoint.session.write;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Scope;
import io.millrace.model.config.OutputTopics;
import io.millrace.model.config.PresenceTopics;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.PlainRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The check of the keys that a client writes against its ticket. Only plain records can pass it: a
 * batch that the client has built names a producer id, which could be that of another writer.
 */
public final class WrittenKeys {
  private static final int MAX_SHOWN_PREFIXES = 20;

  private WrittenKeys() {}

  /**
   * The topic of this name, if the client may write all of these records to it.
   *
   * @throws StreamException as {@link ClientAccess#requireTopic} does
   */
  public static TopicImage requireTopic(
      ClientAccess access, String name, List<PlainRecord> records) {
    Scope ticket = access.identity().scopeFor(name);
    TopicImage topic =
        (ticket == null ? access : access.filteringKeys()).requireTopic(Operation.WRITE, name);
    PresenceTopics.refuseProducer(topic.name(), topic.settings());
    OutputTopics.refuseProducer(topic.name(), topic.settings());
    if (ticket == null) {
      return topic;
    }
    if (ticket.limits(Operation.WRITE)) {
      requireKeys(ticket.writeKeyPrefixes(), name, records);
    }
    SubjectStamp.refuseForged(topic, records);
    return topic;
  }

  /**
   * As {@link #requireTopic}, for records that are written next. They get the {@link SubjectStamp}.
   */
  public static TopicImage admit(ClientAccess access, String name, List<PlainRecord> records) {
    TopicImage topic = requireTopic(access, name, records);
    SubjectStamp.add(topic, access.identity().holder(), records);
    return topic;
  }

  private static void requireKeys(Set<String> allowed, String topic, List<PlainRecord> records) {
    List<ByteBuffer> prefixes = allowed.stream().map(StandardCharsets.UTF_8::encode).toList();
    for (int index = 0; index < records.size(); index++) {
      ByteBuffer key = records.get(index).getKey();
      if (key == null || prefixes.stream().noneMatch(prefix -> startsWith(key, prefix))) {
        throw new StreamException(
            ErrorCode.TOPIC_AUTHORIZATION_FAILED,
            "record %s for '%s' needs a key that begins with one of the ticket's writeKeyPrefixes %s; nothing was written"
                .formatted(
                    index,
                    topic,
                    allowed.size() > MAX_SHOWN_PREFIXES
                        ? "(" + allowed.size() + ")"
                        : new TreeSet<>(allowed)));
      }
    }
  }

  private static boolean startsWith(ByteBuffer key, ByteBuffer prefix) {
    int differing = key.mismatch(prefix);
    return differing < 0 || differing == prefix.remaining();
  }
}
