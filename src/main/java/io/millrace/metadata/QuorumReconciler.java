package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.QuorumImage;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The component that changes the members of the metadata log to the voters and learners that the
 * cluster should have. It makes one change at a time, and retries a failed one at the next call.
 *
 * <p>Threading: the owner thread of the log.
 */
final class QuorumReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumReconciler.class);

  private final MetadataLog log;
  private final Consumer<QuorumMembers> onChange;
  private QuorumMembers members = QuorumMembers.NONE;
  private boolean changing;

  /**
   * @param onChange hears of the members whenever they change
   */
  QuorumReconciler(MetadataLog log, Consumer<QuorumMembers> onChange) {
    this.log = log;
    this.onChange = onChange;
  }

  void onFounders(Set<MemberId> founders) {
    set(members.withFounders(founders));
  }

  void onMembers(LogMembers committed) {
    set(members.withCommitted(committed));
  }

  private void set(QuorumMembers now) {
    members = now;
    onChange.accept(now);
  }

  void keep(ClusterImage image) {
    QuorumImage wanted = members.wanted(image);
    if (changing || members.isEmpty() || !isRecorded(image, wanted)) {
      return;
    }
    Optional<Set<MemberId>> voters = membersOf(image, wanted.voters());
    Optional<Set<MemberId>> learners = membersOf(image, wanted.learners());
    if (voters.isPresent() && !voters.get().isEmpty() && learners.isPresent()) {
      LogMembers target = new LogMembers(voters.get(), learners.get());
      if (!target.equals(members.committed())) {
        change(target);
      }
    }
  }

  /** Whether the metadata names whoever is to become a member. */
  private static boolean isRecorded(ClusterImage image, QuorumImage wanted) {
    return Stream.concat(wanted.voters().stream(), wanted.learners().stream())
        .allMatch(node -> image.voters().contains(node) || image.learners().contains(node));
  }

  private void change(LogMembers target) {
    changing = true;
    Set<MemberId> joining = new HashSet<>(target.voters());
    joining.addAll(target.learners());
    set(members.withJoining(joining));
    LOG.info(
        "changing the members of the metadata log: voters={} learners={}",
        target.voters(),
        target.learners());
    log.changeMembers(target)
        .whenComplete(
            (done, error) -> {
              changing = false;
              set(members.withJoining(Set.of()));
              if (error != null) {
                LOG.warn(
                    "changing the voters failed, retrying: wanted={} cause={}",
                    target,
                    error.getMessage());
              }
            });
  }

  /** The member ids of these nodes; empty if the directory id of one is unknown. */
  private static Optional<Set<MemberId>> membersOf(ClusterImage image, Collection<NodeId> nodes) {
    Set<MemberId> found = new HashSet<>();
    for (NodeId node : nodes) {
      String disk = image.lastRegistration(node).map(BrokerImage::directoryId).orElse("");
      if (disk.isEmpty()) {
        return Optional.empty();
      }
      found.add(new MemberId(node, disk));
    }
    return Optional.of(found);
  }
}
