package io.millrace.model.access;

import java.util.Optional;

/**
 * The decision whether a principal may do something, and the rule that decided.
 *
 * @param acl the deciding ACL, if {@code rule} is {@link Rule#ACL}
 */
public record AccessDecision(boolean allowed, Rule rule, Optional<Acl> acl) {
  /** The kinds of rules. */
  public enum Rule {
    /** The principal is an admin or one of {@code super.users}. */
    SUPER_USER,
    /** An ACL allows or denies it. */
    ACL,
    /** The resource has ACLs, but none allows it. */
    NO_MATCHING_ACL,
    /** The resource has no ACLs: {@code allow.everyone.if.no.acl.found} decides. */
    NO_ACL
  }

  /** The deciding rule or ACL, for people. */
  public String reason() {
    return acl.map(Acl::toString).orElse(rule.name());
  }

  /** The sentence for an ACL that denies something to a super user. */
  public static String overridesDenial(Principal user) {
    return "denying '%s' has no effect on a super user: an admin, one of super.users, or a user of KAFKA_* variables without KAFKA_AUTHORIZER_CLASS_NAME"
        .formatted(user);
  }

  /** The decision of an ACL that matches. */
  public static AccessDecision by(Acl acl) {
    return new AccessDecision(acl.permission() == Permission.ALLOW, Rule.ACL, Optional.of(acl));
  }

  /** The decision of a rule that is no ACL. */
  public static AccessDecision by(Rule rule, boolean allowed) {
    return new AccessDecision(allowed, rule, Optional.empty());
  }
}
