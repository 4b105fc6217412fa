package io.millrace.endpoint.session;

/**
 * The portions in which an event loop serves a crowd. Tests lower them, so that a few readers make
 * one.
 *
 * @param readersPerStep those that share one encoding of their records. Writing to 256 sockets
 *     takes a few milliseconds
 * @param upgradesAtOnce those under way. On a cold JVM, 16 keep the loop for about 10 ms
 * @param readsAtOnce of each of the {@link LoopQueues}. With 32 reads of a full block, their
 *     replies hold 8 MiB
 */
public record CrowdLimits(int readersPerStep, int upgradesAtOnce, int readsAtOnce) {
  public static final CrowdLimits DEFAULT = new CrowdLimits(256, 16, 32);
}
