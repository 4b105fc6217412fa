package io.millrace.model.share;

import io.millrace.model.group.OpaqueBytes;

/**
 * The runs of {@link #OFFSETS} consecutive offsets, encoded.
 *
 * @param number its first offset divided by {@link #OFFSETS}
 * @param runs empty if all of its records are finished
 */
public record SharePage(long number, OpaqueBytes runs) {
  public static final int OFFSETS = 256;
}
