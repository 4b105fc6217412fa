package io.millrace.endpoint.access;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.Operation.ALTER_CONFIGS;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.DESCRIBE_CONFIGS;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.bus.report.AclReport;
import io.millrace.bus.report.Reports;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.access.AccessChange;
import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Acl;
import io.millrace.model.access.MissingAcls;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.User;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.model.quota.QuotaImage;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A client's access to users, ACLs and quotas. Each method throws CLUSTER_AUTHORIZATION_FAILED if
 * the client may not do that with the cluster.
 *
 * <p>Threading: the client's event loop.
 */
public final class AccessAdministration {
  private final ClientAccess access;
  private final AccessControl control;

  AccessAdministration(ClientAccess access, AccessControl control) {
    this.access = access;
    this.control = control;
  }

  /** The users and ACLs, for a client that may do this with the cluster. */
  public AccessImage users(Operation operation) {
    access.require(operation);
    return control.image().access();
  }

  /** The decision for any principal, and its reason. */
  public AccessDecision explain(
      Principal user, String host, Operation operation, ResourceType type, String name) {
    access.require(DESCRIBE);
    return control.authorizer().decide(user, Set.of(), host, operation, type, name);
  }

  /** The ACLs that clients of this node would have needed but do not have. */
  public List<Acl> missingAcls() {
    access.require(DESCRIBE);
    return control.missingAcls().acls();
  }

  /** The same for all nodes, with each ACL once. */
  public Future<MissingAcls> missingAclsOf(NodeReportClient nodes) {
    access.require(DESCRIBE);
    return AclReport.ask(nodes)
        .map(
            all ->
                new MissingAcls(
                    all.byNode().values().stream()
                        .flatMap(report -> report.acls().stream())
                        .distinct()
                        .toList(),
                    withoutList(all),
                    all.byNode().values().stream().anyMatch(AclReport::isTruncated)));
  }

  /** The nodes that did not answer, and those whose empty list only means that they keep none. */
  private static List<Integer> withoutList(Reports<AclReport> all) {
    Stream<NodeId> inOtherModes =
        all.byNode().entrySet().stream()
            .filter(report -> !report.getValue().isRecorded())
            .map(Map.Entry::getKey);
    return Stream.concat(all.missing().stream(), inOtherModes).map(NodeId::value).sorted().toList();
  }

  /**
   * Changes users, ACLs or keys. From the first admin on, only clients whom ACLs allow it may do
   * that, in every mode.
   *
   * @return how many changed; fails with CLUSTER_AUTHORIZATION_FAILED for others
   */
  public Future<Integer> changeUsers(AccessChange change) {
    return changeUsers(change, this::requireEffective);
  }

  /** Adds the ACLs of another cluster. An open node stores them too, since they would be lost. */
  public Future<Integer> copyAcls(List<Acl> acls) {
    return changeUsers(new AccessChange.AddAcls(acls), this::requireMatching);
  }

  private Future<Integer> changeUsers(AccessChange change, Consumer<Acl> check) {
    if (!access.allows(ALTER, CLUSTER, ResourcePattern.CLUSTER_NAME)
        || !control.allowsChange(access.identity(), access.address(), change)) {
      access.auditChange(change, false);
      return Future.failedFuture(access.refusal(ALTER, CLUSTER, ResourcePattern.CLUSTER_NAME));
    }
    try {
      if (change instanceof AccessChange.AddAcls add) {
        add.acls().forEach(check);
      } else if (change instanceof AccessChange.StoreUser store) {
        requireUsableName(store.user().name());
      } else if (change instanceof AccessChange.DeleteVerifiers delete) {
        requireRemainingAdmin(delete);
      }
    } catch (StreamException e) {
      return Future.failedFuture(e);
    }
    return change(change);
  }

