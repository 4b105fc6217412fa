package io.millrace.endpoint.session.write;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.TicketHolder;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.PlainHeader;
import io.millrace.protocol.stream.message.PlainRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The header that tells readers whose ticket has written a record. */
final class SubjectStamp {
  private SubjectStamp() {}

  /**
   * @throws StreamException TOPIC_AUTHORIZATION_FAILED if a record has the header, in any case
   */
  static void refuseForged(TopicImage topic, List<PlainRecord> records) {
    String name = headerOf(topic);
    if (!name.isEmpty()
        && records.stream()
            .flatMap(record -> record.getHeaders().stream())
            .anyMatch(header -> header.getName().equalsIgnoreCase(name))) {
      throw new StreamException(
          ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          "a ticket cannot set the header '%s' in '%s' (ticket.subject.header); nothing was written"
              .formatted(name, topic.name()));
    }
  }

  static void add(TopicImage topic, TicketHolder holder, List<PlainRecord> records) {
    if (!holder.isNamed() || headerOf(topic).isEmpty()) {
      return;
    }
    byte[] subject = holder.subject().getBytes(StandardCharsets.UTF_8);
    for (PlainRecord record : records) {
      List<PlainHeader> headers = new ArrayList<>(record.getHeaders());
      headers.add(new PlainHeader(headerOf(topic), ByteBuffer.wrap(subject)));
      record.put("headers", headers);
    }
  }

  /** An upper bound for the header's name and value. */
  static int sizeBytes(TopicImage topic, TicketHolder holder) {
    return (headerOf(topic) + holder.subject()).getBytes(StandardCharsets.UTF_8).length;
  }

  private static String headerOf(TopicImage topic) {
    return topic.settings().get(TopicSettings.TICKET_SUBJECT_HEADER);
  }
}
