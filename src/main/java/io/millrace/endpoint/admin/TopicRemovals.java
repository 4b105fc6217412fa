package io.millrace.endpoint.admin;

import io.millrace.bus.report.JournalReport;
import io.millrace.bus.report.Reports;
import io.millrace.diagnosis.JournalEntry;
import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.ProblemSections;
import io.millrace.diagnosis.RemovalHistory;
import io.millrace.diagnosis.Resource;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.NamedResources;
import io.millrace.endpoint.admin.ProblemAdmin.Finding;
import io.millrace.model.NodeId;
import io.millrace.model.access.Operation;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The part of the answer about a topic that tells of its removed records. Only a client that may
 * describe the cluster learns who gave which order.
 */
final class TopicRemovals {
  private final String topic;
  private final ClientAccess access;
  private final RemovalHistory history;
  private final Set<String> idsInTrash = new HashSet<>();
  private final List<NodeId> missing;

  TopicRemovals(String topic, Reports<JournalReport> reports, ClientAccess access) {
    this.topic = topic;
    this.access = access;
    this.missing = reports.missing();
    Map<NodeId, List<JournalEntry>> journals = new LinkedHashMap<>();
    reports
        .byNode()
        .forEach(
            (node, report) -> {
              journals.put(node, report.entries());
              idsInTrash.addAll(report.idsInTrash());
            });
    this.history = new RemovalHistory(journals);
  }

  /** Whether the nodes know of a former topic of this name. */
  boolean knowsFormerTopic() {
    return history.deletedMs().isPresent() || !idsInTrash.isEmpty();
  }

  /** The answer about a topic that exists no more. */
  Finding deleted(long nowMs) {
    boolean isKept = !idsInTrash.isEmpty();
    return new Finding(
        ProblemSections.TOPIC_DELETED + "topic " + topic,
        "note",
        history.deletedMs().orElse(nowMs),
        "topic " + topic,
        "Topic " + topic + " no longer exists.",
        "It was deleted.",
        evidence(),
        isKept
            ? "If that was a mistake, restore it while the trash has its records."
            : "No node that responded has its records in the trash. A backup may have them.",
        isKept ? "millrace topic restore " + topic : "");
  }

  /** The answer about a topic that exists, with its removals. */
  Finding addTo(Finding found) {
    List<Evidence> evidence = new ArrayList<>(found.evidence());
    evidence.addAll(evidence());
    TopicImage image = access.topic(Operation.DESCRIBE, topic);
    String todo = found.todo();
    String command = found.command();
    if (!idsInTrash.isEmpty()
        || (image != null && history.hasHiddenRecords(image.id().toString()))) {
      String restore = "millrace topic restore " + topic + " --as " + topic + "-restored";
      if (todo.isEmpty()) {
        todo = "If a deletion was a mistake, restore the records while the nodes still have them.";
        command = restore;
      } else {
        evidence.add(new Evidence("to undo a removal", restore));
      }
    }
    return new Finding(
        found.id(),
        found.level(),
        found.sinceMs(),
        found.subject(),
        found.text(),
        found.cause(),
        evidence,
        todo,
        command);
  }

  private List<Evidence> evidence() {
    List<Evidence> evidence =
        new ArrayList<>(
            history.describe(NamedResources.areVisible(List.of(Resource.CLUSTER), access)));
    if (!evidence.isEmpty() && !missing.isEmpty()) {
      evidence.add(new Evidence("nodes whose journal is missing", missing.toString()));
    }
    return evidence;
  }
}
