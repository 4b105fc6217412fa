package io.millrace.verticle.link;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.config.TopicSettings.CleanupPolicy;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LagCause;
import io.millrace.model.link.LinkChange;
import io.millrace.model.link.LinkChange.MirrorEnds;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorImage.Gap;
import io.millrace.model.link.MirrorImage.PartitionEnd;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The work of a link that needs no source: stores what the leaders of its mirrors have found, so
 * that the next leaders know it, and ends a failover.
 *
 * <p>Threading: the verticle's context.
 */
final class MirrorFacts {
  private static final Logger LOG = LoggerFactory.getLogger(MirrorFacts.class);
  private static final long CAUGHT_UP_EVERY_MS = TimeUnit.MINUTES.toMillis(10);

  /** The time that a failover waits for leaders that do not tell their ends. */
  private static final long SILENT_LEADERS_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The time that a failover waits for the source to tell what is going to be missing. */
  private static final long SILENT_SOURCE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final LinkEnvironment node;
  private final String link;
  private OptionalLong failingOverSinceNanos = OptionalLong.empty();
  private Future<Map<TopicPartition, Long>> sourceEnds = Future.succeededFuture(Map.of());
  private long askedMs;

  MirrorFacts(LinkEnvironment node, String link) {
    this.node = node;
    this.link = link;
  }

  Future<Void> round() {
    List<TopicImage> mirrors = node.mirrorsOf(link, state -> !state.isEnded());
    Future<Map<PartitionId, MirrorStatus>> reported =
        mirrors.isEmpty() ? Future.succeededFuture(Map.of()) : node.statuses(link);
    return reported.compose(
        statuses ->
            node.inTurn(mirrors.iterator(), topic -> store(topic, statuses))
                .compose(stored -> failOver(statuses)));
  }

  private Future<Void> store(TopicImage topic, Map<PartitionId, MirrorStatus> statuses) {
    MirrorImage mirror = topic.mirror().orElseThrow();
    String stopReason = "";
    long caughtUpMs = Long.MAX_VALUE;
    List<Gap> gaps = new ArrayList<>();
    for (int i = 0; i < topic.partitions().size(); i++) {
      MirrorStatus status = statuses.get(topic.partitionId(i));
      caughtUpMs = Math.min(caughtUpMs, status == null ? 0 : status.caughtUpMs());
      if (status != null) {
        gaps.addAll(status.gaps());
        // A leader that has seen the stop as a fact may not have seen the resumption yet.
        if (stopReason.isEmpty()
            && status.cause() == LagCause.STOPPED
            && status.state() != MirrorState.STOPPED) {
          stopReason = "partition " + i + ": " + status.reason();
        }
      }
    }
    if (mirror.state() == MirrorState.STOPPED) {
      stopReason = "";
    } else if (!stopReason.isEmpty()) {
      LOG.error("a mirror has stopped: link={} topic={} cause={}", link, topic.name(), stopReason);
    }
    boolean isCompacted =
        topic.settings().get(TopicSettings.CLEANUP_POLICY).contains(CleanupPolicy.COMPACT);
    long everyMs =
        isCompacted
            ? Math.min(
                CAUGHT_UP_EVERY_MS, topic.settings().get(TopicSettings.DELETE_RETENTION_MS) / 4)
            : CAUGHT_UP_EVERY_MS;
    return stopReason.isEmpty() && gaps.isEmpty() && caughtUpMs - mirror.caughtUpMs() <= everyMs
        ? Future.succeededFuture()
        : node.change(
            link,
            new LinkChange.NoteMirror(
                topic.id(), stopReason, caughtUpMs, mirror.with(0, gaps).gaps()));
  }

  private Future<Void> failOver(Map<PartitionId, MirrorStatus> statuses) {
    List<TopicImage> mirrors = node.mirrorsOf(link, MirrorState.FAILING_OVER::equals);
    if (mirrors.isEmpty() && node.image().requireLink(link).state() != MirrorState.FAILING_OVER) {
      failingOverSinceNanos = OptionalLong.empty();
      return Future.succeededFuture();
    }
    long nowNanos = node.time().monotonicNanos();
    if (failingOverSinceNanos.isEmpty()) {
      failingOverSinceNanos = OptionalLong.of(nowNanos);
      askedMs = node.time().wallClockMs();
      sourceEnds = askSource(mirrors);
    }
    if (!sourceEnds.isComplete()
        && nowNanos - failingOverSinceNanos.getAsLong() < SILENT_SOURCE_NANOS) {
      return Future.succeededFuture();
    }
    boolean isPatient = nowNanos - failingOverSinceNanos.getAsLong() < SILENT_LEADERS_NANOS;
    List<MirrorEnds> all = new ArrayList<>();
    for (TopicImage topic : mirrors) {
      List<PartitionEnd> ends = new ArrayList<>();
      for (PartitionImage partition : topic.partitions()) {
        MirrorStatus status = statuses.get(topic.partitionId(partition.partition()));
        PartitionEnd end =
            status != null && status.state() == MirrorState.FAILING_OVER ? status.end() : null;
        if (end == null && isPatient && partition.leader().isPresent()) {
          return Future.succeededFuture();
        }
        ends.add(end == null ? PartitionEnd.UNKNOWN : withNews(topic, partition.partition(), end));
      }
      all.add(new MirrorEnds(topic.id(), ends));
    }
    return node.change(
            link,
            new LinkChange.EndMirrors(MirrorState.FAILING_OVER, all, node.time().wallClockMs()))
        .onSuccess(ended -> failingOverSinceNanos = OptionalLong.empty())
        .onSuccess(ended -> LOG.warn("failed over: link={} topics={}", link, all.size()));
  }

  /** The ends of those topics at the source that are still the ones that were copied. */
  private Future<Map<TopicPartition, Long>> askSource(List<TopicImage> mirrors) {
    Map<String, String> ids =
        mirrors.stream()
            .map(topic -> topic.mirror().orElseThrow())
            .collect(Collectors.toMap(mirror -> mirror.source().value(), MirrorImage::sourceId));
    return node.ask(link, source -> source.topics(ids::containsKey))
        .map(
            catalog ->
                catalog.topics().stream()
                    .filter(topic -> topic.id().equals(ids.get(topic.name().value())))
                    .map(topic -> topic.name().value())
                    .collect(Collectors.toSet()))
        .compose(names -> node.ask(link, source -> source.endOffsets(names)));
  }

  private PartitionEnd withNews(TopicImage topic, int partition, PartitionEnd heard) {
    Long told =
        sourceEnds.succeeded()
            ? sourceEnds
                .result()
                .get(new TopicPartition(topic.mirror().orElseThrow().source(), partition))
            : null;
    return told == null || told < heard.sourceEndOffset()
        ? heard
        : new PartitionEnd(heard.endOffset(), told, askedMs);
  }
}
