package io.millrace.verticle.diagnosis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.diagnosis.GroupLag;
import io.millrace.model.Metrics;
import io.millrace.model.Metrics.Sample;
import io.millrace.verticle.diagnosis.GroupExaminer.Lags;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * The metrics of the lags that were found last. A scrape reads only these, so it waits for nobody.
 *
 * <p>Threading: thread-safe.
 */
final class GroupLagMeters {
  /** Clients choose the ids, which would otherwise decide on the size of a scrape. */
  private static final int MAX_ID_CHARS = 1_000;

  private static final Comparator<GroupLag> OLDEST_FIRST =
      Comparator.comparingLong((GroupLag lag) -> lag.behindMs().orElse(Long.MAX_VALUE))
          .thenComparingLong(GroupLag::behindTransaction)
          .thenComparingLong(GroupLag::records)
          .reversed()
          .thenComparing(GroupLag::groupId)
          .thenComparing(GroupLag::topic);

  /** The order of empty groups. The lag of an abandoned one only gets older. */
  private static final Comparator<GroupLag> LAST_ACTIVE_FIRST =
      Comparator.comparing((GroupLag lag) -> !lags(lag))
          .thenComparingLong(lag -> lag.behindMs().orElse(Long.MAX_VALUE));

  private final int maxLags;
  private final Predicate<String> isCoordinatedHere;
  private volatile Shown shown = Shown.NOTHING;

  private record Shown(List<GroupLag> lags, List<Sample> omitted, List<Sample> unknown) {
    static final Shown NOTHING = new Shown(List.of(), List.of(), List.of());
  }

  /**
   * @param isCoordinatedHere asked at each scrape, so that a group which has moved is not reported
   *     by two nodes
   */
  GroupLagMeters(Metrics metrics, int maxLags, Predicate<String> isCoordinatedHere) {
    this.maxLags = maxLags;
    this.isCoordinatedHere = isCoordinatedHere;
    metrics.gauges(
        "millrace.group.lag.records",
        "Consumer lag: the readable records after a group's committed offsets.",
        () -> samples(lag -> DoubleStream.of((double) lag.records())));
    metrics.gauges(
        "millrace.group.lag.seconds",
        "Age of the oldest record that a group has not committed; 0 if there is none.",
        () -> samples(lag -> lag.behindMs().stream().mapToDouble(ms -> ms / 1_000.0)));
    metrics.gauges(
        "millrace.group.behind.transaction.records",
        "Records that a group cannot read until an open transaction ends; they are not in its lag.",
        () -> samples(lag -> DoubleStream.of((double) lag.behindTransaction())));
    metrics.gauges(
        "millrace.queue.lag.records",
        "Unfinished records of a queue, by what they wait for.",
        this::queueSamples);
    metrics.gauges(
        "millrace.group.lag.omitted",
        "Lag series omitted because of metrics.max.group.lags or the group's id.",
        () -> shown.omitted());
    metrics.gauges(
        "millrace.group.lag.unknown",
        "Groups whose lag is unknown, because a partition did not respond or the check timed"
            + " out.",
        () -> shown.unknown());
  }

  void show(Lags found) {
    List<GroupLag> kept = chosen(found);
    shown =
        new Shown(
            kept,
            List.of(Sample.of(found.known().size() - kept.size())),
            List.of(Sample.of(found.unknownGroups())));
  }

  /**
   * The lags that get series: first those of groups with members. An application that has failed
   * leaves an empty group, so up to a tenth goes to empty groups before live ones without a lag.
   */
  private List<GroupLag> chosen(Lags found) {
    Map<Boolean, List<GroupLag>> byEmptiness =
        found.known().stream()
            .filter(lag -> isLabel(lag.groupId()))
            .sorted(OLDEST_FIRST)
            .collect(Collectors.partitioningBy(lag -> found.emptyGroups().contains(lag.groupId())));
    List<GroupLag> live = byEmptiness.getOrDefault(false, List.of());
    List<GroupLag> empty = byEmptiness.getOrDefault(true, List.of());
    long reserved = Math.min(maxLags / 10, empty.stream().filter(GroupLagMeters::lags).count());
    long liveCount =
        Math.max(maxLags - reserved, live.stream().filter(GroupLagMeters::lags).count());
    return Stream.concat(live.stream().limit(liveCount), empty.stream().sorted(LAST_ACTIVE_FIRST))
        .limit(maxLags)
        .toList();
  }

  private static boolean lags(GroupLag lag) {
    return lag.records() + lag.behindTransaction() > 0;
  }

  /** Not even the groups are known. */
  void showNothing() {
    shown = Shown.NOTHING;
  }

  /** Two ids that are no Unicode could come out as the same label. */
  private static boolean isLabel(String groupId) {
    return groupId.length() <= MAX_ID_CHARS && UTF_8.newEncoder().canEncode(groupId);
  }

  private List<Sample> samples(Function<GroupLag, DoubleStream> known) {
    return shown.lags().stream()
        .filter(lag -> isCoordinatedHere.test(lag.groupId()))
        .flatMap(
            lag ->
                known
                    .apply(lag)
                    .mapToObj(
                        value -> Sample.of(value, "group", lag.groupId(), "topic", lag.topic())))
        .toList();
  }

  private List<Sample> queueSamples() {
    List<Sample> samples = new ArrayList<>();
    for (GroupLag lag : shown.lags()) {
      lag.queue()
          .filter(counts -> isCoordinatedHere.test(lag.groupId()))
          .ifPresent(
              counts ->
                  counts
                      .unfinished()
                      .forEach(
                          (state, records) ->
                              samples.add(
                                  Sample.of(
                                      (double) records,
                                      "group",
                                      lag.groupId(),
                                      "topic",
                                      lag.topic(),
                                      "state",
                                      state))));
    }
    return samples;
  }
}
