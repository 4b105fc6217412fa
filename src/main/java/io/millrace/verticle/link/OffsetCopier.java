package io.millrace.verticle.link;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.link.Source;
import io.millrace.model.ErrorCode;
import io.millrace.model.OffsetResult;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupReply.CommittedOffset;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.millrace.model.group.NamePattern;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.MirrorState;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The copying of groups' offsets in one link's mirrors. An offset is at most the end here, or its
 * consumer would start over. A group with members here is left alone, and one that has read further
 * here than at the source is not moved back.
 *
 * <p>Threading: the verticle's context.
 */
final class OffsetCopier {
  /** Offsets that stand are committed again before they expire. */
  private static final long REFRESH_NANOS = TimeUnit.HOURS.toNanos(1);

  private static final GroupRequest.Member NOBODY = new GroupRequest.Member("", Optional.empty());
  private static final Set<ErrorCode> HAS_MEMBERS =
      Set.of(
          ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.ILLEGAL_GENERATION, ErrorCode.STALE_MEMBER_EPOCH);

  /**
   * The quiet times of a promotion that a reader is waited for, since it commits only now and then.
   */
  private static final int QUIET_TIMES_OF_READERS = 6;

  private static final int GROUPS_AT_A_TIME = 32;

  private final LinkEnvironment node;
  private final SourceReaders readers;

  /** The groups that have members here, with the mirrors in which they are behind their source. */
  private final Map<String, Set<TopicName>> held = new TreeMap<>();

  private final Map<String, Copied> copied = new HashMap<>();

  private record Copied(List<OffsetCommit> offsets, long atNanos) {}

  /** The end of a mirror's partition; -1 if its leader does not tell it. */
  private record End(TopicPartition partition, long offset) {}

  /**
   * The result of a round.
   *
   * @param problem why some offsets may not be copied; empty if all are
   */
  record Result(int groups, String problem) {}

  OffsetCopier(LinkEnvironment node) {
    this.node = node;
    this.readers = new SourceReaders(node.time());
  }

  /** The groups whose offsets the last round could not copy, since they have members here. */
  Set<String> held() {
    return held.keySet();
  }

  /** The reason why a group would not continue here where it was; empty if there is none. */
  Optional<String> obstacle(LinkImage link, TopicImage mirror) {
    long quietMs = link.settings().get(LinkSettings.PROMOTION_QUIET_MS);
    return held.entrySet().stream()
        .filter(group -> group.getValue().contains(mirror.name()))
        .findFirst()
        .map(
            group ->
                "group '%s' has members here, so its offsets in %s cannot be copied; stop them"
                    .formatted(group.getKey(), mirror.name()))
        .or(
            () ->
                readers
                    .of(mirror.mirror().orElseThrow().source(), QUIET_TIMES_OF_READERS * quietMs)
                    .map("group '%s' still reads at the source; stop its members"::formatted));
  }

  Future<Result> copy(LinkImage link) {
    List<TopicImage> mirrors = node.mirrorsOf(link.name(), MirrorState::copies);
    held.clear();
    if (mirrors.isEmpty()) {
      return Future.succeededFuture(new Result(0, ""));
    }
    NamePattern names = NamePattern.of(link.settings().get(LinkSettings.GROUPS));
    Set<String> topics =
        mirrors.stream()
            .map(topic -> topic.mirror().orElseThrow().source().value())
            .collect(Collectors.toSet());
    return node.ask(link.name(), source -> source.groups(names::matches, topics))
        .compose(groups -> ends(mirrors).compose(ends -> commit(groups, ends)));
  }

  /** The ends here, by the partitions of the source. */
  private Future<Map<TopicPartition, End>> ends(List<TopicImage> mirrors) {
    List<OffsetsRequest.Entry> entries = new ArrayList<>();
    mirrors.forEach(
        topic ->
            topic
                .partitions()
                .forEach(
                    each ->
                        entries.add(
                            new OffsetsRequest.Entry(
                                topic.partitionId(each.partition()), OffsetsRequest.LATEST))));
    return node.partitions()
        .offsets(new OffsetsRequest(entries, node.image().version(), node.deadlineNanos()))
        .map(
            reply -> {
              Iterator<OffsetResult> results = reply.results().iterator();
              Map<TopicPartition, End> ends = new HashMap<>();
              for (TopicImage topic : mirrors) {
                for (int i = 0; i < topic.partitions().size(); i++) {
                  ends.put(
                      new TopicPartition(topic.mirror().orElseThrow().source(), i),
                      new End(new TopicPartition(topic.name(), i), results.next().offset()));
                }
              }
              return ends;
            });
  }

