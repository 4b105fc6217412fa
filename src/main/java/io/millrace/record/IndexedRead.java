package io.millrace.record;

/**
 * The summary of a read through the key history index. Its slice has the visible records of the
 * wanted keys in its range of offsets. Empty batches mark the ends of that range. A {@link
 * RecordSplit} has such a summary too, but no empty batches.
 *
 * @param readBytes the size of the batches that were read for it
 * @param isDense whether those were so much of the range that a shared scan can be cheaper
 * @param isCompacted true if compaction has removed records in the range; it may be true for later
 *     ones
 */
public record IndexedRead(int records, long readBytes, boolean isDense, boolean isCompacted) {}
