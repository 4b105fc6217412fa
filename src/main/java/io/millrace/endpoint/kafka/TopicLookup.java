package io.millrace.endpoint.kafka;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.access.Operation;
import io.millrace.model.image.TopicImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The lookup of the topics that a request names, by name or, in newer versions, by id.
 *
 * @param operation what the client wants to do with them
 */
public record TopicLookup(ClientAccess access, Operation operation, boolean byId) {
  /** The topic; null if the client may not do this with it, or there is none. */
  public @Nullable TopicImage find(String name, Uuid id) {
    return byId ? access.topic(operation, TopicIds.of(id)) : access.topic(operation, name);
  }

  /** The error for a topic that was not found. */
  public Errors error(String name, Uuid id) {
    return KafkaErrors.of(
        byId ? access.whyMissing(TopicIds.of(id)) : access.whyMissing(operation, name));
  }
}
