package io.millrace.cli.records;

import io.millrace.cli.common.AdminSession;
import io.millrace.client.ClusterProblems.ProblemDetails;
import io.millrace.client.ProducerRecord;
import io.millrace.model.StreamException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The warning that a command has written records which are older than their topic's retention. It
 * comes from the cluster's problems, since a producer may lack the permission to see the settings.
 */
final class ExpiryWarning {
  /** The nodes do not report younger records. */
  private static final long MIN_AGE_MS = TimeUnit.MINUTES.toMillis(1);

  private static final String PROBLEM_ID = "records-expired:topic ";
  private static final String RETENTION_EVIDENCE = "retention in ms";

  private long oldestMs = Long.MAX_VALUE;

  void onRecord(long timestampMs) {
    if (timestampMs != ProducerRecord.NOW) {
      oldestMs = Math.min(oldestMs, timestampMs);
    }
  }

  /** The warning after all records are written. The cluster is asked only if some were old. */
  Optional<String> find(String topic, Map<String, String> settings, long nowMs)
      throws InterruptedException {
    long ageMs = nowMs - oldestMs;
    if (ageMs <= MIN_AGE_MS) {
      return Optional.empty();
    }
    try (AdminSession session = AdminSession.of(settings)) {
      // A node repeats its answer to a question for two seconds, so the list of all problems can be
      // older than the write. The answer about a topic names only its most severe problem.
      List<ProblemDetails> problems = new ArrayList<>();
      for (String about : List.of("topic " + topic, "")) {
        problems.addAll(AdminSession.await(session.admin().problems(about)).problems());
      }
      return problems.stream()
          .filter(problem -> problem.id().equals(PROBLEM_ID + topic))
          .filter(problem -> ageMs > retentionMs(problem))
          .findFirst()
          .map(
              problem ->
                  ("warning: records as old as %s exceed the retention of '%s' (%s ms), and"
                          + " can be deleted at its next check; see 'millrace why topic %s'")
                      .formatted(
                          Instant.ofEpochMilli(oldestMs), topic, retentionMs(problem), topic));
    } catch (StreamException e) {
      // The records are written, so the command must not fail.
      return Optional.of("cannot tell whether old records have expired: " + e.getMessage());
    }
  }

  private static long retentionMs(ProblemDetails problem) {
    return Long.parseLong(problem.evidence().getOrDefault(RETENTION_EVIDENCE, "0"));
  }
}
