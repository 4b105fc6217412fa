package io.millrace.tier;

import io.millrace.model.image.TierPointer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copy of a partition's objects into another folder. Two topics cannot share objects, because
 * each would have those swept that it no longer needs.
 *
 * <p>Threading: one thread, which it blocks.
 *
 * @param scratch the directory for a {@link Spool}
 */
public record FolderCopy(ObjectStore store, TierPointer source, String folder, Path scratch) {
  private static final Logger LOG = LoggerFactory.getLogger(FolderCopy.class);

  /** The pointer to the copy. */
  public TierPointer pointer() {
    return new TierPointer(
        folder,
        source.round(),
        moved(source.manifest()),
        source.startOffset(),
        source.endOffset(),
        source.lastEpoch(),
        source.sizeBytes());
  }

  /**
   * Copies the records, and not the producers. An object that is missing or damaged is so in the
   * copy too, which keeps the sizes and checksums.
   */
  public void run() throws IOException {
    copyManifest(source.manifest());
  }

  private void copyManifest(String name) throws IOException {
    Manifest manifest = Manifests.download(store, name);
    List<Manifest.Part> parts = new ArrayList<>();
    for (Manifest.Part part : manifest.parts()) {
      if (part.isPage()) {
        copyManifest(part.name());
      } else {
        copyObject(part.name());
      }
      // Blocks are stored without the name of their object.
      parts.add(
          new Manifest.Part(
              moved(part.name()),
              part.baseOffset(),
              part.nextOffset(),
              part.sizeBytes(),
              part.newestTimestampMs(),
              part.writtenMs(),
              part.blocks()));
    }
    store.put(
        moved(name),
        ObjectStore.Content.of(ManifestCodec.encode(new Manifest(manifest.topicId(), "", parts))));
  }

  /** The download ends first, since a store that is slowed down allows one request at a time. */
  private void copyObject(String name) throws IOException {
    try (Spool bytes = new Spool(scratch)) {
      try (InputStream in = store.get(name)) {
        in.transferTo(bytes);
      } catch (MissingObjectException e) {
        LOG.warn("the copy lacks an object: folder={} cause={}", folder, e.getMessage());
        return;
      }
      store.put(moved(name), bytes);
    }
  }

  private String moved(String name) {
    return folder + "/" + name.substring(name.lastIndexOf('/') + 1);
  }
}
