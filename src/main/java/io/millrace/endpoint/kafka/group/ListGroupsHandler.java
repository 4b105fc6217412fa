package io.millrace.endpoint.kafka.group;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.GROUP;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/** Lists groups, optionally filtered by state and type (KIP-518, KIP-848). */
final class ListGroupsHandler extends ApiHandler<ListGroupsRequestData> {
  ListGroupsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.LIST_GROUPS,
        ListGroupsRequestData::new,
        0,
        5,
        Needs.to(DESCRIBE, GROUP).or(DESCRIBE, CLUSTER));
  }

  @Override
  protected void handle(ListGroupsRequestData request, KafkaCall call) {
    Set<GroupState> states = named(GroupState.class, request.statesFilter());
    Set<GroupType> types = named(GroupType.class, request.typesFilter());
    boolean nothing =
        (states.isEmpty() && !request.statesFilter().isEmpty())
            || (types.isEmpty() && !request.typesFilter().isEmpty());
    if (nothing) {
      call.answer(new ListGroupsResponseData());
      return;
    }
    call.answerWith(
        CoordinatorCalls.decided(
            call.groups().list(states, types, CoordinatorCalls.deadlineNanos(call, 0))),
        ListGroupsHandler::response);
  }

  /** The enum constants with these names; unknown names match nothing. */
  private static <E extends Enum<E>> Set<E> named(Class<E> type, List<String> names) {
    Set<E> found = EnumSet.noneOf(type);
    for (E one : type.getEnumConstants()) {
      if (names.stream().anyMatch(name -> name.equalsIgnoreCase(one.toString()))) {
        found.add(one);
      }
    }
    return found;
  }

  private static ListGroupsResponseData response(List<GroupReply.Listed> found) {
    return new ListGroupsResponseData()
        .setGroups(
            found.stream()
                .map(
                    one ->
                        new ListedGroup()
                            .setGroupId(one.groupId())
                            .setProtocolType(one.protocolType())
                            .setGroupState(one.state().toString())
                            .setGroupType(one.type().toString()))
                .toList());
  }
}
