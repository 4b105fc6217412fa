package io.millrace.aging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** The judgement of the files that an {@link AgingRun} has written. */
final class Verdict {
  private static final double MAX_GROWTH = 0.1;
  private static final int MIN_SAMPLES = 3;
  private static final int MIN_EVENTS = 10;
  private static final Pattern WARNING = Pattern.compile("(\\S+) (?:WARN |ERROR) \\[.*?\\] (.*)");

  /** The JVM and libraries that have no logger write these. */
  private static final Pattern UNLOGGED =
      Pattern.compile("Exception in thread|Terminating due|WARNING:|SEVERE:|.*VM warning");

  private final Path run;
  private final Course course;
  private final List<String> held = new ArrayList<>();
  private final List<String> broken = new ArrayList<>();

  Verdict(Path run) throws IOException {
    this.run = run;
    this.course = Course.read(run);
    judgeCourse();
    Optional<Course.Period> load = course.named(AgingRun.LOAD).findFirst();
    if (load.isPresent()) {
      judgeTallies(load.get());
      judgeGrowth(load.get());
      judgeWarnings();
    }
  }

  /** Takes the folder of a run, and exits with 1 unless everything has held. */
  public static void main(String[] arguments) throws IOException {
    Verdict verdict = new Verdict(Path.of(arguments[0]));
    verdict.held.forEach(line -> System.out.println("held    " + line));
    verdict.broken.forEach(line -> System.out.println("BROKEN  " + line));
    System.out.println(verdict.held.size() + " held, " + verdict.broken.size() + " broken");
    System.exit(verdict.broken.isEmpty() ? 0 : 1);
  }

  List<String> broken() {
    return broken;
  }

  private void judge(boolean holds, String format, Object... values) {
    (holds ? held : broken).add(String.format(Locale.ROOT, format, values));
  }

  private void judgeCourse() throws IOException {
    judge(course.named(AgingRun.RUN).anyMatch(Course.Period::hasEnded), "the run has ended");
    for (Cluster.Disturbance kind : Cluster.Disturbance.values()) {
      long times = course.named(kind + " .").count();
      judge(times > 0, "%s of a node: %d times", kind, times);
    }
    for (Journal.Entry each : Journal.findings(run).read()) {
      judge(false, "%s %s: %s", each.time(), each.subject(), each.text());
    }
    for (Journal.Entry each : Journal.failures(run).read()) {
      boolean isCaused = course.explains(Cause.DISTURBANCE, each.time());
      String when = isCaused ? "in a disturbance" : "without a disturbance";
      judge(isCaused, "%s %s failed %s: %s", each.time(), each.subject(), when, each.text());
    }
  }

  /** What has stopped happening in an old cluster counts as little as what never happened. */
  private void judgeTallies(Course.Period load) throws IOException {
    Map<String, List<Journal.Entry>> tallies = bySubject(Journal.tallies(run));
    judge(!tallies.isEmpty(), "the applications have kept tallies");
    tallies.forEach(
        (subject, entries) -> {
          long last = entries.get(entries.size() - 1).number();
          if (subject.startsWith(Tallies.MISSING)) {
            judge(last == 0, "%s: %,d", subject, last);
          } else {
            long[] late = sorted(entries, load.part(72, 90));
            long lately = late.length == 0 ? 0 : last - late[0];
            boolean isOften = last >= MIN_EVENTS && lately > 0;
            judge(isOften, "%s: %,d, and %,d of them in the last fifth", subject, last, lately);
          }
        });
  }

  /**
   * Compares the means of the first and the last twelve minutes of the last hour. In that time each
   * of the two younger nodes starts once. Their direct memory has two levels, each for half of that
   * time, so a median would be either. A shorter run scales these periods down, except for the
   * amounts of those two processes, which rise after each start.
   */
  private void judgeGrowth(Course.Period load) throws IOException {
    Map<String, List<Journal.Entry>> samples = bySubject(Journal.samples(run));
    for (String subject : Sampler.subjects()) {
      List<Journal.Entry> all = samples.getOrDefault(subject, List.of());
      Duration least = Sampler.restarts(subject) ? AgingRun.LIFETIME : Duration.ZERO;
      long[] early = sorted(all, load.part(30, 42).prolongedTo(least));
      long[] late = sorted(all, load.part(78, 90).backdatedTo(least));
      if (Math.min(early.length, late.length) < MIN_SAMPLES) {
        judge(false, "%s: too few samples", subject);
      } else {
        long from = LongStream.of(early).sum() / early.length;
        long to = LongStream.of(late).sum() / late.length;
        double growth = (double) (to - from) / from;
        judge(growth <= MAX_GROWTH, "%s: %,d to %,d, %+.1f %%", subject, from, to, 100 * growth);
      }
    }
  }

  private static Map<String, List<Journal.Entry>> bySubject(Journal journal) throws IOException {
    return journal.read().stream()
        .collect(Collectors.groupingBy(Journal.Entry::subject, TreeMap::new, Collectors.toList()));
  }

  private static long[] sorted(List<Journal.Entry> entries, Course.Period within) {
    return entries.stream()
        .filter(entry -> within.contains(entry.time()))
        .mapToLong(Journal.Entry::number)
        .sorted()
        .toArray();
  }

  private void judgeWarnings() throws IOException {
    Map<Cause, Integer> explained = new EnumMap<>(Cause.class);
    for (int node = 1; node <= Node.SOURCE; node++) {
      for (String line : Files.readAllLines(new Node(run, node).log())) {
        Matcher warning = WARNING.matcher(line);
        if (warning.matches()) {
          Instant time = LocalDateTime.parse(warning.group(1)).toInstant(ZoneOffset.UTC);
          Optional<Cause> cause = Cause.of(course, node, time, warning.group(2));
          cause.ifPresent(known -> explained.merge(known, 1, Integer::sum));
          // After its end, the run kills one node after the other.
          if (cause.isEmpty() && course.named(AgingRun.RUN).anyMatch(all -> all.contains(time))) {
            judge(false, "node %d warns without a cause: %s", node, line);
          }
        } else if (UNLOGGED.matcher(line).lookingAt()) {
          judge(false, "node %d prints: %s", node, line);
        }
      }
    }
    explained.forEach((cause, count) -> judge(true, "%d warnings because of %s", count, cause));
  }
}
