package io.millrace.model;

import java.util.List;

/**
 * The progress of a requested backup.
 *
 * @param isDone whether the store has all that was acknowledged before the request, except the
 *     records of the uncovered topics
 * @param backupMs the time of the newest backup; -1 if none is known
 * @param waitsFor the step or the failure that holds it up; empty once it is done
 * @param uncovered the topics that are not uploaded, as far as the user may describe them
 * @param uncoveredCount the number of all such topics
 */
public record BackupProgress(
    boolean isDone, long backupMs, String waitsFor, List<String> uncovered, int uncoveredCount) {}
