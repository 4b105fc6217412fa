package io.millrace.verticle.shard;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rule for the events of a shard: if one fails, the others continue. */
final class Events {
  private static final Logger LOGGER = LoggerFactory.getLogger(Events.class);

  private Events() {}

  /** Runs an event, and logs its failure. */
  static void guard(Runnable event) {
    try {
      event.run();
    } catch (RuntimeException e) {
      LOGGER.error("unexpected error in a log shard event", e);
    }
  }
}
