package io.millrace.server;

import io.millrace.model.control.ControllerCommand;
import io.millrace.model.image.TierPointer;
import io.millrace.record.BatchHeader;
import io.millrace.tier.InMemoryStore;
import io.millrace.tier.Manifests;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.StoreClaim;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The object store of an {@link OperatorWorld}, and the records in it. Nodes see the right store,
 * or for a while another one in its place: an empty directory, or an older copy.
 */
final class OperatedStore {
  private final OperatorWorld world;
  private InMemoryStore right = new InMemoryStore();

  /** Every object that was ever written to either store. */
  private final InMemoryStore written = new InMemoryStore();

  private final Map<String, BitSet> recordsByObject = new HashMap<>();
  private final Map<String, BitSet> recordsByManifest = new HashMap<>();
  private InMemoryStore mounted = right;
  private long downUntilMs;

  OperatedStore(OperatorWorld world) {
    this.world = world;
    watch(right);
  }

  private void watch(InMemoryStore store) {
    store.before(
        request -> {
          if (world.elapsedMs() < downUntilMs) {
            throw new IOException("the store is down");
          }
        });
    store.after(
        request -> {
          if (request.kind() == InMemoryStore.Kind.PUT) {
            written.objects().put(request.name(), store.objects().get(request.name()));
          }
        });
  }

  /** The store that is mounted at the time of each request. */
  ObjectStore client() {
    return (ObjectStore)
        Proxy.newProxyInstance(
            ObjectStore.class.getClassLoader(),
            new Class<?>[] {ObjectStore.class},
            (proxy, method, arguments) -> {
              try {
                return method.invoke(mounted, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  void beDown(long ms) {
    world.note("the store is down for %s ms", ms);
    downUntilMs = world.elapsedMs() + ms;
  }

  Map<String, byte[]> copy() {
    return new TreeMap<>(mounted.objects());
  }

  /** Puts a store with just these objects in the place of the right one. */
  void replace(Map<String, byte[]> objects) {
    world.note("accident: the store is replaced by one with %s objects", objects.size());
    BitSet lost = records();
    mounted = new InMemoryStore();
    mounted.objects().putAll(objects);
    watch(mounted);
    lost.andNot(records());
    world.ledger().onStoreLost(lost);
  }

  /** Brings the right store back, and adds what was written to the other one. */
  void putBack() {
    world.note("operator: puts the store back");
    mounted.objects().forEach(right.objects()::putIfAbsent);
    mounted = right;
    world.ledger().onStoreLost(new BitSet());
  }

  /** Gives the former store up, and lets the cluster claim the empty one in its place. */
  void claim() {
    world.note("operator: cluster claim-store");
    right = mounted;
    claim(false);
  }

  /** Takes the store back from the owner that an earlier, unfinished recovery has left in it. */
  void claimIfLeftByRecovery() {
    String next = "owners/" + (world.image().tiers().owner().number() + 1);
    if (mounted == right
        && world.elapsedMs() >= downUntilMs
        && right.objects().containsKey(next)
        && right.objects().entrySet().stream()
            .filter(object -> object.getKey().startsWith("owners/"))
            .map(object -> new String(object.getValue(), StandardCharsets.UTF_8))
            .noneMatch(owner -> owner.contains(world.image().clusterId()))) {
      world.note("operator: cluster claim-store --force");
      claim(true);
    }
  }

  private void claim(boolean isForced) {
    try {
      StoreClaim.run(
          right,
          world::image,
          change -> world.operator().command(new ControllerCommand.ChangeTier(change)),
          isForced);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean hasAnotherOwner() {
    byte[] owner = mounted.objects().get("owners/1");
    return owner != null
        && world.elapsedMs() >= downUntilMs
        && !new String(owner, StandardCharsets.UTF_8).contains(world.image().clusterId());
  }

  /** The records in any object that the nodes can see. */
  BitSet records() {
    return recordsIn(mounted.objects().keySet());
  }

  /** The records that a pointer leads to, as long as no object is lost. */
  BitSet records(TierPointer pointer) {
    return recordsByManifest.computeIfAbsent(
        pointer.manifest(),
        first -> {
          try {
            return recordsIn(Manifests.reachable(written, pointer));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private BitSet recordsIn(Set<String> names) {
    BitSet all = new BitSet();
    names.stream()
        .filter(name -> name.endsWith(".records"))
        .forEach(name -> all.or(recordsByObject.computeIfAbsent(name, this::read)));
    return all;
  }

  /** Without transactions, an object is a row of batches. */
  private BitSet read(String name) {
    ByteBuffer bytes = ByteBuffer.wrap(written.objects().get(name));
    BitSet numbers = new BitSet();
    StoredRecords.batches(bytes).stream()
        .filter(at -> BatchHeader.crcMatches(bytes, at))
        .mapToInt(at -> StoredRecords.number(bytes, at))
        .filter(number -> number >= 0)
        .forEach(numbers::set);
    return numbers;
  }

  /** The number of records that were ever uploaded. */
  int uploaded() {
    return recordsIn(written.objects().keySet()).cardinality();
  }
}
