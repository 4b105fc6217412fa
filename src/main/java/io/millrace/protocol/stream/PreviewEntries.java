package io.millrace.protocol.stream;

import io.millrace.model.ChangePreview.Counts;
import io.millrace.model.ChangePreview.Seen;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.message.SeenPartition;
import java.util.List;

/** The partitions of previews as messages have them. */
public final class PreviewEntries {
  private PreviewEntries() {}

  public static List<SeenPartition> of(List<Seen> partitions) {
    return partitions.stream()
        .map(
            each ->
                new SeenPartition(
                    each.partition().topic().value(),
                    each.topicId(),
                    each.partition().partition(),
                    each.from(),
                    each.to(),
                    each.counts().finished(),
                    each.counts().unfinished(),
                    each.counts().delayed(),
                    each.counts().dead(),
                    each.counts().isExact()))
        .toList();
  }

  public static List<Seen> toSeen(List<SeenPartition> entries) {
    return entries.stream()
        .map(
            each ->
                new Seen(
                    TopicPartition.of(each.getTopic(), each.getPartition()),
                    each.getTopicId(),
                    each.getFrom(),
                    each.getTo(),
                    new Counts(
                        each.getFinished(),
                        each.getUnfinished(),
                        each.getDelayed(),
                        each.getDead(),
                        each.getExact())))
        .toList();
  }
}
