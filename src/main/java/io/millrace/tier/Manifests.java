package io.millrace.tier;

import io.millrace.model.image.TierPointer;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The manifests and pages that a node has used last.
 *
 * <p>Threading: thread-safe. Methods with a store block.
 */
public final class Manifests {
  private static final long MAX_BYTES = 16 << 20;
  private static final int PART_BYTES = 250;
  private static final int BLOCK_BYTES = 60;

  /** A partition needs its committed manifest, and the one that is about to replace it. */
  private static final int MAX_PER_FOLDER = 2;

  private final Map<String, Manifest> byName = new LinkedHashMap<>(16, 0.75f, true);

  /** The names of the manifests among them, in the order of their arrival. */
  private final Map<String, List<String>> byFolder = new HashMap<>();

  private long sizeBytes;

  /** The names of all objects that a pointer leads to. */
  public static Set<String> reachable(ObjectStore store, TierPointer pointer) throws IOException {
    Set<String> names = new HashSet<>();
    if (!pointer.manifest().isEmpty()) {
      addReachable(store, pointer.manifest(), names);
    }
    return names;
  }

  private static void addReachable(ObjectStore store, String name, Set<String> names)
      throws IOException {
    Manifest manifest = download(store, name);
    names.add(name);
    if (!manifest.producers().isEmpty()) {
      names.add(manifest.producers());
    }
    for (Manifest.Part part : manifest.parts()) {
      if (names.add(part.name()) && part.isPage()) {
        addReachable(store, part.name(), names);
      }
    }
  }

  /** The blocks of a manifest or page that overlap a range of offsets, oldest first. */
  static List<Manifest.Block> blocks(
      ObjectStore store, String name, long fromOffset, long toOffsetExclusive) throws IOException {
    List<Manifest.Block> blocks = new ArrayList<>();
    for (Manifest.Part part : download(store, name).parts()) {
      if (part.nextOffset() > fromOffset && part.baseOffset() < toOffsetExclusive) {
        blocks.addAll(
            part.isPage()
                ? blocks(store, part.name(), fromOffset, toOffsetExclusive)
                : part.blocks());
      }
    }
    blocks.removeIf(
        block -> block.nextOffset() <= fromOffset || block.baseOffset() >= toOffsetExclusive);
    return blocks;
  }

  static Manifest download(ObjectStore store, String name) throws IOException {
    try (InputStream in = store.get(name)) {
      return ManifestCodec.decode(name, in.readNBytes(ManifestCodec.MAX_BYTES));
    }
  }

  /** A manifest or page, from the store unless it is known. */
  public Manifest load(ObjectStore store, String name) throws IOException {
    Manifest manifest = known(name);
    if (manifest == null) {
      manifest = download(store, name);
      keep(name, manifest);
    }
    return manifest;
  }

  /** Uploads a manifest or page. */
  void store(ObjectStore store, String name, Manifest manifest) throws IOException {
    store.put(name, ObjectStore.Content.of(ManifestCodec.encode(manifest)));
    keep(name, manifest);
  }

  synchronized @Nullable Manifest known(String name) {
    return byName.get(name);
  }

  private synchronized void keep(String name, Manifest manifest) {
    if (byName.put(name, manifest) != null) {
      return;
    }
    sizeBytes += heapBytes(manifest);
    if (!name.endsWith(Manifest.PAGE)) {
      List<String> rounds = byFolder.computeIfAbsent(folderOf(name), first -> new ArrayList<>());
      rounds.add(name);
      if (rounds.size() > MAX_PER_FOLDER) {
        forget(rounds.get(0));
      }
    }
    while (sizeBytes > MAX_BYTES && byName.size() > 1) {
      forget(byName.keySet().iterator().next());
    }
  }

  private void forget(String name) {
    sizeBytes -= heapBytes(Objects.requireNonNull(byName.remove(name)));
    byFolder.computeIfPresent(
        folderOf(name),
        (folder, rounds) -> rounds.remove(name) && rounds.isEmpty() ? null : rounds);
  }

  private static String folderOf(String name) {
    return name.substring(0, name.lastIndexOf('/') + 1);
  }

  private static long heapBytes(Manifest manifest) {
    return PART_BYTES
        + manifest.parts().stream()
            .mapToLong(part -> PART_BYTES + (long) BLOCK_BYTES * part.blocks().size())
            .sum();
  }

  /**
   * The next blocks of a partition, as far as known manifests and pages tell.
   *
   * @param missing the manifest or page that tells of further ones; null if there are enough, or no
   *     more
   */
  record Located(List<Manifest.Block> blocks, @Nullable String missing) {}

  /** Finds up to {@code count} blocks, from the first that has records at or after the offset. */
  Located locate(String manifest, long offset, int count) {
    List<Manifest.Block> blocks = new ArrayList<>(count);
    return new Located(blocks, collect(manifest, offset, count, blocks));
  }

  private @Nullable String collect(
      String name, long offset, int count, List<Manifest.Block> found) {
    Manifest manifest = known(name);
    if (manifest == null) {
      return name;
    }
    for (Manifest.Part part : manifest.parts()) {
      if (part.nextOffset() > offset && found.size() < count) {
        String missing = part.isPage() ? collect(part.name(), offset, count, found) : null;
        if (missing != null) {
          return missing;
        }
        part.blocks().stream()
            .filter(block -> block.nextOffset() > offset)
            .limit(count - found.size())
            .forEach(found::add);
      }
    }
    return null;
  }
}
