package io.millrace.endpoint.access;

import io.millrace.diagnosis.Resource;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import java.util.List;

/**
 * The resources that a part of a node's report names. A client that may not describe all of them
 * does not learn of that part.
 */
public final class NamedResources {
  private NamedResources() {}

  /** Whether the client may describe all of them. */
  public static boolean areVisible(List<Resource> resources, ClientAccess access) {
    return resources.stream().allMatch(each -> isVisible(each.type(), each.name(), access));
  }

  /** Whether the client may describe this one. */
  public static boolean isVisible(ResourceType type, String name, ClientAccess access) {
    return !access.allowed(List.of(Operation.DESCRIBE), type, name).isEmpty();
  }
}
