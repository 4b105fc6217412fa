package io.millrace.server;

import io.millrace.access.login.TokenIssuers;
import io.millrace.endpoint.access.AccessJournal;
import io.millrace.endpoint.access.AuditTrail;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.access.AccessChange;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Acl;
import io.millrace.model.access.User;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SecuritySettings.PasswordApply;
import io.millrace.model.config.SecuritySettings.SecurityMode;
import io.millrace.model.config.SettingValues;
import io.millrace.quota.NodeQuotas;
import io.millrace.server.StartWait.Activity;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The start step of access control: the log-ins and quotas of clients, which all listeners share,
 * the audit log, and the first administrator, if clients must log in and the cluster has none.
 */
final class AccessStep implements StartStep {
  private static final Logger LOG = LoggerFactory.getLogger(AccessStep.class);
  private static final long RETRY_MS = 500;

  private final SettingValues settings;
  private final ListedUsers listed;
  private final DataDirectoryStep data;
  private final JournalStep journal;
  private final VertxStep loops;
  private final MetadataStep metadata;
  private final EventLoopClients clients;
  private final IntSupplier self;
  private @Nullable ClientLogins logins;
  private @Nullable NodeQuotas quotas;
  private @Nullable AuditLog audit;

  AccessStep(
      SettingValues settings,
      ListedUsers listed,
      DataDirectoryStep data,
      JournalStep journal,
      VertxStep loops,
      MetadataStep metadata,
      EventLoopClients clients,
      IntSupplier self) {
    this.settings = settings;
    this.listed = listed;
    this.data = data;
    this.journal = journal;
    this.loops = loops;
    this.metadata = metadata;
    this.clients = clients;
    this.self = self;
  }

  @Override
  public String name() {
    return "access control";
  }

