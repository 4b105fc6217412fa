package io.millrace.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.AccessDecision.Rule;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.User;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * The rules that {@link Authorizer} names; what it decides is in {@link AuthorizerPropertyTest}.
 */
class AuthorizerTest {
  private static final Principal ANN = new Principal("ann");
  private static final Acl ALLOW_ORDERS = acl(PatternType.PREFIXED, Permission.ALLOW);
  private static final Acl DENY_ORDERS = acl(PatternType.LITERAL, Permission.DENY);

  @Test
  void shouldNameTheDecidingRule() {
    // given
    AccessImage one = AccessImage.EMPTY.withAcls(List.of(ALLOW_ORDERS));
    AccessImage both = one.withAcls(List.of(DENY_ORDERS));

    // when, then
    assertThat(decide(one, "orders"))
        .isEqualTo(new AccessDecision(true, Rule.ACL, Optional.of(ALLOW_ORDERS)));
    assertThat(decide(both, "orders"))
        .isEqualTo(new AccessDecision(false, Rule.ACL, Optional.of(DENY_ORDERS)));
    assertThat(decide(both, "payments").rule()).isEqualTo(Rule.NO_ACL);
  }

  @Test
  void shouldAllowAdminsWhatAclsDeny() {
    // given
    AccessImage image =
        AccessImage.EMPTY
            .withAcls(List.of(DENY_ORDERS))
            .withUser(new User(ANN.name(), true, List.of()));

    // when
    AccessDecision decision = decide(image, "orders");

    // then
    assertThat(decision.allowed()).isTrue();
    assertThat(decision.rule()).isEqualTo(Rule.SUPER_USER);
  }

  private static AccessDecision decide(AccessImage image, String topic) {
    return new Authorizer(image, Set.of(), false)
        .decide(ANN, Set.of(), "127.0.0.1", Operation.READ, ResourceType.TOPIC, topic);
  }

  private static Acl acl(PatternType patternType, Permission permission) {
    return new Acl(
        new ResourcePattern(ResourceType.TOPIC, patternType, "orders"),
        ANN,
        Acl.ANY_HOST,
        Operation.READ,
        permission);
  }
}
