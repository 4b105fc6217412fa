package io.millrace.verticle.link;

import io.millrace.link.Findings;
import io.millrace.link.MirrorGroups;
import io.millrace.link.PartitionPair;
import io.millrace.link.ReaderPair;
import io.millrace.link.RepeatedJobs;
import io.millrace.link.ShownNames;
import io.millrace.link.Source;
import io.millrace.link.SourceException;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupReply.Listed;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupType;
import io.millrace.model.group.ShareOffset;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.link.LagCause;
import io.millrace.model.link.LinkComparison;
import io.millrace.model.link.LinkComparison.Kind;
import io.millrace.model.link.LinkComparison.Verdict;
import io.millrace.model.link.LinkImage;
import io.vertx.core.Future;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The reading of groups and queues on both sides for one comparison. The source lists them, then
 * they are read here, then there: so copying in between cannot put one ahead.
 *
 * <p>Threading: the verticle's context.
 */
final class ComparedReaders {
  private static final int AT_A_TIME = 32;

  private final LinkEnvironment node;
  private final LinkImage link;
  private final MirrorGroups choice;
  private final Map<TopicPartition, PartitionPair> pairs;
  private final Map<String, String> notes;
  private final Findings findings;
  private final List<String> caveats;
  private final Set<String> topics = new HashSet<>();
  private final Map<TopicPartition, TopicPartition> byNameHere = new HashMap<>();
  private final Map<PartitionId, TopicPartition> byIdHere = new HashMap<>();
  private final Map<String, Map<TopicPartition, Long>> offsetsHere = new HashMap<>();
  private final Set<String> haveReadHere = new HashSet<>();
  private final Set<String> shownBySource = new HashSet<>();

  ComparedReaders(
      LinkEnvironment node,
      LinkImage link,
      Map<TopicPartition, PartitionPair> pairs,
      Map<String, String> notes,
      Findings findings,
      List<String> caveats) {
    this.node = node;
    this.link = link;
    this.choice = new MirrorGroups(link);
    this.pairs = pairs;
    this.notes = notes;
    this.findings = findings;
    this.caveats = caveats;
    pairs.forEach(
        (name, pair) -> {
          topics.add(name.topic().value());
          byNameHere.put(new TopicPartition(pair.mirror().name(), name.partition()), name);
          byIdHere.put(pair.id(), name);
        });
  }

  Future<Void> compare() {
    // Listed first, so that the copy of a new group is not taken for that of a deleted one.
    return node.clients()
        .groups()
        .list(Set.of(), Set.of(), node.deadlineNanos())
        .compose(here -> groups().compose(done -> queues()).compose(done -> leftBehind(here)));
  }

  /**
   * Names the copies of what the source has deleted: a new reader of that name would go on at their
   * offsets. Those that have read here are this cluster's own.
   */
  private Future<Void> leftBehind(List<Listed> here) {
    return node.sideBySide(
        here.stream()
            .filter(each -> each.type() == GroupType.SHARE || each.protocolType().isEmpty())
            .filter(
                each -> choice.isWanted(each.groupId()) && !shownBySource.contains(each.groupId()))
            .sorted(Comparator.comparing(Listed::groupId))
            .iterator(),
        AT_A_TIME,
        each ->
            each.type() == GroupType.SHARE
                ? leftBehind(Kind.QUEUE, each.groupId(), this::queueHere)
                : leftBehind(Kind.GROUP, each.groupId(), this::groupHere));
  }

  private Future<Void> leftBehind(Kind kind, String name, Function<String, Future<Void>> reader) {
    return readHere(name, reader)
        .map(
            read -> {
              Map<TopicPartition, Long> offsets = offsetsHere.getOrDefault(name, Map.of());
              boolean skips =
                  offsets.entrySet().stream()
                      .anyMatch(
                          each ->
                              each.getValue()
                                  > Objects.requireNonNull(pairs.get(each.getKey())).sourceStart());
              if (skips && !haveReadHere.contains(name)) {
                add(kind, name, Map.of(), Set.of());
              }
              return null;
            });
  }

  private Future<Void> groups() {
    ShownNames listed = new ShownNames(name -> false);
    ShownNames shown = new ShownNames(choice::isWanted);
    return node.ask(link.name(), source -> source.groups(listed, Set.of()))
        .compose(none -> readHere(listed, none.problem(), this::groupHere))
        .compose(read -> node.ask(link.name(), source -> source.groups(shown, topics)))
        .map(
            groups -> {
              requireWhole(groups.problem());
              shownBySource.addAll(shown.all());
              for (String name : shown.all()) {
                Map<TopicPartition, Long> theirs = new HashMap<>();
                groups
                    .offsets()
                    .getOrDefault(name, List.of())
                    .forEach(each -> theirs.put(each.partition(), each.offset()));
                add(Kind.GROUP, name, theirs, Set.of());
              }
              return null;
            });
  }

