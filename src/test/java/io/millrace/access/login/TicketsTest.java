package io.millrace.access.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.access.login.LoginReply.LoggedIn;
import io.millrace.access.login.LoginReply.Refused;
import io.millrace.log.ManualTime;
import io.millrace.model.ErrorCode;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.access.Identity;
import io.millrace.model.access.KeyPurpose;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.Scope;
import io.millrace.model.access.ScramMechanism;
import io.millrace.model.access.ScramVerifier;
import io.millrace.model.access.User;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.Disconnects;
import java.util.List;
import java.util.Set;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.HmacKey;
import org.junit.jupiter.api.Test;

class TicketsTest {
  private static final Identity ANN = Identity.of(new Principal("ann"));
  private static final Scope SCOPE =
      new Scope(
          Set.of("flights.*", "orders"), Set.of(Operation.READ), Set.of("ATL-"), "value.delay > 1");

  private final ManualTime time = new ManualTime();
  private AccessImage image =
      withKey(AccessImage.EMPTY.withUser(new User("ann", false, List.of())), 1, 0);
  private final Tickets tickets = new Tickets(() -> image, () -> Disconnects.NONE, false, time);

  private static AccessImage withKey(AccessImage before, int content, long previousUntilMs) {
    byte[] key = new byte[32];
    key[0] = (byte) content;
    return before.withKey(KeyPurpose.TICKETS, new ClusterKey(OpaqueBytes.of(key), previousUntilMs));
  }

  private String ticket() {
    return tickets.issue(ANN, SCOPE, 1_000, "test").orElseThrow();
  }

  @Test
  void shouldCarryLimitsOnWritesAndFieldsOnlyToNodesThatKnowThem() throws Exception {
    // given
    Scope scope =
        new Scope(Set.of("t"), Set.of(Operation.WRITE), Set.of(), "", "sum", Set.of("ann/"));
    JwtConsumer olderNode =
        new JwtConsumerBuilder()
            .setVerificationKey(new HmacKey(image.keys(KeyPurpose.TICKETS).get(0).value().array()))
            .setEvaluationTime(NumericDate.fromMilliseconds(time.wallClockMs()))
            .build();

    // when
    String limited = tickets.issue(ANN, scope, 1_000, "").orElseThrow();

    // then
    assertThat(((LoggedIn) tickets.check(limited)).identity().scope()).isEqualTo(scope);
    assertThatThrownBy(() -> olderNode.process(limited)).hasMessageContaining("Audience");
    assertThat(olderNode.processToClaims(ticket()).getSubject()).isEqualTo("ann");
  }

  @Test
  void shouldCarryTheGroupsOfItsIssuerOrEndWhereTheyCount() {
    // given
    Tickets withGroups = new Tickets(() -> image, () -> Disconnects.NONE, true, time);
    Set<Principal> groups = Set.of(Principal.group("ops"));
    Identity member = new Identity(ANN.principal(), Identity.NEVER, null, null, null, groups);
    Identity byPassword =
        new Identity(ANN.principal(), Identity.NEVER, null, image.user("ann").orElseThrow());

    // when
    LoginReply ofMember =
        withGroups.check(withGroups.issue(member, SCOPE, 1_000, "").orElseThrow());
    LoginReply ofPassword =
        withGroups.check(tickets.issue(byPassword, SCOPE, 1_000, "").orElseThrow());
    LoginReply unknown = withGroups.check(ticket());

    // then
    assertThat(((LoggedIn) ofMember).identity().groups()).isEqualTo(groups);
    assertThat(((LoggedIn) ofPassword).identity().groups()).isEmpty();
    assertThat(((LoginReply.Refused) unknown).code()).isEqualTo(ErrorCode.CREDENTIAL_EXPIRED);
  }

  @Test
  void shouldAllowWhatTheTicketNamesUntilItExpires() {
    // given
    String ticket = ticket();

    // when
    Identity owner = ((LoggedIn) tickets.check(ticket)).identity();
    time.advanceMs(1_000);

    // then
    assertThat(owner.principal()).isEqualTo(ANN.principal());
    assertThat(owner.mayDo(Operation.READ, ResourceType.TOPIC, "flights.late")).isTrue();
    assertThat(owner.mayDo(Operation.DESCRIBE, ResourceType.TOPIC, "orders")).isTrue();
    assertThat(owner.mayDo(Operation.WRITE, ResourceType.TOPIC, "orders")).isFalse();
    assertThat(owner.mayDo(Operation.READ, ResourceType.TOPIC, "orders.old")).isFalse();
    assertThat(owner.mayDo(Operation.READ, ResourceType.GROUP, "orders")).isFalse();
    assertThat(owner.scope().keyPrefixes()).containsExactly("ATL-");
    assertThat(owner.scope().where()).isEqualTo("value.delay > 1");
    assertThat(tickets.check(ticket))
        .isEqualTo(new Refused(ErrorCode.CREDENTIAL_EXPIRED, "the ticket has expired"));
  }

