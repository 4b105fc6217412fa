package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.AccessAdministration;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.endpoint.admin.TicketAdmin;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.handler.AdminHandler.Call;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.AccessChange;
import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Acl;
import io.millrace.model.access.LoginDetails;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.Scope;
import io.millrace.model.access.ScramMechanism;
import io.millrace.model.access.ScramVerifier;
import io.millrace.model.access.TicketHolder;
import io.millrace.model.access.User;
import io.millrace.model.group.OpaqueBytes;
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
import io.millrace.protocol.stream.message.IssueTicket;
import io.millrace.protocol.stream.message.ListMissingAcls;
import io.millrace.protocol.stream.message.LoginDescribed;
import io.millrace.protocol.stream.message.MissingAclsListed;
import io.millrace.protocol.stream.message.QuotasDescribed;
import io.millrace.protocol.stream.message.RenewTicketKey;
import io.millrace.protocol.stream.message.StoreUser;
import io.millrace.protocol.stream.message.TicketIssued;
import io.millrace.protocol.stream.message.TicketPermission;
import io.millrace.protocol.stream.message.UserEntry;
import io.millrace.protocol.stream.message.VerifierEntry;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.avro.specific.SpecificRecord;

/** The handlers of requests about users, ACLs, quotas and tickets. */
final class AccessHandlers {
  private AccessHandlers() {}

  static void describeAccess(
      StreamSession session, DescribeAccess message, ByteBuf frame, ClientAccess access) {
    AccessImage image = access.administration().users(Operation.DESCRIBE);
    session.send(
        new AccessDescribed(
            message.getRequestId(),
            image.users().stream().map(AccessHandlers::entry).toList(),
            image.acls().stream().map(AclEntries::of).toList(),
            access.administration().missingAcls().stream().map(AclEntries::of).toList()));
  }

  static Call<?> listMissingAcls(SessionLoop loop, ListMissingAcls message, ClientAccess access) {
    return new Call<>(
        () -> access.administration().missingAclsOf(loop.admin().clients().reports()),
        found ->
            new MissingAclsListed(
                message.getRequestId(),
                found.acls().stream().map(AclEntries::of).toList(),
                found.missingNodes(),
                found.isTruncated()));
  }

