package io.millrace.metadata.codec;

import io.millrace.metadata.MetadataRecord;
import io.millrace.metadata.record.EndState;
import io.millrace.metadata.record.GapState;
import io.millrace.metadata.record.LinkChanged;
import io.millrace.metadata.record.MirrorChanged;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorImage.Ending;
import io.millrace.model.link.MirrorImage.Gap;
import io.millrace.model.link.MirrorImage.PartitionEnd;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.PromotionTerms;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The conversion of links and mirrors to Avro records and back. */
final class LinkRecords {
  private static final Ending NOT_ENDED = new Ending(-1, -1, List.of());

  /**
   * The terms of a promotion are stored among the settings, from metadata version 8 on. So the
   * record keeps the schema that the nodes of version 7 read.
   */
  private static final String DEADLINE = "promotion.deadline.ms";

  private static final String ACCEPTED = "promotion.accepted";

  private LinkRecords() {}

  static LinkChanged encode(LinkImage link) {
    Map<String, String> settings = new TreeMap<>(link.settings().given());
    if (!link.terms().equals(PromotionTerms.NONE)) {
      settings.put(DEADLINE, String.valueOf(link.terms().deadlineMs()));
      settings.put(ACCEPTED, String.join("\n", link.terms().accepted()));
    }
    return new LinkChanged(link.name(), link.state().name(), settings, link.overrides());
  }

  static MetadataRecord linkChanged(LinkChanged record) {
    Map<String, String> settings = new TreeMap<>(record.getSettings());
    String deadline = settings.remove(DEADLINE);
    String accepted = settings.remove(ACCEPTED);
    PromotionTerms terms =
        deadline == null || accepted == null
            ? PromotionTerms.NONE
            : new PromotionTerms(Long.parseLong(deadline), accepted.lines().toList());
    return new MetadataRecord.LinkChanged(
        new LinkImage(
            record.getName(),
            MirrorState.valueOf(record.getState()),
            LinkSettings.of(settings),
            record.getOverrides(),
            terms));
  }

  static MirrorChanged encode(TopicId topic, MirrorImage mirror) {
    Ending ending = mirror.ending().orElse(NOT_ENDED);
    return new MirrorChanged(
        topic.toString(),
        mirror.link(),
        mirror.source().value(),
        mirror.sourceId(),
        mirror.state().name(),
        mirror.reason(),
        mirror.overridden().stream().sorted().toList(),
        mirror.caughtUpMs(),
        mirror.gaps().stream()
            .map(
                gap ->
                    new GapState(gap.partition(), gap.fromOffset(), gap.endOffset(), gap.foundMs()))
            .toList(),
        ending.firstEpoch(),
        ending.timeMs(),
        ending.ends().stream()
            .map(end -> new EndState(end.endOffset(), end.sourceEndOffset(), end.heardMs()))
            .toList());
  }

  static MetadataRecord mirrorChanged(MirrorChanged record) {
    List<PartitionEnd> ends =
        record.getEnds().stream()
            .map(
                end ->
                    new PartitionEnd(
                        end.getEndOffset(), end.getSourceEndOffset(), end.getHeardMs()))
            .toList();
    return new MetadataRecord.MirrorChanged(
        TopicId.parse(record.getTopicId()),
        new MirrorImage(
            record.getLink(),
            new TopicName(record.getSource()),
            record.getSourceId(),
            MirrorState.valueOf(record.getState()),
            record.getReason(),
            Set.copyOf(record.getOverridden()),
            record.getCaughtUpMs(),
            record.getGaps().stream()
                .map(
                    gap ->
                        new Gap(
                            gap.getPartition(),
                            gap.getFromOffset(),
                            gap.getEndOffset(),
                            gap.getFoundMs()))
                .toList(),
            Optional.of(new Ending(record.getFirstEpoch(), record.getEndedMs(), ends))
                .filter(ending -> !ending.equals(NOT_ENDED))));
  }
}
