package io.millrace.endpoint.kafka;

import static io.millrace.model.access.Operation.DESCRIBE;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.ErrorCode;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.group.TopicPartitions;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The common parts of the responses that describe groups of one type. */
public final class GroupDescriptions {
  private GroupDescriptions() {}

  /** Why the client gets no description of this group as one of that type; none if it does. */
  public static GroupError check(
      String id, GroupReply.Described group, GroupType type, ClientAccess access) {
    if (id.isEmpty()) {
      return GroupError.of(ErrorCode.INVALID_GROUP_ID);
    } else if (group.state() == GroupState.DEAD || group.type() != type) {
      String what = group.state() == GroupState.DEAD ? "not found" : "is not a " + type + " group";
      return new GroupError(ErrorCode.GROUP_ID_NOT_FOUND, "Group " + id + " " + what + ".");
    } else if (!group.error().isError()
        && !group.members().stream().allMatch(member -> isVisible(member, access))) {
      return new GroupError(
          ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          "Group " + id + " reads topics that the client may not describe.");
    }
    return group.error();
  }

  /** Whether the client may describe all topics that the member has partitions of. */
  private static boolean isVisible(GroupReply.DescribedMember member, ClientAccess access) {
    return Stream.of(member.assignment(), member.targetAssignment())
        .flatMap(List::stream)
        .allMatch(
            one ->
                access.topic(DESCRIBE, one.topicId()) != null
                    || access.whyMissing(one.topicId()) == ErrorCode.UNKNOWN_TOPIC_ID);
  }

  /**
   * Converts partitions with their topics. Those of deleted topics have no name and are left out.
   */
  public static <T> List<T> named(
      List<TopicPartitions> partitions,
      ClientAccess access,
      BiFunction<TopicImage, List<Integer>, T> converter) {
    List<T> named = new ArrayList<>();
    for (TopicPartitions one : partitions) {
      TopicImage topic = access.topic(DESCRIBE, one.topicId());
      if (topic != null) {
        named.add(converter.apply(topic, one.partitions()));
      }
    }
    return named;
  }
}
