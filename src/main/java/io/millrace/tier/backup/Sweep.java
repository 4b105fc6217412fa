package io.millrace.tier.backup;

import io.millrace.model.PartitionId;
import io.millrace.model.collection.Lists;
import io.millrace.model.control.TierChange;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TierPointer;
import io.millrace.tier.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One pass over the store, and the only deletion of objects. A catalog is <i>settled</i> once it is
 * older than {@code remote.backup.retention.ms}; then no earlier one is still being written.
 *
 * <ul>
 *   <li>A catalog goes once a later one is settled. What it names stays until the next sweep, since
 *       a restore may just have read it.
 *   <li>An object goes if its round is not above that of any <i>root</i> of its folder, and no root
 *       leads to it. The roots are the oldest pointers of each partition and owner, and must be in
 *       settled catalogs; there are several because a restore continues a folder under new ids, and
 *       possibly not from its last round. Every later pointer leads only to what its root does, and
 *       to later rounds.
 *   <li>A folder goes if the metadata has released it, it is older than a settled catalog, and
 *       neither the image nor any catalog names it.
 * </ul>
 *
 * <p>Threading: one thread, which it blocks.
 */
public final class Sweep {
  private static final Pattern OBJECT = Pattern.compile("(.*)/(\\d{1,18})-[^/]+");
  private static final Pattern FOLDER =
      Pattern.compile(TierPointer.FOLDERS + "(\\d{1,9})-(\\d{1,18})-[^/]+");
  private static final int DELETED_AT_ONCE = 1_000;
  private static final int MAX_UNNAMED = 1_000;

  private final ObjectStore store;
  private final ClusterPort cluster;
  private final Reach reach;
  private final Map<String, Roots> named = new HashMap<>();
  private final Set<String> unnamed = new TreeSet<>();
  private final List<String> doomed = new ArrayList<>();
  private String problem = "";
  private String keptFolder = "";
  private Predicate<String> isKept = name -> true;

  /** The names of all objects that a pointer leads to. */
  @FunctionalInterface
  public interface Reach {
    Set<String> of(ObjectStore store, TierPointer pointer) throws IOException;
  }

  /**
   * What a sweep has left.
   *
   * @param unnamed the first folders that nothing names or has released
   * @param problem why a folder was left out; empty if none was
   * @param erasedBelow for folders with erasures, the {@link TierPointer#erasedBelow} that holds
   *     for all objects that are left
   */
  public record Result(List<String> unnamed, String problem, Map<String, Long> erasedBelow) {}

  private record Lineage(int owner, PartitionId partition) {}

  private static final class Roots {
    final Map<Lineage, TierPointer> pointers = new HashMap<>();
    boolean areSettled = true;

    long leastRound() {
      return pointers.values().stream().mapToLong(TierPointer::round).min().orElseThrow();
    }
  }

  private Sweep(ObjectStore store, ClusterPort cluster, Reach reach) {
    this.store = store;
    this.cluster = cluster;
    this.reach = reach;
  }

  /**
   * @throws NotOwnerException before it has deleted anything
   */
  public static Result run(
      ObjectStore store, ClusterPort cluster, Reach reach, long retentionMs, long nowMs)
      throws IOException {
    List<Catalog.Id> catalogs = new ArrayList<>(Catalogs.list(store));
    Collections.reverse(catalogs);
    int owner = Ownership.require(store, cluster);
    Catalog.Id settled = new Catalog.Id(0, 0, 0);
    for (Catalog.Id id : catalogs) {
      if (nowMs - id.timeMs() >= retentionMs) {
        settled = id;
      } else if (id.timeMs() <= nowMs) {
        break; // Later ones that seem older had a wrong clock, as had those from the future.
      }
    }
    Sweep sweep = new Sweep(store, cluster, reach);
    sweep.readCatalogs(catalogs, settled);
    return sweep.sweepFolders(owner, settled);
  }

