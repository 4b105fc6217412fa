package io.millrace.endpoint.http;

import io.millrace.endpoint.admin.GroupAdmin;
import io.millrace.endpoint.admin.GroupDescription;
import io.millrace.endpoint.admin.GroupOverview;
import io.millrace.endpoint.admin.GroupOverview.Figures;
import io.millrace.endpoint.admin.GroupProgress;
import io.millrace.model.ChangePreview.Seen;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupReply.DescribedMember;
import io.millrace.model.group.GroupReply.Listed;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.group.PartitionProgress;
import io.millrace.model.share.QueueDescription;
import io.millrace.model.share.QueueJson;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/** The JSON of groups; a figure that is not known is null. */
final class GroupJson {
  private GroupJson() {}

  static JsonObject of(GroupOverview overview, String member) {
    JsonArray groups = new JsonArray();
    for (Listed group : overview.groups()) {
      JsonObject json = summary(group.groupId(), group.type(), group.state());
      Figures figures = overview.figures().get(group.groupId());
      groups.add(figures == null ? json : withFigures(json, figures));
    }
    JsonObject answer = new JsonObject().put(member, groups);
    return groups.isEmpty()
        ? answer
        : answer
            .put("missing", JsonReply.nodes(overview.missing()))
            .put("notExamined", groups.size() - overview.figures().size());
  }

  private static JsonObject withFigures(JsonObject group, Figures figures) {
    group
        .put("memberCount", figures.memberCount())
        .put("topics", new JsonArray(figures.topics()))
        .put("lag", JsonReply.number(figures.lag()))
        .put(
            "behindMs", numberIf(figures.behindMs() > 0 || figures.lag() == 0, figures.behindMs()));
    withBehindTransaction(group, figures.behindTransaction());
    if (figures.hasHiddenTopics() && withHiddenTopics(group).getValue("lag") == null) {
      group.remove("lag"); // In a list, an unknown lag is absent.
    }
    return group;
  }

  static JsonObject withHiddenTopics(JsonObject group) {
    QueueJson.markIncomplete(group.getMap());
    return group;
  }

  static JsonObject of(GroupProgress progress) {
    Described group = progress.group().described();
    JsonObject json =
        summary(group.groupId(), group.type(), group.state())
            .put("epoch", group.epoch())
            .put("assignor", group.protocolName())
            .put("rebalanceCause", group.rebalanceCause())
            .put("lag", numberIf(progress.isKnown(), progress.lag()))
            .put("behindMs", numberIf(progress.isKnown(), progress.behindMs()));
    if (group.type() != GroupType.SHARE && progress.withoutPosition() > 0) {
      json.put("withoutPosition", JsonReply.number(progress.withoutPosition()));
    }
    return withBehindTransaction(json, progress.behindTransaction())
        .put(
            "members",
            new JsonArray(progress.group().members().stream().map(GroupJson::member).toList()))
        .put(
            "partitions",
            new JsonArray(
                progress.partitions().stream()
                    .map(each -> partition(each, progress.behindMs(each)))
                    .toList()));
  }

  private static JsonObject member(GroupDescription.Member named) {
    DescribedMember member = named.described();
    return new JsonObject()
        .put("memberId", member.member().memberId())
        .put("instanceId", member.member().instanceId().orElse(null))
        .put("clientId", member.origin().clientId())
        .put("clientHost", member.origin().clientHost())
        .put("partitionCount", named.assigned().size());
  }

  private static JsonObject partition(PartitionProgress at, long behindMs) {
    JsonObject json =
        new JsonObject()
            .put("topic", at.partition().topic().value())
            .put("partition", at.partition().partition())
            .put("position", numberIf(at.hasCommitted(), at.committed()))
            .put("startOffset", numberIf(at.isKnown(), at.end().logStartOffset()))
            .put("endOffset", numberIf(at.isKnown(), at.endOffset()))
            .put("lag", numberIf(at.isKnown() && at.hasCommitted(), at.lag()))
            .put("behindMs", numberIf(at.first().isFound(), behindMs))
            .put("memberId", at.memberId().isEmpty() ? null : at.memberId());
    return withBehindTransaction(json, at.behindTransaction());
  }

  static JsonObject of(String topic, GroupAdmin.Reset reset) {
    JsonArray moves = new JsonArray();
    for (Seen seen : reset.partitions()) {
      moves.add(
          new JsonObject()
              .put("partition", seen.partition().partition())
              .put("topicId", seen.topicId())
              .put("from", numberIf(seen.from() >= 0, seen.from()))
              .put("to", JsonReply.number(seen.to()))
              .put("finished", JsonReply.number(seen.counts().finished()))
              .put("unfinished", JsonReply.number(seen.counts().unfinished()))
              .put("exact", seen.counts().isExact()));
    }
    int members = reset.memberCount();
    return new JsonObject()
        .put("topic", topic)
        .put("partitions", moves)
        .put("allowed", members == 0)
        .put(
            "message",
            members == 0
                ? (reset.isOfQueue() ? QueueDescription.ofReset(reset.partitions()) : "")
                : "the group has "
                    + (members == 1 ? "1 member" : members + " members")
                    + ", whose next commits would undo the move; stop them first");
  }

  private static JsonObject summary(String name, GroupType type, GroupState state) {
    return new JsonObject()
        .put("name", name)
        .put("type", type.toString())
        .put("state", state.toString());
  }

  private static JsonObject withBehindTransaction(JsonObject json, long records) {
    return records == 0 ? json : json.put("behindTransaction", JsonReply.number(records));
  }

  private static @Nullable String numberIf(boolean isKnown, long value) {
    return isKnown ? JsonReply.number(value) : null;
  }
}
