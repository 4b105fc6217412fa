package io.millrace.server;

import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.directory.NodeManifest;
import io.millrace.server.GivenSettings.Given;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The choice of a container's data directory. A Compose file for Kafka mounts its volume where that
 * image keeps its data, and records anywhere else would go with the container.
 */
final class KafkaVolumes {
  private static final String IMAGES_OWN = "/var/lib/millrace";

  private static final List<String> USUAL =
      List.of(
          "/var/lib/kafka/data",
          "/bitnami/kafka/data",
          "/tmp/kraft-combined-logs",
          "/tmp/kafka-logs",
          "/kafka");

  /** Files that only Kafka writes. Its meta.properties and segments could pass for ours. */
  private static final List<String> KAFKAS_FILES =
      List.of(
          "bootstrap.checkpoint",
          "recovery-point-offset-checkpoint",
          "replication-offset-checkpoint",
          ".kafka_cleanshutdown");

  private final Path root;
  private final GivenSettings own;

  /**
   * @param root the root of the file system
   */
  KafkaVolumes(Path root, GivenSettings own) {
    this.root = root;
    this.own = own;
  }

  /** The reason to leave a directory alone, if it is Kafka's. */
  static Optional<String> refusal(Path directory) {
    return KAFKAS_FILES.stream()
        .filter(name -> Files.exists(directory.resolve(name)))
        .filter(name -> !Files.exists(directory.resolve(NodeManifest.FILE)))
        .findFirst()
        .map(
            name ->
                String.format(
                    "%s has Kafka's files, such as %s, which Millrace does not read and has not"
                        + " changed; use an empty volume or name another directory with --data,"
                        + " and copy the records from a running Kafka with 'millrace link'",
                    directory, name));
  }

  /** Sets data.dir, unless someone has chosen another than the image's. */
  void apply(Optional<Given> logDirs) {
    Optional<Given> chosen = own.find("data.dir");
    if (chosen.isEmpty()) {
      logDirs.ifPresent(given -> own.give("data.dir", given));
      return;
    }
    try {
      List<Path> places =
          Stream.concat(logDirs.map(Given::text).stream(), USUAL.stream())
              .map(this::at)
              .distinct()
              .toList();
      List<Path> volumes = onVolumes(places, logDirs.isPresent());
      Path used =
          chosen.get().equals(new Given(IMAGES_OWN, "environment MILLRACE_DATA_DIR"))
              ? choose(places, volumes)
              : at(chosen.get().text());
      logDirs.filter(given -> !at(given.text()).equals(used)).ifPresent(own::ignore);
      volumes.stream()
          .filter(volume -> !used.startsWith(volume))
          .forEach(
              volume -> own.warn(volume + " is on a volume, and unused: the data is in " + used));
    } catch (IOException | InvalidPathException e) {
      own.problems().add("the volumes cannot be used, and must be open to this user: " + e);
    }
  }

  /** The place that has a node's data, else the first on a volume, else the image's own. */
  private Path choose(List<Path> places, List<Path> volumes) throws IOException {
    // A volume that is mounted elsewhere than before has its data one level down or up.
    Set<Path> near = new LinkedHashSet<>(places);
    Stream.of(IMAGES_OWN, IMAGES_OWN + "/data", "/bitnami/kafka", "/var/lib/kafka")
        .forEach(place -> near.add(at(place)));
    near.forEach(place -> refusal(place).ifPresent(own.problems()::add));
    for (Path volume : volumes) {
      if (Files.isDirectory(volume) && !hasNode(volume)) {
        try (Stream<Path> below = Files.list(volume)) {
          below.forEach(place -> refusal(place).ifPresent(own.problems()::add));
        }
      }
    }
    List<Path> used = near.stream().filter(KafkaVolumes::hasNode).toList();
    Path chosen = Stream.concat(used.stream(), volumes.stream()).findFirst().orElse(at(IMAGES_OWN));
    for (Path other : used) {
      if (own.problems().isEmpty() && !Files.isSameFile(chosen, other)) {
        own.problems()
            .add(
                "both %s and %s have a node's data; name one with --data".formatted(chosen, other));
      }
    }
    if (own.problems().isEmpty() && !chosen.equals(at(IMAGES_OWN))) {
      Files.createDirectories(chosen);
      own.give("data.dir", new Given(chosen.toString(), "the container's volumes"));
    }
    return chosen;
  }

  private static boolean hasNode(Path place) {
    return Stream.of(DirectoryIdentity.FILE, NodeManifest.FILE)
        .anyMatch(name -> Files.exists(place.resolve(name)));
  }

  /**
   * The places that outlast the container. A mounted /tmp counts only for a place that is named.
   */
  private List<Path> onVolumes(List<Path> places, boolean isFirstNamed) throws IOException {
    Path table = at("/proc/self/mounts");
    if (!Files.exists(table)) {
      return List.of();
    }
    Set<Path> found = new HashSet<>();
    for (String line :
        new String(Files.readAllBytes(table), StandardCharsets.UTF_8).lines().toList()) {
      String[] fields = line.split(" ", -1); // Device, mount point, type.
      String point = fields[1].replace("\\040", " ");
      if (!point.equals("/") && !fields[2].equals("tmpfs")) {
        List<Path> meant = point.equals("/tmp") ? places.subList(0, isFirstNamed ? 1 : 0) : places;
        meant.stream().filter(place -> place.startsWith(at(point))).forEach(found::add);
      }
    }
    return places.stream().filter(found::contains).toList();
  }

  private Path at(String path) {
    return root.resolve(path.replaceFirst("^/+", "")).normalize();
  }
}