  /** Deletes the expired ones also after a failure, or a damaged one would stop every sweep. */
  private void readCatalogs(List<Catalog.Id> oldestFirst, Catalog.Id settled) throws IOException {
    try {
      for (Catalog.Id id : oldestFirst) {
        addRoots(Catalogs.imageOf(store, id), id.owner(), id.compareTo(settled) <= 0);
      }
    } finally {
      store.delete(
          oldestFirst.stream()
              .filter(id -> id.compareTo(settled) < 0)
              .map(Catalog.Id::name)
              .toList());
    }
  }

  private void addRoots(ClusterImage image, int owner, boolean isSettled) {
    image
        .tiers()
        .pointers()
        .forEach(
            (partition, pointer) -> {
              Roots roots = named.computeIfAbsent(pointer.folder(), first -> new Roots());
              if (roots.pointers.putIfAbsent(new Lineage(owner, partition), pointer) == null) {
                roots.areSettled &= isSettled;
              }
            });
  }

  private Result sweepFolders(int owner, Catalog.Id settled) throws IOException {
    ClusterImage image = cluster.image();
    addRoots(image, owner, false);
    Set<String> released = image.tiers().releasedFolders();
    Set<String> over = new LinkedHashSet<>(released);
    over.removeIf(folder -> named.containsKey(folder) || isNewer(folder, settled).orElse(true));
    Catalog.Id now = new Catalog.Id(owner, image.version(), 0);
    store.forEach(
        TierPointer.FOLDERS,
        name -> {
          String folder = name.substring(0, name.lastIndexOf('/'));
          Roots roots = named.get(folder);
          if (roots == null ? over.contains(folder) : isOrphan(name, roots)) {
            doomed.add(name);
            deleteAtLeast(DELETED_AT_ONCE);
          } else if (roots == null
              && !released.contains(folder)
              && !isNewer(folder, now).orElse(false)
              && unnamed.size() < MAX_UNNAMED) {
            unnamed.add(folder);
          }
        });
    deleteAtLeast(1);
    for (List<String> swept : Lists.inParts(List.copyOf(over), TierPointer.MAX_PER_COMMAND)) {
      cluster.change(new TierChange.ForgetFolders(swept));
    }
    return new Result(List.copyOf(unnamed), problem, problem.isEmpty() ? erasedBelow() : Map.of());
  }

  private Map<String, Long> erasedBelow() {
    Map<String, Long> byFolder = new HashMap<>();
    named.forEach(
        (folder, roots) -> {
          long least =
              roots.pointers.values().stream().mapToLong(TierPointer::erasedBelow).min().orElse(0);
          if (roots.areSettled && least > 0) {
            byFolder.put(folder, least);
          }
        });
    return Map.copyOf(byFolder);
  }

  /** Whether a folder was created after a catalog's index; empty if its name does not tell. */
  private static Optional<Boolean> isNewer(String folder, Catalog.Id catalog) {
    Matcher age = FOLDER.matcher(folder);
    return age.matches()
        ? Optional.of(
            new Catalog.Id(Integer.parseInt(age.group(1)), Long.parseLong(age.group(2)), 0)
                    .compareTo(catalog)
                > 0)
        : Optional.empty();
  }

  private boolean isOrphan(String name, Roots roots) {
    Matcher object = OBJECT.matcher(name);
    if (!roots.areSettled
        || !object.matches()
        || Long.parseLong(object.group(2)) > roots.leastRound()) {
      return false;
    } else if (!keptFolder.equals(object.group(1))) {
      keptFolder = object.group(1);
      isKept = reachable(roots);
    }
    return !isKept.test(name);
  }

  /** Without one of its manifests, nothing in a folder is known to be unused. */
  private Predicate<String> reachable(Roots roots) {
    Set<String> names = new HashSet<>();
    try {
      for (TierPointer root : roots.pointers.values()) {
        names.addAll(reach.of(store, root));
      }
      return names::contains;
    } catch (IOException e) {
      problem = String.valueOf(e.getMessage());
      return name -> true;
    }
  }

  private void deleteAtLeast(int count) throws IOException {
    if (doomed.size() >= count) {
      store.delete(List.copyOf(doomed));
      doomed.clear();
    }
  }
}
