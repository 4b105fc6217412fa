package io.millrace.verticle.link;

import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The copying of consumer groups' offsets. An offset is at most the end here, or its consumer would
 * start over. It moves back only if it is an earlier copy: the one that this copier made last or,
 * before its first, any of a group that never had a member here.
 *
 * <p>Threading: the verticle's context.
 */
final class GroupCopier {
  /** Offsets that stand are committed again before they expire. */
  private static final long REFRESH_NANOS = TimeUnit.HOURS.toNanos(1);

  private static final GroupRequest.Member NOBODY = new GroupRequest.Member("", Optional.empty());

  private final LinkEnvironment node;
  private final Map<String, Map<TopicPartition, Copied>> copied = new HashMap<>();

  private record Copied(OffsetCommit commit, long atNanos) {}

  GroupCopier(LinkEnvironment node) {
    this.node = node;
  }

  void retain(Set<String> groups) {
    copied.keySet().retainAll(groups);
  }

  Future<Void> copy(CopyRound round, String group, List<OffsetCommit> offsets) {
    List<OffsetCommit> wanted =
        offsets.stream()
            .flatMap(
                theirs ->
                    round.end(group, theirs.partition()).map(end -> here(theirs, end)).stream())
            .toList();
    List<TopicPartition> partitions = wanted.stream().map(OffsetCommit::partition).toList();
    GroupRequest.FetchOffsets fetch =
        new GroupRequest.FetchOffsets(group, null, GroupRequest.NO_GENERATION, partitions, false);
    return node.clients()
        .askGroup(fetch, node::deadlineNanos)
        .compose(
            present -> {
              Map<TopicPartition, Long> own = new HashMap<>();
              present.offsets().forEach(each -> own.put(each.partition(), each.offset()));
              boolean isAhead =
                  wanted.stream()
                      .anyMatch(each -> own.getOrDefault(each.partition(), -1L) > each.offset());
              return (isAhead ? hadMembers(group) : Future.succeededFuture(false))
                  .compose(ran -> commit(round, group, due(round, group, wanted, own, ran), own));
            });
  }

  private static OffsetCommit here(OffsetCommit theirs, CopyRound.End end) {
    return new OffsetCommit(
        end.partition(),
        Math.min(theirs.offset(), end.offset()),
        theirs.offset() <= end.offset() ? theirs.leaderEpoch() : -1,
        theirs.metadata());
  }

  private Future<Boolean> hadMembers(String group) {
    return node.askGroup(new GroupRequest.Describe(group))
        .map(described -> !described.protocolType().isEmpty());
  }

  private List<OffsetCommit> due(
      CopyRound round,
      String group,
      List<OffsetCommit> wanted,
      Map<TopicPartition, Long> own,
      boolean hadMembers) {
    List<OffsetCommit> due = new ArrayList<>();
    for (OffsetCommit each : wanted) {
      long here = own.getOrDefault(each.partition(), -1L);
      Copied last = copied.getOrDefault(group, Map.of()).get(each.partition());
      boolean isCopy = last == null ? !hadMembers : last.commit().offset() == here;
      if (here > each.offset() && !isCopy) {
        round.onAhead(group, each.partition(), here, each.offset());
      } else if (last == null
          || !isCopy
          || !last.commit().equals(each)
          || node.time().monotonicNanos() - last.atNanos() > REFRESH_NANOS) {
        due.add(each);
      }
    }
    return due;
  }

  private Future<Void> commit(
      CopyRound round, String group, List<OffsetCommit> due, Map<TopicPartition, Long> own) {
    if (due.isEmpty()) {
      return Future.succeededFuture();
    }
    List<TopicPartition> moved =
        due.stream()
            .filter(each -> own.getOrDefault(each.partition(), -1L) != each.offset())
            .map(OffsetCommit::partition)
            .toList();
    return node.askGroup(
            new GroupRequest.CommitOffsets(group, NOBODY, GroupRequest.NO_GENERATION, due))
        .compose(
            reply -> {
              reply.partitions().forEach(result -> result.error().requireNone());
              Map<TopicPartition, Copied> last =
                  copied.computeIfAbsent(group, first -> new HashMap<>());
              due.forEach(
                  each ->
                      last.put(each.partition(), new Copied(each, node.time().monotonicNanos())));
              return Future.<Void>succeededFuture();
            })
        .recover(failure -> round.onRefused(group, failure, moved));
  }
}
