package io.millrace.group;

import io.millrace.model.group.GroupRequest.Protocol;
import io.millrace.model.limit.StateMemory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The members of a classic group in the order in which they joined, its leader, and the pending
 * members: those that were given a member id and have not rejoined with it yet (KIP-394).
 */
final class ClassicMembers {
  private final Map<String, ClassicMember> byId = new LinkedHashMap<>();
  private final Map<String, String> idsByInstance = new HashMap<>();
  private final Map<String, Timers.Timer> pending = new HashMap<>();
  private @Nullable String leaderId;
  private long pendingBytes;

  boolean isEmpty() {
    return byId.isEmpty();
  }

  int size() {
    return byId.size();
  }

  /** Read-only; use {@link #copy} for loops that remove members. */
  Collection<ClassicMember> all() {
    return Collections.unmodifiableCollection(byId.values());
  }

  List<ClassicMember> copy() {
    return List.copyOf(byId.values());
  }

  @Nullable ClassicMember find(String memberId) {
    return byId.get(memberId);
  }

  /** The member id of this static member. */
  @Nullable String idOf(String instanceId) {
    return idsByInstance.get(instanceId);
  }

  boolean hasInstance(String instanceId) {
    return idsByInstance.containsKey(instanceId);
  }

  /** Adds a member; the first one becomes the leader. */
  void add(ClassicMember member) {
    byId.put(member.memberId(), member);
    member.instanceId().ifPresent(instance -> idsByInstance.put(instance, member.memberId()));
    dropPending(member.memberId());
    if (leaderId == null) {
      leaderId = member.memberId();
    }
  }

  /** Removes a member and stops its session; if it was the leader, another one takes over. */
  void remove(ClassicMember member) {
    member.session().stop();
    byId.remove(member.memberId(), member);
    member.instanceId().ifPresent(instance -> idsByInstance.remove(instance, member.memberId()));
    if (isLeader(member.memberId())) {
      leaderId = byId.isEmpty() ? null : byId.keySet().iterator().next();
    }
  }

  /** Replaces a static member by its new incarnation (KIP-345). */
  void replace(ClassicMember before, ClassicMember now) {
    boolean wasLeader = isLeader(before.memberId());
    remove(before);
    add(now);
    if (wasLeader) {
      leaderId = now.memberId();
    }
  }

  boolean isPending(String memberId) {
    return pending.containsKey(memberId);
  }

  void addPending(String memberId, Timers.Timer expiry) {
    pending.put(memberId, expiry);
    pendingBytes += pendingBytes(memberId);
  }

  void dropPending(String memberId) {
    Timers.Timer expiry = pending.remove(memberId);
    if (expiry != null) {
      expiry.stop();
      pendingBytes -= pendingBytes(memberId);
    }
  }

  /** Stops all timers of the members. */
  void stop() {
    byId.values().forEach(member -> member.session().stop());
    pending.values().forEach(Timers.Timer::stop);
  }

  @Nullable String leaderId() {
    return leaderId;
  }

  void setLeader(@Nullable String memberId) {
    leaderId = memberId;
  }

  boolean isLeader(String memberId) {
    return memberId.equals(leaderId);
  }

  /**
   * Makes a member that has joined the leader, if the present one has not; false if no member has
   * joined.
   */
  boolean electJoinedLeader() {
    ClassicMember leader = leaderId == null ? null : byId.get(leaderId);
    if (leader != null && leader.hasJoined()) {
      return true;
    }
    Optional<ClassicMember> first =
        byId.values().stream().filter(ClassicMember::hasJoined).findFirst();
    first.ifPresent(member -> leaderId = member.memberId());
    return first.isPresent();
  }

  int joinedCount() {
    return (int) byId.values().stream().filter(ClassicMember::hasJoined).count();
  }

  /** Whether all members have joined, so that the next generation can begin. */
  boolean haveAllJoined() {
    return pending.isEmpty() && byId.values().stream().allMatch(ClassicMember::hasJoined);
  }

  int longestRebalanceTimeoutMs() {
    return byId.values().stream().mapToInt(ClassicMember::rebalanceTimeoutMs).max().orElse(0);
  }

  /** Whether every member supports one of these assignment protocols. */
  boolean supportAnyOf(List<Protocol> protocols) {
    Set<String> common = commonProtocols();
    return byId.isEmpty() || protocols.stream().anyMatch(one -> common.contains(one.name()));
  }

  private Set<String> commonProtocols() {
    Set<String> common = new TreeSet<>();
    boolean first = true;
    for (ClassicMember member : byId.values()) {
      if (first) {
        common.addAll(member.protocolNames());
        first = false;
      } else {
        common.retainAll(member.protocolNames());
      }
    }
    return common;
  }

  /**
   * The assignment protocol that most members prefer among those that all support; a tie goes to
   * the first by name. There always is one, since a member that has none in common with the others
   * is refused.
   */
  String voteForProtocol() {
    Set<String> candidates = commonProtocols();
    Map<String, Integer> votes = new TreeMap<>();
    for (ClassicMember member : byId.values()) {
      List<String> preferred =
          new ArrayList<>(member.protocols().stream().map(Protocol::name).toList());
      preferred.retainAll(candidates);
      if (!preferred.isEmpty()) {
        votes.merge(preferred.get(0), 1, Integer::sum);
      }
    }
    int most = votes.values().stream().mapToInt(Integer::intValue).max().orElse(0);
    return votes.entrySet().stream()
        .filter(entry -> entry.getValue() == most)
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "the members of the group have no assignment protocol in common"));
  }

  private static long pendingBytes(String memberId) {
    return 2 * GroupSizes.ENTRY_BYTES + StateMemory.bytesOf(memberId);
  }

  long sizeBytes() {
    return pendingBytes + byId.values().stream().mapToLong(ClassicMember::sizeBytes).sum();
  }
}
