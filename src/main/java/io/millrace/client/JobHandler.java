package io.millrace.client;

/** The work that a {@link JobWorker} does for each job. It may block. */
@FunctionalInterface
public interface JobHandler {
  /**
   * Does one job. The job is accepted when this returns, unless the handler has answered for it,
   * for instance with {@link QueueRecord#reject(String)} or {@link QueueRecord#postpone}. The
   * thread is interrupted if the job loses its lock, or reaches {@code job.timeout.ms}.
   *
   * @throws Exception to have the job tried again later; after the last attempt, the text of the
   *     exception is on the dead letter
   */
  void handle(QueueRecord job) throws Exception;
}
