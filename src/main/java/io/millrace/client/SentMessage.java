package io.millrace.client;

import java.util.List;

/**
 * The answer to {@link Producer#sendOnce}.
 *
 * @param records where each record is stored, by this call or an earlier one
 * @param isDuplicate true if an earlier attempt had stored all of them, perhaps one of this call
 */
public record SentMessage(List<RecordMetadata> records, boolean isDuplicate) {}
