package io.millrace.tier.backup;

import io.millrace.model.image.ClusterImage;
import io.millrace.tier.BulkInput;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.Spool;
import io.millrace.tier.backup.Catalog.SchemaEntry;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** The catalogs in a store, each a gzip file, which has a checksum. */
public final class Catalogs {
  private static final int BUFFER_BYTES = 64 << 10;

  private Catalogs() {}

  /** The catalogs of all owners, the newest first. */
  public static List<Catalog.Id> list(ObjectStore store) throws IOException {
    List<Catalog.Id> ids = new ArrayList<>();
    store.forEach(Catalog.Id.FOLDER, name -> Catalog.Id.of(name).ifPresent(ids::add));
    ids.sort(Collections.reverseOrder());
    return ids;
  }

  /** The first catalogs after this one. */
  static List<Catalog.Id> after(ObjectStore store, Catalog.Id id) throws IOException {
    return store.list(Catalog.Id.FOLDER, id.name()).names().stream()
        .flatMap(name -> Catalog.Id.of(name).stream())
        .toList();
  }

  /**
   * @param scratch the directory for a {@link Spool}
   */
  static void write(ObjectStore store, Catalog catalog, LastRecords schemas, Path scratch)
      throws IOException {
    try (Spool bytes = new Spool(scratch);
        GZIPOutputStream gzip = new GZIPOutputStream(bytes, BUFFER_BYTES)) {
      DataOutputStream out = new DataOutputStream(new BufferedOutputStream(gzip));
      CatalogCodec.encode(catalog, schemas, out);
      out.flush();
      gzip.finish();
      store.put(catalog.id().name(), bytes);
    }
  }

  /** Reads a catalog, and checks all of it. */
  public static Catalog read(ObjectStore store, Catalog.Id id) throws IOException {
    return decode(store, id, true, unwanted -> {});
  }

  /** Does the same without a second copy of all groups' offsets in the heap. */
  public static ClusterImage imageOf(ObjectStore store, Catalog.Id id) throws IOException {
    return decode(store, id, false, unwanted -> {}).image();
  }

  /**
   * Passes on the last record of each key of {@code _schemas}, in the order of the log. Damage
   * shows only at the end, so {@link #read} comes first.
   */
  public static void readSchemas(ObjectStore store, Catalog.Id id, Consumer<SchemaEntry> receiver)
      throws IOException {
    decode(store, id, false, receiver);
  }

  private static Catalog decode(
      ObjectStore store, Catalog.Id id, boolean keepsPositions, Consumer<SchemaEntry> schemas)
      throws IOException {
    try (InputStream body = store.get(id.name())) {
      Download download = new Download(body);
      try (DataInputStream in =
          new DataInputStream(
              new BufferedInputStream(new GZIPInputStream(download, BUFFER_BYTES)))) {
        return CatalogCodec.decode(id, in, keepsPositions, schemas);
      } catch (IOException e) {
        throw download.hasFailed
            ? e
            : new IOException(
                "the object %s is corrupt or of a later release: %s"
                    .formatted(
                        id.name(), e instanceof EOFException ? "it is truncated" : e.getMessage()),
                e);
      }
    }
  }

  /** The bytes of a catalog, which is not damaged if only their download fails. */
  private static final class Download extends BulkInput {
    private final InputStream body;
    private boolean hasFailed;

    Download(InputStream body) {
      this.body = body;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      try {
        return body.read(target, offset, length);
      } catch (IOException e) {
        hasFailed = true;
        throw e;
      }
    }
  }
}
