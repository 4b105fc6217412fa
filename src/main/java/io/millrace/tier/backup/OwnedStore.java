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
 * <p>A round counts only with its manifest, which it uploads last. So the owner is checked before
 * each manifest, and before other objects only until a check has succeeded.
 *
 * <p>Threading: thread-safe.
 */
public final class OwnedStore implements ObjectStore {
  private final ObjectStore store;
  private final Supplier<TierOwner> owner;
  private volatile Optional<Owner> lastFound = Optional.empty();

  /**
   * @param owner the cluster's right as it is now; thread-safe
   */
  public OwnedStore(ObjectStore store, Supplier<TierOwner> owner) {
    this.store = store;
    this.owner = owner;
  }

  private boolean isOurs(Optional<Owner> found) {
    TierOwner own = owner.get();
    return found.equals(Optional.of(new Owner(own.number(), own.claimedAs())));
  }

  private void requireClaim() throws IOException {
    Optional<Owner> found = Optional.empty();
    try {
      found = Owners.newest(store);
    } finally {
      lastFound = found;
    }
    if (!isOurs(found)) {
      throw new NotOwnerException(
          found
                  .map(other -> "this node's store belongs to cluster " + other.clusterId())
                  .orElse("this node's store has no owner")
              + "; remote.storage.url must be the same store on all nodes, and no other cluster's");
    }
  }

  @Override
  public void put(String name, Content content) throws IOException {
    if (name.endsWith(".manifest") || !isOurs(lastFound)) {
      requireClaim();
    }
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
