package io.millrace.model.access;

/**
 * The person for whom a ticket was issued.
 *
 * @param subject the issuer's name for that person; empty if it has given none
 * @param producerByteRate the bytes a second that the subject may write to each node; 0 for no
 *     limit
 * @param consumerByteRate the same for reading
 */
public record TicketHolder(String subject, int producerByteRate, int consumerByteRate) {
  /** The holder of a ticket without a subject, and of other credentials. */
  public static final TicketHolder NONE = new TicketHolder("", 0, 0);

  public static final int MAX_SUBJECT_LENGTH = 255;

  public boolean isNamed() {
    return !subject.isEmpty();
  }

  public boolean hasQuota() {
    return producerByteRate > 0 || consumerByteRate > 0;
  }
}
