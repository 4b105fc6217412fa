package io.millrace.model.share;

/**
 * A worker of a queue, which owns the locks on the records that it gets.
 *
 * @param connectionId tells its connections apart, so that the end of one frees only its own locks
 */
public record Worker(String groupId, String memberId, long connectionId) {}
