package io.millrace.endpoint.kafka;

import io.millrace.model.TopicId;
import org.apache.kafka.common.Uuid;

/** The conversion of topic ids to and from Kafka's type. */
public final class TopicIds {
  private TopicIds() {}

  public static Uuid uuid(TopicId id) {
    return new Uuid(id.mostSignificantBits(), id.leastSignificantBits());
  }

  public static TopicId of(Uuid id) {
    return new TopicId(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }
}
