package io.millrace.bus.request;

import io.millrace.model.keys.KeyRanges;
import java.util.List;

/**
 * A change of the keys and prefixes that a node's readers want of a topic.
 *
 * @param sieveId random, so that a restarted node never meets a sieve of its earlier process
 * @param baseVersion the version that it changes; {@link #WHOLE} if it replaces the sieve
 * @param version the resulting version, which is higher
 * @param withEncoded whether all keys that name a schema are wanted too
 */
public record SieveChange(
    long sieveId,
    long baseVersion,
    long version,
    List<KeyRanges.Range> added,
    List<KeyRanges.Range> removed,
    boolean withEncoded) {
  /** The base version of a change that lists all keys. */
  public static final long WHOLE = -1;
}
