package io.millrace.access;

import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.AccessDecision.Rule;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Acl;
import io.millrace.model.access.AddressRange;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.User;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An index of the ACLs of one {@link AccessImage}, which decides as Kafka's StandardAuthorizer
 * does: an ACL that denies outweighs all that allow, and what no ACL allows is denied.
 *
 * <p>A decision takes one look-up for the name and one for each length of prefix in use, so callers
 * may keep decisions for as long as the image has the same {@code AccessImage}.
 */
public final class Authorizer {
  private final AccessImage image;
  private final Set<Principal> superUsers;
  private final boolean allowedWithoutAcl;
  private final Map<ResourceType, TypeIndex> types = new EnumMap<>(ResourceType.class);
  private final Map<String, Optional<AddressRange>> ranges = new HashMap<>();
  private final Set<Principal> named = new HashSet<>();

  /**
   * Indexes the ACLs of an image.
   *
   * @param superUsers who may do everything, besides the admins in the image
   * @param allowedWithoutAcl whether everybody may use resources without any ACL
   */
  public Authorizer(AccessImage image, Set<Principal> superUsers, boolean allowedWithoutAcl) {
    this.image = image;
    this.superUsers = Set.copyOf(superUsers);
    this.allowedWithoutAcl = allowedWithoutAcl;
    for (Acl acl : image.acls()) {
      types.computeIfAbsent(acl.pattern().type(), type -> new TypeIndex()).add(acl);
      ranges.computeIfAbsent(acl.host(), AddressRange::parse);
      named.add(acl.principal());
    }
    named.addAll(superUsers);
  }

  /** Those of the groups that an ACL or {@code super.users} names; the others decide nothing. */
  public Set<Principal> relevant(Set<Principal> groups) {
    return groups.stream().filter(named::contains).collect(Collectors.toUnmodifiableSet());
  }

  /** Whether these are the users and ACLs by which this decides. */
  public boolean isOf(AccessImage other) {
    return image == other;
  }

  /** The ACLs of one type of resource, by the names in their patterns. */
  private static final class TypeIndex {
    final Map<String, List<Acl>> literal = new HashMap<>();
    final Map<String, List<Acl>> prefixed = new HashMap<>();
    final Set<Integer> prefixLengths = new TreeSet<>();

    void add(Acl acl) {
      String name = acl.pattern().name();
      boolean isLiteral = acl.pattern().patternType() == PatternType.LITERAL;
      (isLiteral ? literal : prefixed).computeIfAbsent(name, key -> new ArrayList<>()).add(acl);
      if (!isLiteral) {
        prefixLengths.add(name.length());
      }
    }

    /** The ACLs of all patterns that match this name. */
    List<Acl> matching(String name) {
      List<Acl> matching = new ArrayList<>(literal.getOrDefault(name, List.of()));
      if (!name.equals(ResourcePattern.WILDCARD)) {
        matching.addAll(literal.getOrDefault(ResourcePattern.WILDCARD, List.of()));
      }
      for (int length : prefixLengths) {
        if (length > name.length()) {
          break;
        }
        matching.addAll(prefixed.getOrDefault(name.substring(0, length), List.of()));
      }
      return matching;
    }

    Stream<Acl> all() {
      return Stream.concat(literal.values().stream(), prefixed.values().stream())
          .flatMap(List::stream);
    }
  }

  /**
   * Decides whether a principal may do something with a resource.
   *
   * @param groups of the user; their ACLs count as its own
   * @param address the client's IP address, as {@link java.net.InetAddress#getHostAddress()} writes
   *     it
   */
  public AccessDecision decide(
      Principal principal,
      Set<Principal> groups,
      String address,
      Operation operation,
      ResourceType type,
      String name) {
    if (isSuperUser(principal, groups)) {
      return AccessDecision.by(Rule.SUPER_USER, true);
    }
    TypeIndex index = types.get(type);
    List<Acl> acls = index == null ? List.of() : index.matching(name);
    if (acls.isEmpty()) {
      return AccessDecision.by(Rule.NO_ACL, allowedWithoutAcl);
    }
    @Nullable Acl allowing = null;
    for (Acl acl : acls) {
      if (isAbout(acl, principal, groups, address) && isAbout(acl, operation)) {
        if (acl.permission() == Permission.DENY) {
          return AccessDecision.by(acl);
        }
        allowing = acl;
      }
    }
    return allowing == null
        ? AccessDecision.by(Rule.NO_MATCHING_ACL, false)
        : AccessDecision.by(allowing);
  }

  /**
   * Decides whether there may be any resource of the type with which a principal may do something,
   * as those who write with idempotence need (KIP-679).
   */
  public AccessDecision decideAny(
      Principal principal,
      Set<Principal> groups,
      String address,
      Operation operation,
      ResourceType type) {
    // No pattern but the wildcard matches the empty name, so this is a resource without ACLs.
    AccessDecision withoutAcls = decide(principal, groups, address, operation, type, "");
    TypeIndex index = types.get(type);
    if (withoutAcls.allowed() || index == null) {
      return withoutAcls;
    }
    List<Acl> acls =
        index
            .all()
            .filter(acl -> isAbout(acl, principal, groups, address) && isAbout(acl, operation))
            .toList();
    List<ResourcePattern> denied =
        acls.stream().filter(acl -> acl.permission() == Permission.DENY).map(Acl::pattern).toList();
    return acls.stream()
        .filter(acl -> acl.permission() == Permission.ALLOW)
        .filter(acl -> denied.stream().noneMatch(pattern -> pattern.includes(acl.pattern())))
        .findFirst()
        .map(AccessDecision::by)
        .orElse(withoutAcls);
  }

  /** Whether a user with these groups may do everything. */
  public boolean isSuperUser(Principal principal, Set<Principal> groups) {
    return superUsers.contains(principal)
        || superUsers.stream().anyMatch(groups::contains)
        || image.user(principal.name()).filter(User::admin).isPresent();
  }

  private boolean isAbout(Acl acl, Principal principal, Set<Principal> groups, String address) {
    return (acl.principal().equals(principal)
            || groups.contains(acl.principal())
            || acl.principal().equals(Principal.EVERYONE))
        && (acl.host().equals(address)
            || acl.host().equals(Acl.ANY_HOST)
            || isInRange(acl.host(), address));
  }

  private boolean isInRange(String host, String address) {
    return ranges
        .getOrDefault(host, Optional.empty())
        .filter(range -> range.contains(address))
        .isPresent();
  }

  /** Whoever may use a resource may also describe it; who is denied its use may still do so. */
  private static boolean isAbout(Acl acl, Operation operation) {
    Operation own = acl.operation();
    if (own == (operation == Operation.CANCEL ? Operation.WRITE : operation)
        || own == Operation.ALL) {
      return true;
    }
    return acl.permission() == Permission.ALLOW
        && switch (operation) {
          case DESCRIBE ->
              own == Operation.READ
                  || own == Operation.WRITE
                  || own == Operation.DELETE
                  || own == Operation.ALTER;
          case DESCRIBE_CONFIGS -> own == Operation.ALTER_CONFIGS;
          default -> false;
        };
  }
}
