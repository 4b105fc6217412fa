package io.millrace.server;

import io.millrace.bus.report.JournalReport;
import io.millrace.diagnosis.JournalEntry;
import io.millrace.diagnosis.JournalEntry.Event;
import io.millrace.diagnosis.JournalEntry.Kind;
import io.millrace.model.RemovalListener;
import io.millrace.model.TimeSource;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The journal of the records that have left this node, and of the orders that it took. A line is
 * written by the next {@link #write}; its repetitions are merged for a minute. Nobody waits for it:
 * lines that do not fit into memory are counted, and a later line says how many.
 *
 * <p>Threading: thread-safe. Only {@link #write} and {@link #read} block.
 */
final class RemovalJournal implements RemovalListener {
  private static final Logger LOG = LoggerFactory.getLogger(RemovalJournal.class);
  private static final int FILES = 4;
  private static final long MERGE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_WAITING = 20_000;
  private static final int MAX_REPORTED = 2_000;

  private final TimeSource time;
  private final RotatingFile file;

  // Guarded by this.
  private final List<JournalEntry> due = new ArrayList<>();
  private final Set<Series> recent = new HashSet<>();
  private final Map<Series, JournalEntry> repeated = new LinkedHashMap<>();
  private long mergingSinceNanos;
  private long lostLines;
  private Runnable onAdded = () -> {};

  // Guarded by file.
  private boolean isFailing;

  private record Series(Event event, int partition) {}

  /**
   * @param limitBytes of all its files
   */
  RemovalJournal(Path dataDirectory, long limitBytes, TimeSource time) {
    this.time = time;
    this.file =
        new RotatingFile(
            dataDirectory.resolve("journal"), "removals.jsonl", limitBytes / FILES, FILES);
    this.mergingSinceNanos = time.monotonicNanos();
  }

  @Override
  public void onRemoved(Records records, Fate fate) {
    if (records.fromOffset() < records.endOffset() || fate != Fate.HIDDEN) {
      add(Kind.REMOVED, records, records.reason().label(), JournalEntry.label(fate));
    }
  }

  @Override
  public void onEvicted(Records records, Eviction cause) {
    add(Kind.EVICTED, records, JournalEntry.label(cause), "");
  }

  private void add(Kind kind, Records records, String reason, String fate) {
    long nowMs = time.wallClockMs();
    Event event =
        new Event(
            kind,
            records.name().topic().value(),
            records.id().topicId().toString(),
            reason,
            fate,
            "");
    add(
        new JournalEntry(
            nowMs,
            nowMs,
            event,
            records.name().partition(),
            records.fromOffset(),
            records.endOffset()));
  }

  /** Sets the task that runs for each line; it must not block. */
  synchronized void onAdded(Runnable task) {
    onAdded = task;
  }

  /** Whether {@link #write} has nothing to do until a line is added. */
  synchronized boolean isIdle() {
    return due.isEmpty() && recent.isEmpty() && repeated.isEmpty() && lostLines == 0;
  }

  synchronized void add(JournalEntry entry) {
    if (isIdle()) {
      mergingSinceNanos = time.monotonicNanos();
    }
    onAdded.run();
    Series series = new Series(entry.event(), entry.partition());
    JournalEntry earlier = repeated.get(series);
    if (earlier != null && earlier.adjoins(entry)) {
      repeated.put(series, earlier.merge(entry));
    } else if (due.size() + repeated.size() >= MAX_WAITING) {
      lostLines++;
    } else if (earlier == null && recent.contains(series)) {
      repeated.put(series, entry);
    } else {
      due.add(entry);
      if (recent.size() < MAX_WAITING / 2) {
        recent.add(series);
      }
    }
  }

  /**
   * Writes the lines that are due. Those that the disk refuses wait for the next call: the removal
   * that frees a full disk must not go untold.
   *
   * @param isLast whether to write repetitions before their minute is over
   */
  void write(boolean isLast) {
    synchronized (file) {
      List<JournalEntry> lines = dueLines(isLast);
      try (file) {
        for (JournalEntry line : lines) {
          file.write(JournalReport.json(line));
        }
      } catch (IOException e) {
        if (!isFailing) {
          LOG.warn("cannot write {}, retrying: {}", file.file(0), e.toString());
        }
        isFailing = true;
        return;
      }
      isFailing = false;
      onWritten(lines.size());
      log(lines);
    }
  }

  private synchronized List<JournalEntry> dueLines(boolean isLast) {
    if (isLast || time.monotonicNanos() - mergingSinceNanos >= MERGE_NANOS) {
      mergingSinceNanos = time.monotonicNanos();
      due.addAll(repeated.values());
      recent.retainAll(repeated.keySet());
      repeated.clear();
    }
    if (lostLines > 0 && due.size() <= MAX_WAITING) {
      due.add(JournalEntry.gap(time.wallClockMs(), lostLines + " lines could not be written"));
      lostLines = 0;
    }
    return List.copyOf(due);
  }

  private synchronized void onWritten(int lines) {
    due.subList(0, lines).clear();
  }

  private static void log(List<JournalEntry> lines) {
    Map<Event, Long> offsets = new LinkedHashMap<>();
    for (JournalEntry line : lines) {
      if (line.event().kind() == Kind.REMOVED && line.fromOffset() < line.endOffset()) {
        offsets.merge(line.event(), line.endOffset() - line.fromOffset(), Long::sum);
      }
    }
    offsets.forEach(
        (event, count) ->
            LOG.info(
                "removed records: topic={} reason={} offsets={} fate={}",
                event.topic(),
                event.reason(),
                count,
                event.fate()));
  }

  /** The newest lines about a topic or all topics, written or not, with gaps for those it lacks. */
  List<JournalEntry> read(String topic) {
    List<JournalEntry> found = new ArrayList<>();
    boolean isCut;
    synchronized (file) {
      isCut = Files.exists(file.file(FILES - 1));
      for (int number = FILES - 1; number >= 0; number--) {
        read(file.file(number), topic, found);
      }
      found.addAll(waiting());
    }
    found.removeIf(
        entry -> !entry.event().topic().isEmpty() && !entry.event().topic().equals(topic));
    found.sort(Comparator.comparingLong(JournalEntry::lastMs));
    // Orders are few, and older than the many removals that they explain.
    List<JournalEntry> newest = new ArrayList<>();
    for (int i = found.size() - 1; i >= 0 && newest.size() < MAX_REPORTED; i--) {
      if (newest.size() < MAX_REPORTED / 2 || found.get(i).partition() < 0) {
        newest.add(found.get(i));
      }
    }
    if (!found.isEmpty() && (isCut || newest.size() < found.size())) {
      long completeFromMs = newest.get(Math.min(newest.size(), MAX_REPORTED / 2) - 1).firstMs();
      newest.add(JournalEntry.gap(completeFromMs, "earlier lines may be left out"));
    }
    Collections.reverse(newest);
    return newest;
  }

  private synchronized List<JournalEntry> waiting() {
    return Stream.concat(due.stream(), repeated.values().stream()).toList();
  }

  private void read(Path path, String topic, List<JournalEntry> found) {
    if (!Files.exists(path)) {
      return;
    }
    String quoted = '"' + topic + '"';
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(Files.newInputStream(path), StandardCharsets.UTF_8))) {
      long writtenMs = Files.getLastModifiedTime(path).toMillis();
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.contains(quoted) || !line.contains("\"topic\":") || !line.endsWith("}")) {
          found.add(parse(line, writtenMs));
        }
      }
    } catch (IOException e) {
      LOG.warn("cannot read {}: {}", path, e.toString());
      found.add(JournalEntry.gap(time.wallClockMs(), "a file cannot be read"));
    }
  }

  private static JournalEntry parse(String line, long writtenMs) {
    try {
      return JournalReport.entry(new JsonObject(line));
    } catch (RuntimeException e) {
      return JournalEntry.gap(writtenMs, "an earlier line is corrupt");
    }
  }
}
