package io.millrace.aging;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;

/** A file of a run, with an entry on each line. Thread-safe; it can be read while it grows. */
record Journal(Path file) {
  record Entry(Instant time, String subject, String text) {
    long number() {
      return Long.parseLong(text);
    }
  }

  /** The beginning and the end of the start, of the load, and of each disturbance. */
  static Journal course(Path run) {
    return new Journal(run.resolve("course.tsv"));
  }

  /** Amounts that must not grow. */
  static Journal samples(Path run) {
    return new Journal(run.resolve("samples.tsv"));
  }

  /** How often things have happened so far, and how many records each reader still lacks. */
  static Journal tallies(Path run) {
    return new Journal(run.resolve("tallies.tsv"));
  }

  /** Calls that ended with an error, which only a disturbance can excuse. */
  static Journal failures(Path run) {
    return new Journal(run.resolve("failures.tsv"));
  }

  /** Wrong results, which nothing excuses. */
  static Journal findings(Path run) {
    return new Journal(run.resolve("findings.tsv"));
  }

  void add(String subject, Object text) {
    add(Instant.now(), subject, text);
  }

  void add(Instant time, String subject, Object text) {
    String line = time + "\t" + subject + "\t" + text.toString().replaceAll("\\s+", " ") + "\n";
    try {
      Files.writeString(file, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<Entry> read() throws IOException {
    if (!Files.exists(file)) {
      return List.of();
    }
    return Files.readAllLines(file).stream()
        .map(line -> line.split("\t", 3))
        .map(fields -> new Entry(Instant.parse(fields[0]), fields[1], fields[2]))
        .toList();
  }
}
