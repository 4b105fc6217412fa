package io.millrace.endpoint.access;

import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Scope;
import io.millrace.model.config.OutputTopics;
import io.millrace.model.image.TopicImage;
import java.nio.ByteBuffer;
import java.util.Set;

/**
 * An output that a client may use. A refusal depends only on the key's text, so it tells nothing
 * about the outputs of others.
 */
public record OutputAccess(TopicImage topic, ByteBuffer key) {
  /**
   * Checks an operation on an output.
   *
   * @param operation READ, WRITE or CANCEL
   * @throws StreamException if the client may not do it, or there can be no such output
   */
  public static OutputAccess require(
      ClientAccess access, Operation operation, String name, String key) {
    TopicImage topic = access.filteringKeys().requireTopic(operation, name);
    access.require(Feature.OUTPUTS, "use outputs");
    ByteBuffer stored = OutputTopics.requireKey(topic.name(), topic.settings(), key);
    Scope ticket = access.identity().scopeFor(name);
    if (ticket != null) {
      requireKey(ticket, operation, key);
    }
    return new OutputAccess(topic, stored);
  }

  private static void requireKey(Scope ticket, Operation operation, String key) {
    boolean isAsWriter =
        operation == Operation.WRITE
            || (operation == Operation.CANCEL && !ticket.writeKeyPrefixes().isEmpty());
    Set<String> prefixes = isAsWriter ? ticket.writeKeyPrefixes() : ticket.keyPrefixes();
    if (!isAsWriter && !(ticket.where().isEmpty() && ticket.select().isEmpty())) {
      throw refusal("a ticket's where or select would hide parts of an output; use keyPrefixes");
    } else if (!prefixes.isEmpty() && prefixes.stream().noneMatch(key::startsWith)) {
      throw refusal(
          "the output's key begins with none of the ticket's "
              + (isAsWriter ? "writeKeyPrefixes" : "keyPrefixes"));
    }
  }

  private static StreamException refusal(String text) {
    return new StreamException(ErrorCode.TOPIC_AUTHORIZATION_FAILED, text);
  }
}