  private Future<Void> queues() {
    ShownNames listed = new ShownNames(name -> false);
    ShownNames shown = new ShownNames(choice::isWanted);
    return node.ask(link.name(), source -> source.queues(listed, Set.of()))
        .compose(none -> readHere(listed, none.problem(), this::queueHere))
        .compose(read -> node.ask(link.name(), source -> source.queues(shown, topics)))
        .map(
            queues -> {
              requireWhole(queues.problem());
              noteRepeatedJobs(queues);
              shownBySource.addAll(shown.all());
              for (String name : shown.all()) {
                Source.Queue theirs =
                    queues
                        .queues()
                        .getOrDefault(name, new Source.Queue(Map.of(), Map.of(), Map.of(), false));
                add(
                    Kind.QUEUE,
                    name,
                    theirs.startOffsets(),
                    node.image()
                        .group(name)
                        .settings()
                        .effective(MirrorGroups.settingsHere(link, theirs))
                        .keySet());
              }
              return null;
            });
  }

  private void noteRepeatedJobs(Source.Queues queues) {
    Map<TopicPartition, Long> starts = new HashMap<>();
    Map<TopicPartition, Long> ends = new HashMap<>();
    for (PartitionPair pair : pairs.values()) {
      starts.put(pair.name(), pair.sourceStart());
      ends.put(pair.name(), pair.sourceEnd());
    }
    new RepeatedJobs(starts, ends)
        .warnings(queues).entrySet().stream()
            .limit(LinkComparison.MAX_FINDINGS)
            .forEach(
                each -> caveats.add("queue %s lacks %s".formatted(each.getKey(), each.getValue())));
  }

  private Future<Void> readHere(
      ShownNames names, String problem, Function<String, Future<Void>> reader) {
    requireWhole(problem);
    return node.sideBySide(
        names.all().stream().filter(choice::isWanted).iterator(),
        AT_A_TIME,
        name -> readHere(name, reader));
  }

  private Future<Void> readHere(String name, Function<String, Future<Void>> reader) {
    return node.clients()
        .groups()
        .findCoordinator(name)
        .compose(found -> reader.apply(name))
        .recover(
            failure ->
                StreamException.of(failure).code() == ErrorCode.GROUP_ID_NOT_FOUND
                    ? Future.succeededFuture()
                    : Future.failedFuture(failure));
  }

  private Future<Void> groupHere(String name) {
    return node.askGroup(
            new GroupRequest.FetchOffsets(name, null, GroupRequest.NO_GENERATION, null, false))
        .compose(
            reply -> {
              reply
                  .offsets()
                  .forEach(each -> put(name, byNameHere.get(each.partition()), each.offset()));
              return node.askGroup(new GroupRequest.Describe(name));
            })
        .map(
            group -> {
              if (!group.protocolType().isEmpty()) {
                haveReadHere.add(name);
              }
              return null;
            });
  }

  private Future<Void> queueHere(String name) {
    return node.askGroup(new GroupRequest.DescribeShareOffsets(name))
        .map(
            reply -> {
              for (ShareOffset each : reply.offsets()) {
                ShareProgress progress = each.progress();
                // Behind its start, workers here may have finished records that wait at the source.
                put(
                    name,
                    byIdHere.get(each.partition()),
                    progress.hasFinishedAhead() ? progress.endOffset() : progress.startOffset());
                if (progress.isInUse()) {
                  haveReadHere.add(name);
                }
              }
              return null;
            });
  }

  private void put(String name, @Nullable TopicPartition atSource, long offset) {
    if (atSource != null && offset >= 0) {
      offsetsHere.computeIfAbsent(name, first -> new HashMap<>()).put(atSource, offset);
    }
  }

  private void add(Kind kind, String name, Map<TopicPartition, Long> theirs, Set<String> settings) {
    String note = notes.getOrDefault("group " + name, "");
    ReaderPair pair =
        new ReaderPair(
            kind,
            name,
            theirs,
            offsetsHere.getOrDefault(name, Map.of()),
            haveReadHere.contains(name) || !note.isEmpty(),
            settings,
            note);
    choice
        .whyLeftOut(name)
        .ifPresentOrElse(
            why -> findings.add(kind, name, Verdict.LEFT_OUT, why),
            () -> pair.compare(pairs, findings));
  }

  private static void requireWhole(String problem) {
    if (!problem.isEmpty()) {
      throw new SourceException(LagCause.REFUSED, problem);
    }
  }
}
