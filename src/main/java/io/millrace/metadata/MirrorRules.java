package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.LinkChanged;
import io.millrace.metadata.MetadataRecord.MirrorChanged;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LinkChange;
import io.millrace.model.link.LinkChange.EndMirrors;
import io.millrace.model.link.LinkChange.FollowSource;
import io.millrace.model.link.LinkChange.MirrorEnds;
import io.millrace.model.link.LinkChange.NoteMirror;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorState;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** The rules by which one link creates, changes and ends its mirrors; refusals are thrown. */
final class MirrorRules {
  /**
   * More epochs than a source begins after its mirror has ended, so that none has two histories.
   */
  private static final int ENDING_EPOCHS = 65_536;

  private static final int MAX_SOURCE_EPOCH = 1 << 30;

  private final RecordDraft draft;
  private final TopicRules topics;
  private final LinkImage link;

  MirrorRules(RecordDraft draft, TopicRules topics, LinkImage link) {
    this.draft = draft;
    this.topics = topics;
    this.link = link;
  }

  void change(LinkChange change) {
    if (change instanceof FollowSource source) {
      follow(source);
    } else if (change instanceof NoteMirror note) {
      note(note);
    } else {
      end((EndMirrors) change);
    }
  }

  private void follow(FollowSource source) {
    if (source.leaderEpochs().stream().anyMatch(epoch -> epoch > MAX_SOURCE_EPOCH)) {
      throw refused("the source has a leader epoch above " + MAX_SOURCE_EPOCH);
    }
    TopicName name = link.mirrorName(source.source());
    MirrorImage mirror =
        draft.image().topic(name).flatMap(TopicImage::mirror).filter(this::isOfLink).orElse(null);
    if (mirror == null && link.state().copies()) {
      begin(name, source);
    } else if (mirror == null || !mirror.state().copies()) {
      return;
    } else if (mirror.sourceId().isEmpty()) {
      // Topics get ids when their source is upgraded.
      store(topic(name), mirror.withSourceId(source.sourceId()));
    } else if (!mirror.sourceId().equals(source.sourceId())) {
      String reason =
          "the source's topic has id %s, not %s: it was created again, or this is another cluster"
              .formatted(source.sourceId(), mirror.sourceId());
      store(topic(name), mirror.in(MirrorState.STOPPED, reason));
      return;
    }
    int partitions = source.leaderEpochs().size();
    if (partitions > topic(name).partitions().size()) {
      draft.add(topics.addPartitions(draft.image(), name, partitions));
    }
    alter(name, link.settingChanges(name, topic(name).settings(), source.settings()));
    raiseEpochs(
        topic(name),
        partition -> {
          int theirs =
              partition.partition() < partitions
                  ? source.leaderEpochs().get(partition.partition())
                  : -1;
          return FollowSource.isNear(theirs, partition.leaderEpoch())
              ? theirs + FollowSource.EPOCH_LEAD
              : 0;
        });
  }

  private boolean isOfLink(MirrorImage mirror) {
    return mirror.link().equals(link.name());
  }

  private void begin(TopicName name, FollowSource source) {
    TopicImage old = draft.image().topic(name).orElse(null);
    if (name.isInternal()) {
      throw refused("topic '" + name + "' is internal here");
    } else if (old == null) {
      int factor = link.settings().get(LinkSettings.REPLICATION_FACTOR);
      draft.add(
          topics.create(
              draft.state(),
              name,
              source.leaderEpochs().size(),
              factor > 0 ? factor : -1,
              Map.of()));
    } else {
      requireReusable(old, source);
      draft.add(
          topics.alter(draft.state(), name, Map.of(TopicSettings.SCHEMA_REGISTRY.name(), "")));
    }
    store(
        topic(name),
        new MirrorImage(
            link.name(),
            source.source(),
            source.sourceId(),
            link.state(),
            "",
            link.overrides().keySet(),
            source.nowMs(),
            List.of(),
            Optional.empty()));
  }

  /** Equal names and epochs prove nothing: only the source knows what it was copied from. */
  private void requireReusable(TopicImage old, FollowSource source) {
    MirrorImage other = old.readOnlyMirror().orElse(null);
    if (other != null) {
      throw refused(
          "'%s' here is a mirror of link '%s'; link with a prefix"
              .formatted(old.name(), other.link()));
    } else if (!source.promotedFrom().equals(old.id().toString())) {
      throw refused(
          "another topic '%s' exists here; delete it, or link with a prefix".formatted(old.name()));
    } else if (!link.settings().get(LinkSettings.REUSE)) {
      throw refused(
          "the source's topic was promoted from '%s' here; go back with 'millrace link alter %s --reuse'"
              .formatted(old.name(), link.name()));
    } else if (old.partitions().size() > source.leaderEpochs().size()) {
      throw refused(
          "'%s' has more partitions here than at the source; save their records, and delete it"
              .formatted(old.name()));
    }
    requireCopied(old, source.leaderEpochs());
  }

