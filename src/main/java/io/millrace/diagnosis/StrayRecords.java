package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.bytes;
import static io.millrace.diagnosis.Quantities.count;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.status.StrayDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The rule that reports the records which a node has set aside in {@code stray/}. */
public final class StrayRecords implements ProblemSource {
  private static final int SHOWN = 5;

  /** The listing of {@code stray/}. Blocking. */
  @FunctionalInterface
  public interface Listing {
    List<StrayDirectory> list() throws IOException;
  }

  private final NodeId node;
  private final Listing listing;

  public StrayRecords(NodeId node, Listing listing) {
    this.node = node;
    this.listing = listing;
  }

  @Override
  public List<Problem> problems(ClusterImage image) throws IOException {
    List<StrayDirectory> strays =
        listing.list().stream()
            .sorted(
                Comparator.comparing(stray -> stray.reason() == StrayDirectory.Reason.UNCONFIRMED))
            .toList();
    if (strays.isEmpty()) {
      return List.of();
    }
    List<StrayDirectory> shown = strays.stream().limit(SHOWN).toList();
    Set<String> subjects = new LinkedHashSet<>(List.of("node " + node));
    shown.forEach(stray -> subjects.add("topic " + stray.name().topic()));
    return List.of(
        new Problem(
            strays.get(0).reason() == StrayDirectory.Reason.UNCONFIRMED
                ? Kind.UNCONFIRMED_RECORDS
                : Kind.STRAY_FOLDERS,
            List.copyOf(subjects),
            Problem.SINCE_SEEN,
            "Node %s has %s of stray records, in %s."
                .formatted(
                    node,
                    bytes(strays.stream().mapToLong(StrayDirectory::sizeBytes).sum()),
                    count(strays.size(), "folder")),
            strays.stream()
                .map(StrayDirectory::reason)
                .distinct()
                .sorted()
                .map(StrayRecords::cause)
                .collect(Collectors.joining(" ")),
            evidence(shown),
            (strays.size() > SHOWN
                    ? "Only "
                        + SHOWN
                        + " are listed; the others are in stray/, or move there once the disk has space. "
                    : "")
                + "They may be the only copy. 'millrace log export' prints them. If you do"
                + " not need them, delete their folders. That is safe while the node is"
                + " running.",
            "millrace log export " + shown.get(0).path(),
            List.of(Resource.CLUSTER)));
  }

  /** Clients show one value for each name, so a partition's further folders are numbered. */
  private static List<Evidence> evidence(List<StrayDirectory> strays) {
    Map<String, Integer> counts = new HashMap<>();
    List<Evidence> evidence = new ArrayList<>();
    for (StrayDirectory stray : strays) {
      String name = stray.name().toString();
      int number = counts.merge(name, 1, Integer::sum);
      evidence.add(new Evidence(number == 1 ? name : name + " (" + number + ")", stray.path()));
    }
    return evidence;
  }

  private static String cause(StrayDirectory.Reason reason) {
    return switch (reason) {
      case UNKNOWN ->
          "The metadata does not assign a partition to this node, and does not record that it"
              + " was deleted or moved. The metadata may be stale. With the current metadata, the"
              + " partition is loaded again.";
      case CUT ->
          "A log was truncated after an unclean leader election, a power loss, an accepted data"
              + " loss or a disk restored from a snapshot.";
      case UNCONFIRMED ->
          "The leader was missing the node's latest records after a crash or stop, or its"
              + " replica moved away before a leader confirmed them. They may be the only copy of"
              + " acknowledged records if another node has lost data too, for example through a"
              + " power loss or a disk restored from a snapshot. If none has, you can delete"
              + " them. While the node has the partition, they expire with the topic's retention.";
      case REPLACED ->
          "A replica was copied again from a leader that may be missing some of its records.";
    };
  }
}
