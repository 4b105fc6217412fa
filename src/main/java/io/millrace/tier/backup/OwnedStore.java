package io.millrace.tier.backup;

import io.millrace.model.image.TierOwner;
import io.millrace.tier.MissingObjectException;
import io.millrace.tier.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Supplier;

/**
 * The store as leaders write to it: only where it has the cluster's claim. A node whose store is
 * another than the controller's would upload where nobody reads, and all replicas would then delete
 * those records.
 *
 * @param owner the cluster's right as it is now; thread-safe
 */
public record OwnedStore(ObjectStore store, Supplier<TierOwner> owner) implements ObjectStore {
  private void requireClaim() throws IOException {
    TierOwner own = owner.get();
    try {
      if (!Owners.read(store, own.number()).clusterId().equals(own.claimedAs())) {
        throw notShared(own);
      }
    } catch (MissingObjectException e) {
      throw notShared(own);
    }
  }

  private static NotOwnerException notShared(TierOwner own) {
    return new NotOwnerException(
        "this node's store has no object %s that names this cluster; remote.storage.url must be the same store on all nodes"
            .formatted(Owners.nameOf(own.number())));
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
