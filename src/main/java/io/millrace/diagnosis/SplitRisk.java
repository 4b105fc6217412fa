package io.millrace.diagnosis;

/** A use of a topic that a split affects, with what will happen to such a client. */
public enum SplitRisk {
  KAFKA_PRODUCER("Kafka producer %s: " + Effects.UNORDERED),
  OWN_PARTITIONS(
      "producer %s (an earlier release, a custom partitioner or acks=0): " + Effects.UNORDERED),
  EARLIER_JAVASCRIPT("JavaScript client %s (an earlier release): " + Effects.UNORDERED),
  END_OFFSET(
      "writer %s with ifEndOffset: each such write fails, until it names a partition and that partition's end"),
  MESSAGE_IDS(
      "writer %s with message ids: a retry can be stored again, or fail with MESSAGE_ID_REUSED, unless the split comes five minutes after the last such write"),
  CHOSEN_PARTITIONS(
      "reader %s of chosen partitions: it stops getting the keys that move, and gets no error"),
  NAMED_END_OFFSET(
      "writer %s uses ifEndOffset on a partition that it names: the condition does not see the keys that other writers move to new partitions"),
  NAMED_PARTITIONS(
      "writer %s names the partition of records with keys: they stay there, unordered with the records that other writers place by key"),
  FORWARDER(
      "client %s reads this topic, and writes records with a key and a partition to another: if it forwards their partition, the target's readers can get a key's records out of order, or its sends fail. Omit the partition"),
  KAFKA_GROUP("Kafka group %s: " + Effects.UNORDERED),
  KAFKA_GROUP_WITH_IDLE_MEMBER(
      "Kafka group %s: "
          + Effects.UNORDERED
          + ". If the member that leads the group is a Java client without a partition of this topic, the new partitions are not read until its metadata.max.age.ms has passed, by default five minutes"),
  KAFKA_STREAMS(
      "Kafka Streams application %s: if it keeps state for this topic or joins it, it fails and cannot start again, since its changelog topics and joined topics keep their partition count. Only a reset helps, which loses its state");

  private static final class Effects {
    static final String UNORDERED = "a key's new records can be consumed before its old ones";
  }

  private static final int MAX_CLIENT_CHARS = 100;

  private final String text;

  SplitRisk(String text) {
    this.text = text;
  }

  /** False if the split only warns: the client may well have meant what it does. */
  public boolean needsForce() {
    return this != NAMED_END_OFFSET && this != NAMED_PARTITIONS && this != FORWARDER;
  }

  /** The sentence about a group, without its full stop. */
  public String describe(String who) {
    return text.formatted(who);
  }

  /** The same about a connection's client, which has no id over HTTP. */
  public String describe(String clientId, String address) {
    String name = clientId.isEmpty() ? "" : "'" + Refusals.printable(shortened(clientId)) + "' ";
    return describe(name + "at " + Refusals.host(address));
  }

  static String shortened(String clientId) {
    return clientId.substring(0, Math.min(MAX_CLIENT_CHARS, clientId.length()));
  }

  /** A client with such a use, described for people. */
  public record Client(SplitRisk risk, String text) {}
}