  @Test
  void shouldRefuseTicketsOfOldKeysAndDeletedUsers() {
    // given
    String ticket = ticket();
    AccessImage before = image;

    // when
    image = withKey(image, 2, time.wallClockMs() + 500);
    LoginReply withNextKey = tickets.check(ticket);
    time.advanceMs(500);
    LoginReply later = tickets.check(ticket);
    image = before.withoutUser("ann");
    LoginReply withoutUser = tickets.check(ticket);

    // then
    assertThat(withNextKey).isInstanceOf(LoggedIn.class);
    assertThat(later).isInstanceOf(Refused.class);
    assertThat(withoutUser).isInstanceOf(Refused.class);
  }

  private static User ann(String password) {
    ScramVerifier verifier =
        ScramVerifier.of(ScramMechanism.SCRAM_SHA_256, password, new byte[] {1}, 4_096);
    return new User("ann", false, List.of(verifier));
  }

  @Test
  void shouldEndWithThePasswordThatItWasGotWith() {
    // given
    image = image.withUser(ann("old"));
    String ticket = ticket();
    assertThat(tickets.check(ticket)).isInstanceOf(LoggedIn.class);
    AccessImage before = image;

    // when
    image = before.withUser(ann("new"));
    LoginReply afterChange = tickets.check(ticket);
    Identity checkedBefore = new Identity(ANN.principal(), Identity.NEVER, null, ann("old"));
    LoginReply overtaken =
        tickets.check(tickets.issue(checkedBefore, SCOPE, 1_000, "").orElseThrow());
    image = before.withoutUser("ann").withUser(ann("of a namesake"));

    // then
    assertThat(List.of(afterChange, overtaken, tickets.check(ticket)))
        .hasOnlyElementsOfType(Refused.class);
  }

  @Test
  void shouldAcceptATicketOfTheReleaseThatNamedNoPassword() throws Exception {
    // given
    JsonWebSignature released = new JsonWebSignature();
    released.setAlgorithmHeaderValue("HS256");
    released.setKey(new HmacKey(image.keys(KeyPurpose.TICKETS).get(0).value().array()));
    released.setPayload(
        """
        {"sub":"ann","exp":%s,"topics":["t"],"operations":["READ"],"keys":[],"stored":true,"label":""}\
        """
            .formatted(time.wallClockMs() / 1_000 + 60));

    // when // then
    assertThat(tickets.check(released.getCompactSerialization())).isInstanceOf(LoggedIn.class);
  }

  @Test
  void shouldAllowNothingWithTheClusterUnlessItAllowsEverything() {
    for (Operation operation : List.of(Operation.WRITE, Operation.DESCRIBE, Operation.ALL)) {
      // given
      Scope scope = new Scope(Set.of("*"), Set.of(operation), Set.of(), "");

      // when
      Identity owner =
          ((LoggedIn) tickets.check(tickets.issue(ANN, scope, 1_000, "").orElseThrow())).identity();

      // then
      assertThat(owner.mayDo(Operation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster"))
          .as("%s", operation)
          .isEqualTo(operation == Operation.ALL);
    }
  }

  @Test
  void shouldEndOneTicketHereAndWhereItsEndIsStored() {
    // given: two tickets of the same millisecond
    String ended = ticket();
    String other = ticket();
    String id = ((LoggedIn) tickets.check(ended)).identity().ticketId();
    Disconnects stored =
        Disconnects.NONE.with(
            List.of(new Disconnects.Disconnect(Disconnects.issuerOfTicket("ann"), id, 0)));
    Tickets nodeWithSlowClock = new Tickets(() -> image, () -> stored, false, time);

    // when
    tickets.expireTicket("ann", id);

    // then
    for (Tickets node : List.of(tickets, nodeWithSlowClock)) {
      assertThat(node.check(ended))
          .isEqualTo(new Refused(ErrorCode.CREDENTIAL_EXPIRED, Tickets.EXPIRED));
      assertThat(node.check(other)).isInstanceOf(LoggedIn.class);
    }
  }
}
