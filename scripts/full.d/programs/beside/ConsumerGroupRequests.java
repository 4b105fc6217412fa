package beside;

import static org.apache.kafka.common.protocol.ApiKeys.*;

import java.util.List;

/**
 * Heartbeats of the consumer protocol (KIP-848), of a group of two and a group of one. The two use the range assignor, since the uniform
 * one may give either of them any partition.
 */
final class ConsumerGroupRequests {

  /** A member as its client knows it. */
  private static final class Member {
    final String group;
    final String instanceId;
    Object id = UNKNOWN;
    long epoch;
    List<Fields> assigned = List.of();

    Member(String group, String name, boolean isStatic) {
      this.group = group;
      instanceId = isStatic ? name + "-instance" : null;
    }
  }

  private static final String UNKNOWN = Ids.OWN_MEMBER + "unknown";

  private final Sequence s;
  private final TopicRequests topics;
  private final Member single;
  private final List<Member> members;
  private final String assignor;
  private int restarts;

  ConsumerGroupRequests(Sequence sequence, TopicRequests topics) {
    s = sequence;
    this.topics = topics;
    assignor = s.any(null, "uniform", "range");
    boolean areStatic = s.oneIn(2);
    single = new Member(s.name("single"), "single", s.oneIn(3));
    members = List.of(new Member(s.name("c"), "first", areStatic), new Member(s.name("c"), "second", areStatic), single);
  }

  boolean has(Object group) {
    return members.stream().anyMatch(member -> member.group.equals(group));
  }

  /** The fields by which a request names one of the members. */
  Fields member() {
    return identity(s.anyOf(members));
  }

  private Fields identity(Member member) {
    return Fields.of("group_id", s.or("group", member.group, s.name("none"), ""),
        "member_id", s.or("member", member.id, Ids.OWN_MEMBER + "other", ""),
        "generation_id", s.or("earlier epoch", s.or("later epoch", member.epoch, member.epoch + 1), Math.max(1, member.epoch - 1)),
        "group_instance_id", s.or("instance", member.instanceId, "other-instance"));
  }

  void draw() {
    Member member = s.anyOf(members);
    int version = s.version(CONSUMER_GROUP_HEARTBEAT);
    Fields request = member.epoch <= 0 || s.errs("joins again") ? join(member, version) : heartbeat(member);
    Fields answer = s.send(CONSUMER_GROUP_HEARTBEAT, version, request.with("by_id", isOrderedById(member)));
    if (answer.isOk()) {
      member.id = answer.get("member_id");
      member.epoch = answer.number("member_epoch");
      if (answer.get("assignment") instanceof Fields assignment) {
        member.assigned = assignment.list("topic_partitions");
      }
      if (isOrderedById(member)) {
        s.endIfDifferent(CONSUMER_GROUP_DESCRIBE, "group_ids", List.of(member.group), "include_authorized_operations", false, "by_id", true);
      }
    } else if (member.instanceId == null && s.oneIn(3)) {
      member.epoch = 0;
    }
  }

  /** Whether Kafka's assignment for this member depends on the order of member ids. */
  private boolean isOrderedById(Member member) {
    return member != single && member.instanceId == null;
  }

  private Fields join(Member member, int version) {
    // Kafka's range assignor orders members by id and Millrace's by age: with rising ids they mostly agree.
    Object id = member.epoch < 0 || member.id.equals(UNKNOWN) ? Ids.OWN_MEMBER + (100 + restarts++) : member.id;
    boolean asksForId = member == single && version == 0 && member.epoch < 0;
    return Fields.of("group_id", s.or("group", member.group, ""), "member_id", asksForId || (version > 0 && s.errs("member")) ? "" : id,
        "member_epoch", s.or("epoch", 0, -3), "instance_id", s.or("instance", member.instanceId, ""),
        "rack_id", s.or("rack", s.any(null, "rack"), ""), "rebalance_timeout_ms", s.or("timeout", 600_000, -1),
        "subscribed_topic_names", s.or("no topics", s.some(topics.names()), null, List.of()),
        "subscribed_topic_regex", s.or("pattern", (String) null, "("),
        "server_assignor", s.or("assignor", member == single ? assignor : "range", "none"),
        "topic_partitions", s.or("owned", List.of(), null, List.of(topics.topic(topics.names().get(0)).with("partitions", List.of(0)))));
  }

  private List<String> subscription() {
    return s.oneIn(8) ? s.any(List.of(), List.of(s.name("none"))) : s.some(topics.names());
  }

  private Fields heartbeat(Member member) {
    Fields identity = identity(member);
    Object epoch = s.oneIn(8) ? s.any(-1, member.instanceId == null ? s.or("not static", -1, -2) : -2) : identity.get("generation_id");
    return Fields.of("group_id", identity.get("group_id"), "member_id", identity.get("member_id"), "member_epoch", epoch,
        "instance_id", identity.get("group_instance_id"), "rack_id", null, "rebalance_timeout_ms", -1,
        "subscribed_topic_names", s.oneIn(6) ? subscription() : null, "subscribed_topic_regex", null, "server_assignor", null,
        "topic_partitions", s.oneIn(4) ? null : member.assigned);
  }
}
