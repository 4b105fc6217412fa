package io.millrace.client;

import java.util.List;

/**
 * A page of the records of one key. Its cursors serve both directions, and {@link
 * StartPosition#resume} takes them too.
 *
 * @param records in the direction of the query; there can be fewer than its limit although more
 *     follow
 * @param gaps the offsets between the cursors that could not be searched
 * @param previous the cursor at which the page began
 * @param next the cursor at which it ended
 * @param hasMore false if the key has no further record in this direction
 */
public record HistoryPage(
    List<ConsumerRecord> records,
    List<ConsumerGap> gaps,
    String previous,
    String next,
    boolean hasMore) {}
