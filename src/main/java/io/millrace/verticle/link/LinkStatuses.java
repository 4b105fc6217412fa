package io.millrace.verticle.link;

import io.millrace.bus.report.LinkReport;
import io.millrace.link.Mirrors;
import io.millrace.model.Metrics;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorStatus;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node's knowledge of links, as its report and its metrics.
 *
 * <p>Threading: safe from any thread.
 *
 * @param links those that the node supervises
 */
public record LinkStatuses(
    Supplier<ClusterImage> images,
    Mirrors mirrors,
    Supplier<Map<String, LinkStatus>> links,
    TimeSource time) {
  /**
   * @param about as {@link LinkReport#ask} makes it
   */
  public JsonObject report(String about) {
    String wanted = LinkReport.linkOf(about);
    Map<PartitionId, MirrorStatus> partitions = new HashMap<>();
    byLink()
        .forEach(
            (link, statuses) ->
                partitions.putAll(wanted.isEmpty() || wanted.equals(link) ? statuses : Map.of()));
    return new LinkReport(links.get(), partitions).toJson();
  }

  private Map<String, Map<PartitionId, MirrorStatus>> byLink() {
    ClusterImage image = images.get();
    Map<String, Map<PartitionId, MirrorStatus>> byLink = new TreeMap<>();
    mirrors
        .statuses()
        .forEach(
            (id, status) ->
                image
                    .topic(id.topicId())
                    .flatMap(TopicImage::readOnlyMirror)
                    .ifPresent(
                        mirror ->
                            byLink
                                .computeIfAbsent(mirror.link(), first -> new HashMap<>())
                                .put(id, status)));
    return byLink;
  }

  public void measure(Metrics metrics) {
    metrics.gauges(
        "millrace.link.lag.records",
        "Lag in offsets of the mirrors that this node leads, from the source's last known end"
            + " offsets.",
        () -> samples(all -> all.mapToLong(status -> Math.max(0, status.end().lag())).sum()));
    metrics.gauges(
        "millrace.link.lag.seconds",
        "Age of the oldest source write that may be missing from the mirrors that this node"
            + " leads.",
        () ->
            samples(
                all ->
                    all.mapToLong(status -> status.behindMs(time.wallClockMs())).max().orElse(0)
                        / 1_000.0));
    metrics.gauges(
        "millrace.link.partitions",
        "Mirror partitions that this node leads, by the cause of their lag.",
        this::causes);
    metrics.gauges(
        "millrace.link.failing",
        "1 on the controller's node while a link cannot copy topics, settings or groups' offsets.",
        () ->
            links.get().entrySet().stream()
                .map(
                    link ->
                        Metrics.Sample.of(
                            link.getValue().problem().isEmpty() ? 0 : 1, "link", link.getKey()))
                .toList());
  }

  private List<Metrics.Sample> samples(ToDoubleFunction<Stream<MirrorStatus>> value) {
    return byLink().entrySet().stream()
        .map(
            link ->
                Metrics.Sample.of(
                    value.applyAsDouble(link.getValue().values().stream()), "link", link.getKey()))
        .toList();
  }

  private List<Metrics.Sample> causes() {
    List<Metrics.Sample> samples = new ArrayList<>();
    byLink()
        .forEach(
            (link, statuses) ->
                statuses.values().stream()
                    .collect(Collectors.groupingBy(MirrorStatus::cause, Collectors.counting()))
                    .forEach(
                        (cause, count) ->
                            samples.add(
                                Metrics.Sample.of(count, "link", link, "cause", cause.text()))));
    return samples;
  }
}
