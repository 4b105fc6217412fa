package io.millrace.aging;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The periods of a run, as its journal has them. */
record Course(List<Period> periods) {
  /** A node that is back in sync leads again after 10 s, and its clients then have to follow. */
  private static final Duration AFTERMATH = Duration.ofSeconds(30);

  record Period(String name, Instant begin, Instant end, boolean hasEnded) {
    boolean contains(Instant time) {
      return !time.isBefore(begin) && !time.isAfter(end);
    }

    /** The part between these minutes, if the whole had 90. */
    Period part(int fromMinute, int toMinute) {
      Duration minute = Duration.between(begin, end).dividedBy(90);
      return new Period(
          name,
          begin.plus(minute.multipliedBy(fromMinute)),
          begin.plus(minute.multipliedBy(toMinute)),
          hasEnded);
    }

    /** The period with this begin that lasts at least so long. */
    Period prolongedTo(Duration length) {
      return new Period(name, begin, Collections.max(List.of(end, begin.plus(length))), hasEnded);
    }

    /** The period with this end that lasts at least so long. */
    Period backdatedTo(Duration length) {
      return new Period(name, Collections.min(List.of(begin, end.minus(length))), end, hasEnded);
    }
  }

  /** A period that has not ended lasts until now. */
  static Course read(Path run) throws IOException {
    List<Journal.Entry> entries = Journal.course(run).read();
    List<Period> periods = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      Journal.Entry first = entries.get(i);
      if (first.text().equals(AgingRun.BEGINS)) {
        Optional<Instant> end =
            entries.stream()
                .skip(i + 1L)
                .filter(later -> later.subject().equals(first.subject()))
                .map(Journal.Entry::time)
                .findFirst();
        periods.add(
            new Period(first.subject(), first.time(), end.orElse(Instant.now()), end.isPresent()));
      }
    }
    return new Course(periods);
  }

  Stream<Period> named(String pattern) {
    return periods.stream().filter(period -> period.name().matches(pattern));
  }

  /** Whether the time is in a period of such a name, or in its aftermath. */
  boolean explains(String pattern, Instant time) {
    return named(pattern)
        .anyMatch(
            each -> !time.isBefore(each.begin()) && time.isBefore(each.end().plus(AFTERMATH)));
  }
}
