package io.millrace.verticle.link;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.ComparisonRequest;
import io.millrace.model.link.LagCause;
import io.millrace.model.link.LinkChange;
import io.millrace.model.link.LinkChange.MirrorEnds;
import io.millrace.model.link.LinkComparison;
import io.millrace.model.link.LinkComparison.Finding;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.MirrorImage.PartitionEnd;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The end of a link's promotion: by the switch once both sides are equal, or at its time limit.
 *
 * <p>Threading: the verticle's context.
 */
final class Promotion {
  private static final Logger LOG = LoggerFactory.getLogger(Promotion.class);

  private final LinkEnvironment node;
  private final String link;
  private Optional<LinkComparison> comparison = Optional.empty();
  private String calledOff = "";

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
   * @param notes why topics and groups were not copied
   * @return what it waits for; empty if it has ended
   */
  Future<String> proceed(Map<PartitionId, MirrorStatus> statuses, Map<String, String> notes) {
    LinkImage before = node.image().requireLink(link);
    List<TopicImage> mirrors = promoting();
    int quietMs = before.settings().get(LinkSettings.PROMOTION_QUIET_MS);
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
    return compare(before, mirrors, notes)
        .compose(
            difference ->
                difference.isEmpty()
                    ? node.ask(link, source -> source.endOffsets(sourceNames(mirrors)))
                        .compose(
                            theirs ->
                                theirs.equals(ends)
                                    ? end(before, all)
                                    : Future.succeededFuture("the source is still written to"))
                    : Future.succeededFuture(difference));
  }

  /** The gravest finding that holds the promotion up; empty if there is none. */
  private Future<String> compare(
      LinkImage now, List<TopicImage> mirrors, Map<String, String> notes) {
    List<String> only =
        now.state() == MirrorState.PROMOTING
            ? List.of()
            : mirrors.stream().map(topic -> topic.name().value()).toList();
    ComparisonRequest request =
        new ComparisonRequest(ComparisonRequest.OF_PROMOTION, only, now.terms().accepted(), false);
    return new Comparison(node, now, request, notes, this::isUnderWay)
        .run()
        .map(
            made -> {
              comparison = Optional.of(made);
              return made.findings().stream()
                  .filter(each -> each.verdict().holdsPromotion())
                  .map(Finding::text)
                  .findFirst()
                  .orElse("");
            });
  }

  /** The last comparison that a promotion has made on this node. */
  Optional<LinkComparison> comparison() {
    return comparison;
  }

  /** Calls the promotion off if its time is over. It needs no source, which may be silent. */
  Future<Void> enforceTimeLimit(String waitsFor) {
    LinkImage now = node.image().requireLink(link);
    if (!isUnderWay()) {
      return Future.succeededFuture();
    }
    calledOff = "";
    if (!now.terms().isOver(node.time().wallClockMs())) {
      return Future.succeededFuture();
    }
    boolean isWhole = now.state() == MirrorState.PROMOTING;
    List<TopicName> named =
        isWhole ? List.of() : promoting().stream().map(TopicImage::name).toList();
    return node.change(link, new LinkChange.SwitchLink(MirrorState.COPYING, named))
        .onSuccess(
            resumed -> {
              calledOff =
                  "cancelled at its time limit" + (waitsFor.isEmpty() ? "" : ": " + waitsFor);
              LOG.warn("the promotion of link {} is {}", link, calledOff);
            });
  }

  /** A sentence about a promotion whose time ran out lately. */
  Optional<String> calledOff() {
    boolean isOld =
        node.image()
            .requireLink(link)
            .terms()
            .isOver(node.time().wallClockMs() - SourceWatch.WATCH_MS);
    return isOld || calledOff.isEmpty() ? Optional.empty() : Optional.of(calledOff);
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

  private Future<String> end(LinkImage compared, List<MirrorEnds> all) {
    if (!compared.equals(node.image().requireLink(link))) {
      return Future.succeededFuture("the link has changed during the comparison");
    }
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
}
