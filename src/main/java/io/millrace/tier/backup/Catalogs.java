package io.millrace.tier.backup;

import io.millrace.tier.ObjectStore;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** The catalogs in a store, each a gzip file, which has a checksum. */
public final class Catalogs {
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

  public static void write(ObjectStore store, Catalog catalog) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(new GZIPOutputStream(bytes)))) {
      CatalogCodec.encode(catalog, out);
    }
    store.put(catalog.id().name(), ObjectStore.Content.of(bytes.toByteArray()));
  }

  public static Catalog read(ObjectStore store, Catalog.Id id) throws IOException {
    byte[] bytes;
    try (InputStream in = store.get(id.name())) {
      bytes = in.readAllBytes();
    }
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(new GZIPInputStream(new ByteArrayInputStream(bytes))))) {
      return CatalogCodec.decode(id, in);
    } catch (IOException e) {
      throw new IOException(
          "the object %s is damaged or of a later release: %s"
              .formatted(id.name(), e instanceof EOFException ? "it is cut short" : e.getMessage()),
          e);
    }
  }
}
