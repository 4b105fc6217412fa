package io.millrace.aging;

import io.millrace.testing.ScrapedMetrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures the nodes and the store, and keeps what helps to explain a growth in {@code details}.
 */
final class Sampler {
  static final String HEAP = "heap after collection";
  static final String FILES = "files on disk";
  static final String OBJECTS = "objects in the store";

  /** The series of each amount that nodes report themselves. */
  static final Map<String, String> METRICS =
      Map.of(
          "direct memory", "jvm_buffer_memory_used_bytes{id=\"direct\"}",
          "threads", "jvm_threads_live_threads",
          "open files", "process_files_open_files");

  private static final int ROUNDS_PER_COLLECTION = 4;

  private final Path run;
  private final Cluster cluster;
  private final Tallies tallies;
  private final Journal samples;
  private int round;

  Sampler(Path run, Cluster cluster, Tallies tallies) {
    this.run = run;
    this.cluster = cluster;
    this.tallies = tallies;
    this.samples = Journal.samples(run);
  }

  static String subject(int node, String amount) {
    return "node " + node + ": " + amount;
  }

  /** Whether a subject is of a process that the run ends and starts again. */
  static boolean restarts(String subject) {
    return subject.startsWith("node ")
        && !subject.startsWith(subject(Cluster.OLDEST, ""))
        && !subject.endsWith(FILES);
  }

  static List<String> subjects() {
    Stream<String> ofNodes =
        Stream.concat(Stream.of(HEAP, FILES), METRICS.keySet().stream())
            .flatMap(amount -> Cluster.NODES.stream().map(node -> subject(node, amount)));
    return Stream.concat(ofNodes, Stream.of(OBJECTS)).sorted().toList();
  }

  void sample() throws IOException, InterruptedException {
    Path details = Files.createDirectories(run.resolve("details/%04d".formatted(++round)));
    List<String> files = filesBelow("store").collect(Collectors.toCollection(ArrayList::new));
    samples.add(OBJECTS, files.size());
    for (int node : Cluster.NODES) {
      List<String> own = filesBelow("node-" + node).toList();
      samples.add(subject(node, FILES), own.size());
      files.addAll(own);
    }
    Files.write(details.resolve("files"), files);
    for (Event event : Event.values()) {
      event
          .files()
          .map(pattern -> files.stream().filter(pattern.asMatchPredicate()).toList())
          .ifPresent(shown -> tallies.countGone(event, shown));
    }
    tallies.writeTo(Journal.tallies(run));
    for (int node : Cluster.NODES) {
      sampleProcess(node, details);
    }
    Files.writeString(details.resolve("problems"), cluster.admin().get("/v1/problems"));
  }

  private void sampleProcess(int node, Path details) throws IOException, InterruptedException {
    String text = cluster.admin().at(node).get("/metrics");
    Map<String, Double> values = ScrapedMetrics.values(text);
    METRICS.forEach(
        (amount, series) -> samples.add(subject(node, amount), values.get(series).longValue()));
    if ((round + node) % ROUNDS_PER_COLLECTION == 0) {
      Files.writeString(details.resolve("metrics-" + node), text);
      long bytes = cluster.node(node).liveHeapBytes(details.resolve("classes-" + node));
      samples.add(subject(node, HEAP), bytes);
    }
  }

  /** Files and empty folders. Unlike {@link Files#walk}, it bears that they vanish meanwhile. */
  private Stream<String> filesBelow(String path) {
    String[] names = run.resolve(path).toFile().list();
    return names == null || names.length == 0
        ? Stream.of(path)
        : Stream.of(names).sorted().flatMap(name -> filesBelow(path + "/" + name));
  }
}
