package io.millrace.tier;

import io.millrace.model.image.TierPointer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The comparison of a partition's manifest with a listing of its folder. It finds objects that are
 * missing, archived or of another size. It reads no records, and trusts no manifest in memory.
 *
 * <p>Threading: one thread, which it blocks.
 */
public final class ObjectAudit {
  private final ObjectStore store;
  private final long fromOffset;
  private final Map<String, ObjectStore.Entry> listed = new HashMap<>();
  private final List<Flaw> flaws = new ArrayList<>();

  /**
   * An object that cannot be read, and the offsets that depend on it. None depend on the snapshot
   * of the producers.
   *
   * @param problem a sentence that names the object
   */
  public record Flaw(long baseOffset, long nextOffset, String problem) {
    Flaw(long baseOffset, long nextOffset, IOException cause) {
      this(baseOffset, nextOffset, String.valueOf(cause.getMessage()));
    }
  }

  private ObjectAudit(ObjectStore store, long fromOffset) {
    this.store = store;
    this.fromOffset = fromOffset;
  }

  /**
   * The flaws of the history from an offset on, oldest first.
   *
   * @throws IOException if the store itself fails
   */
  public static List<Flaw> of(ObjectStore store, TierPointer pointer, long fromOffset)
      throws IOException {
    ObjectAudit audit = new ObjectAudit(store, fromOffset);
    if (!pointer.manifest().isEmpty()) {
      store.forEachEntry(pointer.folder() + "/", entry -> audit.listed.put(entry.name(), entry));
      audit.checkManifest(pointer.manifest(), pointer.startOffset(), pointer.endOffset());
    }
    return List.copyOf(audit.flaws);
  }

  private void checkManifest(String name, long baseOffset, long nextOffset) throws IOException {
    Manifest manifest;
    try {
      manifest = Manifests.download(store, name);
    } catch (DamagedObjectException | MissingObjectException e) {
      flaws.add(new Flaw(baseOffset, nextOffset, e));
      return;
    }
    for (Manifest.Part part : manifest.parts()) {
      if (part.nextOffset() > fromOffset && part.isPage()) {
        checkManifest(part.name(), part.baseOffset(), part.nextOffset());
      } else if (part.nextOffset() > fromOffset) {
        failureOf(part)
            .map(cause -> new Flaw(part.baseOffset(), part.nextOffset(), cause))
            .ifPresent(flaws::add);
      }
    }
    String producers = manifest.producers();
    if (!producers.isEmpty() && !listed.containsKey(producers)) {
      flaws.add(new Flaw(nextOffset, nextOffset, new MissingObjectException(producers)));
    }
  }

  private Optional<IOException> failureOf(Manifest.Part object) {
    ObjectStore.Entry found = listed.get(object.name());
    if (found == null) {
      return Optional.of(new MissingObjectException(object.name()));
    } else if (found.isArchived()) {
      return Optional.of(DamagedObjectException.archived(object.name()));
    } else if (found.sizeBytes() >= 0 && found.sizeBytes() != object.sizeBytes()) {
      return Optional.of(
          new DamagedObjectException(
              object.name(),
              "it has %s bytes, expected %s".formatted(found.sizeBytes(), object.sizeBytes())));
    }
    return Optional.empty();
  }
}
