package io.millrace.tier.backup;

import io.millrace.model.PartitionId;
import io.millrace.model.control.TierChange;
import io.millrace.model.control.TierCommit;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TierOwner;
import io.millrace.model.image.TierPointer;
import io.millrace.tier.LaterRounds;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.Owners.Owner;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** The comparison of a store's owner with what a cluster's metadata says. */
final class Ownership {
  private Ownership() {}

  /**
   * Claims a store that has no owner, or that was this cluster's before {@code cluster recover}.
   * Then tells the controller the outcome, which lets uploads go on or stops them.
   *
   * @return this cluster's owner number
   */
  static int confirm(ObjectStore store, ClusterPort cluster) throws IOException {
    ClusterImage image = cluster.image();
    TierOwner own = image.tiers().owner();
    Optional<Owner> owner = Owners.newest(store);
    boolean wasOurs = owner.equals(Optional.of(new Owner(own.number(), own.claimedAs())));
    if (owner.isEmpty()
        ? own.isUnclaimed()
        : wasOurs && !own.claimedAs().equals(image.clusterId())) {
      owner = Optional.of(Owners.claim(store, Math.max(0, own.number()) + 1, image.clusterId()));
    }
    try {
      int number = check(store, cluster, owner);
      if (image.awaitsStoreTakeover()) {
        catchUp(store, cluster);
      }
      if (!image.tierOwner().equals(OptionalInt.of(number))) {
        cluster.change(new TierChange.SetOwner(number));
      }
      return number;
    } catch (NotOwnerException e) {
      if (image.tierOwner().isPresent()) {
        cluster.change(new TierChange.Suspend());
      }
      throw e;
    }
  }

  /** Moves the pointers to what the lost nodes have uploaded, which a sweep would else delete. */
  private static void catchUp(ObjectStore store, ClusterPort cluster) throws IOException {
    for (Map.Entry<PartitionId, TierPointer> known :
        cluster.image().tiers().pointers().entrySet()) {
      PartitionId id = known.getKey();
      Optional<TierPointer> later = LaterRounds.last(store, id.topicId(), known.getValue());
      Optional<PartitionImage> partition = cluster.image().partition(id);
      if (later.isPresent() && partition.isPresent()) {
        TierPointer next = LaterRounds.asRestored(store, later.get());
        cluster.commit(new TierCommit(id, partition.get().leaderEpoch(), next));
      }
    }
  }

  /**
   * Checks that the store and the metadata both give this cluster the same number, and returns it.
   */
  static int require(ObjectStore store, ClusterPort cluster) throws IOException {
    int number = check(store, cluster, Owners.newest(store));
    if (!cluster.image().tierOwner().equals(OptionalInt.of(number))) {
      throw new IOException("this cluster's claim of the store is not committed yet");
    }
    return number;
  }

  private static int check(ObjectStore store, ClusterPort cluster, Optional<Owner> found)
      throws IOException {
    TierOwner own = cluster.image().tiers().owner();
    Owner owner =
        found
            .filter(newest -> newest.number() >= own.number())
            .orElseThrow(
                () ->
                    new NotOwnerException(
                        "the store lacks the object %s, so it is not the one that this cluster has written to"
                            .formatted(Owners.nameOf(own.number()))));
    if (!owner.clusterId().equals(cluster.image().clusterId())) {
      throw new NotOwnerException("the store belongs to cluster " + owner.clusterId());
    }
    List<Catalog.Id> newer = Catalogs.after(store, lastBegun(owner, own));
    // The image is read again, since the thread of the backup may have written one meanwhile.
    Catalog.Id known = lastBegun(owner, cluster.image().tiers().owner());
    if (newer.stream().anyMatch(id -> id.compareTo(known) > 0)) {
      throw new NotOwnerException(
          "the store has %s, which is newer than this cluster's metadata, so its data directories are older copies"
              .formatted(Collections.max(newer).name()));
    }
    return owner.number();
  }

  private static Catalog.Id lastBegun(Owner owner, TierOwner own) {
    return new Catalog.Id(
        owner.number(),
        owner.number() == own.number() ? own.backupIndex() : 0,
        Catalog.Id.MAX_TIME_MS);
  }
}
