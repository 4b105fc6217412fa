package beside;

import static org.apache.kafka.common.protocol.ApiKeys.*;

import java.util.List;

/** Requests of the two members of a classic group. With more, it would be left to chance which one follows a leader that leaves. */
final class ClassicGroupRequests {

  /** A member as its client knows it. */
  private static final class Member {
    final String clientId;
    final String instanceId;
    Object id = Ids.OWN_MEMBER + "unknown";
    long generation;
    boolean leads;
    Object protocol = "range";
    Request lastJoin;

    Member(String clientId, boolean isStatic) {
      this.clientId = clientId;
      instanceId = isStatic ? clientId + "-instance" : null;
    }
  }

  /** A request that is answered when the other member has sent its own. */
  private final class Pending {
    final Request request;
    final Connection kafka = s.kafka.connect();
    final Connection millrace = s.millrace.connect();

    Pending(Request request) {
      this.request = s.note(request);
      kafka.send(request);
      millrace.send(request);
    }

    Fields compare() {
      try (kafka; millrace) {
        return s.compare(request, s.kafka.comparable(kafka.receive(request)), s.millrace.comparable(millrace.receive(request)));
      }
    }
  }

  private static final int TIMEOUT_MS = 600_000;

  private final Sequence s;
  private final String group;
  private final List<Member> members;

  ClassicGroupRequests(Sequence sequence) {
    s = sequence;
    group = s.name("g");
    members = List.of(new Member("first", s.oneIn(3)), new Member("second", s.oneIn(3)));
  }

  /** The fields by which a request names one of the members. */
  Fields member() {
    return identity(s.anyOf(members));
  }

  private Fields identity(Member member) {
    return Fields.of("group_id", s.or("group", group, s.name("none"), ""),
        "member_id", s.or("member", member.id, Ids.OWN_MEMBER + "other", ""),
        "generation_id", s.or("generation", member.generation, member.generation + 1, member.generation - 1, -1L),
        "group_instance_id", s.or("instance", member.instanceId, "other-instance"));
  }

  private Member other(Member member) {
    return members.get(1 - members.indexOf(member));
  }

  private Fields describe(Broker broker) {
    return broker.ask(DESCRIBE_GROUPS, 0, "groups", List.of(group)).first("groups");
  }

  private boolean isIn(Member member) {
    return describe(s.kafka).has("client_id", member.clientId);
  }

  void draw() {
    Member member = s.anyOf(members);
    switch (isIn(member) || s.oneIn(4) ? s.below(10) : 0) {
      case 0, 1 -> join(member);
      case 2, 3, 4, 5 -> sync(member);
      case 6 -> {
        Fields identity = identity(member);
        s.send(LEAVE_GROUP, s.version(LEAVE_GROUP), identity.with("members", List.of(identity.with("reason", s.any(null, "done")))));
      }
      default -> s.send(HEARTBEAT, s.version(HEARTBEAT), identity(member));
    }
  }

  private void join(Member asked) {
    // In a rebalance that has begun, nothing would show whether the other's request waits or is on its way.
    Member member = describe(s.kafka).has("group_state", "PreparingRebalance") && !isIn(asked) ? other(asked) : asked;
    boolean restarts = !isIn(member) || (member.instanceId != null && s.oneIn(2));
    List<Fields> protocols = s.<List<String>>any(List.of("range"), List.of("range"), List.of("range", "sticky")).stream()
        .map(name -> Fields.of("name", name, "metadata", s.any("a", "a", "b"))).toList();
    if (restarts && isIn(member) && !s.errs("restart with other metadata", 5)) {
      protocols = member.lastJoin.fields().list("protocols");
    }
    Fields fields = Fields.of("group_id", s.or("group", group, ""), "session_timeout_ms", s.or("timeout", TIMEOUT_MS, 5, 1_800_001),
        "rebalance_timeout_ms", TIMEOUT_MS, "member_id", s.or("member", restarts ? "" : member.id, Ids.OWN_MEMBER + "other"),
        "group_instance_id", member.instanceId, "protocol_type", s.or("type", "workers", "", isIn(other(member)) ? "others" : ""),
        "protocols", s.or("protocols", protocols, List.of(), isIn(other(member)) ? List.of(Fields.of("name", "other", "metadata",
            "")) : List.of()),
        "reason", s.any(null, "why"));
    int version = s.version(JOIN_GROUP, member.instanceId == null ? 0 : 5, Short.MAX_VALUE);
    Fields answer = join(member, new Request(JOIN_GROUP, version, member.clientId, fields));
    if (answer.has("error_code", "MEMBER_ID_REQUIRED")) {
      join(member, new Request(JOIN_GROUP, version, member.clientId, fields.with("member_id", answer.get("member_id"))));
    }
    s.deleteBareGroups();
  }

  private Fields join(Member member, Request request) {
    Pending pending = new Pending(request);
    boolean waits = waitsForOther(s.kafka, pending.kafka);
    s.compare(pending.request, Fields.of("waits", waits), Fields.of("waits", waitsForOther(s.millrace, pending.millrace)));
    if (waits) {
      Member other = other(member);
      s.send(HEARTBEAT, s.version(HEARTBEAT), identity(other));
      Request again = other.lastJoin;
      Request rejoin = new Request(JOIN_GROUP, again.version(), again.clientId(), again.fields().with("member_id", other.id));
      take(other, rejoin, s.send(rejoin));
    }
    return take(member, request, pending.compare());
  }

  private boolean waitsForOther(Broker broker, Connection joining) {
    Broker.await("a rebalance or an answer", () -> joining.hasAnswer() || rebalancesTwo(describe(broker)));
    return !joining.hasAnswer();
  }

  private static boolean rebalancesTwo(Fields described) {
    return described.has("group_state", "PreparingRebalance") && described.list("members").size() == 2;
  }

  private Fields take(Member member, Request request, Fields answer) {
    if (answer.isOk()) {
      member.id = answer.get("member_id");
      member.generation = answer.number("generation_id");
      member.protocol = answer.get("protocol_name");
      member.lastJoin = request;
      // A static leader that restarts is told its former id as the leader's.
      member.leads = !answer.get("leader").equals(other(member).id);
      other(member).leads = !member.leads;
    }
    return answer;
  }

  private void sync(Member member) {
    Member leader = other(member);
    Fields fields = identity(member).with("protocol_type", s.or("type", "workers", "other", null),
        "protocol_name", s.or("protocol", member.protocol, "other", null), "assignments", member.leads ? assignments() : List.of());
    if (member.leads || !isIn(leader) || !describe(s.kafka).has("group_state", "CompletingRebalance")) {
      s.send(SYNC_GROUP, s.version(SYNC_GROUP), fields);
      return;
    }
    Pending pending = new Pending(new Request(SYNC_GROUP, s.version(SYNC_GROUP), fields));
    s.send(SYNC_GROUP, s.version(SYNC_GROUP), Fields.of("group_id", group, "member_id", leader.id, "generation_id", leader.generation,
        "group_instance_id", leader.instanceId, "protocol_type", "workers", "protocol_name", leader.protocol, "assignments", assignments()));
    pending.compare();
  }

  private List<Fields> assignments() {
    return s.some(members).stream().map(each -> Fields.of("member_id", each.id, "assignment", "for " + each.clientId)).toList();
  }
}