  private Future<Result> commit(Source.Groups groups, Map<TopicPartition, End> ends) {
    readers.onGroups(groups);
    if (groups.problem().isEmpty()) {
      copied.keySet().retainAll(groups.offsets().keySet());
    }
    List<String> problems =
        new ArrayList<>(groups.problem().isEmpty() ? List.of() : List.of(groups.problem()));
    Map<String, List<OffsetCommit>> due = new LinkedHashMap<>();
    Set<String> failed = new HashSet<>();
    groups
        .offsets()
        .forEach(
            (group, offsets) -> {
              List<OffsetCommit> wanted = here(offsets, ends, problems);
              Copied last = copied.get(group);
              if (!wanted.isEmpty()
                  && (last == null
                      || !last.offsets().equals(wanted)
                      || node.time().monotonicNanos() - last.atNanos() > REFRESH_NANOS)) {
                due.put(group, wanted);
              }
            });
    return node.sideBySide(
            due.keySet().iterator(),
            GROUPS_AT_A_TIME,
            group ->
                commit(group, due.getOrDefault(group, List.of()))
                    .onFailure(failure -> failed.add(group))
                    .onFailure(
                        failure ->
                            problems.add(
                                "the offsets of group '%s' are not copied: %s"
                                    .formatted(group, failure.getMessage())))
                    .otherwiseEmpty())
        .map(
            done ->
                new Result(
                    groups.offsets().size() - held.size() - failed.size(),
                    problems.isEmpty() ? "" : problems.get(0)));
  }

  private static List<OffsetCommit> here(
      List<OffsetCommit> offsets, Map<TopicPartition, End> ends, List<String> problems) {
    List<OffsetCommit> wanted = new ArrayList<>();
    for (OffsetCommit theirs : offsets) {
      End end = ends.get(theirs.partition());
      if (end != null && end.offset() >= 0) {
        boolean isCopied = theirs.offset() <= end.offset();
        wanted.add(
            new OffsetCommit(
                end.partition(),
                Math.min(theirs.offset(), end.offset()),
                isCopied ? theirs.leaderEpoch() : -1,
                theirs.metadata()));
      } else if (end != null && problems.isEmpty()) {
        problems.add(
            "offsets in %s are not copied, since its leader here does not answer"
                .formatted(end.partition()));
      }
    }
    return wanted;
  }

  private Future<Void> commit(String group, List<OffsetCommit> wanted) {
    List<TopicPartition> partitions = wanted.stream().map(OffsetCommit::partition).toList();
    return node.groups()
        .findCoordinator(group)
        .compose(
            found ->
                ask(
                    new GroupRequest.FetchOffsets(
                        group, null, GroupRequest.NO_GENERATION, partitions, false)))
        .compose(present -> commit(group, wanted, present.offsets()));
  }

  private Future<Void> commit(
      String group, List<OffsetCommit> wanted, List<CommittedOffset> present) {
    List<OffsetCommit> due = notBack(group, wanted, present);
    return ask(new GroupRequest.CommitOffsets(group, NOBODY, GroupRequest.NO_GENERATION, due))
        .<Void>map(
            reply -> {
              reply.partitions().forEach(result -> require(result.error()));
              copied.put(group, new Copied(wanted, node.time().monotonicNanos()));
              return null;
            })
        .recover(
            failure -> {
              if (!HAS_MEMBERS.contains(StreamException.of(failure).code())) {
                return Future.failedFuture(failure);
              }
              Map<TopicPartition, Long> own = byPartition(present);
              due.stream()
                  .filter(each -> own.getOrDefault(each.partition(), -1L) < each.offset())
                  .forEach(
                      each ->
                          held.computeIfAbsent(group, first -> new HashSet<>())
                              .add(each.partition().topic()));
              return Future.succeededFuture();
            });
  }

  private static Map<TopicPartition, Long> byPartition(List<CommittedOffset> offsets) {
    Map<TopicPartition, Long> own = new HashMap<>();
    offsets.forEach(each -> own.put(each.partition(), each.offset()));
    return own;
  }

  /** An offset moves back only if it is the one that was copied last. */
  private List<OffsetCommit> notBack(
      String group, List<OffsetCommit> wanted, List<CommittedOffset> present) {
    Map<TopicPartition, Long> own = byPartition(present);
    copied
        .getOrDefault(group, new Copied(List.of(), 0))
        .offsets()
        .forEach(last -> own.remove(last.partition(), last.offset()));
    return wanted.stream()
        .filter(each -> own.getOrDefault(each.partition(), -1L) <= each.offset())
        .toList();
  }

  private <R extends GroupReply> Future<R> ask(GroupRequest<R> request) {
    return node.groups()
        .ask(request, node.deadlineNanos())
        .answer()
        .map(
            reply -> {
              require(reply.error());
              return reply;
            });
  }

  private static void require(GroupError error) {
    if (error.isError()) {
      throw new StreamException(error.code(), error.reason());
    }
  }
}
