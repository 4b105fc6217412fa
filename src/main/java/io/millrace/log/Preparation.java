package io.millrace.log;

import java.util.function.LongConsumer;

/**
 * The part of an append that reads a batch's records: their validation, and their compression as
 * the topic demands. It uses no state of the log, so a worker can do it before the append.
 *
 * <p>Threading: one thread at a time.
 */
public interface Preparation {
  /** Whether the batch gets another compression. */
  boolean recompresses();

  /** Sets who learns by how many bytes the work has expanded the batch, also if it is refused. */
  void onExpansion(LongConsumer listener);

  /** Does the work, and keeps its result or refusal for the append. */
  void run();
}
