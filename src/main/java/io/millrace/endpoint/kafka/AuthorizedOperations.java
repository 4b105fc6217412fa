package io.millrace.endpoint.kafka;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.Operation.ALTER_CONFIGS;
import static io.millrace.model.access.Operation.CLUSTER_ACTION;
import static io.millrace.model.access.Operation.CREATE;
import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.DESCRIBE_CONFIGS;
import static io.millrace.model.access.Operation.IDEMPOTENT_WRITE;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.Operation.WRITE;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.util.List;

/**
 * The authorized operations in responses, as a bit set (KIP-430): those that the client may do, of
 * all that Kafka defines for the type of resource.
 */
public final class AuthorizedOperations {
  /** The value for a client that did not ask. */
  public static final int NOT_ASKED = Integer.MIN_VALUE;

  private static final List<Operation> OF_TOPICS =
      List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
  private static final List<Operation> OF_CLUSTERS =
      List.of(
          CREATE,
          ALTER,
          DESCRIBE,
          CLUSTER_ACTION,
          DESCRIBE_CONFIGS,
          ALTER_CONFIGS,
          IDEMPOTENT_WRITE);
  private static final List<Operation> OF_GROUPS =
      List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);

  private AuthorizedOperations() {}

  public static int ofTopic(ClientAccess access, String name) {
    return bits(access.allowed(OF_TOPICS, ResourceType.TOPIC, name));
  }

  /**
   * @param isAsked whether the client has asked for them
   */
  public static int ofGroup(boolean isAsked, ClientAccess access, String groupId) {
    return isAsked ? bits(access.allowed(OF_GROUPS, ResourceType.GROUP, groupId)) : NOT_ASKED;
  }

  /** None for a client that may not describe the cluster. */
  public static int ofCluster(ClientAccess access) {
    List<Operation> allowed =
        access.allowed(OF_CLUSTERS, ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME);
    return allowed.contains(DESCRIBE) ? bits(allowed) : 0;
  }

  private static int bits(List<Operation> operations) {
    int bits = 0;
    for (Operation operation : operations) {
      bits |= 1 << operation.code();
    }
    return bits;
  }
}
