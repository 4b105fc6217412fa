package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.endpoint.BoundedCalls;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.StreamException;
import io.millrace.model.access.AccessChange;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.ScramMechanism;
import io.millrace.model.access.ScramVerifier;
import io.millrace.model.access.User;
import io.millrace.model.group.OpaqueBytes;
import io.vertx.core.Future;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.DuplicateResourceException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;

/** Sets and deletes users' passwords, each for one SCRAM mechanism (KIP-554). */
final class AlterUserScramCredentialsHandler
    extends ApiHandler<AlterUserScramCredentialsRequestData> {
  AlterUserScramCredentialsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.ALTER_USER_SCRAM_CREDENTIALS,
        AlterUserScramCredentialsRequestData::new,
        0,
        0,
        Needs.to(ALTER, CLUSTER));
  }

  @Override
  protected void handle(AlterUserScramCredentialsRequestData request, KafkaCall call) {
    ClientAccess access = call.access();
    AccessImage users = access.administration().users(ALTER);
    Map<String, Supplier<AccessChange>> changes = new LinkedHashMap<>();
    request.deletions().forEach(each -> add(changes, each.name(), () -> deletion(each, users)));
    request.upsertions().forEach(each -> add(changes, each.name(), () -> upsertion(each)));
    call.answerWith(
        BoundedCalls.forEach(
            List.copyOf(changes.entrySet()),
            BoundedCalls.TOPIC_CHANGES,
            change -> alter(access, change.getKey(), change.getValue())),
        results -> new AlterUserScramCredentialsResponseData().setResults(results));
  }

  private static void add(
      Map<String, Supplier<AccessChange>> changes, String user, Supplier<AccessChange> change) {
    changes.merge(
        user,
        change,
        (one, other) ->
            () -> {
              throw new DuplicateResourceException("the request changes a user twice");
            });
  }

  private static Future<AlterUserScramCredentialsResult> alter(
      ClientAccess access, String user, Supplier<AccessChange> change) {
    Future<Integer> altered;
    try {
      altered = access.administration().changeUsers(change.get());
    } catch (ApiException e) {
      altered = Future.failedFuture(e);
    }
    return altered
        .map(count -> new AlterUserScramCredentialsResult().setUser(user).setErrorMessage(null))
        .otherwise(
            failure ->
                new AlterUserScramCredentialsResult()
                    .setUser(user)
                    .setErrorCode(KafkaErrors.of(failure).code())
                    .setErrorMessage(failure.getMessage()));
  }

  private static AccessChange deletion(ScramCredentialDeletion deletion, AccessImage users) {
    ScramMechanism mechanism = mechanism(deletion.mechanism());
    if (users.user(deletion.name()).flatMap(user -> user.verifier(mechanism)).isEmpty()) {
      throw new ResourceNotFoundException(
          "there is no such user with a password for " + mechanism.mechanismName());
    }
    return new AccessChange.DeleteVerifiers(deletion.name(), List.of(mechanism));
  }

  private static AccessChange upsertion(ScramCredentialUpsertion upsertion) {
    ScramMechanism mechanism = mechanism(upsertion.mechanism());
    try {
      ScramFormatter formatter =
          new ScramFormatter(
              org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
                  mechanism.mechanismName()));
      byte[] saltedPassword = upsertion.saltedPassword();
      ScramVerifier verifier =
          new ScramVerifier(
              mechanism,
              OpaqueBytes.of(upsertion.salt()),
              upsertion.iterations(),
              OpaqueBytes.of(formatter.storedKey(formatter.clientKey(saltedPassword))),
              OpaqueBytes.of(formatter.serverKey(saltedPassword)));
      return new AccessChange.StoreUser(
          new User(upsertion.name(), false, List.of(verifier)), false);
    } catch (StreamException | GeneralSecurityException | IllegalArgumentException e) {
      throw new UnacceptableCredentialException(e.getMessage(), e);
    }
  }

  private static ScramMechanism mechanism(byte code) {
    return Arrays.stream(ScramMechanism.values())
        .filter(mechanism -> mechanism.code() == code)
        .findFirst()
        .orElseThrow(() -> new UnsupportedSaslMechanismException("SCRAM mechanism " + code));
  }
}
