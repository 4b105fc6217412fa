package io.millrace.endpoint.access;

import io.millrace.access.Authorizer;
import io.millrace.diagnosis.Resource;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourceType;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The access decisions for one client under one version of the users and ACLs. Each operation on a
 * resource is decided once; later it costs one look-up.
 *
 * <p>Threading: one event loop.
 */
final class Decisions {
  private static final Logger LOG = LoggerFactory.getLogger(Decisions.class);

  /** A client can name any number of resources that do not exist. */
  private static final int MAX_RESOURCES = 10_000;

  /**
   * Longer names are decided on each time: they are of nothing that exists, and fill the memory.
   */
  private static final int MAX_NAME_LENGTH = 255;

  private final Authorizer authorizer;

  private final Principal principal;
  private final Set<Principal> groups;
  private final String address;
  private final boolean isEnforced;
  private final AccessJournal journal;
  private final Map<ResourceType, Map<String, Rights>> byType = new EnumMap<>(ResourceType.class);

  /** Operations on one resource, as bits. */
  private static final class Rights {
    private int decided;
    private int allowed;
    private int logged;
  }

  /**
   * @param isEnforced whether what ACLs do not allow is refused, not only logged
   */
  Decisions(
      Authorizer authorizer,
      Principal principal,
      Set<Principal> groups,
      String address,
      boolean isEnforced,
      AccessJournal journal) {
    this.authorizer = authorizer;

    this.principal = principal;
    this.groups = groups;
    this.address = address;
    this.isEnforced = isEnforced;
    this.journal = journal;
  }

  /**
   * @param isLogged whether a refusal is logged; not while resources are only listed
   */
  boolean allow(Operation operation, ResourceType type, String name, boolean isLogged) {
    if (name.length() > MAX_NAME_LENGTH) {
      return !isEnforced
          || authorizer.decide(principal, groups, address, operation, type, name).allowed();
    }
    Map<String, Rights> byName = byType.computeIfAbsent(type, first -> new HashMap<>());
    Rights rights = byName.get(name);
    if (rights == null) {
      if (byName.size() >= MAX_RESOURCES) {
        byName.clear();
      }
      rights = new Rights();
      byName.put(name, rights);
    }
    int bit = 1 << operation.code();
    if ((rights.decided & bit) == 0) {
      rights.decided |= bit;
      rights.allowed |=
          authorizer.decide(principal, groups, address, operation, type, name).allowed() ? bit : 0;
    }
    // The first decision may have been a silent one, for a list.
    if (isLogged && ((rights.allowed | rights.logged) & bit) == 0) {
      rights.logged |= bit;
      LOG.info("no ACL allows {} at {} to {} {} '{}'", principal, address, operation, type, name);
      if (!isEnforced) {
        journal.onReported(principal, operation, type, name);
      }
    }
    boolean isAllowed = !isEnforced || (rights.allowed & bit) != 0;
    if (!isAllowed && isLogged && operation != Operation.DESCRIBE_CONFIGS) {
      journal
          .refusals()
          .onOperation(principal.name(), address, operation, new Resource(type, name));
    }
    return isAllowed;
  }

  /** Whether there may be any resource of the type with which the client may do this. */
  boolean allowAny(Operation operation, ResourceType type) {
    return !isEnforced
        || authorizer.decideAny(principal, groups, address, operation, type).allowed();
  }
}
