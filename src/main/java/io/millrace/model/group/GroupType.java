package io.millrace.model.group;

/** The protocol of a group's members; spelled as in Kafka. */
public enum GroupType {
  /** The classic protocol: one member, the leader, computes the assignment for all. */
  CLASSIC("classic"),
  /** The consumer protocol: the server computes the assignment (KIP-848). */
  CONSUMER("consumer"),
  /** The protocol of Kafka Streams: the server assigns tasks (KIP-1071). */
  STREAMS("streams"),
  /** The workers of a queue, of which several may have one partition (KIP-932). */
  SHARE("share");

  private final String spelling;

  GroupType(String spelling) {
    this.spelling = spelling;
  }

  @Override
  public String toString() {
    return spelling;
  }
}
