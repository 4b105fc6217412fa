package io.millrace.endpoint.access;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.Operation.ALTER_CONFIGS;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.DESCRIBE_CONFIGS;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.model.access.AccessChange;
import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaImage;
import io.vertx.core.Future;
import java.util.List;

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
    return control.authorizer().decide(user, host, operation, type, name);
  }

  /** The ACLs that clients of this node would have needed but do not have. */
  public List<Acl> missingAcls() {
    access.require(DESCRIBE);
    return control.journal().missing().stream().filter(acl -> !isAllowed(acl)).toList();
  }

  private boolean isAllowed(Acl acl) {
    return control
        .authorizer()
        .decide(
            acl.principal(),
            acl.host(),
            acl.operation(),
            acl.pattern().type(),
            acl.pattern().name())
        .allowed();
  }

  /**
   * Changes users, ACLs or keys. From the first admin on, only clients whom ACLs allow it may do
   * that, in every mode.
   *
   * @return how many changed; fails with CLUSTER_AUTHORIZATION_FAILED for others
   */
  public Future<Integer> changeUsers(AccessChange change) {
    if (!access.allows(ALTER, CLUSTER, ResourcePattern.CLUSTER_NAME)
        || !control.allowsChange(access.identity().principal(), access.address(), change)) {
      access.auditChange(change, false);
      return Future.failedFuture(access.refusal(ALTER, CLUSTER, ResourcePattern.CLUSTER_NAME));
    }
    return change(change);
  }

  private Future<Integer> change(AccessChange change) {
    return control
        .metadata()
        .changeAccess(change)
        .onSuccess(changed -> access.auditChange(change, true));
  }

  /** The quotas of all clients. */
  public QuotaImage quotas() {
    access.require(DESCRIBE_CONFIGS);
    return control.image().quotas();
  }

  /** Changes quotas; returns how many changed. */
  public Future<Integer> changeQuotas(List<Quota> quotas) {
    access.require(ALTER_CONFIGS);
    return change(new AccessChange.ChangeQuotas(quotas));
  }
}
