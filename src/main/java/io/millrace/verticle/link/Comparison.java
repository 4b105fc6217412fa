package io.millrace.verticle.link;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.link.Findings;
import io.millrace.link.MirrorTopics;
import io.millrace.link.PartitionPair;
import io.millrace.link.ShownNames;
import io.millrace.link.Source;
import io.millrace.link.TopicComparison;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.ComparisonRequest;
import io.millrace.model.link.LinkComparison;
import io.millrace.model.link.LinkComparison.Kind;
import io.millrace.model.link.LinkComparison.Verdict;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.LinkStatus;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * One comparison of a link's sides. It asks both anew, since what the link has copied may have
 * changed.
 *
 * <p>Threading: the verticle's context.
 */
final class Comparison {
  private final LinkEnvironment node;
  private final LinkImage link;
  private final ComparisonRequest request;
  private final Map<String, String> notes;
  private final Findings findings;
  private final ComparedLogs logs;
  private final List<String> caveats = new ArrayList<>();
  private final Map<TopicPartition, PartitionPair> pairs = new LinkedHashMap<>();
  private long totalOffsets;
  private long oneSided;

  /**
   * @param notes as in {@link LinkStatus}; they never make two things equal
   * @param isWanted false once nobody waits for the result
   */
  Comparison(
      LinkEnvironment node,
      LinkImage link,
      ComparisonRequest request,
      Map<String, String> notes,
      BooleanSupplier isWanted) {
    this.node = node;
    this.link = link;
    this.request = request;
    this.notes = notes;
    this.findings = new Findings(request.accepted());
    this.logs = new ComparedLogs(node, link, isWanted);
  }

  /** The state while it runs. */
  LinkComparison progress() {
    return new LinkComparison(
        request.id(), false, logs.comparedOffsets(), totalOffsets, List.of(), List.of(), List.of());
  }

  /** Compares; fails if a side does not tell something, so that silence never counts as equal. */
  Future<LinkComparison> run() {
    MirrorTopics choice = MirrorTopics.of(link, node.settings(), node.image());
    TopicComparison topics =
        new TopicComparison(
            node.image(), link, choice, Set.copyOf(request.topics()), notes, findings);
    ShownNames shown = new ShownNames(topics::isCompared);
    caveats.add(
        "the source hides the topics, groups and queues that the link's user may not describe");
    caveats.add("users, ACLs, quotas and transactional ids were not compared");
    return node.ask(link.name(), source -> source.topics(shown))
        .compose(catalog -> schemas(shown.all(), topics.copiesSchemas(catalog)).map(catalog))
        .compose(catalog -> pair(topics.compare(shown.all(), catalog)))
        .compose(
            paired -> new ComparedReaders(node, link, pairs, notes, findings, caveats).compare())
        .andThen(compared -> noteDeadLetters())
        .andThen(compared -> noteFirstOffsets())
        .compose(compared -> unusedQueues())
        .compose(compared -> partitions())
        .map(compared -> LinkComparison.of(request.id(), totalOffsets, findings.all(), caveats))
        .recover(
            failure ->
                Future.failedFuture(
                    new StreamException(
                        ErrorCode.POLICY_VIOLATION,
                        "the sides cannot be compared now: " + failure.getMessage(),
                        failure)));
  }

  private Future<Void> schemas(Set<String> shown, boolean areCopied) {
    if (!link.settings().get(LinkSettings.SCHEMAS)) {
      caveats.add("schemas were not compared, since the link has schemas=false");
      return Future.succeededFuture();
    } else if (!shown.contains(InternalTopics.SCHEMAS.value())) {
      caveats.add("schemas were not compared, since the source shows no topic _schemas");
      return Future.succeededFuture();
    }
    return logs.schemasAtSource()
        .compose(
            theirs ->
                logs.schemasHere()
                    .map(
                        ours -> {
                          theirs.compare(ours, areCopied, findings);
                          return null;
                        }));
  }

