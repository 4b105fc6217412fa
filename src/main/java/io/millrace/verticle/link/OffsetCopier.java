package io.millrace.verticle.link;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.link.MirrorGroups;
import io.millrace.link.RepeatedJobs;
import io.millrace.link.Source;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import io.millrace.verticle.link.CopyRound.End;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copying of the groups and queues that read one link's mirrors. One with members here is left
 * alone, and one that has read further here than at the source is not moved back.
 *
 * <p>Threading: the verticle's context.
 */
final class OffsetCopier {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetCopier.class);

  /**
   * The quiet times of a promotion that a reader is waited for, since it commits only now and then.
   */
  private static final int QUIET_TIMES_OF_READERS = 6;

  private static final int GROUPS_AT_A_TIME = 32;

  private final LinkEnvironment node;
  private final SourceReaders readers;

  private final GroupCopier groupCopier;
  private final QueueCopier queueCopier;
  private CopyRound last = new CopyRound(Map.of());
  private Map<String, String> repeatedJobs = Map.of();

  /**
   * The result of a round.
   *
   * @param groups the number of groups and queues that were copied whole
   * @param problem why some offsets may not be copied; empty if all are
   */
  record Result(int groups, String problem) {}

  OffsetCopier(LinkEnvironment node) {
    this.node = node;
    this.readers = new SourceReaders(node.time());
    this.groupCopier = new GroupCopier(node);
    this.queueCopier = new QueueCopier(node);
  }

  /** The groups and queues that the last round did not copy whole, each with a sentence. */
  Map<String, String> notCopied() {
    return last.notCopied();
  }

  /** The queues whose copies would run finished jobs again, as of the last count. */
  Map<String, String> repeatedJobs() {
    return repeatedJobs;
  }

  /** The reason why a group would not continue here where it was; empty if there is none. */
  Optional<String> obstacle(LinkImage link, TopicImage mirror) {
    long quietMs = link.settings().get(LinkSettings.PROMOTION_QUIET_MS);
    return last.held().entrySet().stream()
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
    if (mirrors.isEmpty()) {
      last = new CopyRound(Map.of());
      repeatedJobs = Map.of();
      return Future.succeededFuture(new Result(0, ""));
    }
    MirrorGroups choice = new MirrorGroups(link);
    Set<String> topics =
        mirrors.stream()
            .map(topic -> topic.mirror().orElseThrow().source().value())
            .collect(Collectors.toSet());
    Future<Source.Groups> groups =
        node.ask(link.name(), source -> source.groups(choice::isWanted, topics));
    Future<Source.Queues> queues =
        node.ask(link.name(), source -> source.queues(choice::isWanted, topics));
    Map<TopicPartition, Long> earlierEnds = last.endOffsets();
    return Future.join(groups, queues)
        .compose(told -> ends(link, mirrors))
        .compose(ends -> store(new CopyRound(ends), link, groups.result(), queues.result()))
        .compose(result -> countRepeatedJobs(link, queues.result(), earlierEnds).map(result));
  }

  /** Asks for the source's log starts only if they could lower a count. Never fails. */
  private Future<Void> countRepeatedJobs(
      LinkImage link, Source.Queues queues, Map<TopicPartition, Long> ends) {
    Set<String> candidates = new RepeatedJobs(Map.of(), ends).warnings(queues).keySet();
    Set<String> topics =
        queues.queues().entrySet().stream()
            .filter(queue -> candidates.contains(queue.getKey()))
            .flatMap(queue -> queue.getValue().lags().keySet().stream())
            .map(partition -> partition.topic().value())
            .collect(Collectors.toSet());
    Future<Map<TopicPartition, Long>> starts =
        topics.isEmpty()
            ? Future.succeededFuture(Map.of())
            : node.ask(link.name(), source -> source.startOffsets(topics));
    // A failing source leaves the last counts in place, because a failover prints them.
    return starts
        .onSuccess(
            known -> {
              Map<String, String> counted =
                  new TreeMap<>(queues.problem().isEmpty() ? Map.of() : repeatedJobs);
              counted.keySet().removeAll(queues.queues().keySet());
              counted.putAll(new RepeatedJobs(known, ends).warnings(queues));
              repeatedJobs = counted;
            })
        .onFailure(
            failure -> LOG.debug("cannot count the finished jobs: link={}", link.name(), failure))
        .<Void>mapEmpty()
        .otherwiseEmpty();
  }

  /** The ends here, by the partitions of the source. */
  private Future<Map<TopicPartition, End>> ends(LinkImage link, List<TopicImage> mirrors) {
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
    return node.clients()
        .offsets(entries, node.deadlineNanos())
        .compose(
            reply ->
                node.statuses(link.name())
                    .map(statuses -> ends(mirrors, reply.results().iterator(), statuses)));
  }

  private static Map<TopicPartition, End> ends(
      List<TopicImage> mirrors,
      Iterator<OffsetResult> results,
      Map<PartitionId, MirrorStatus> statuses) {
    Map<TopicPartition, End> ends = new HashMap<>();
    for (TopicImage topic : mirrors) {
      for (int i = 0; i < topic.partitions().size(); i++) {
        PartitionId id = topic.partitionId(i);
        long offset = results.next().offset();
        MirrorStatus status = statuses.get(id);
        ends.put(
            new TopicPartition(topic.mirror().orElseThrow().source(), i),
            new End(
                new TopicPartition(topic.name(), i),
                id,
                offset,
                offset == 0 || (status != null && status.agreesWithSource())));
      }
    }
    return ends;
  }

  private Future<Result> store(
      CopyRound round, LinkImage link, Source.Groups groups, Source.Queues queues) {
    readers.onRead(groups, queues);
    round.onProblem(groups.problem());
    round.onProblem(queues.problem());
    if (groups.problem().isEmpty()) {
      groupCopier.retain(groups.offsets().keySet());
    }
    if (queues.problem().isEmpty()) {
      queueCopier.retain(queues.queues().keySet());
    }
    Map<String, Supplier<Future<Void>>> copies = new TreeMap<>();
    groups
        .offsets()
        .forEach((name, offsets) -> copies.put(name, () -> groupCopier.copy(round, name, offsets)));
    queues
        .queues()
        .forEach(
            (name, queue) ->
                copies.put(
                    name,
                    () -> queueCopier.copy(round, link, name, queue, queues.problem().isEmpty())));
    round.keepUnlisted(last, copies.keySet());
    return node.sideBySide(
            copies.entrySet().iterator(),
            GROUPS_AT_A_TIME,
            each ->
                each.getValue()
                    .get()
                    .onFailure(
                        failure ->
                            round.onFailed(each.getKey(), String.valueOf(failure.getMessage())))
                    .otherwiseEmpty())
        .map(
            done -> {
              last = round;
              Set<String> whole = new HashSet<>(copies.keySet());
              whole.removeAll(round.notCopied().keySet());
              return new Result(whole.size(), round.problem());
            });
  }
}
