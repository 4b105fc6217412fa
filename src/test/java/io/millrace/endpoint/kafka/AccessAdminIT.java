package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.testing.TestAccess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.admin.UserScramCredentialsDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users and ACLs as Kafka's own admin client changes and describes them. */
final class AccessAdminIT {
  @TempDir static Path data;
  private static KafkaBroker broker;
  private static Admin admin;

  @BeforeAll
  static void start() {
    broker = new KafkaBroker(data, TestAccess.reporting());
    admin = broker.admin();
  }

  @AfterAll
  static void stop() {
    admin.close();
    broker.close();
  }

  private static AclBinding acl(PatternType patternType, String topic, String principal) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topic, patternType),
        new AccessControlEntry(principal, "*", AclOperation.READ, AclPermissionType.ALLOW));
  }

  private static AclBindingFilter matching(String topic) {
    return new AclBindingFilter(
        new ResourcePatternFilter(ResourceType.TOPIC, topic, PatternType.MATCH),
        AccessControlEntryFilter.ANY);
  }

  @Test
  void shouldCreateFindAndDeleteAcls() {
    // given
    AclBinding literal = acl(PatternType.LITERAL, "orders.eu", "User:ann");
    AclBinding prefixed = acl(PatternType.PREFIXED, "orders.", "User:*");
    AclBinding other = acl(PatternType.LITERAL, "payments", "User:ann");
    KafkaBroker.await(admin.createAcls(List.of(literal, prefixed, other)).all());
    broker.restart();

    // when
    var found = KafkaBroker.await(admin.describeAcls(matching("orders.eu")).values());
    var deleted = KafkaBroker.await(admin.deleteAcls(List.of(matching("orders.eu"))).all());

    // then
    assertThat(found).containsExactlyInAnyOrder(literal, prefixed);
    assertThat(deleted).containsExactlyInAnyOrder(literal, prefixed);
    assertThat(KafkaBroker.await(admin.describeAcls(AclBindingFilter.ANY).values()))
        .containsExactly(other);
  }

  @Test
  void shouldRefuseAclsAsKafkaDoesWithoutAnAuthorizer(@TempDir Path own) {
    try (KafkaBroker open = new KafkaBroker(own);
        Admin client = open.admin()) {
      // when
      KafkaFuture<Void> created =
          client.createAcls(List.of(acl(PatternType.LITERAL, "orders", "User:ann"))).all();

      // then
      assertThatThrownBy(created::get)
          .hasCauseInstanceOf(SecurityDisabledException.class)
          .hasMessageContaining("security.mode=report");
    }
  }

  @Test
  void shouldRefuseOnlyTheAclsThatCannotBe() {
    // given
    AclBinding valid = acl(PatternType.LITERAL, "refused", "User:ann");
    AclBinding role = acl(PatternType.LITERAL, "refused", "Role:admins");

    // when
    Map<AclBinding, KafkaFuture<Void>> created = admin.createAcls(List.of(valid, role)).values();

    // then
    KafkaBroker.await(created.get(valid));
    assertThatThrownBy(() -> created.get(role).get())
        .hasCauseInstanceOf(InvalidRequestException.class)
        .hasMessageContaining("expected User:NAME");
    KafkaBroker.await(admin.deleteAcls(List.of(valid.toFilter())).all());
  }

  @Test
  void shouldSetAndDeletePasswords() {
    // given
    KafkaBroker.await(
        admin
            .alterUserScramCredentials(
                List.of(password("ann", ScramMechanism.SCRAM_SHA_256, 8_192)))
            .all());
    KafkaBroker.await(
        admin
            .alterUserScramCredentials(
                List.of(password("ann", ScramMechanism.SCRAM_SHA_512, 4_096)))
            .all());

    // when
    Map<String, UserScramCredentialsDescription> described =
        KafkaBroker.await(admin.describeUserScramCredentials().all());
    KafkaBroker.await(
        admin
            .alterUserScramCredentials(
                List.of(new UserScramCredentialDeletion("ann", ScramMechanism.SCRAM_SHA_256)))
            .all());

    // then
    assertThat(described.get("ann").credentialInfos())
        .containsExactly(
            new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 8_192),
            new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4_096));
    assertThat(
            KafkaBroker.await(admin.describeUserScramCredentials(List.of("ann")).all())
                .get("ann")
                .credentialInfos())
        .hasSize(1);
  }

  @Test
  void shouldAnswerEachUserOnItsOwn() {
    // when
    Map<String, KafkaFuture<Void>> altered =
        admin
            .alterUserScramCredentials(
                List.of(
                    password("bob", ScramMechanism.SCRAM_SHA_256, 4_096),
                    password("weak", ScramMechanism.SCRAM_SHA_256, 1_000),
                    new UserScramCredentialDeletion("nobody", ScramMechanism.SCRAM_SHA_256)))
            .values();

    // then
    KafkaBroker.await(altered.get("bob"));
    assertThatThrownBy(() -> altered.get("weak").get())
        .hasCauseInstanceOf(UnacceptableCredentialException.class);
    assertThatThrownBy(() -> altered.get("nobody").get())
        .hasCauseInstanceOf(ResourceNotFoundException.class);
  }

  private static UserScramCredentialUpsertion password(
      String user, ScramMechanism mechanism, int iterations) {
    return new UserScramCredentialUpsertion(
        user,
        new ScramCredentialInfo(mechanism, iterations),
        "secret".getBytes(StandardCharsets.UTF_8));
  }
}