  /**
   * Refuses a partition that the source has added since its promotion, and that exists here too.
   * Both begin in epoch 0, so no later check of epochs could tell their histories apart.
   */
  private static void requireCopied(TopicImage old, List<Integer> sourceEpochs) {
    int least = Collections.max(sourceEpochs) - ENDING_EPOCHS / 2;
    for (int i = 0; i < old.partitions().size(); i++) {
      if (sourceEpochs.get(i) < 0) {
        throw refused("the source tells no leader epoch of partition " + i + " yet");
      } else if (sourceEpochs.get(i) < least) {
        throw refused(
            "partition %s of '%s' was never copied to the source, which has added its own; save its records, and delete the topic here"
                .formatted(i, old.name()));
      }
    }
  }

  /** Gives the mirrors the link's overrides. Those that it has lost follow the source later. */
  void applyOverrides() {
    for (TopicImage topic : draft.image().mirrorsOf(link.name())) {
      MirrorImage mirror = topic.readOnlyMirror().orElse(null);
      if (mirror != null) {
        store(topic, mirror.of(link.name(), link.overrides().keySet()));
        alter(topic.name(), link.overridesOf(topic.name()));
      }
    }
  }

  /** Only a change of the topic itself asks the replicas which records they have. */
  private void alter(TopicName name, Map<String, String> changes) {
    if (!new WholeLogGuard(name, changes).replicas(draft.image()).isEmpty()) {
      throw refused(
          "these settings need all records of the tiered mirror '%1$s' on its nodes; set them with 'millrace topic alter %1$s' first"
              .formatted(name));
    }
    draft.add(topics.alter(draft.state(), name, changes));
  }

  private void note(NoteMirror note) {
    TopicImage topic = draft.image().topic(note.id()).orElse(null);
    MirrorImage mirror =
        topic == null ? null : topic.readOnlyMirror().filter(this::isOfLink).orElse(null);
    if (topic != null && mirror != null) {
      MirrorImage noted = mirror.with(note.caughtUpMs(), note.gaps());
      boolean stops = !note.stopReason().isEmpty() && mirror.state() != MirrorState.FAILING_OVER;
      store(topic, stops ? noted.in(MirrorState.STOPPED, note.stopReason()) : noted);
    }
  }

  /** All end in one fact, so that no transaction or group is split between two clusters. */
  private void end(EndMirrors change) {
    MirrorState ended =
        change.state() == MirrorState.PROMOTING ? MirrorState.PROMOTED : MirrorState.FAILED_OVER;
    Map<TopicId, Integer> waiting = new HashMap<>();
    for (TopicImage topic : draft.image().mirrorsOf(link.name())) {
      if (topic.mirror().orElseThrow().state() == change.state()) {
        waiting.put(topic.id(), topic.partitions().size());
      }
    }
    if (!waiting.equals(
        change.mirrors().stream()
            .collect(Collectors.toMap(MirrorEnds::id, each -> each.ends().size())))) {
      throw new StreamException(
          ErrorCode.INVALID_UPDATE_VERSION, "the link's mirrors have changed meanwhile");
    }
    for (MirrorEnds ends : change.mirrors()) {
      TopicImage topic = draft.image().topic(ends.id()).orElseThrow();
      int firstEpoch =
          topic.partitions().stream().mapToInt(PartitionImage::leaderEpoch).max().orElseThrow()
              + ENDING_EPOCHS;
      store(
          topic,
          topic
              .mirror()
              .orElseThrow()
              .ended(ended, new MirrorImage.Ending(firstEpoch, change.nowMs(), ends.ends())));
      raiseEpochs(topic, partition -> firstEpoch);
      if (topic.name().equals(InternalTopics.SCHEMAS)) {
        draft.add(
            topics.alter(
                draft.state(),
                topic.name(),
                Map.of(
                    TopicSettings.SCHEMA_REGISTRY.name(),
                    "true",
                    TopicSettings.CLEANUP_POLICY.name(),
                    "compact")));
      }
    }
    if (link.state() == change.state()
        && draft.image().mirrorsOf(link.name()).stream()
            .allMatch(topic -> topic.readOnlyMirror().isEmpty())) {
      draft.add(new LinkChanged(link.in(ended)));
    }
  }

  private void raiseEpochs(TopicImage topic, ToIntFunction<PartitionImage> least) {
    PartitionChanges changes = new PartitionChanges();
    for (PartitionImage partition : topic.partitions()) {
      if (partition.leaderEpoch() < least.applyAsInt(partition)) {
        PartitionDraft raised = new PartitionDraft(draft.image(), topic, partition);
        raised.raiseLeaderEpoch(least.applyAsInt(partition));
        changes.add(topic, partition, raised.finished());
      }
    }
    changes.records().forEach(draft::add);
  }

  private void store(TopicImage topic, MirrorImage mirror) {
    if (!topic.mirror().equals(Optional.of(mirror))) {
      draft.add(new MirrorChanged(topic.id(), mirror));
    }
  }

  private TopicImage topic(TopicName name) {
    return draft.image().topic(name).orElseThrow();
  }

  private static StreamException refused(String sentence) {
    return new StreamException(ErrorCode.POLICY_VIOLATION, sentence);
  }
}
