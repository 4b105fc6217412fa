package io.millrace.endpoint.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.sun.management.ThreadMXBean;
import io.millrace.access.login.TokenNames;
import io.millrace.endpoint.InMemoryMetadata;
import io.millrace.endpoint.InMemoryPartitions;
import io.millrace.endpoint.access.AuditTrail.AuditEvent;
import io.millrace.log.ManualTime;
import io.millrace.model.ErrorCode;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicName;
import io.millrace.model.access.AccessChange;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Acl;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.access.Identity;
import io.millrace.model.access.KeyPurpose;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.Scope;
import io.millrace.model.access.TicketHolder;
import io.millrace.model.access.User;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.Disconnects;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestAccess;
import io.millrace.testing.TestQuotas;
import io.vertx.core.Future;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.message.ApiMessageType;
import org.junit.jupiter.api.Test;

class ClientAccessTest {
  private static final Principal ALICE = new Principal("alice");
  private static final Needs READING = Needs.to(Operation.READ, ResourceType.TOPIC);

  private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryPartitions());

  private final ManualTime time = new ManualTime();
  private final TestQuotas quotas = new TestQuotas();
  private final List<AuditEvent> events = new ArrayList<>();
  private final AccessJournal journal = new AccessJournal(events::add);

  ClientAccessTest() {
    metadata.createTopic(new TopicName("t"), 1, Map.of(), false);
  }

  private AccessControl control(String... settings) {
    return new AccessControl(
        BrokerSettings.of(SettingPairs.of(settings)),
        metadata,
        quotas.node(TimeSource.SYSTEM),
        journal,
        TokenNames.NONE,
        time);
  }

  private ClientAccess access(String... settings) {
    return control(settings).of(Identity.of(ALICE), "10.0.0.1", READING);
  }

  @Test
  void shouldListTheAclsThatAreMissing() {
    // given
    ClientAccess access = access("security.mode", "report");

    // when
    boolean allowed = access.allows(Operation.READ, ResourceType.TOPIC, "t");

    // then
    assertThat(allowed).isTrue();
    assertThat(journal.missing()).containsExactly(TestAccess.mayRead(ALICE.name(), "t"));
  }

  @Test
  void shouldAuditTheFirstUseOfATopicAndEachRefusal() {
    // given
    metadata.changeAccess(rules -> rules.withAcls(List.of(TestAccess.mayRead(ALICE.name(), "t"))));
    ClientAccess access = access("security.mode", "enforce");

    // when
    for (String topic : List.of("t", "t", "u", "u")) {
      access.allows(Operation.DESCRIBE, ResourceType.TOPIC, topic);
      access.allows(Operation.READ, ResourceType.TOPIC, topic);
    }

    // then
    assertThat(events)
        .extracting(AuditEvent::operation, AuditEvent::resource, AuditEvent::allowed)
        .containsExactly(
            tuple("", "", true),
            tuple("READ", "topic:t", true),
            tuple("DESCRIBE", "topic:u", false),
            tuple("READ", "topic:u", false));
    assertThat(events.get(1).reason()).contains("permission=ALLOW");
  }

  @Test
  void shouldDecideAgainWhenAclsHaveChanged() {
    // given
    ClientAccess access = access("security.mode", "enforce");
    Acl acl =
        new Acl(
            new ResourcePattern(ResourceType.TOPIC, PatternType.PREFIXED, "t"),
            ALICE,
            "10.0.0.1",
            Operation.READ,
            Permission.ALLOW);
    assertThat(access.topic(Operation.READ, "t")).isNull();
    assertThat(access.whyMissing(Operation.READ, "t"))
        .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);

    // when
    metadata.changeAccess(rules -> rules.withAcls(List.of(acl)));

    // then
    assertThat(access.topic(Operation.READ, "t")).isNotNull();
    assertThat(access.whyMissing(Operation.READ, "tt"))
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(access.topics(Operation.DESCRIBE)).hasSize(1);
  }

  @Test
  void shouldRefuseNothingWhileItOnlyReports() {
    assertThat(access("security.mode", "report").topic(Operation.READ, "t")).isNotNull();
  }

  @Test
  void shouldAllowSuperUsersEverything() {
    // when
    ClientAccess access =
        access("security.mode", "enforce", "super.users", "User:CN=a, O=b; User:alice");

    // then
    assertThat(access.topic(Operation.READ, "t")).isNotNull();
  }

  /** Each request of a connection asks this. */
  @Test
  void shouldAllowAKnownClientWithoutMakingObjects() {
    // given
    metadata.changeAccess(rules -> rules.withAcls(List.of(TestAccess.mayRead(ALICE.name(), "t"))));
    AccessControl control =
        new AccessControl(
            BrokerSettings.of(SettingPairs.of("security.mode", "enforce")),
            metadata,
            quotas.node(TimeSource.SYSTEM),
            new AccessJournal(AuditTrail.NONE),
            TokenNames.NONE,
            TimeSource.SYSTEM);
    ClientAccess access = control.of(Identity.of(ALICE), "10.0.0.1", READING);
    assertThat(access.allows(Operation.READ, ResourceType.TOPIC, "t")).isTrue();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    int calls = 10_000;

    // when
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < calls; i++) {
      access.allows(Operation.READ, ResourceType.TOPIC, "t");
    }

    // then
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(calls);
  }

  /** Any client may send names of 32 KB. */
  @Test
  void shouldNotKeepNamesThatAreTooLongForAnything() {
    // given
    ClientAccess access = access("security.mode", "enforce");

    // when
    WeakReference<String> name = refuseLongName(access);
    System.gc();

    // then
    assertThat(name.get()).isNull();
    assertThat(events).last().extracting(AuditEvent::resource).asString().hasSizeLessThan(300);
  }

  private static WeakReference<String> refuseLongName(ClientAccess access) {
    String name = "t".repeat(32_000);
    assertThat(access.allows(Operation.READ, ResourceType.TOPIC, name)).isFalse();
    return new WeakReference<>(name);
  }

  @Test
  void shouldRevokeAClientWhoseUserWasDeletedWhileItLoggedIn() {
    // given
    User checked = new User(ALICE.name(), false, List.of());

    // when
    ClientAccess access =
        control().of(new Identity(ALICE, Identity.NEVER, null, checked), "10.0.0.1", READING);

    // then
    assertThat(access.isRevoked()).isTrue();
  }

  @Test
  void shouldPostponeARevocationOnlyUntilTheClientsOwnChangeHasItsResult() {
    // given
    metadata.changeAccess(rules -> rules.withKey(KeyPurpose.TICKETS, key(1)));
    Identity ticket = new Identity(ALICE, Identity.NEVER, null, null, key(1), Set.of());
    ClientAccess own = control().of(ticket, "10.0.0.1", READING);
    ClientAccess other = control().of(ticket, "10.0.0.1", READING);
    Runnable end = own.beginChange(new AccessChange.RenewTicketKey(0));
    var unused = other.beginChange(new AccessChange.DeleteVerifiers("bob", List.of()));

    // when
    metadata.changeAccess(rules -> rules.withKey(KeyPurpose.TICKETS, key(2)));
    unused = own.beginChange(new AccessChange.RenewTicketKey(0));

    // then
    assertThat(List.of(own, other)).map(ClientAccess::isRevoked).containsExactly(false, true);
    end.run();
    assertThat(own.isRevoked()).isTrue();
  }

  @Test
  void shouldHoldTicketsToTheirKeys() {
    // given
    metadata.changeAccess(rules -> rules.withKey(KeyPurpose.TICKETS, key(1)));
    Scope scope = new Scope(Set.of("t"), Set.of(Operation.READ), Set.of("ATL"), "");
    ClientAccess access =
        control()
            .of(
                new Identity(ALICE, Identity.NEVER, scope, null, key(1), Set.of()),
                "10.0.0.1",
                READING);

    // then
    assertThat(access.topic(Operation.READ, "t")).as("whoever would send all records").isNull();
    assertThat(access.filteringKeys().topic(Operation.READ, "t")).isNotNull();
    assertThat(access.isRevoked()).isFalse();

    // when
    metadata.changeAccess(rules -> rules.withKey(KeyPurpose.TICKETS, key(2)));

    // then
    assertThat(access.isRevoked()).as("since the key of the ticket has ended").isTrue();
  }

  private static ClusterKey key(int content) {
    return new ClusterKey(OpaqueBytes.of(new byte[] {(byte) content}), 0);
  }

  /** So the table of requests is true, also where everything is allowed. */
  @Test
  void shouldNotLetARequestDoWhatItIsNotRegisteredFor() {
    assertThatThrownBy(() -> access().topic(Operation.WRITE, "t"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("a request that needs READ topic asks for WRITE topic");
  }

  private AccessAdministration administration(String mode) {
    return control("security.mode", mode)
        .of(Identity.of(ALICE), "10.0.0.1", Needs.to(Operation.ALTER, ResourceType.CLUSTER))
        .administration();
  }

  @Test
  void shouldRefuseANewAclOnAnOpenNodeAndNameTheModeThatTakesIt() {
    // given
    Acl acl = TestAccess.mayRead("ann", "t");

    // when // then
    assertThatThrownBy(() -> administration("open").requireEffective(acl))
        .hasMessageContaining("security.mode=report");
    assertThat(administration("open").changeUsers(new AccessChange.AddAcls(List.of(acl))).cause())
        .hasMessage(Acl.REFUSED_WHILE_OPEN);
    assertThatCode(() -> administration("report").requireEffective(acl)).doesNotThrowAnyException();
  }

  @Test
  void shouldTakeCopiedAndStoredAclsAndRequireLoginOnAnOpenNode() {
    // given
    Acl acl = TestAccess.mayRead("ann", "t");
    AccessAdministration open = administration("open");

    // when
    Future<Integer> copied = open.copyAcls(List.of(acl));

    // then
    assertThat(copied.succeeded()).isTrue();
    metadata.changeAccess(rules -> rules.withAcls(List.of(acl)));
    assertThatCode(() -> open.requireEffective(acl)).doesNotThrowAnyException();
    assertThatCode(() -> open.requireEffective(Acl.LOGIN_REQUIRED)).doesNotThrowAnyException();
    assertThat(open.changeUsers(new AccessChange.DeleteAcls(List.of(acl))).succeeded()).isTrue();
  }

  /** Or anybody could prepare on an open node what another node enforces. */
  @Test
  void shouldHoldChangesOfUsersToTheAclsOfAnOpenClusterOnceItHasAnAdmin() {
    // given
    AccessControl open = control();
    Acl acl =
        new Acl(
            new ResourcePattern(
                ResourceType.CLUSTER, PatternType.LITERAL, ResourcePattern.CLUSTER_NAME),
            ALICE,
            Acl.ANY_HOST,
            Operation.ALTER,
            Permission.ALLOW);
    AccessChange rights = new AccessChange.AddAcls(List.of(acl));
    User admin = new User("admin", true, List.of());
    AccessChange password = new AccessChange.StoreUser(admin, false);
    assertThat(open.allowsChange(Identity.of(ALICE), "10.0.0.1", rights)).isTrue();

    // when
    metadata.changeAccess(rules -> rules.withUser(admin));

    // then
    assertThat(open.allowsChange(Identity.of(ALICE), "10.0.0.1", rights)).isFalse();
    assertThat(open.allowsChange(Identity.of(new Principal("admin")), "10.0.0.1", password))
        .isTrue();
    metadata.changeAccess(rules -> rules.withAcls(List.of(acl)));
    assertThat(open.allowsChange(Identity.of(ALICE), "10.0.0.1", rights)).isTrue();
    assertThat(open.allowsChange(Identity.of(ALICE), "10.0.0.1", password)).isFalse();
  }

  @Test
  void shouldRevokeOnlyTicketsOfTheOldKeyWhenItsTimeIsOver() {
    // given
    ClusterKey next = new ClusterKey(key(2).value(), time.wallClockMs() + 2_000);
    metadata.changeAccess(rules -> rules.withKey(KeyPurpose.TICKETS, key(1)));
    ClientAccess early = withTicket(key(1));
    metadata.changeAccess(rules -> rules.withKey(KeyPurpose.TICKETS, next));
    List<ClientAccess> clients = List.of(early, withTicket(key(1)), withTicket(next));
    assertThat(clients).noneMatch(ClientAccess::isRevoked);

    // when
    time.advanceMs(2_000);

    // then
    assertThat(clients).extracting(ClientAccess::isRevoked).containsExactly(true, true, false);
  }

  private ClientAccess withTicket(ClusterKey key) {
    Scope scope = new Scope(Set.of("t"), Set.of(Operation.READ), Set.of(), "");
    return control()
        .of(new Identity(ALICE, Identity.NEVER, scope, null, key, Set.of()), "10.0.0.1", READING);
  }

  @Test
  void shouldListAnAclAsMissingOnceAListedTopicIsUsed() {
    // given
    ClientAccess access = access("security.mode", "report");
    assertThat(access.topics(Operation.READ)).hasSize(1);
    assertThat(journal.missing()).isEmpty();

    // when
    access.require(Operation.READ, ResourceType.TOPIC, "t");

    // then
    assertThat(journal.missing()).containsExactly(TestAccess.mayRead(ALICE.name(), "t"));
  }

  private static Identity aliceIn(String group) {
    return new Identity(ALICE, Identity.NEVER, null, null, null, Set.of(Principal.group(group)));
  }

  @Test
  void shouldNotListAsMissingWhatAGroupAllows() {
    // given
    AccessControl control = control("security.mode", "report");
    control.of(aliceIn("ops"), "10.0.0.1", READING).allows(Operation.READ, ResourceType.TOPIC, "t");
    AccessAdministration administration =
        control
            .of(
                Identity.of(new Principal("bob")),
                "10.0.0.1",
                Needs.to(Operation.DESCRIBE, ResourceType.CLUSTER))
            .administration();
    assertThat(administration.missingAcls()).contains(TestAccess.mayRead("alice", "t"));

    // when
    metadata.changeAccess(rules -> rules.withAcls(List.of(TestAccess.mayRead("Group:ops", "t"))));

    // then
    assertThat(administration.missingAcls()).doesNotContain(TestAccess.mayRead("alice", "t"));
  }

  @Test
  void shouldAcceptAddressesAndAStoredHostName() {
    // given
    AccessAdministration administration = access("security.mode", "report").administration();
    Acl reading = TestAccess.mayRead("ann", "t");
    Function<String, Acl> denied =
        host -> new Acl(reading.pattern(), ALICE, host, Operation.READ, Permission.DENY);
    metadata.changeAccess(rules -> rules.withAcls(List.of(denied.apply("stored.example"))));

    // when // then
    for (String host : List.of("*", "::1", "10.0.0.1", "fe80:0:0:0:0:0:0:1%2", "stored.example")) {
      administration.requireEffective(denied.apply(host));
    }
  }

  @Test
  void shouldGiveKafkasStoredBatchesToUsersButNotToTheTicketsOfPages() {
    // given
    Scope scope = new Scope(Set.of("t"), Set.of(Operation.READ), Set.of(), "");
    ClientAccess page =
        control()
            .of(
                new Identity(ALICE, Identity.NEVER, scope, null, key(1), Set.of()),
                "10.0.0.1",
                READING);
    String fetch = ApiMessageType.FETCH.name;

    // when // then
    assertThat(page.named(fetch).topic(Operation.READ, "t")).isNull();
    assertThat(page.named("Subscribe").topic(Operation.READ, "t")).isNotNull();
    assertThat(access().named(fetch).topic(Operation.READ, "t")).isNotNull();
  }

  @Test
  void shouldRevokeOnlyTheClientsOfAnEndedTicket() {
    // given
    Disconnects stored =
        Disconnects.NONE.with(
            List.of(new Disconnects.Disconnect(Disconnects.issuerOfTicket("alice"), "ended", 0)));

    for (String id : List.of("ended", "other", "")) {
      Identity owner =
          new Identity(ALICE, Identity.NEVER, null, null, null, Set.of(), TicketHolder.NONE, id);
      Client client = new Client(owner, "10.0.0.1", AccessImage.EMPTY, journal);
      client.checkTicket(Disconnects.NONE);

      // when
      client.checkTicket(stored);

      // then
      assertThat(client.isRevoked(AccessImage.EMPTY, time)).as(id).isEqualTo(id.equals("ended"));
    }
  }

  @Test
  void shouldRefuseNewAclsThatWouldHaveNoEffect() {
    // given
    metadata.changeAccess(
        rules ->
            rules
                .withUser(new User("admin", true, List.of()))
                .withUser(new User("odd ", false, List.of())));
    AccessAdministration administration = administration("report");
    Acl reading = TestAccess.mayRead("admin", "t");
    Acl denial =
        new Acl(reading.pattern(), reading.principal(), "*", Operation.READ, Permission.DENY);

    // when // then
    Map.of(
            TestAccess.mayRead("", "t"),
            "the user is empty",
            TestAccess.mayRead("ann ", "t"),
            "the space in 'ann '",
            TestAccess.mayRead("ann", "t "),
            "the space in 't '",
            denial,
            "no effect on a super user")
        .forEach(
            (acl, cause) ->
                assertThatThrownBy(() -> administration.requireEffective(acl))
                    .hasMessageContaining(cause));
    List.of(reading, TestAccess.mayRead("odd ", "t"), TestAccess.mayRead("Ann Lee", "t"))
        .forEach(administration::requireEffective);
  }

  @Test
  void shouldLetOnlyAnotherSuperUserDeleteTheOnlyAdministrator() {
    // given
    metadata.changeAccess(rules -> rules.withUser(new User("admin", true, List.of())));
    Function<String, Future<Integer>> deletionBy =
        user ->
            control("security.mode", "enforce", "super.users", "User:alice")
                .of(
                    Identity.of(new Principal(user)),
                    "10.0.0.1",
                    Needs.to(Operation.ALTER, ResourceType.CLUSTER))
                .administration()
                .changeUsers(new AccessChange.DeleteVerifiers("admin", List.of()));

    // when // then
    assertThat(deletionBy.apply("admin").cause()).hasMessageContaining("only administrator");
    assertThat(deletionBy.apply("alice").succeeded()).isTrue();
  }
}
