package io.millrace.tier.backup;

import io.millrace.model.NodeId;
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
public final class Ownership {
  private static final long POLL_MS = 20;

  private Ownership() {}

  /**
   * Claims a store that has no owner, or that was this cluster's before {@code cluster recover}.
   * Then tells the controller the outcome, which lets uploads go on or stops them.
   *
   * @return this cluster's owner number
   */
  public static int confirm(ObjectStore store, ClusterPort cluster) throws IOException {
    ClusterImage image = cluster.image();
    TierOwner own = image.tiers().owner();
    try {
      int number = check(store, cluster, claimIfDue(store, cluster));
      if (image.awaitsStoreTakeover()) {
        if (own.isSuspended()) {
          // Under the former number, pointers can move while their partitions still wait.
          cluster.change(new TierChange.SetOwner(own.number()));
        }
        catchUp(store, cluster);
      } else if (own.isSuspended() && own.number() == number) {
        Optional<String> upload = UnknownUploads.find(store, cluster, any -> true);
        if (upload.isPresent()) {
          throw newerStore(upload.get());
        }
      }
      if (!image.tierOwner().equals(OptionalInt.of(number))) {
        cluster.change(new TierChange.SetOwner(number));
      }
      return number;
    } catch (NotOwnerException e) {
      onRefused(cluster, image, e);
      throw e;
    }
  }

  /** Returns the store's owner afterwards. */
  private static Optional<Owner> claimIfDue(ObjectStore store, ClusterPort cluster)
      throws IOException {
    ClusterImage image = cluster.image();
    TierOwner own = image.tiers().owner();
    Optional<Owner> owner = Owners.newest(store);
    if (owner.isEmpty() && own.isUnclaimed()) {
      return Optional.of(Owners.claim(store, 1, image.clusterId()));
    } else if (owner.equals(Optional.of(new Owner(own.number(), own.claimedAs())))
        && !own.claimedAs().equals(image.clusterId())) {
      requireNoOlderStore(store, image);
      if (OwnerProbe.isAnswered(store, image.clusterId(), cluster::pause)) {
        throw new NotOwnerException(
            "cluster %s, from which this one was recovered, still runs and owns the store"
                .formatted(own.claimedAs()));
      }
      return Optional.of(Owners.claim(store, own.number() + 1, image.clusterId()));
    }
    return owner;
  }

  /**
   * Refuses a store that lacks both the last backup and an upload. Either alone proves nothing: a
   * backup may have failed, and a sweep may have followed later backups.
   */
  private static void requireNoOlderStore(ObjectStore store, ClusterImage image)
      throws IOException {
    TierOwner own = image.tiers().owner();
    if (Catalogs.after(store, new Catalog.Id(own.number(), own.backupIndex(), 0)).isEmpty()) {
      for (TierPointer pointer : image.tiers().pointers().values()) {
        if (!pointer.manifest().isEmpty() && store.list(pointer.manifest(), "").names().isEmpty()) {
          throw new NotOwnerException(
              "the store lacks the last backup and the object %s, so it is stale"
                  .formatted(pointer.manifest()));
        }
      }
    }
  }

  /**
   * Stops the uploads, and also the writes if the right store may have records at their offsets.
   */
  private static void onRefused(ClusterPort cluster, ClusterImage image, NotOwnerException refusal)
      throws IOException {
    boolean isBehind = refusal.isStoreNewer() || image.awaitsStoreTakeover();
    if (isBehind) {
      cluster.awaitStore();
    } else if (image.tierOwner().isPresent() && !image.awaitsStoreTakeover()) {
      cluster.change(new TierChange.Suspend());
    }
  }

  /**
   * Waits while the store has a backup of this cluster that the image does not account for: until
   * the image has caught up, or the controller has stopped the writes. It stops them itself if the
   * store has uploads that one of this node's partitions lacks. Any node may call it.
   *
   * @return false if the store lacks this cluster's claim, and so tells nothing
   */
  public static boolean awaitVerdict(ObjectStore store, ClusterPort cluster, NodeId self)
      throws IOException {
    TierOwner own = cluster.image().tiers().owner();
    Owner owner = Owners.newest(store).orElse(null);
    if (owner == null || owner.number() < own.number()) {
      return own.isUnclaimed();
    }
    if (owner.clusterId().equals(cluster.image().clusterId())) {
      List<Catalog.Id> newer = Catalogs.after(store, lastBegun(owner, own));
      while (hasUnknown(newer, owner, cluster.image())
          && !cluster.image().tiers().owner().isBehind()) {
        cluster.pause(POLL_MS);
      }
      ClusterImage image = cluster.image();
      if (!image.tiers().owner().isBehind() && !image.awaitsStoreTakeover()) {
        Optional<String> upload =
            UnknownUploads.find(
                store, cluster, partition -> partition.inSyncReplicas().contains(self));
        if (upload.isPresent()) {
          onRefused(cluster, image, newerStore(upload.get()));
        }
      }
    }
    return true;
  }

  private static boolean hasUnknown(List<Catalog.Id> catalogs, Owner owner, ClusterImage image) {
    Catalog.Id known = lastBegun(owner, image.tiers().owner());
    return catalogs.stream().anyMatch(id -> id.compareTo(known) > 0);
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
    if (hasUnknown(newer, owner, cluster.image())) {
      throw newerStore(Collections.max(newer).name());
    }
    return owner.number();
  }

  private static NotOwnerException newerStore(String object) {
    return new NotOwnerException(
        "the store has %s, which is newer than this cluster's metadata, so its data directories are older copies"
            .formatted(object),
        true);
  }

  private static Catalog.Id lastBegun(Owner owner, TierOwner own) {
    return new Catalog.Id(
        owner.number(),
        owner.number() == own.number() ? own.backupIndex() : 0,
        Catalog.Id.MAX_TIME_MS);
  }
}
