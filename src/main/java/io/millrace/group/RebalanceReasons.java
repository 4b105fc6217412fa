package io.millrace.group;

import io.millrace.group.MemberTimers.Wait;
import io.millrace.model.group.GroupRequest.ClientOrigin;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Texts that tell operators why a group rebalanced, as group descriptions show them. */
final class RebalanceReasons {
  /**
   * Bounds the client's reason, which is stored in the group's record (KIP-800 has the same bound).
   */
  private static final int LONGEST_REASON = 255;

  private static final int MOST_NAMED = 3;

  /** Kafka's clients join twice, the second time with the id that they were given. */
  private static final String SECOND_JOIN = "need to re-join with the given member-id";

  /** The end of the ids that are made for members; its first part is enough to tell them apart. */
  private static final Pattern UUID =
      Pattern.compile("(?<=-\\p{XDigit}{8})(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}$");

  /** A member as {@link #shown} writes it. */
  private static final Pattern MEMBER =
      Pattern.compile("member (.+?)(?:-\\p{XDigit}{8})? \\((?:client ([^()]*) )?at ([^()]*)\\)");

  private RebalanceReasons() {}

  static String joined(ClassicMember member, String reason) {
    return shown(member) + " joined" + because(reason);
  }

  static String joinedAgain(ClassicMember member, String reason) {
    return shown(member) + " rejoined" + because(reason);
  }

  static String replaced(ClassicMember member, String reason) {
    return "%s took over instance %s%s"
        .formatted(shown(member), member.instanceId().orElse(""), because(reason));
  }

  static String left(ClassicMember member, String reason) {
    return shown(member) + " left" + because(reason);
  }

  static String silent(ClassicMember member) {
    return shown(member) + " was removed: no heartbeat for " + member.sessionTimeoutMs() + " ms";
  }

  static String syncTimedOut(List<ClassicMember> members, int timeoutMs) {
    return named(members) + " did not send SyncGroup within " + timeoutMs + " ms";
  }

  static String slow(List<ClassicMember> members, int timeoutMs) {
    return named(members) + " did not rejoin within " + timeoutMs + " ms and was removed";
  }

  static String joined(String memberId, ClientOrigin origin) {
    return shown(memberId, origin) + " joined";
  }

  static String subscribed(String memberId, ClientOrigin origin) {
    return shown(memberId, origin) + " changed its subscription";
  }

  static String choseAssignor(String memberId, ClientOrigin origin, String assignor) {
    return shown(memberId, origin)
        + " asked for "
        + (assignor.isEmpty() ? "the server's choice of assignor" : "the assignor " + assignor);
  }

  static String left(String memberId, ClientOrigin origin, String reason) {
    return shown(memberId, origin) + " left" + because(reason);
  }

  static String timedOut(String memberId, ClientOrigin origin, Wait wait, long timeoutMs) {
    String what =
        switch (wait) {
          case HEARTBEAT -> "no heartbeat for ";
          case REVOCATION -> "it did not revoke its partitions within ";
          case JOIN -> "it did not rejoin within ";
          case SYNC -> "it did not send SyncGroup within ";
        };
    return shown(memberId, origin) + " was removed: " + what + timeoutMs + " ms";
  }

  static String split() {
    return "the group has got new partitions from a split";
  }

  static String crossedSplit() {
    return "the committed offsets crossed the boundary of a split";
  }

  static String topicsChanged() {
    return "topics or partitions that the group subscribes to were created or deleted";
  }

  private static String shown(ClassicMember member) {
    return shown(member.memberId(), member.origin());
  }

  private static String shown(String memberId, ClientOrigin origin) {
    String host = origin.clientHost().replaceFirst("^/", "");
    String client =
        memberId.startsWith(origin.clientId()) ? "" : "client " + origin.clientId() + " ";
    return "member %s (%sat %s)".formatted(UUID.matcher(memberId).replaceFirst(""), client, host);
  }

  /** A reason that names clients instead of members, whose ids are new each time they join. */
  static String withoutMemberIds(String reason) {
    return MEMBER
        .matcher(reason)
        .replaceAll(
            member ->
                Matcher.quoteReplacement(
                    "client %s at %s"
                        .formatted(
                            Objects.requireNonNullElse(member.group(2), member.group(1)),
                            member.group(3))));
  }

  static String tooLarge(int size, int maxSize) {
    return "the group has " + size + " members, group.max.size allows " + maxSize;
  }

  /** The cause of a rebalance that waits for these members; as it is if it waits for nobody. */
  static String waiting(String cause, List<ClassicMember> members) {
    return waitingFor(cause, members.stream().map(RebalanceReasons::shown).toList());
  }

  /** The same in a group of the consumer protocol. */
  static String waitingForMembers(String cause, List<ConsumerMember> members) {
    return waitingFor(
        cause,
        members.stream().map(member -> shown(member.memberId(), member.value().origin())).toList());
  }

  private static String waitingFor(String cause, List<String> members) {
    return members.isEmpty() ? cause : cause + "; waiting for " + listed(members);
  }

  private static String named(List<ClassicMember> members) {
    return listed(members.stream().map(RebalanceReasons::shown).toList());
  }

  private static String listed(List<String> members) {
    String shown = String.join(", ", members.subList(0, Math.min(MOST_NAMED, members.size())));
    int more = members.size() - MOST_NAMED;
    return more > 0 ? shown + " and " + more + " more" : shown;
  }

  private static String because(String reason) {
    if (reason.isBlank() || reason.startsWith(SECOND_JOIN)) {
      return "";
    }
    String bounded =
        reason.length() > LONGEST_REASON ? reason.substring(0, LONGEST_REASON) : reason;
    return ": " + bounded;
  }
}