  /** Another super user may delete an admin, since that one can still administer the cluster. */
  private void requireRemainingAdmin(AccessChange.DeleteVerifiers delete) {
    List<User> admins = control.image().access().users().stream().filter(User::admin).toList();
    if (control.refuses()
        && access.identity().principal().name().equals(delete.name())
        && admins.size() == 1
        && admins.get(0).name().equals(delete.name())
        && admins.get(0).verifiers().stream()
            .allMatch(each -> delete.mechanisms().contains(each.mechanism()))) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "'%s' is the only administrator, and cannot delete itself; change its password, or delete it as one of super.users"
              .formatted(delete.name()));
    }
  }

  /**
   * Checks the right to restore from the backup, and notes that in the audit log.
   *
   * @param hasUsers whether users and ACLs come with it, as in {@link #changeUsers}
   */
  public void beginRestore(String subject, boolean hasUsers) {
    boolean allowed =
        access.allows(ALTER, CLUSTER, ResourcePattern.CLUSTER_NAME)
            && (!hasUsers
                || control.allowsChange(
                    access.identity(), access.address(), new AccessChange.AddAcls(List.of())));
    access.auditChange("restore of " + subject, allowed);
    if (!allowed) {
      throw access.refusal(ALTER, CLUSTER, ResourcePattern.CLUSTER_NAME);
    }
  }

  /**
   * Refuses a new ACL that would not hold on every node. One that allows a host name is accepted,
   * as in Kafka: it lets nobody in.
   *
   * @throws StreamException INVALID_REQUEST, or POLICY_VIOLATION on an open node
   */
  public void requireEffective(Acl acl) {
    if (control.image().access().acls().contains(acl)) {
      return;
    }
    requireMatching(acl);
    // The ACL of require-login holds in every mode: it keeps open nodes from starting.
    if (control.isOpen() && !acl.equals(Acl.LOGIN_REQUIRED)) {
      throw new StreamException(ErrorCode.POLICY_VIOLATION, Acl.REFUSED_WHILE_OPEN);
    }
    Optional<String> mistake = mistakeIn(acl);
    if (mistake.isPresent()) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, mistake.get());
    }
  }

  /** A denial for one of super.users is no mistake: it holds once the user leaves that list. */
  private Optional<String> mistakeIn(Acl acl) {
    Optional<User> user = control.image().access().user(acl.principal().name());
    if (acl.principal().name().isEmpty()) {
      return Optional.of("the user is empty; '*' stands for everybody");
    } else if (acl.permission() == Permission.DENY && user.filter(User::admin).isPresent()) {
      return Optional.of(AccessDecision.overridesDenial(acl.principal()));
    }
    // A stored user can have such a name.
    Principal checked = user.isPresent() ? Principal.EVERYONE : acl.principal();
    return new Acl(acl.pattern(), checked, acl.host(), acl.operation(), acl.permission())
        .straySpace();
  }

  private void requireMatching(Acl acl) {
    if (control.image().access().acls().contains(acl)) {
      return;
    }
    if (isGroup(acl.principal())) {
      requireEffectiveGroup(acl);
    }
    if (!acl.hasPlainHost()) {
      requireEffectiveHost(acl);
    }
  }

  /** Releases before groups let users have such names. */
  private boolean isGroup(Principal principal) {
    return principal.isGroup() && control.image().access().user(principal.name()).isEmpty();
  }

  private void requireEffectiveGroup(Acl acl) {
    Principal group = acl.principal();
    if (group.equals(Principal.group("")) || group.equals(Principal.group("*"))) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the principal is '%s', expected the name of one group; the user '*' stands for everybody"
              .formatted(group));
    }
    if (acl.permission() == Permission.DENY && !control.tokenNames().hasGroups()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "denying '%s' would stop no client, since this node reads no groups from tokens; set %s first"
              .formatted(group, SecuritySettings.OAUTH_GROUPS_CLAIMS));
    }
  }

  private void requireEffectiveHost(Acl acl) {
    if (!acl.hasValidHost() && (acl.permission() == Permission.DENY || acl.host().contains("/"))) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the host is '%s', which no client has; expected an IP address, a range such as 10.0.0.0/8, or *"
              .formatted(acl.host()));
    }
  }

  /** Users who exist keep their names, with which they log in by PLAIN and over HTTP. */
  private void requireUsableName(String name) {
    if (control.image().access().user(name).isPresent()) {
      return;
    }
    if (!name.chars().allMatch(c -> c > 0 && c < 128)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the user '%s' could not authenticate with SCRAM; use a name of ASCII characters"
              .formatted(name));
    }
    if (new Principal(name).isGroup() || control.tokenNames().isOnlyForTokens(name)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "'%s' begins as the names of groups or of users with tokens do; use another name"
              .formatted(name));
    }
  }

  /**
   * The user that a typed name means: {@code User:ann}, as Kafka's tools write it, is {@code ann},
   * unless a user has exactly that name.
   */
  public Principal principal(String typed) {
    return control.image().access().user(typed).isPresent()
        ? new Principal(typed)
        : Principal.typed(typed);
  }

  private Future<Integer> change(AccessChange change) {
    Runnable end = access.beginChange(change);
    return Future.succeededFuture(change)
        .compose(control.metadata()::changeAccess)
        .andThen(done -> end.run())
        .onSuccess(changed -> access.auditChange(change, true));
  }

  /** The quotas of all clients. */
  public QuotaImage quotas() {
    access.require(DESCRIBE_CONFIGS);
    return control.image().quotas();
  }

  /** A quota for the {@link #principal} that it names; one that is stored is deleted as it is. */
  public Quota meant(Quota typed) {
    QuotaEntity entity = typed.entity();
    if (typed.value() == 0 && control.image().quotas().values().containsKey(entity)) {
      return typed;
    }
    Optional<String> user = entity.user().map(name -> principal(name).name());
    return new Quota(
        new QuotaEntity(user, entity.clientId(), entity.address()), typed.key(), typed.value());
  }

  /** Changes quotas; returns how many changed. */
  public Future<Integer> changeQuotas(List<Quota> quotas) {
    access.require(ALTER_CONFIGS);
    for (Quota quota : quotas) {
      if (quota.value() != 0
          && quota.entity().user().map(Principal::new).filter(this::isGroup).isPresent()) {
        return Future.failedFuture(
            new StreamException(
                ErrorCode.INVALID_REQUEST, "groups have no quotas; name a user or a client id"));
      }
    }
    return change(new AccessChange.ChangeQuotas(quotas));
  }
}
