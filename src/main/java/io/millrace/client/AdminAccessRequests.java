package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.Acl;
import io.millrace.model.access.LoginDetails;
import io.millrace.model.access.MissingAcls;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.ScramMechanism;
import io.millrace.model.access.ScramVerifier;
import io.millrace.model.quota.Quota;
import io.millrace.protocol.stream.AclEntries;
import io.millrace.protocol.stream.QuotaEntries;
import io.millrace.protocol.stream.message.AccessChanged;
import io.millrace.protocol.stream.message.AccessDescribed;
import io.millrace.protocol.stream.message.AccessExplained;
import io.millrace.protocol.stream.message.ChangeAcls;
import io.millrace.protocol.stream.message.ChangeQuotas;
import io.millrace.protocol.stream.message.DeleteUser;
import io.millrace.protocol.stream.message.DescribeAccess;
import io.millrace.protocol.stream.message.DescribeLogin;
import io.millrace.protocol.stream.message.DescribeQuotas;
import io.millrace.protocol.stream.message.ExplainAccess;
import io.millrace.protocol.stream.message.ListMissingAcls;
import io.millrace.protocol.stream.message.LoginDescribed;
import io.millrace.protocol.stream.message.MissingAclsListed;
import io.millrace.protocol.stream.message.QuotasDescribed;
import io.millrace.protocol.stream.message.RenewTicketKey;
import io.millrace.protocol.stream.message.StoreUser;
import io.millrace.protocol.stream.message.TicketIssued;
import io.millrace.protocol.stream.message.VerifierEntry;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.apache.avro.specific.SpecificRecord;

/**
 * Sends the requests of an {@link Admin} about users, ACLs and quotas, and turns the replies into
 * its result types.
 *
 * <p>Threading: any.
 */
final class AdminAccessRequests {
  private static final int SALT_BYTES = 32;

  private final AdminRequests requests;

  AdminAccessRequests(AdminRequests requests) {
    this.requests = requests;
  }

  Future<String> issueTicket(TicketRequest request) {
    return requests.ask(request::message, true, TicketIssued.class, TicketIssued::getTicket);
  }

  Future<MissingAcls> missingAclsOfCluster() {
    return requests.ask(
        ListMissingAcls::new,
        true,
        MissingAclsListed.class,
        listed ->
            new MissingAcls(
                listed.getAcls().stream().map(AclEntries::toAcl).toList(),
                listed.getMissingNodes(),
                listed.getTruncated()));
  }

  Future<LoginDetails> whoami() {
    return requests.ask(
        DescribeLogin::new,
        true,
        LoginDescribed.class,
        login ->
            new LoginDetails(
                login.getUser(),
                login.getGroups(),
                login.getSuperUser(),
                login.getTicket(),
                login.getExpiresInMs()));
  }

  Future<List<UserDetails>> users() {
    return describe(
        described ->
            described.getUsers().stream()
                .map(
                    user ->
                        new UserDetails(
                            user.getName(),
                            user.getAdmin(),
                            user.getMechanisms().stream()
                                .map(name -> AclEntries.constant(ScramMechanism.class, name))
                                .toList()))
                .toList());
  }

  Future<List<Acl>> acls() {
    return describe(described -> described.getAcls().stream().map(AclEntries::toAcl).toList());
  }

  Future<List<Acl>> missingAcls() {
    return describe(described -> described.getMissing().stream().map(AclEntries::toAcl).toList());
  }

  private <T> Future<T> describe(Function<AccessDescribed, T> result) {
    return requests.ask(DescribeAccess::new, true, AccessDescribed.class, result);
  }

  Future<Void> storeUser(String name, String password, boolean onlyNew) {
    if (password.isEmpty()) {
      return Future.failedFuture(
          new StreamException(ErrorCode.INVALID_REQUEST, "the password is empty"));
    }
    List<VerifierEntry> verifiers =
        Arrays.stream(ScramMechanism.values()).map(each -> verifier(each, password)).toList();
    return change(id -> new StoreUser(id, name, verifiers, onlyNew), true).mapEmpty();
  }

  static VerifierEntry verifier(ScramMechanism mechanism, String password) {
    byte[] bytes = new byte[SALT_BYTES];
    new SecureRandom().nextBytes(bytes);
    byte[] salt = ScramVerifier.salt(bytes);
    // As for names that no user has, so that a log-in does not tell which users exist.
    ScramVerifier verifier =
        ScramVerifier.of(mechanism, password, salt, ScramVerifier.MIN_ITERATIONS);
    return new VerifierEntry(
        mechanism.name(),
        ByteBuffer.wrap(salt),
        verifier.iterations(),
        ByteBuffer.wrap(verifier.storedKey().array()),
        ByteBuffer.wrap(verifier.serverKey().array()));
  }

  Future<Void> deleteUser(String name) {
    return change(id -> new DeleteUser(id, name), false).mapEmpty();
  }

  Future<Integer> changeAcls(Collection<Acl> acls, boolean delete) {
    return requests.ask(
        id -> new ChangeAcls(id, acls.stream().map(AclEntries::of).toList(), delete),
        true,
        AccessChanged.class,
        AccessChanged::getChanges);
  }

  private Future<Integer> change(LongFunction<SpecificRecord> message, boolean repeatable) {
    return requests.ask(message, repeatable, AccessChanged.class, AccessChanged::getChanges);
  }

  Future<List<Quota>> quotas() {
    return requests.ask(
        DescribeQuotas::new,
        true,
        QuotasDescribed.class,
        described -> described.getQuotas().stream().map(QuotaEntries::toQuota).toList());
  }

  Future<Integer> changeQuotas(Collection<Quota> quotas) {
    return change(id -> new ChangeQuotas(id, quotas.stream().map(QuotaEntries::of).toList()), true);
  }

  Future<Void> renewTicketKey(int oldTicketsSeconds) {
    return change(id -> new RenewTicketKey(id, oldTicketsSeconds), false).mapEmpty();
  }

  Future<AccessDecision> explain(
      String user, String host, Operation operation, ResourceType type, String name) {
    return requests.ask(
        id -> new ExplainAccess(id, user, host, operation.name(), type.name(), name),
        true,
        AccessExplained.class,
        explained ->
            new AccessDecision(
                explained.getAllowed(),
                AclEntries.constant(AccessDecision.Rule.class, explained.getRule()),
                Optional.ofNullable(explained.getAcl()).map(AclEntries::toAcl)));
  }
}
