package io.millrace.model.access;

import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The users, ACLs and keys of a cluster. An image of the cluster keeps the same object until one of
 * them changes, so what is derived from it is valid as long as the reference is the same.
 */
public final class AccessImage {
  public static final AccessImage EMPTY = new AccessImage(Map.of(), Set.of(), Map.of());

  private final Map<String, User> users;
  private final Set<Acl> acls;
  private final Map<KeyPurpose, List<ClusterKey>> keys;
  private final boolean namesHosts;

  private AccessImage(
      Map<String, User> users, Set<Acl> acls, Map<KeyPurpose, List<ClusterKey>> keys) {
    this.users = Collections.unmodifiableMap(users);
    this.acls = Collections.unmodifiableSet(acls);
    this.keys = keys;
    this.namesHosts = acls.stream().anyMatch(acl -> !acl.host().equals(Acl.ANY_HOST));
  }

  /** Whether some ACL applies only to certain addresses. */
  public boolean namesHosts() {
    return namesHosts;
  }

  /** All users, ordered by name. */
  public Collection<User> users() {
    return users.values();
  }

  public Optional<User> user(String name) {
    return Optional.ofNullable(users.get(name));
  }

  /** All ACLs, in the order in which they were added. */
  public Set<Acl> acls() {
    return acls;
  }

  /**
   * The keys of a purpose: the newest, which is to be used, and the one before it, unless that is
   * not accepted any more ({@link ClusterKey#previousUntilMs}). None before the controller has made
   * the first.
   */
  public List<ClusterKey> keys(KeyPurpose purpose) {
    return keys.getOrDefault(purpose, List.of());
  }

  /**
   * The wall-clock time from which a key of tickets is no longer accepted: {@link Identity#NEVER}
   * for the newest, 0 for one that the cluster has dropped.
   */
  public long ticketKeyEndMs(ClusterKey key) {
    List<ClusterKey> newestFirst = keys(KeyPurpose.TICKETS);
    int index = newestFirst.indexOf(key);
    return index < 0 ? 0 : index == 0 ? Identity.NEVER : newestFirst.get(0).previousUntilMs();
  }

  /** Whether some user may do everything. */
  public boolean hasAdmin() {
    return users.values().stream().anyMatch(User::admin);
  }

  /** A copy with this key as the newest of its purpose. */
  public AccessImage withKey(KeyPurpose purpose, ClusterKey key) {
    Map<KeyPurpose, List<ClusterKey>> next = new EnumMap<>(KeyPurpose.class);
    next.putAll(keys);
    next.merge(
        purpose,
        List.of(key),
        (before, added) -> key.previousUntilMs() == 0 ? added : List.of(key, before.get(0)));
    return new AccessImage(users, acls, next);
  }

  /** A copy with this user, in place of an earlier one of the name. */
  public AccessImage withUser(User user) {
    Map<String, User> next = new TreeMap<>(users);
    next.put(user.name(), user);
    return new AccessImage(next, acls, keys);
  }

  public AccessImage withoutUser(String name) {
    Map<String, User> next = new TreeMap<>(users);
    next.remove(name);
    return new AccessImage(next, acls, keys);
  }

  public AccessImage withAcls(Collection<Acl> added) {
    Set<Acl> next = new LinkedHashSet<>(acls);
    next.addAll(added);
    return new AccessImage(users, next, keys);
  }

  public AccessImage withoutAcls(Collection<Acl> deleted) {
    Set<Acl> next = new LinkedHashSet<>(acls);
    deleted.forEach(next::remove);
    return new AccessImage(users, next, keys);
  }
}
