package io.millrace.endpoint.access;

import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.vertx.core.json.JsonArray;
import java.util.List;

/**
 * The resources that a part of a node's report names, each as {@code TOPIC flights}. A client that
 * may not describe all of them does not learn of that part.
 */
public final class NamedResources {
  private NamedResources() {}

  /** Whether the client may describe all of them. */
  public static boolean areVisible(JsonArray resources, ClientAccess access) {
    return resources.stream()
        .map(each -> ((String) each).split(" ", 2))
        .allMatch(each -> isVisible(ResourceType.valueOf(each[0]), each[1], access));
  }

  /** Whether the client may describe this one. */
  public static boolean isVisible(ResourceType type, String name, ClientAccess access) {
    return !access.allowed(List.of(Operation.DESCRIBE), type, name).isEmpty();
  }
}
