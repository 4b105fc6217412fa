package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.bytes;
import static io.millrace.diagnosis.Quantities.count;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import io.millrace.model.StrayDirectory;
import io.millrace.model.image.ClusterImage;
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
            "Node %s has set %s of records aside, in %s."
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
                + "They may be the only copy. 'millrace log export' prints them. If they are not needed,"
                + " delete their folders, also while the node runs.",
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
          "The metadata neither assigns a partition to the node nor says that it was deleted or"
              + " moved, so it may be an older copy; with the right metadata the partition returns.";
      case CUT ->
          "An unclean election, a power loss, an accepted loss or an older copy of a disk has cut"
              + " records off a log.";
      case UNCONFIRMED ->
          "The leader lacked the node's last records after a crash or stop, or its replica moved"
              + " away before a leader confirmed them. They may be the only copy of acknowledged records"
              + " if another node has lost data too, as by a power loss or an older copy of its"
              + " disk. If none has, you can delete them. While the node has the partition, they expire with the topic's retention.";
      case REPLACED ->
          "A replica was copied again from a leader that may lack some of its records.";
    };
  }
}
