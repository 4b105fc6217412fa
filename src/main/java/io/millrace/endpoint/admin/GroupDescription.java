package io.millrace.endpoint.admin;

import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupReply.DescribedMember;
import java.util.List;

/**
 * A group as its coordinator describes it, with the topics and partitions of its members by name.
 */
public record GroupDescription(Described described, List<Member> members) {
  /**
   * A member of either protocol.
   *
   * @param target the partitions that it is to have in the end
   */
  public record Member(
      DescribedMember described,
      List<String> topics,
      List<TopicPartition> assigned,
      List<TopicPartition> target) {}
}
