package io.millrace.model;

import java.util.List;

/**
 * The outcome of a restore.
 *
 * @param backupMs the time at which the backup was written
 * @param groups the groups and queues that got their positions
 * @param warnings sentences on what is not as it was
 */
public record RestoreReport(
    long backupMs, int topics, int groups, int users, List<String> warnings) {
  public RestoreReport {
    warnings = List.copyOf(warnings);
  }
}
