package io.millrace.endpoint.kafka.group;

import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.ResourceType.GROUP;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import java.util.LinkedHashSet;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;

/** Deletes groups without members, with their committed offsets. */
final class DeleteGroupsHandler extends ApiHandler<DeleteGroupsRequestData> {
  DeleteGroupsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.DELETE_GROUPS,
        DeleteGroupsRequestData::new,
        0,
        3,
        Needs.to(DELETE, GROUP));
  }

  @Override
  protected void handle(DeleteGroupsRequestData request, KafkaCall call) {
    CoordinatorCalls.<String, GroupReply.Done, DeletableGroupResult>askEach(
        call,
        List.copyOf(new LinkedHashSet<>(request.groupsNames())),
        GroupRequest.DeleteGroup::new,
        (id, done) -> result(id, done.error()),
        DeleteGroupsHandler::result,
        results -> {
          DeletableGroupResultCollection all = new DeletableGroupResultCollection(results.size());
          results.forEach(all::mustAdd);
          return new DeleteGroupsResponseData().setResults(all);
        });
  }

  private static DeletableGroupResult result(String id, GroupError error) {
    return new DeletableGroupResult()
        .setGroupId(id)
        .setErrorCode(CoordinatorCalls.code(error))
        .setErrorMessage(CoordinatorCalls.message(error));
  }
}
