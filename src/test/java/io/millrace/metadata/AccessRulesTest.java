package io.millrace.metadata;

import static io.millrace.model.access.ScramMechanism.SCRAM_SHA_256;
import static io.millrace.model.access.ScramMechanism.SCRAM_SHA_512;
import static io.millrace.model.quota.QuotaKey.CONSUMER_BYTE_RATE;
import static io.millrace.model.quota.QuotaKey.PRODUCER_BYTE_RATE;
import static io.millrace.testing.TestAccess.mayRead;
import static io.millrace.testing.TestAccess.verifier;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.access.AccessChange;
import io.millrace.model.access.AccessChange.AddAcls;
import io.millrace.model.access.AccessChange.ChangeQuotas;
import io.millrace.model.access.AccessChange.DeleteAcls;
import io.millrace.model.access.AccessChange.DeleteVerifiers;
import io.millrace.model.access.AccessChange.RenewTicketKey;
import io.millrace.model.access.AccessChange.StoreUser;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Acl;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.access.KeyPurpose;
import io.millrace.model.access.User;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaEntity;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AccessRulesTest {
  private final RulesFixture rules =
      new RulesFixture(Map.of("users.max", "1", "acls.max", "2", "quotas.max", "1"));

  @Test
  void shouldDropTheOldPasswordOfOtherMechanismsAndKeepAnAdmin() {
    // given
    change(
        new StoreUser(
            new User("ann", true, List.of(verifier(SCRAM_SHA_256, 1), verifier(SCRAM_SHA_512, 2))),
            true));

    // when
    change(new StoreUser(new User("ann", false, List.of(verifier(SCRAM_SHA_512, 3))), false));

    // then
    assertThat(access().users())
        .containsExactly(new User("ann", true, List.of(verifier(SCRAM_SHA_512, 3))));
  }

  @Test
  void shouldKeepVerifiersWhenAMechanismIsAdded() {
    // given
    change(new StoreUser(new User("ann", false, List.of(verifier(SCRAM_SHA_256, 1))), false));
    StoreUser second =
        new StoreUser(new User("ann", false, List.of(verifier(SCRAM_SHA_512, 2))), false);

    // when
    change(second);

    // then
    assertThat(change(second)).as("the same again, after a lost reply").isZero();
    assertThat(access().user("ann").orElseThrow().verifiers()).hasSize(2);
  }

  @Test
  void shouldDeleteAUserWithTheLastVerifier() {
    // given
    User ann = new User("ann", false, List.of(verifier(SCRAM_SHA_256, 1)));
    change(new StoreUser(ann, false));

    // when
    int other = change(new DeleteVerifiers("ann", List.of(SCRAM_SHA_512)));
    int last = change(new DeleteVerifiers("ann", List.of(SCRAM_SHA_256)));

    // then
    assertThat(List.of(other, last)).containsExactly(0, 1);
    assertThat(access().users()).isEmpty();
  }

  @Test
  void shouldRefuseToReplaceAUserThatWasToBeNew() {
    // given
    StoreUser ann = new StoreUser(new User("ann", true, List.of(verifier(SCRAM_SHA_256, 1))), true);
    change(ann);

    // then
    assertThat(change(ann)).as("the same again, after a lost reply").isZero();
    assertThat(
            refusal(
                new StoreUser(new User("ann", true, List.of(verifier(SCRAM_SHA_256, 2))), true)))
        .isEqualTo(ErrorCode.POLICY_VIOLATION);
  }

  @Test
  void shouldCountOnlyAclsThatChange() {
    // given
    Acl orders = mayRead("ann", "orders");
    Acl payments = mayRead("ann", "payments");
    change(new AddAcls(List.of(orders)));

    // when
    int added = change(new AddAcls(List.of(orders, payments, payments)));
    int deleted = change(new DeleteAcls(List.of(orders, mayRead("bob", "orders"))));

    // then
    assertThat(List.of(added, deleted)).containsExactly(1, 1);
    assertThat(access().acls()).containsExactly(payments);
  }

  @Test
  void shouldLimitUsersAndAcls() {
    // given
    change(new StoreUser(new User("ann", false, List.of(verifier(SCRAM_SHA_256, 1))), false));

    // then
    assertThat(refusal(new StoreUser(new User("bob", false, List.of()), false)))
        .isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(
            refusal(new AddAcls(List.of(mayRead("a", "t"), mayRead("b", "t"), mayRead("c", "t")))))
        .isEqualTo(ErrorCode.POLICY_VIOLATION);
  }

  @Test
  void shouldLimitTheNumberOfClientsWithQuotas() {
    // given
    Quota ofAnn = new Quota(QuotaEntity.ofUser("ann"), PRODUCER_BYTE_RATE, 5);
    change(new ChangeQuotas(List.of(ofAnn)));

    // then
    assertThat(change(new ChangeQuotas(List.of(ofAnn)))).as("the same again").isZero();
    assertThat(
            change(
                new ChangeQuotas(
                    List.of(new Quota(QuotaEntity.ofUser("ann"), CONSUMER_BYTE_RATE, 5)))))
        .isOne();
    assertThat(
            refusal(
                new ChangeQuotas(
                    List.of(new Quota(QuotaEntity.ofUser("bob"), PRODUCER_BYTE_RATE, 5)))))
        .isEqualTo(ErrorCode.POLICY_VIOLATION);
  }

  @Test
  void shouldKeepTheLastTicketKeyForTheStatedTimeOnly() {
    // given
    rules.take(rules.controller.makeKeys());
    ClusterKey first = access().keys(KeyPurpose.TICKETS).get(0);

    // when
    int renewed = change(new RenewTicketKey(5));
    int again = change(new RenewTicketKey(5));

    // then
    assertThat(List.of(renewed, again))
        .as("the same again, after a lost reply")
        .isEqualTo(List.of(1, 0));
    assertThat(access().keys(KeyPurpose.TICKETS)).hasSize(2).last().isEqualTo(first);
    change(new RenewTicketKey(0));
    assertThat(access().keys(KeyPurpose.TICKETS)).hasSize(1).doesNotContain(first);
  }

  private int change(AccessChange change) {
    return rules.take(rules.controller.changeAccess(change));
  }

  private ErrorCode refusal(AccessChange change) {
    return rules.refusal(brokers -> rules.controller.changeAccess(change));
  }

  private AccessImage access() {
    return rules.state().cluster().access();
  }
}
