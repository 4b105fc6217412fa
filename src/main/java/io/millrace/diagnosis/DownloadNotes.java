package io.millrace.diagnosis;

import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.status.DownloadStatus;
import java.util.List;
import java.util.function.Supplier;

/** The rule that shows this node's replicas that download their logs from the object store. */
public record DownloadNotes(NodeId self, Supplier<List<DownloadStatus>> downloads)
    implements ProblemSource {
  @Override
  public List<Problem> problems(ClusterImage image) {
    return downloads.get().stream().map(this::note).toList();
  }

  private Problem note(DownloadStatus download) {
    TopicName topic = download.partition().topic();
    String partition = "partition " + topic + " " + download.partition().partition();
    return new Problem(
        Problem.Kind.LOG_DOWNLOAD,
        List.of(partition, "topic " + topic, "node " + self),
        Problem.SINCE_SEEN,
        "Node %s is downloading the oldest records of %s from the object store."
            .formatted(self, partition),
        download.problem().isEmpty()
            ? "A requested setting needs the whole log on every replica."
            : "The download is stalled: " + download.problem() + ".",
        List.of(
            new Problem.Evidence(
                "offsets left to download", String.valueOf(download.offsetsLeft()))),
        "Change the setting again when the download has ended. To cancel it, set local.retention.ms.",
        "",
        List.of(Resource.topic(topic.value())));
  }
}
