package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.AccessChange;
import io.millrace.model.access.Acl;
import io.millrace.protocol.kafka.AclBindings;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateAclsRequest;

/** Adds ACLs: all valid ones of a request together. */
final class CreateAclsHandler extends ApiHandler<CreateAclsRequestData> {
  CreateAclsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.CREATE_ACLS,
        CreateAclsRequestData::new,
        1,
        3,
        Needs.to(ALTER, CLUSTER));
  }

  @Override
  protected void handle(CreateAclsRequestData request, KafkaCall call) {
    call.access().require(ALTER);
    List<Acl> valid = new ArrayList<>();
    List<AclCreationResult> results = new ArrayList<>();
    List<AclCreationResult> ofValid = new ArrayList<>();
    for (AclCreation creation : request.creations()) {
      AclCreationResult result = new AclCreationResult();
      try {
        Acl acl = AclBindings.toAcl(binding(creation));
        call.access().administration().requireEffective(acl);
        valid.add(acl);
        ofValid.add(result);
      } catch (StreamException e) {
        fail(result, e);
        if (e.code() == ErrorCode.POLICY_VIOLATION) {
          // Kafka's error without an authorizer.
          result.setErrorCode(Errors.SECURITY_DISABLED.code());
        }
      }
      results.add(result);
    }
    Future<Integer> added =
        valid.isEmpty()
            ? Future.succeededFuture(0)
            : call.access().administration().changeUsers(new AccessChange.AddAcls(valid));
    call.answerWith(
        added.otherwise(
            failure -> {
              ofValid.forEach(result -> fail(result, failure));
              return 0;
            }),
        count -> new CreateAclsResponseData().setResults(results));
  }

  /** Kafka's classes throw for the values that only filters may have, such as ANY. */
  private static AclBinding binding(AclCreation creation) {
    try {
      return CreateAclsRequest.aclBinding(creation);
    } catch (IllegalArgumentException e) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "in an ACL, " + e.getMessage(), e);
    }
  }

  private static void fail(AclCreationResult result, Throwable failure) {
    result.setErrorCode(KafkaErrors.of(failure).code()).setErrorMessage(failure.getMessage());
  }
}
