package io.millrace.filter;

import io.millrace.model.collection.Buffers;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The changes that consecutive records make to a table that is filtered by value. A record that
 * matches sets its row. Any other removes the row if the reader has it, and is left out if not, so
 * the reader hears of no key that it was not shown.
 *
 * <p>Threading: one thread at a time.
 */
public final class RowChanges implements ScanOutput {
  private final Query query;
  private final Set<String> before;
  private final Map<String, Boolean> isRowNow = new HashMap<>();

  /**
   * @param before the reader's rows before the first record, by {@link #rowOf}; only read
   */
  public RowChanges(Query query, Set<String> before) {
    this.query = query;
    this.before = before;
  }

  /**
   * The name of a key's row, with a character for each byte. Unlike buffers, texts are small, and
   * stay fast in a hash map when a writer makes their hashes collide.
   */
  public static String rowOf(ByteBuffer key) {
    byte[] bytes = Buffers.toArray(key);
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  @Override
  public void appendTo(
      RecordBatchBuilder batch, RecordReader stored, RecordFields record, boolean matches) {
    appendTo(batch, record, matches);
  }

  /** Adds the change that the next record makes to a batch, if it makes one. */
  public void appendTo(RecordBatchBuilder batch, RecordFields record, boolean matches) {
    String row = record.row();
    if (row == null) {
      return;
    } else if (matches && !record.isTombstone()) {
      query.appendTo(batch, record);
      isRowNow.put(row, true);
    } else if (isRowNow.getOrDefault(row, before.contains(row))) {
      record.appendRemovalTo(batch);
      isRowNow.put(row, false);
    }
  }
}
