package io.millrace.client;

import java.util.List;

/**
 * A page of a table's current rows.
 *
 * @param rows the latest record of each key, in the order of the keys' bytes; there can be fewer
 *     than the limit although more follow
 * @param next the cursor for {@link RowQuery#after}
 * @param hasMore false if no further key has the prefix
 */
public record RowPage(List<ConsumerRecord> rows, String next, boolean hasMore) {}
