package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.User;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;

/** Returns with which SCRAM mechanisms users can log in (KIP-554). */
final class DescribeUserScramCredentialsHandler
    extends ApiHandler<DescribeUserScramCredentialsRequestData> {
  DescribeUserScramCredentialsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.DESCRIBE_USER_SCRAM_CREDENTIALS,
        DescribeUserScramCredentialsRequestData::new,
        0,
        0,
        Needs.to(DESCRIBE, CLUSTER));
  }

  @Override
  protected void handle(DescribeUserScramCredentialsRequestData request, KafkaCall call) {
    AccessImage access = call.access().administration().users(DESCRIBE);
    boolean isForAll = request.users() == null || request.users().isEmpty();
    Map<String, DescribeUserScramCredentialsResult> results = new LinkedHashMap<>();
    (isForAll
            ? access.users().stream().map(User::name)
            : request.users().stream().map(UserName::name))
        .forEach(
            name ->
                results.merge(
                    name,
                    described(name, access.user(name)),
                    (one, other) ->
                        failed(name, Errors.DUPLICATE_RESOURCE, "the request names a user twice")));
    call.answer(
        new DescribeUserScramCredentialsResponseData().setResults(List.copyOf(results.values())));
  }

  private static DescribeUserScramCredentialsResult described(String name, Optional<User> user) {
    return user.map(
            found ->
                new DescribeUserScramCredentialsResult()
                    .setUser(name)
                    .setCredentialInfos(
                        found.verifiers().stream()
                            .map(
                                verifier ->
                                    new CredentialInfo()
                                        .setMechanism(verifier.mechanism().code())
                                        .setIterations(verifier.iterations()))
                            .toList()))
        .orElseGet(() -> failed(name, Errors.RESOURCE_NOT_FOUND, "there is no such user"));
  }

  private static DescribeUserScramCredentialsResult failed(
      String name, Errors error, String message) {
    return new DescribeUserScramCredentialsResult()
        .setUser(name)
        .setErrorCode(error.code())
        .setErrorMessage(message);
  }
}