  @Override
  public void start() throws Exception {
    boolean reset = settings.get(SecuritySettings.SECURITY_ADMIN_RESET);
    boolean isOpen = settings.get(SecuritySettings.SECURITY_MODE) == SecurityMode.OPEN;
    if (settings.get(SecuritySettings.SECURITY_MODE) != SecurityMode.ENFORCE
        && users().acls().contains(Acl.LOGIN_REQUIRED)) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "the cluster requires clients to authenticate: start this node with"
              + " security.mode=enforce, or run 'millrace cluster require-login --cancel'");
    }
    boolean isAdminAsListed = storeListedUsers(reset);
    boolean lacksAdmin = !isOpen && !users().hasAdmin();
    Optional<String> password = listed.administratorsPassword();
    if (password.isPresent()) {
      if (isAdminAsListed) {
        FirstAdministrator administrator =
            new FirstAdministrator(data.directory().path(), settings);
        administrator.write(password.get());
        administrator.keep();
      }
    } else if (lacksAdmin && !reset && users().user(User.ADMIN).isPresent()) {
      LOG.warn(
          "the cluster has no administrator: the user admin was created as an ordinary user; start one node once with security.admin.reset=true, which makes it one and replaces its password");
    } else if (reset || lacksAdmin) {
      storeAdministrator(reset);
    }
    TokenIssuers issuers = IssuersFile.issuers(settings);
    warnOfRules(new AccessWarnings(issuers.names()));
    logins =
        new ClientLogins(
            loops.vertx(),
            this::users,
            () -> metadata.latest().get().disconnects(),
            settings,
            SettingsCheck.isLocal(settings),
            issuers,
            TimeSource.SYSTEM,
            new AccessJournal(auditTrail(), journal::add));
    quotas =
        new NodeQuotas(() -> metadata.latest().get().quotas(), TimeSource.SYSTEM, loops.metrics());
  }

  /**
   * Stores the listed users.
   *
   * @return false if admin keeps a password that is not the listed one
   */
  private boolean storeListedUsers(boolean reset) throws Exception {
    String directoryId = data.directory().identity().orElseThrow().directoryId();
    LastAdminPassword last = new LastAdminPassword(data.disk(), data.directory().path());
    Optional<String> ofFile =
        listed
            .administratorsPassword()
            .filter(any -> !settings.get(SecuritySettings.SECURITY_ADMIN_PASSWORD_FILE).isEmpty());
    boolean isOnlyIfMissing =
        settings.get(SecuritySettings.SECURITY_ADMIN_PASSWORD_APPLY) == PasswordApply.CHANGED
            && !reset
            && ofFile.isPresent()
            && !last.differsFrom(ofFile.get())
            && !isFirstPasswordFile(ofFile.get());
    boolean isAdminAsListed = true;
    for (AccessChange change : listed.changes(users().users(), directoryId)) {
      if (change instanceof AccessChange.StoreUser store) {
        boolean isOfFile = ofFile.isPresent() && store.user().name().equals(User.ADMIN);
        if (isOfFile && isOnlyIfMissing) {
          isAdminAsListed = createAdministrator(store.user());
        } else {
          storeListed(store, isOfFile);
        }
      } else {
        awaitStored(change);
      }
    }
    if (ofFile.isPresent()) {
      last.keep(ofFile.get());
    }
    return isAdminAsListed;
  }

  /**
   * Whether this node gets its first password file, after it has made another password for admin,
   * as when {@code cluster setup} adopts it. A new disk has made none.
   */
  private boolean isFirstPasswordFile(String password) throws IOException {
    Path directory = data.directory().path();
    return Files.notExists(directory.resolve(LastAdminPassword.NAME))
        && new FirstAdministrator(directory, settings).hasOtherPassword(password);
  }

  private void storeListed(AccessChange.StoreUser store, boolean isOfFile) throws Exception {
    String name = store.user().name();
    boolean existed = users().user(name).isPresent();
    awaitStored(store);
    if (existed) {
      LOG.warn(
          "replaced the password of the user {} with the one in {}",
          name,
          isOfFile
              ? settings.get(SecuritySettings.SECURITY_ADMIN_PASSWORD_FILE)
              : "this node's list of users");
    }
  }

  /** Creates admin unless it exists, and returns false if it is known to keep another password. */
  private boolean createAdministrator(User admin) throws Exception {
    Optional<User> present = users().user(User.ADMIN);
    if (present.isPresent() && present.get().admin()) {
      LOG.info(
          "admin keeps its password, which is not the one in {}; security.admin.reset=true applies that file",
          settings.get(SecuritySettings.SECURITY_ADMIN_PASSWORD_FILE));
      return false;
    } else if (present.isPresent()) {
      storeListed(new AccessChange.StoreUser(admin, false), true);
      return true;
    }
    try {
      // This node's image may be behind, so the controller decides whether admin is missing.
      awaitStored(new AccessChange.StoreUser(admin, true));
    } catch (StreamException e) {
      if (e.code() != ErrorCode.POLICY_VIOLATION) {
        throw e;
      }
      LOG.info("this node does not make the user admin: {}", e.getMessage());
    }
    return true;
  }

  private void awaitStored(AccessChange change) throws Exception {
    int _ =
        loops
            .startWait()
            .await(
                loops.call(context -> store(change)),
                () ->
                    Activity.ofOtherNodes("waiting for the controller to store the listed users"));
  }

  private void warnOfRules(AccessWarnings warnings) {
    loops
        .call(
            context -> {
              clients.current().metadata().onImage(warnings::onImage);
              return Future.succeededFuture(true);
            })
        .onFailure(
            cause -> LOG.warn("cannot watch users and ACLs for rules without effect", cause));
  }

  private AuditTrail auditTrail() {
    if (!settings.get(SecuritySettings.AUDIT_ENABLE)) {
      return AuditTrail.NONE;
    }
    AuditLog log =
        AuditLog.start(
            data.directory().path(), self.getAsInt(), settings, loops.metrics(), TimeSource.SYSTEM);
    audit = log;
    return log;
  }

  private AccessImage users() {
    return metadata.latest().get().access();
  }

  private void storeAdministrator(boolean reset) throws Exception {
    FirstAdministrator administrator = new FirstAdministrator(data.directory().path(), settings);
    AccessChange change = new AccessChange.StoreUser(administrator.create(), !reset);
    try {
      int _ =
          loops
              .startWait()
              .await(
                  loops.call(context -> store(change)),
                  () ->
                      Activity.ofOtherNodes("waiting for the controller to store the first user"));
    } catch (StreamException e) {
      administrator.discard();
      if (reset || e.code() != ErrorCode.POLICY_VIOLATION) {
        throw e;
      }
      LOG.info("this node does not make the user admin: {}", e.getMessage());
      return;
    }
    administrator.keep();
    LOG.info(
        "the user admin may do everything; its password is in {}, for --login of millrace and"
            + " --command-config of Kafka's tools",
        administrator.file());
  }

  /** Asks until a controller has decided; storing the same user twice is no conflict. */
  private Future<Integer> store(AccessChange change) {
    return clients
        .current()
        .metadata()
        .changeAccess(change)
        .recover(
            failure ->
                StreamException.of(failure).retriable()
                    ? loops.vertx().timer(RETRY_MS).compose(due -> store(change))
                    : Future.failedFuture(failure));
  }

  ClientLogins logins() {
    return Objects.requireNonNull(logins, "access control has not started");
  }

  NodeQuotas quotas() {
    return Objects.requireNonNull(quotas, "access control has not started");
  }

  @Override
  public void stop() {
    // The event loops end the workers.
    if (audit != null) {
      audit.close();
    }
  }
}