  static void issueTicket(
      StreamSession session, IssueTicket message, ByteBuf frame, ClientAccess access) {
    if (!session.login().isConfidential()) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "a ticket is sent to other machines only over TLS; enable it on this listener, and set"
              + " tls.enabled=true in the client");
    }
    Map<String, Scope> byTopic = new HashMap<>();
    for (TicketPermission each : message.getPermissions()) {
      Scope scope =
          TicketAdmin.scope(
              List.of(each.getTopic()),
              each.getOperations(),
              each.getKeyPrefixes(),
              each.getWhere(),
              each.getSelect(),
              each.getWriteKeyPrefixes());
      if (byTopic.put(each.getTopic(), scope) != null) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST, "permissions has the topic '" + each.getTopic() + "' twice");
      }
    }
    if (byTopic.isEmpty()) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "permissions has no topic");
    }
    TicketHolder holder =
        TicketAdmin.holder(
            message.getSubject(), message.getProducerByteRate(), message.getConsumerByteRate());
    String ticket =
        new TicketAdmin(session.loop().services().logins(), access)
            .issue(Scope.of(byTopic), holder, message.getSeconds(), message.getLabel());
    session.send(new TicketIssued(message.getRequestId(), ticket));
  }

  static void describeLogin(
      StreamSession session, DescribeLogin message, ByteBuf frame, ClientAccess access) {
    LoginDetails login = access.describeLogin();
    session.send(
        new LoginDescribed(
            message.getRequestId(),
            login.user(),
            login.groups(),
            login.superUser(),
            login.ticket(),
            login.expiresInMs()));
  }

  private static UserEntry entry(User user) {
    return new UserEntry(
        user.name(),
        user.admin(),
        user.verifiers().stream().map(verifier -> verifier.mechanism().name()).toList());
  }

  static void storeUser(
      StreamSession session, StoreUser message, ByteBuf frame, ClientAccess access) {
    access.require(Operation.ALTER);
    List<ScramVerifier> verifiers =
        message.getVerifiers().stream().map(AccessHandlers::verifier).toList();
    if (verifiers.isEmpty()) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "a user needs at least one verifier");
    }
    String name = message.getName();
    if (message.getOnlyNew() && !name.equals(name.strip())) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the space in '%s' would be part of the name, so '%s' could not log in; remove it"
              .formatted(name, name.strip()));
    }
    change(
        session,
        message,
        message.getRequestId(),
        frame,
        access,
        new AccessChange.StoreUser(
            new User(message.getName(), false, verifiers), message.getOnlyNew()));
  }

  private static ScramVerifier verifier(VerifierEntry entry) {
    return new ScramVerifier(
        AclEntries.constant(ScramMechanism.class, entry.getMechanism()),
        OpaqueBytes.copyOf(entry.getSalt()),
        entry.getIterations(),
        OpaqueBytes.copyOf(entry.getStoredKey()),
        OpaqueBytes.copyOf(entry.getServerKey()));
  }

  static void deleteUser(
      StreamSession session, DeleteUser message, ByteBuf frame, ClientAccess access) {
    if (access.administration().users(Operation.ALTER).user(message.getName()).isEmpty()) {
      throw new StreamException(
          ErrorCode.NOT_FOUND, "there is no user '" + message.getName() + "'");
    }
    change(
        session,
        message,
        message.getRequestId(),
        frame,
        access,
        new AccessChange.DeleteVerifiers(message.getName(), List.of(ScramMechanism.values())));
  }

  static void changeAcls(
      StreamSession session, ChangeAcls message, ByteBuf frame, ClientAccess access) {
    AccessAdministration administration = access.administration();
    Set<Acl> stored = administration.users(Operation.ALTER).acls();
    List<Acl> acls =
        message.getAcls().stream()
            .map(AclEntries::toAcl)
            // An ACL that was stored with User: in its name is deleted by that name.
            .map(
                acl ->
                    message.getDelete() && stored.contains(acl) ? acl : meant(acl, administration))
            .toList();
    change(
        session,
        message,
        message.getRequestId(),
        frame,
        access,
        message.getDelete() ? new AccessChange.DeleteAcls(acls) : new AccessChange.AddAcls(acls));
  }

  private static Acl meant(Acl typed, AccessAdministration administration) {
    Principal principal = administration.principal(typed.principal().name());
    return new Acl(typed.pattern(), principal, typed.host(), typed.operation(), typed.permission());
  }

  private static void change(
      StreamSession session,
      SpecificRecord message,
      long requestId,
      ByteBuf frame,
      ClientAccess access,
      AccessChange change) {
    Request.begin(session, message, frame.readableBytes())
        .answer(
            access.administration().changeUsers(change),
            count -> new AccessChanged(requestId, count),
            () -> {
              if (access.isRevoked() && !session.isClosed()) {
                session.login().refuse(ErrorCode.AUTHENTICATION_FAILED, ClientAccess.REVOKED);
              }
            });
  }

  static void renewTicketKey(
      StreamSession session, RenewTicketKey message, ByteBuf frame, ClientAccess access) {
    int seconds = message.getOldTicketsSeconds();
    if (seconds < 0 || seconds > ClientLogins.TICKET_MAX_SECONDS) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "old tickets cannot be accepted for %s s; expected 0 to %s"
              .formatted(seconds, ClientLogins.TICKET_MAX_SECONDS));
    }
    long untilMs =
        seconds == 0 ? 0 : session.loop().time().wallClockMs() + TimeUnit.SECONDS.toMillis(seconds);
    change(
        session,
        message,
        message.getRequestId(),
        frame,
        access,
        new AccessChange.RenewTicketKey(untilMs));
  }

  static void describeQuotas(
      StreamSession session, DescribeQuotas message, ByteBuf frame, ClientAccess access) {
    session.send(
        new QuotasDescribed(
            message.getRequestId(),
            access.administration().quotas().quotas().stream().map(QuotaEntries::of).toList()));
  }

  static void changeQuotas(
      StreamSession session, ChangeQuotas message, ByteBuf frame, ClientAccess access) {
    AccessAdministration administration = access.administration();
    Future<Integer> changed =
        administration.changeQuotas(
            message.getQuotas().stream()
                .map(QuotaEntries::toQuota)
                .map(administration::meant)
                .toList());
    Request.begin(session, message, frame.readableBytes())
        .answer(changed, count -> new AccessChanged(message.getRequestId(), count));
  }

  static void explainAccess(
      StreamSession session, ExplainAccess message, ByteBuf frame, ClientAccess access) {
    AccessDecision decision =
        access
            .administration()
            .explain(
                access.administration().principal(message.getUser()),
                message.getHost(),
                AclEntries.constant(Operation.class, message.getOperation()),
                AclEntries.constant(ResourceType.class, message.getResourceType()),
                message.getResourceName());
    session.send(
        new AccessExplained(
            message.getRequestId(),
            decision.allowed(),
            decision.rule().name(),
            decision.acl().map(AclEntries::of).orElse(null)));
  }
}
