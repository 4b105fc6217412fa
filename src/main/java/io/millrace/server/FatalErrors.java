package io.millrace.server;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handler of exceptions that nothing else caught. A broker that ran out of memory, or met
 * another error of the virtual machine, must not go on half alive: the error is logged and the
 * process halted at once.
 */
final class FatalErrors {
  /** As sysexits(3) calls an internal software error. */
  private static final int EXIT_SOFTWARE = 70;

  private static final Logger LOG = LoggerFactory.getLogger(FatalErrors.class);

  private static final OwnJar JAR = new OwnJar(System.getProperty("java.class.path", ""));

  private FatalErrors() {}

  /** Logs an unhandled exception; halts the process if it cannot be relied on any more. */
  static void unhandled(String where, Throwable failure) {
    if (!(failure instanceof VirtualMachineError || failure instanceof LinkageError)) {
      LOG.error("{}: not handled", where, failure);
      return;
    }
    try {
      if (failure instanceof LinkageError) {
        // First, because a stack trace needs classes that may not load either.
        nameOverwrittenJar();
      }
      LOG.error("{}: not handled", where, failure);
    } finally {
      try {
        ConsoleLogging.flush();
      } finally {
        Runtime.getRuntime().halt(EXIT_SOFTWARE);
      }
    }
  }

  /** Logs the jar if it was overwritten since {@link #watchThreads}. */
  static void nameOverwrittenJar() {
    JAR.logIfOverwritten();
  }

  /** Handles the uncaught exceptions of every thread that has no handler of its own. */
  static void watchThreads() {
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> unhandled(thread.getName(), failure));
  }
}
