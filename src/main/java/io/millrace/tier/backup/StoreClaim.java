package io.millrace.tier.backup;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.control.TierChange;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TierOwner;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.Owners.Owner;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * An operator's claim of a store that the cluster would not take by itself: an empty one, which may
 * be a mount point, or one that it has lost to another cluster. The pointers stay, so nothing is
 * deleted, and what the store lacks is handled like any lost object.
 *
 * <p>Threading: one thread, which it blocks.
 */
public final class StoreClaim {
  private StoreClaim() {}

  /**
   * Claims the store; may be repeated.
   *
   * @param isForced whether a store is taken that this cluster has owned before
   * @return the cluster's owner number
   * @throws StreamException POLICY_VIOLATION
   */
  public static int run(
      ObjectStore store,
      Supplier<ClusterImage> images,
      Consumer<TierChange> controller,
      boolean isForced)
      throws IOException {
    List<Owner> owners = Owners.all(store);
    List<Catalog.Id> catalogs = Catalogs.list(store);
    // The image comes last, so that it knows all listed catalogs that this cluster has written.
    ClusterImage image = images.get();
    requireFit(image, owners, catalogs);
    int number = Math.max(0, image.tiers().owner().number());
    number = Math.max(number, owners.isEmpty() ? 0 : owners.get(0).number());
    number = Math.max(number, catalogs.isEmpty() ? 0 : catalogs.get(0).owner());
    boolean isEmpty = owners.isEmpty() && catalogs.isEmpty();
    if (!owners.contains(new Owner(number, image.clusterId()))) {
      if (!isEmpty) {
        requireFormerOwner(image, owners, isForced);
      }
      number++;
      if (!Owners.claim(store, number, image.clusterId()).clusterId().equals(image.clusterId())) {
        throw refused("another cluster has claimed the object store meanwhile");
      }
    }
    // After a recovery, the controller first moves the pointers to what the store has.
    if (isEmpty || !image.awaitsStoreTakeover()) {
      controller.accept(new TierChange.SetOwner(number));
    }
    return number;
  }

  private static void requireFit(
      ClusterImage image, List<Owner> owners, List<Catalog.Id> catalogs) {
    TierOwner own = image.tiers().owner();
    Catalog.Id known = new Catalog.Id(own.number(), own.backupIndex(), Catalog.Id.MAX_TIME_MS);
    if (own.isReadOnly()) {
      throw refused("this cluster was restored with --read-only, and never writes to a store");
    } else if (own.isRestoring()) {
      throw refused("the restore of this cluster is unfinished; repeat 'cluster restore' first");
    } else if (catalogs.stream()
        .anyMatch(
            id ->
                id.compareTo(known) > 0
                    && owners.contains(new Owner(id.owner(), image.clusterId())))) {
      throw refused(
          "the object store is newer than this cluster's data, and its later records would be lost; 'cluster recover' takes them over");
    }
  }

  private static void requireFormerOwner(ClusterImage image, List<Owner> owners, boolean isForced) {
    List<String> ownIds = List.of(image.clusterId(), image.tiers().owner().claimedAs());
    if (!owners.isEmpty() && owners.stream().map(Owner::clusterId).noneMatch(ownIds::contains)) {
      throw refused(
          "the object store belongs to cluster %s, and has never been this cluster's; start all nodes with the remote.storage.url of an empty store"
              .formatted(owners.get(0).clusterId()));
    } else if (!isForced) {
      throw refused(
          "the object store is not empty, and its owner is %s; --force takes it, and what this cluster does not know of is then deleted in time"
              .formatted(owners.isEmpty() ? "unknown" : "cluster " + owners.get(0).clusterId()));
    }
  }

  private static StreamException refused(String sentence) {
    return new StreamException(ErrorCode.POLICY_VIOLATION, sentence);
  }
}
