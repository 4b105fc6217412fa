package io.millrace.client;

import io.millrace.model.image.Disconnects;
import io.millrace.protocol.stream.message.IssueTicket;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request for a ticket, for {@link Admin#issueTicket}. By default the ticket is valid for an
 * hour, and has no subject and no rate limits.
 *
 * @param permissions at least one, and at most one for each topic
 * @param subject the application's name for the user; null for none
 * @param seconds the ticket's lifetime, from 1 to 3,600
 * @param producerByteRate the subject's limit for writes on each node, in bytes per second; null
 *     for none
 * @param consumerByteRate the same for reads
 * @param label the ticket's purpose, for the broker's logs
 */
public record TicketRequest(
    List<TopicPermissions> permissions,
    @Nullable String subject,
    int seconds,
    @Nullable Integer producerByteRate,
    @Nullable Integer consumerByteRate,
    String label) {
  public TicketRequest {
    permissions = List.copyOf(permissions);
    Objects.requireNonNull(label, "label");
  }

  public static TicketRequest of(TopicPermissions... permissions) {
    return of(List.of(permissions));
  }

  public static TicketRequest of(List<TopicPermissions> permissions) {
    return new TicketRequest(permissions, null, Disconnects.TICKET_MAX_SECONDS, null, null, "");
  }

  public TicketRequest subject(String name) {
    Objects.requireNonNull(name, "subject");
    return new TicketRequest(permissions, name, seconds, producerByteRate, consumerByteRate, label);
  }

  public TicketRequest seconds(int lifetime) {
    return new TicketRequest(
        permissions, subject, lifetime, producerByteRate, consumerByteRate, label);
  }

  public TicketRequest producerByteRate(int rate) {
    return new TicketRequest(permissions, subject, seconds, rate, consumerByteRate, label);
  }

  public TicketRequest consumerByteRate(int rate) {
    return new TicketRequest(permissions, subject, seconds, producerByteRate, rate, label);
  }

  public TicketRequest label(String purpose) {
    return new TicketRequest(
        permissions, subject, seconds, producerByteRate, consumerByteRate, purpose);
  }

  IssueTicket message(long requestId) {
    return new IssueTicket(
        requestId,
        permissions.stream().map(TopicPermissions::entry).toList(),
        subject,
        seconds,
        producerByteRate,
        consumerByteRate,
        label);
  }
}
