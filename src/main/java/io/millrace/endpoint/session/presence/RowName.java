package io.millrace.endpoint.session.presence;

import io.millrace.bus.presence.RowOwner;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyPage;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.Scope;
import io.millrace.model.access.TicketHolder;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.SetPresence;
import io.millrace.record.KeyHash;
import io.millrace.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a presence row, whose key is {@code ROOM/@ISSUER/SUBJECT/INSTANCE}. No room
 * contains {@code /@}, so the keys of a room never begin with another room's prefix.
 *
 * @param issuer empty for a client without a ticket
 */
record RowName(String topic, String room, String issuer, String subject, String instance) {
  private static final int MAX_ROOM_LENGTH = 255;
  private static final int MAX_INSTANCE_LENGTH = 64;

  /**
   * @throws StreamException INVALID_REQUEST, or TOPIC_AUTHORIZATION_FAILED for a wrong subject
   */
  static RowName of(SetPresence message, Identity client) {
    String room = message.getRoom();
    requireLength("room", room, MAX_ROOM_LENGTH);
    requireLength("instance", message.getInstance(), MAX_INSTANCE_LENGTH);
    if (room.contains("/@") || room.endsWith("/")) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "a room cannot contain '/@' or end with a slash");
    }
    String issuer = client.scope() == null ? "" : client.principal().name();
    RowName name =
        new RowName(
            message.getTopic(),
            room,
            issuer,
            subjectOf(client, message.getSubject()),
            message.getInstance());
    if (name.key().remaining() > KeyPage.MAX_EXACT_KEY_BYTES) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "the user's name is too long for the key of a presence row");
    }
    return name;
  }

  private static String subjectOf(Identity client, @Nullable String chosen) {
    if (chosen != null && client.isAnonymous()) {
      requireLength("subject", chosen, TicketHolder.MAX_SUBJECT_LENGTH);
      return chosen;
    }
    String proved = client.scope() == null ? client.principal().name() : client.holder().subject();
    if (proved.isEmpty()) {
      throw new StreamException(
          ErrorCode.TOPIC_AUTHORIZATION_FAILED, "presence needs a ticket with a subject");
    } else if (chosen != null && !chosen.equals(proved)) {
      throw new StreamException(
          ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          "this client is '%s', and cannot appear as another subject".formatted(proved));
    }
    return proved;
  }

  private static void requireLength(String what, String text, int most) {
    if (text.isEmpty() || text.length() > most) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the %s has %s characters, expected 1 to %s".formatted(what, text.length(), most));
    }
  }

  /**
   * The topic, if the client may be in this room of it.
   *
   * @throws StreamException as {@link ClientAccess#requireTopic} does, or INVALID_REQUEST
   */
  TopicImage requireTopic(ClientAccess access) {
    TopicImage found = access.filteringKeys().requireTopic(Operation.WRITE, topic);
    if (!isInTicket(access.identity())) {
      throw new StreamException(
          ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          "the ticket's writeKeyPrefixes for '%s' do not cover '%s/'".formatted(topic, room));
    } else if (!found.settings().get(TopicSettings.PRESENCE_ENABLE)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "'%s' is not a presence topic; create one with presence.enable=true".formatted(topic));
    }
    return found;
  }

  /** Whether the client may still be in the room. Nothing is audited. */
  boolean isAllowed(ClientAccess access) {
    return isInTicket(access.identity())
        && !access
            .filteringKeys()
            .allowed(List.of(Operation.WRITE), ResourceType.TOPIC, topic)
            .isEmpty();
  }

  private boolean isInTicket(Identity client) {
    Scope ticket = client.scopeFor(topic);
    return ticket == null
        || !ticket.limits(Operation.WRITE)
        || ticket.writeKeyPrefixes().stream().anyMatch((room + "/@")::startsWith);
  }

  /** The room's partition, so that its changes have one order. */
  PartitionId partitionIn(TopicImage image) {
    return image.partitionId(KeyHash.partitionFor(utf8(room), image.partitions().size()));
  }

  String person() {
    return escaped(issuer) + "/" + escaped(subject);
  }

  ByteBuffer key() {
    return utf8(room + "/@" + person() + "/" + escaped(instance));
  }

  List<RecordHeader> headers(RowOwner owner) {
    return List.of(
        RecordHeader.ofText("presence.subject", subject),
        RecordHeader.ofText("presence.issuer", issuer),
        owner.toHeader());
  }

  private static String escaped(String part) {
    return part.replace("%", "%25").replace("/", "%2F");
  }

  private static ByteBuffer utf8(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }
}
