package io.millrace.tier.backup;

import io.millrace.model.InternalTopics;
import io.millrace.tier.Spool;
import io.millrace.tier.backup.Catalog.SchemaEntry;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.Map;

/**
 * The last record of each key of {@code _schemas}, in the order of the log. The records wait in a
 * {@link Spool}, and the heap has only a digest of each key.
 *
 * <p>Threading: one thread, which it blocks.
 */
final class LastRecords implements Closeable {
  /** The share of the budget for state that allows one key, which takes less than 100 bytes. */
  private static final int BUDGET_PER_KEY_BYTES = 200;

  private final long budgetBytes;
  private final Spool spool;
  private final DataOutputStream out;
  private final Map<KeyDigest, Long> lastByKey = new HashMap<>();
  private long added;

  private record KeyDigest(long high, long low) {
    static KeyDigest of(SchemaEntry entry) {
      try {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(entry.key().duplicate());
        ByteBuffer bytes = ByteBuffer.wrap(digest.digest());
        return new KeyDigest(bytes.getLong(), bytes.getLong());
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException("every JDK has SHA-256", e);
      }
    }
  }

  LastRecords(Path scratch, long budgetBytes) {
    this.budgetBytes = budgetBytes;
    this.spool = new Spool(scratch);
    this.out = new DataOutputStream(new BufferedOutputStream(spool));
  }

  /** Adds the next record of the log, without keeping its buffers. */
  void add(SchemaEntry entry) throws IOException {
    CatalogCodec.writeSchema(entry, out);
    lastByKey.put(KeyDigest.of(entry), added++);
    if (count() > budgetBytes / BUDGET_PER_KEY_BYTES) {
      throw new IOException(
          "topic %s has more keys than fit into the %s bytes of state.memory.bytes"
              .formatted(InternalTopics.SCHEMAS, budgetBytes));
    }
  }

  int count() {
    return lastByKey.size();
  }

  void forEach(Catalog.SchemaVisitor visitor) throws IOException {
    out.flush();
    try (DataInputStream in = new DataInputStream(new BufferedInputStream(spool.open()))) {
      for (long number = 0; number < added; number++) {
        SchemaEntry entry = CatalogCodec.readSchema(in);
        if (lastByKey.getOrDefault(KeyDigest.of(entry), -1L) == number) {
          visitor.visit(entry);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    spool.close();
  }
}