  private Future<Void> pair(Map<String, TopicImage> mirrors) {
    List<TopicImage> readOnly =
        mirrors.values().stream().filter(topic -> topic.readOnlyMirror().isPresent()).toList();
    Future<Map<PartitionId, Long>> starts = logs.offsetsHere(readOnly, OffsetsRequest.EARLIEST);
    Future<Map<PartitionId, Long>> ends =
        starts.compose(known -> logs.offsetsHere(readOnly, OffsetsRequest.LATEST));
    Future<Map<TopicPartition, Long>> sourceStarts =
        ends.compose(
            known -> node.ask(link.name(), source -> source.startOffsets(mirrors.keySet())));
    return sourceStarts
        .compose(known -> node.ask(link.name(), source -> source.endOffsets(mirrors.keySet())))
        .map(
            sourceEnds -> {
              for (TopicImage mirror : mirrors.values()) {
                TopicName source = mirror.mirror().orElseThrow().source();
                for (int i = 0; sourceEnds.containsKey(new TopicPartition(source, i)); i++) {
                  TopicPartition name = new TopicPartition(source, i);
                  PartitionId id = new PartitionId(mirror.id(), i);
                  add(
                      new PartitionPair(
                          name,
                          mirror,
                          sourceStarts.result().getOrDefault(name, 0L),
                          sourceEnds.getOrDefault(name, 0L),
                          starts.result().getOrDefault(id, 0L),
                          ends.result().getOrDefault(id, 0L)));
                }
              }
              return null;
            });
  }

  private void add(PartitionPair pair) {
    if (pair.mirror().readOnlyMirror().isEmpty()) {
      pair.compare("", findings);
    } else if (pair.name().partition() >= pair.mirror().partitions().size()) {
      findings.add(
          Kind.PARTITION, pair.name().toString(), Verdict.BEHIND, "it does not exist here yet");
    } else {
      pairs.put(pair.name(), pair);
    }
  }

  /** Kafka's protocol does not tell whether a queue remembers any. */
  private void noteDeadLetters() {
    if (findings.all().stream()
        .anyMatch(each -> each.kind() == Kind.QUEUE && each.verdict() != Verdict.LEFT_OUT)) {
      caveats.add(
          "the dead letters that a queue remembers are neither compared nor copied; redeliver them at the source before the switch");
    }
  }

  /** The metadata does not tell whether the source still had them when the mirror began. */
  private void noteFirstOffsets() {
    long topics =
        pairs.values().stream()
            .filter(PartitionPair::lacksFirstOffsets)
            .map(pair -> pair.name().topic())
            .distinct()
            .count();
    if (topics > 0) {
      caveats.add(
          "%s topics lack their first offsets, which the source deleted before or since the link began; 'millrace link describe %s' names them"
              .formatted(topics, link.name()));
    }
  }

  /** Names the queues that have only settings, which the source does not list among its groups. */
  private Future<Void> unusedQueues() {
    Set<String> listed =
        findings.all().stream()
            .filter(each -> each.kind() == Kind.GROUP || each.kind() == Kind.QUEUE)
            .map(LinkComparison.Finding::name)
            .collect(Collectors.toSet());
    return node.ask(link.name(), Source::configuredGroups)
        .otherwise(
            failure -> {
              // Kafka tells them since 4.1, and only to who may read the cluster's settings.
              caveats.add(
                  "the source does not tell which queues have settings but have never read");
              return List.of();
            })
        .map(
            names -> {
              for (String name : names) {
                if (!listed.contains(name)) {
                  findings.add(
                      Kind.QUEUE,
                      name,
                      Verdict.LEFT_OUT,
                      "it has only settings at the source; set them here before its workers start");
                }
              }
              return null;
            });
  }

  private Future<Void> partitions() {
    if (!request.records()) {
      caveats.add("partitions were compared by their offsets, not record by record");
      pairs.values().forEach(pair -> pair.compare("", findings));
      return Future.succeededFuture();
    }
    totalOffsets =
        pairs.values().stream().mapToLong(pair -> pair.commonEnd() - pair.commonStart()).sum();
    return node.inTurn(pairs.values().iterator(), this::records)
        .map(
            done -> {
              if (oneSided > 0) {
                caveats.add(
                    "%s records of compacted topics were not compared, since only one side has them"
                        .formatted(oneSided));
              }
              return null;
            });
  }

  private Future<Void> records(PartitionPair pair) {
    return logs.records(pair)
        .map(
            records -> {
              oneSided += records.oneSided();
              pair.compare(records.difference(), findings);
              return null;
            });
  }
}
