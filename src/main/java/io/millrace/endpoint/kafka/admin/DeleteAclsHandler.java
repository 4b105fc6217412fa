package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.access.AccessChange;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Acl;
import io.millrace.protocol.kafka.AclBindings;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DeleteAclsResponse;

/** Deletes the ACLs that match any filter of a request, all together, and returns them. */
final class DeleteAclsHandler extends ApiHandler<DeleteAclsRequestData> {
  DeleteAclsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.DELETE_ACLS,
        DeleteAclsRequestData::new,
        1,
        3,
        Needs.to(ALTER, CLUSTER));
  }

  @Override
  protected void handle(DeleteAclsRequestData request, KafkaCall call) {
    AccessImage access = call.access().administration().users(ALTER);
    List<Acl> deleted = new ArrayList<>();
    List<DeleteAclsFilterResult> results =
        request.filters().stream().map(filter -> result(filter, access, deleted)).toList();
    Future<Integer> done =
        deleted.isEmpty()
            ? Future.succeededFuture(0)
            : call.access().administration().changeUsers(new AccessChange.DeleteAcls(deleted));
    call.answerWith(
        done.otherwise(
            failure -> {
              results.stream()
                  .filter(result -> !result.matchingAcls().isEmpty())
                  .forEach(result -> fail(result, failure));
              return 0;
            }),
        count -> new DeleteAclsResponseData().setFilterResults(results));
  }

  private static void fail(DeleteAclsFilterResult result, Throwable failure) {
    result
        .setErrorCode(KafkaErrors.of(failure).code())
        .setErrorMessage(failure.getMessage())
        .setMatchingAcls(List.of());
  }

  /** The result for a filter, whose ACLs are added to those to delete. */
  private static DeleteAclsFilterResult result(
      DeleteAclsFilter request, AccessImage access, List<Acl> deleted) {
    AclBindingFilter filter =
        AclBindings.filter(
            request.resourceTypeFilter(),
            request.resourceNameFilter(),
            request.patternTypeFilter(),
            request.principalFilter(),
            request.hostFilter(),
            request.operation(),
            request.permissionType());
    if (filter.isUnknown()) {
      return new DeleteAclsFilterResult()
          .setErrorCode(Errors.INVALID_REQUEST.code())
          .setErrorMessage("this server does not know all values in the filter " + filter);
    }
    List<Acl> matching =
        access.acls().stream().filter(acl -> filter.matches(AclBindings.of(acl))).toList();
    deleted.addAll(matching);
    return new DeleteAclsFilterResult()
        .setErrorMessage(null)
        .setMatchingAcls(
            matching.stream()
                .map(acl -> DeleteAclsResponse.matchingAcl(AclBindings.of(acl), ApiError.NONE))
                .toList());
  }
}
