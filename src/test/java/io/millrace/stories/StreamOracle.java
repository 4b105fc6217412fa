package io.millrace.stories;

import io.millrace.stories.Application.Settings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The expectations of an application that continues from what its last reader reported. It gets
 * each record that it has asked for once and in order, or a gap if that was deleted.
 */
class StreamOracle extends Oracle {
  /** The expectations in one partition. */
  static final class Place {
    /** No earlier record may come. */
    int allowedFrom;

    /** No record from here on may be left out without a gap. */
    int dueFrom;

    Place(int allowedFrom, int dueFrom) {
      this.allowedFrom = allowedFrom;
      this.dueFrom = dueFrom;
    }
  }

  final Settings settings;
  final Map<Log, Place> places = new HashMap<>();
  private final Set<String> named = new HashSet<>();
  private boolean hasPattern;

  /** The records that an earlier condition may have passed over. */
  private final Set<Written> optional = new HashSet<>();

  StreamOracle(Settings settings) {
    this.settings = settings;
  }

  final boolean hasAskedFor(String topic) {
    return hasPattern || named.contains(topic);
  }

  final boolean hasBegun() {
    return hasPattern || !named.isEmpty();
  }

  final void askFor(List<String> names, boolean isPattern) {
    named.addAll(names);
    hasPattern = isPattern;
  }

  /** The place at which the application's own start begins now. */
  final int asAsked(Log log) {
    long older =
        log.records.stream().filter(each -> each.timestampMs() < settings.timestampMs()).count();
    int offset =
        switch (settings.start()) {
          case DEFAULT -> log.size();
          case COUNT -> log.size() - 1;
          case TIMESTAMP -> (int) older;
          case EARLIEST, TABLE -> 0;
        };
    return Math.max(log.deleted, offset);
  }

  @Override
  void onCreated(Log log) {
    if (hasAskedFor(log.topic)) {
      places.put(log, new Place(0, 0));
    }
  }

  @Override
  void onSubscribing(List<String> names, boolean isPattern) {
    for (Log log : logs()) {
      if (names.contains(log.topic) && !places.containsKey(log)) {
        int start = hasBegun() ? log.deleted : asAsked(log);
        places.put(log, new Place(start, start));
      }
    }
    askFor(names, isPattern);
  }

  @Override
  void onWriting(Log log, Written record) {
    super.onWriting(log, record);
    if (!condition.matches(record)) {
      optional.add(record);
    }
  }

  @Override
  final void onCondition(Condition next) {
    super.onCondition(next);
    logs().stream()
        .flatMap(log -> log.records.stream())
        .filter(record -> !next.matches(record))
        .forEach(optional::add);
  }

  /** True if a record that the application has had may come again. */
  boolean mayRepeat(Log log, int offset) {
    return false;
  }

  /** True if a record may be left out without a gap. */
  boolean isOptional(Log log, Written record) {
    return optional.contains(record);
  }

  /** True if a gap may name records that still exist. */
  boolean maySkip(Log log) {
    return false;
  }

  @Override
  void judge(Log log, int offset, boolean isRemoval) {
    Place place = placeIn(log);
    require(
        offset >= place.allowedFrom || mayRepeat(log, offset),
        "this record was not asked for, or is a repeat");
    pass(log, offset, offset + 1);
    place.allowedFrom = offset + 1;
  }

  @Override
  void takeBack(Log log, int offset) {
    Place place = placeIn(log);
    place.allowedFrom = place.dueFrom = offset;
  }

  @Override
  void judgeGap(Log log, long fromOffset, long toOffset) {
    require(fromOffset < toOffset, "this gap is empty, or goes back");
    require(toOffset <= log.deleted || maySkip(log), "this gap is needless");
    pass(log, fromOffset, toOffset);
  }

  private void pass(Log log, long fromOffset, long toOffset) {
    Place place = placeIn(log);
    Written skipped = firstDue(log, fromOffset);
    require(skipped == null, "there was no gap for " + skipped);
    place.dueFrom = Math.max(place.dueFrom, (int) toOffset);
  }

  final Place placeIn(Log log) {
    require(places.containsKey(log), "it has not asked for " + log);
    return places.getOrDefault(log, new Place(0, 0));
  }

  private Written firstDue(Log log, long endOffset) {
    return log.records.stream()
        .limit(endOffset)
        .skip(placeIn(log).dueFrom)
        .filter(record -> !isOptional(log, record))
        .findFirst()
        .orElse(null);
  }

  @Override
  final String missing() {
    return logs().stream()
        .filter(places::containsKey)
        .map(log -> firstDue(log, log.size()))
        .filter(Objects::nonNull)
        .map(Written::toString)
        .findFirst()
        .orElse(null);
  }
}
