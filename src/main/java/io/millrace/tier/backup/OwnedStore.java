package io.millrace.tier.backup;

import io.millrace.model.image.TierOwner;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.Owners.Owner;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The store as leaders write to it: only while it names this cluster as its owner. Otherwise a node
 * would upload where nobody reads, or where the next owner sweeps, and all replicas would then
 * delete those records.
 *
 * @param owner the cluster's right as it is now; thread-safe
 */
public record OwnedStore(ObjectStore store, Supplier<TierOwner> owner) implements ObjectStore {
  private void requireClaim() throws IOException {
    TierOwner own = owner.get();
    Optional<Owner> found = Owners.newest(store);
    if (!found.equals(Optional.of(new Owner(own.number(), own.claimedAs())))) {
      throw new NotOwnerException(
          found
                  .map(other -> "this node's store belongs to cluster " + other.clusterId())
                  .orElse("this node's store has no owner")
              + "; remote.storage.url must be the same store on all nodes, and no other cluster's");
    }
  }

  @Override
  public void put(String name, Content content) throws IOException {
    requireClaim();
    store.put(name, content);
  }

  @Override
  public boolean putIfAbsent(String name, Content content) throws IOException {
    requireClaim();
    return store.putIfAbsent(name, content);
  }

  @Override
  public void delete(List<String> names) throws IOException {
    requireClaim();
    store.delete(names);
  }

  @Override
  public InputStream range(String name, long position, long length) throws IOException {
    return store.range(name, position, length);
  }

  @Override
  public InputStream get(String name) throws IOException {
    return store.get(name);
  }

  @Override
  public Page list(String prefix, String after) throws IOException {
    return store.list(prefix, after);
  }
}
