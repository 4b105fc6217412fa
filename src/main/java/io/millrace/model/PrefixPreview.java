package io.millrace.model;

/**
 * The size of an erasure by prefix, if it were made now.
 *
 * @param keys the number of keys with the prefix, counted up to 100,000
 * @param records the number of their records
 */
public record PrefixPreview(long keys, long records) {}
