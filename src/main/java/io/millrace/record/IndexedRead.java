package io.millrace.record;

/**
 * The summary of a read that returns only the records of some keys, so that its slice alone does
 * not show what it covered or cost. The key history index makes such reads, and so does a {@link
 * RecordSplit}.
 *
 * <p>Take a read of the key {@code ann} from offset 100 to 500, which has records at 120 and 340.
 * The slice covers the whole range and holds those two, without aborted records or transaction
 * markers. The index adds empty batches that mark the ends of the range; a split adds none.
 *
 * @param records the number of records in the slice; 2 in the example
 * @param readBytes the size of the stored batches that were read to find them; 0 for a split, whose
 *     receivers share one read
 * @param isDense whether the index saved little, because it had to read at least a quarter of the
 *     range's bytes; always true for a split. A reader of a key that is in every other batch should
 *     then share one scan of the log with other readers, and a reader of a rare key should not.
 * @param isCompacted true if compaction has removed records in the range, and possibly if it has
 *     only removed later ones. The slice cannot show that, since it skips offsets anyway. A table
 *     needs it: if the tombstone of {@code ann} at 400 is gone, the client would keep a deleted
 *     row.
 */
public record IndexedRead(int records, long readBytes, boolean isDense, boolean isCompacted) {}
