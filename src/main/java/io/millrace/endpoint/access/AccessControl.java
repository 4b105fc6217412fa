package io.millrace.endpoint.access;

import io.millrace.access.Authorizer;
import io.millrace.access.CurrentAuthorizer;
import io.millrace.access.login.TokenNames;
import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.report.AclReport;
import io.millrace.model.TimeSource;
import io.millrace.model.access.AccessChange;
import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.AccessDecision.Rule;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.User;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SecuritySettings.SecurityMode;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.quota.ClientQuotas;
import io.millrace.quota.NodeQuotas;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Access control for the clients of one event loop. What it has decided is kept until a user or an
 * ACL changes.
 *
 * <p>Threading: its event loop.
 */
public final class AccessControl {
  /** Beyond this, the decisions for all clients are dropped and made again. */
  private static final int MAX_CLIENTS = 10_000;

  private final SecurityMode mode;
  private final NodeSettings nodeSettings;
  private final MetadataClient metadata;
  private final NodeQuotas quotas;
  private final Map<DecisionKey, Decisions> decisions = new HashMap<>();
  private final CurrentAuthorizer authorizers;
  private final TokenNames tokenNames;
  private final AccessJournal journal;
  private final TimeSource time;
  private AccessImage image = AccessImage.EMPTY;

  private record DecisionKey(Principal principal, Set<Principal> groups, String address) {}

  public AccessControl(
      SettingValues settings,
      MetadataClient metadata,
      NodeQuotas quotas,
      AccessJournal journal,
      TokenNames tokenNames,
      TimeSource time) {
    this.tokenNames = tokenNames;
    this.mode = settings.get(SecuritySettings.SECURITY_MODE);
    this.authorizers = new CurrentAuthorizer(settings);
    this.nodeSettings = new NodeSettings(settings, this::image);
    this.metadata = metadata;
    this.quotas = quotas;
    this.journal = journal;
    this.time = time;
  }

  /**
   * The access of a client that has connected or logged in.
   *
   * @param address the client's, numeric
   * @param needs of the request that it has sent
   */
  public ClientAccess of(Identity identity, String address, Needs needs) {
    if (!identity.isAnonymous()) {
      onLogin(identity, address);
    }
    ClientQuotas own = quotas.of(identity.principal());
    own.setHolder(identity.holder());
    return new ClientAccess(
        this, new Client(identity, address, image().access(), journal), needs, own);
  }

  void onLogin(Identity identity, String address) {
    journal.onLogin(identity, address);
    if (mode == SecurityMode.REPORT) {
      journal.keepGroups(identity);
    }
  }

  /** The ACLs that clients of this node would have needed, and still do not have. */
  public AclReport missingAcls() {
    return new AclReport(
        journal.missing().stream().filter(acl -> !isAllowed(acl)).toList(),
        journal.isFull(),
        mode == SecurityMode.REPORT);
  }

  /** A prefix counts as a name, which only an ACL for all such names allows. */
  private boolean isAllowed(Acl acl) {
    return authorizer()
        .decide(
            acl.principal(),
            journal.groupsOf(acl.principal()),
            acl.host(),
            acl.operation(),
            acl.pattern().type(),
            acl.pattern().name())
        .allowed();
  }

  /** Whether {@code cluster require-login} is in force. */
  public boolean clusterRequiresLogin() {
    return image().access().acls().contains(Acl.LOGIN_REQUIRED);
  }

  /** Whether a client's permissions may differ with the address that it comes from. */
  public boolean dependsOnAddresses() {
    return refuses() && image().access().namesHosts();
  }

  /** Whether this node refuses what ACLs do not allow. */
  boolean refuses() {
    return mode == SecurityMode.ENFORCE;
  }

  /** Whether everybody may do everything, so that nothing is decided. */
  boolean isOpen() {
    return mode == SecurityMode.OPEN;
  }

  /** The number of partitions of a new topic for which the client names none. */
  int defaultPartitions() {
    return nodeSettings.get(ServerSettings.NUM_PARTITIONS);
  }

  TimeSource time() {
    return time;
  }

  TokenNames tokenNames() {
    return tokenNames;
  }

  AccessJournal journal() {
    return journal;
  }

  MetadataClient metadata() {
    return metadata;
  }

  ClusterImage image() {
    return metadata.image();
  }

  /** The rules of the present users and ACLs. */
  Authorizer authorizer() {
    AccessImage newest = image().access();
    if (newest != image) {
      image = newest;
      decisions.clear();
    }
    return authorizers.of(newest);
  }

  /** The decisions for a client under the present users and ACLs. */
  Decisions decisions(Client client) {
    Authorizer current = authorizer();
    if (decisions.size() >= MAX_CLIENTS) {
      decisions.clear();
    }
    return decisions.computeIfAbsent(
        new DecisionKey(client.principal(), current.relevant(client.groups()), client.address()),
        key ->
            new Decisions(
                current, key.principal(), key.groups(), key.address(), refuses(), journal));
  }

  /**
   * Whether a client may make this change of users or ACLs. From the first admin on, ACLs decide
   * that in every mode, or anybody could prepare on an open node what another one enforces; and
   * only admins change an admin.
   */
  boolean allowsChange(Identity client, String address, AccessChange change) {
    Authorizer current = authorizer();
    if (!image.hasAdmin()) {
      return true;
    }
    AccessDecision decision =
        current.decide(
            client.principal(),
            client.groups(),
            address,
            Operation.ALTER,
            ResourceType.CLUSTER,
            ResourcePattern.CLUSTER_NAME);
    return changesAdmin(change) ? decision.rule() == Rule.SUPER_USER : decision.allowed();
  }

  private boolean changesAdmin(AccessChange change) {
    return userOf(change).flatMap(image::user).filter(User::admin).isPresent();
  }

  /** The user that a change stores or deletes. */
  static Optional<String> userOf(AccessChange change) {
    return change instanceof AccessChange.StoreUser store
        ? Optional.of(store.user().name())
        : change instanceof AccessChange.DeleteVerifiers delete
            ? Optional.of(delete.name())
            : Optional.empty();
  }

  /** An object that stays the same while users and permissions do. */
  public static Object versionIn(ClusterImage image) {
    return image.access();
  }
}
