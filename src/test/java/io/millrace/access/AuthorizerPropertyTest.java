package io.millrace.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/** Any rules and questions, against Kafka's own authorizer. */
class AuthorizerPropertyTest {
  private static final Principal SUPER_USER = new Principal("root");

  private static final Principal ANN = new Principal("ann");

  /** Ann is its only member, so to Kafka, which has no groups, its ACLs are hers. */
  private static final Principal OPS = Principal.group("ops");

  private record Question(
      Principal principal, String address, Operation operation, ResourceType type, String name) {}

  @Provide
  Arbitrary<Set<Acl>> acls() {
    Arbitrary<ResourcePattern> patterns =
        Combinators.combine(
                types(),
                Arbitraries.of(PatternType.class),
                Arbitraries.oneOf(names(), Arbitraries.just(ResourcePattern.WILDCARD)))
            .as(ResourcePattern::new);
    return Combinators.combine(
            patterns,
            Arbitraries.of(
                ANN, new Principal("bob"), OPS, Principal.group("bob"), Principal.EVERYONE),
            Arbitraries.of(
                "10.0.0.1",
                "10.0.0.2",
                "10.0.0.2/31",
                "10.9.9.9/8",
                "2001:db8::/32",
                Acl.ANY_HOST,
                Acl.ANY_HOST),
            Arbitraries.of(Operation.ofAcls()),
            Arbitraries.of(Permission.ALLOW, Permission.ALLOW, Permission.DENY))
        .as(Acl::new)
        .set()
        .ofMaxSize(20);
  }

  @Provide
  Arbitrary<List<Question>> questions() {
    return Combinators.combine(
            Arbitraries.of(ANN, new Principal("bob"), SUPER_USER),
            Arbitraries.of("10.0.0.1", "10.0.0.2", "2001:db8:0:0:0:0:0:1"),
            Arbitraries.of(Operation.ofAcls()).filter(operation -> operation != Operation.ALL),
            types(),
            names())
        .as(Question::new)
        .list()
        .ofSize(30);
  }

  private static Arbitrary<ResourceType> types() {
    return Arbitraries.of(ResourceType.TOPIC, ResourceType.TOPIC, ResourceType.GROUP);
  }

  /** Without '*': Kafka does not apply the wildcard to names that begin with it. */
  private static Arbitrary<String> names() {
    return Arbitraries.strings().withChars('a', 'b').ofMinLength(1).ofMaxLength(3);
  }

  @Property(tries = 3_000)
  void shouldDecideAsKafka(
      @ForAll("acls") Set<Acl> acls,
      @ForAll("questions") List<Question> questions,
      @ForAll boolean allowedWithoutAcl)
      throws Exception {
    // given
    Authorizer authorizer =
        new Authorizer(AccessImage.EMPTY.withAcls(acls), Set.of(SUPER_USER), allowedWithoutAcl);
    try (StandardAuthorizer kafka = kafka(acls, allowedWithoutAcl)) {
      for (Question question : questions) {
        Set<Principal> groups =
            authorizer.relevant(
                question.principal.equals(ANN) ? Set.of(OPS, Principal.group("other")) : Set.of());

        // when
        AccessDecision decision =
            authorizer.decide(
                question.principal,
                groups,
                question.address,
                question.operation,
                question.type,
                question.name);
        AccessDecision any =
            authorizer.decideAny(
                question.principal, groups, question.address, Operation.WRITE, question.type);

        // then
        assertThat(decision.allowed()).as("%s", question).isEqualTo(isAllowed(kafka, question));
        assertThat(any.allowed()).as("any, %s", question).isEqualTo(isAnyAllowed(kafka, question));
      }
    }
  }

  private static StandardAuthorizer kafka(Set<Acl> acls, boolean allowedWithoutAcl) {
    StandardAuthorizer kafka = new StandardAuthorizer();
    kafka.configure(
        Map.of(
            StandardAuthorizer.SUPER_USERS_CONFIG,
            SUPER_USER.toString(),
            StandardAuthorizer.ALLOW_EVERYONE_IF_NO_ACL_IS_FOUND_CONFIG,
            allowedWithoutAcl));
    kafka.withPluginMetrics(new PluginMetricsImpl(new Metrics(), Map.of()));
    long id = 0;
    Set<StandardAcl> distinct = new HashSet<>();
    for (Acl acl : acls) {
      distinct.add(
          new StandardAcl(
              kafkaType(acl.pattern().type()),
              acl.pattern().name(),
              org.apache.kafka.common.resource.PatternType.fromCode(
                  acl.pattern().patternType().code()),
              (acl.principal().equals(OPS) ? ANN : acl.principal()).toString(),
              acl.host(),
              AclOperation.fromCode(acl.operation().code()),
              AclPermissionType.fromCode(acl.permission().code())));
    }
    for (StandardAcl acl : distinct) {
      kafka.addAcl(new Uuid(0, ++id), acl);
    }
    kafka.completeInitialLoad();
    return kafka;
  }

  private static boolean isAllowed(StandardAuthorizer kafka, Question question)
      throws UnknownHostException {
    org.apache.kafka.common.resource.ResourcePattern resource =
        new org.apache.kafka.common.resource.ResourcePattern(
            kafkaType(question.type),
            question.name,
            org.apache.kafka.common.resource.PatternType.LITERAL);
    Action action =
        new Action(AclOperation.fromCode(question.operation.code()), resource, 1, true, true);
    return kafka.authorize(context(question), List.of(action)).get(0)
        == AuthorizationResult.ALLOWED;
  }

  private static boolean isAnyAllowed(StandardAuthorizer kafka, Question question)
      throws UnknownHostException {
    return kafka.authorizeByResourceType(
            context(question), AclOperation.WRITE, kafkaType(question.type))
        == AuthorizationResult.ALLOWED;
  }

  private static RequestContext context(Question question) throws UnknownHostException {
    return new RequestContext(
        new RequestHeader(ApiKeys.METADATA, ApiKeys.METADATA.latestVersion(), "", 0),
        "",
        InetAddress.getByName(question.address),
        new KafkaPrincipal(KafkaPrincipal.USER_TYPE, question.principal.name()),
        new ListenerName("any"),
        SecurityProtocol.SASL_SSL,
        ClientInformation.EMPTY,
        false);
  }

  private static org.apache.kafka.common.resource.ResourceType kafkaType(ResourceType type) {
    return org.apache.kafka.common.resource.ResourceType.fromCode(type.code());
  }
}
