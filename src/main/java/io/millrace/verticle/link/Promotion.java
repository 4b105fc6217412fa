package io.millrace.verticle.link;

import io.millrace.link.MirrorTopics;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LagCause;
import io.millrace.model.link.LinkChange;
import io.millrace.model.link.LinkChange.MirrorEnds;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorImage.PartitionEnd;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The end of a link's promotion, and the watch over its source afterwards.
 *
 * <p>Threading: the verticle's context.
 */
final class Promotion {
  private static final Logger LOG = LoggerFactory.getLogger(Promotion.class);
  private static final long WATCH_MS = TimeUnit.MINUTES.toMillis(10);

  private final LinkEnvironment node;
  private final String link;

  Promotion(LinkEnvironment node, String link) {
    this.node = node;
    this.link = link;
  }

  boolean isUnderWay() {
    return node.image().requireLink(link).state() == MirrorState.PROMOTING
        || !promoting().isEmpty();
  }

  private List<TopicImage> promoting() {
    return node.mirrorsOf(link, MirrorState.PROMOTING::equals);
  }

  /**
   * Ends the promotion if nothing is missing.
   *
   * @param statuses from before topics and offsets were copied last
   * @return what it waits for; empty if it has ended
   */
  Future<String> proceed(Map<PartitionId, MirrorStatus> statuses) {
    List<TopicImage> mirrors = promoting();
    int quietMs = node.image().requireLink(link).settings().get(LinkSettings.PROMOTION_QUIET_MS);
    Map<TopicPartition, Long> ends = new HashMap<>();
    List<MirrorEnds> all = new ArrayList<>();
    for (TopicImage topic : mirrors) {
      List<PartitionEnd> ofTopic = new ArrayList<>();
      for (int i = 0; i < topic.partitions().size(); i++) {
        MirrorStatus status = statuses.get(topic.partitionId(i));
        String obstacle =
            status == null ? "its leader here has not reported" : obstacle(status, quietMs);
        if (status == null || !obstacle.isEmpty()) {
          return Future.succeededFuture(new TopicPartition(topic.name(), i) + ": " + obstacle);
        }
        ends.put(
            new TopicPartition(topic.mirror().orElseThrow().source(), i), status.end().endOffset());
        ofTopic.add(status.end());
      }
      all.add(new MirrorEnds(topic.id(), ofTopic));
    }
    return node.ask(link, source -> source.endOffsets(sourceNames(mirrors)))
        .compose(
            theirs ->
                theirs.equals(ends)
                    ? end(all)
                    : Future.succeededFuture("the source is still written to"));
  }

  private static String obstacle(MirrorStatus status, int quietMs) {
    PartitionEnd end = status.end();
    if (status.cause() != LagCause.NONE) {
      return status.reason();
    } else if (status.state() != MirrorState.PROMOTING || status.quietMs() < 0) {
      return "the source has not answered yet";
    } else if (end.endOffset() != end.sourceEndOffset()) {
      return "the source ends at offset %s, the mirror at %s"
          .formatted(end.sourceEndOffset(), end.endOffset());
    } else if (!status.gaps().isEmpty()) {
      return "records that the source has deleted are not yet noted as missing";
    } else if (status.quietMs() < quietMs) {
      return "the source must have had no write for %s ms".formatted(quietMs);
    }
    return status.isSettled()
        ? ""
        : "a transaction is open at the source, or replicas here lack records";
  }

  private Future<String> end(List<MirrorEnds> all) {
    return node.change(
            link, new LinkChange.EndMirrors(MirrorState.PROMOTING, all, node.time().wallClockMs()))
        .onSuccess(ended -> LOG.info("promoted: link={} topics={}", link, all.size()))
        .map(
            ended ->
                isUnderWay() ? "the link has mirrors that are paused, stopped or resumed" : "");
  }

  private static Set<String> sourceNames(List<TopicImage> mirrors) {
    return mirrors.stream()
        .map(topic -> topic.mirror().orElseThrow().source().value())
        .collect(Collectors.toSet());
  }

  /** The mirrors that have ended lately, and whose source has had writes since. */
  Future<List<String>> stillWritten() {
    long sinceMs = node.time().wallClockMs() - WATCH_MS;
    List<TopicImage> ended =
        node.mirrorsOf(link, MirrorState::isEnded).stream()
            .filter(topic -> ending(topic).timeMs() > sinceMs)
            .toList();
    if (ended.isEmpty()) {
      return Future.succeededFuture(List.of());
    }
    // A topic that has become a mirror in turn grows by what is written here.
    return node.ask(link, source -> source.topics(sourceNames(ended)::contains))
        .map(
            catalog ->
                catalog.topics().stream()
                    .filter(topic -> !MirrorTopics.isMirror(topic))
                    .map(topic -> topic.name().value())
                    .collect(Collectors.toSet()))
        .compose(names -> node.ask(link, source -> source.endOffsets(names)))
        .map(
            theirs ->
                ended.stream()
                    .filter(topic -> hasGrown(topic, theirs))
                    .map(topic -> topic.name().value())
                    .toList());
  }

  private static MirrorImage.Ending ending(TopicImage topic) {
    return topic.mirror().flatMap(MirrorImage::ending).orElseThrow();
  }

  private static boolean hasGrown(TopicImage topic, Map<TopicPartition, Long> theirs) {
    List<PartitionEnd> ends = ending(topic).ends();
    TopicName source = topic.mirror().orElseThrow().source();
    return IntStream.range(0, ends.size())
        .filter(i -> ends.get(i).sourceEndOffset() >= 0)
        .anyMatch(
            i ->
                theirs.getOrDefault(new TopicPartition(source, i), -1L)
                    > ends.get(i).sourceEndOffset());
  }
}
