package io.millrace.client;

/**
 * The loggers of the public classes. Their parts write to them too, so that an application sets the
 * level of a client under the one name that it knows.
 */
final class LoggerNames {
  static final String PRODUCER = "io.millrace.client.Producer";
  static final String CONSUMER = "io.millrace.client.Consumer";
  static final String BLOCKING_CONSUMER = "io.millrace.client.BlockingConsumer";
  static final String GROUP_WORKER = "io.millrace.client.GroupWorker";
  static final String JOB_WORKER = "io.millrace.client.JobWorker";

  private LoggerNames() {}
}
