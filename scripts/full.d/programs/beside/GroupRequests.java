package beside;

import static org.apache.kafka.common.protocol.ApiKeys.*;

import java.util.List;

/** Requests for groups of both protocols: offsets, descriptions and deletion. */
final class GroupRequests {

  private final Sequence s;
  private final TopicRequests topics;
  private final ClassicGroupRequests classic;
  private final ConsumerGroupRequests consumers;
  private boolean hasTransactionalCommit;
  private boolean isAfterPlainCommit;

  GroupRequests(Sequence sequence, TopicRequests topics, ClassicGroupRequests classic, ConsumerGroupRequests consumers) {
    s = sequence;
    this.topics = topics;
    this.classic = classic;
    this.consumers = consumers;
  }

  void draw() {
    switch (s.below(10)) {
      case 0, 1 -> s.send(DESCRIBE_GROUPS, "groups", topics.twice(group()), "include_authorized_operations", s.oneIn(2));
      case 2, 3 -> s.send(CONSUMER_GROUP_DESCRIBE, "group_ids", topics.twice(group()), "include_authorized_operations", s.oneIn(2));
      case 4 -> s.send(LIST_GROUPS, "states_filter", s.or("state", s.any(List.of(), List.of("Stable", "empty")), List.of("none")),
          "types_filter", s.or("type", s.any(List.of(), List.of("classic"), List.of("Consumer")), List.of("none")));
      case 5 -> s.send(DELETE_GROUPS, "groups_names", topics.twice(group()));
      default -> offsets();
    }
  }

  private Object group() {
    return member().get("group_id");
  }

  /** The fields by which a request names a group and a member of it, or no member. */
  private Fields member() {
    Fields member = s.oneIn(2) ? classic.member() : consumers.member();
    return s.oneIn(3) ? Fields.of("group_id", member.get("group_id"), "member_id", "", "generation_id", -1, "group_instance_id", null) : member;
  }

  Fields commitInTransaction() {
    hasTransactionalCommit = true;
    return commit();
  }

  private Fields commit() {
    Fields member = member();
    // Offsets of the group "" would show in later sequences.
    return member.with("group_id", member.has("group_id", "") ? s.name("none") : member.get("group_id"), "generation_id_or_member_epoch",
        member.get("generation_id"), "retention_time_ms", -1,
        "topics", topics.some("partitions", (topic, index) -> Fields.of("partition_index", index,
            "committed_offset", s.or("offset", s.below(50), -1, -7), "committed_leader_epoch", s.any(-1, 0, 3),
            "committed_metadata", s.or("long metadata", s.any("", "note", null), "m".repeat(4097)))));
  }

  void offsets() {
    switch (s.below(7)) {
      case 0, 1, 2 -> {
        Fields commit = commit();
        isAfterPlainCommit = hasTransactionalCommit;
        boolean isConsumer = consumers.has(commit.get("group_id")) && !commit.has("member_id", "");
        s.send(OFFSET_COMMIT, s.version(OFFSET_COMMIT, isConsumer && !s.errs("version") ? 9 : 0, Short.MAX_VALUE), commit);
      }
      case 3 -> s.send(OFFSET_DELETE, "group_id", group(),
          "topics", topics.some("partitions", (topic, index) -> Fields.of("partition_index", index)));
      default -> {
        Fields member = member();
        Fields asked = Fields.of("group_id", member.get("group_id"), "member_id", member.has("member_id", "") ? null : member.get("member_id"),
            "member_epoch", member.get("generation_id"), "topics", s.oneIn(3) ? null : topics.some("partition_indexes"));
        s.send(OFFSET_FETCH, s.version(OFFSET_FETCH), asked.with("groups", List.of(asked), "require_stable", s.oneIn(2),
            "after_plain_commit", isAfterPlainCommit));
      }
    }
  }
}
