package io.millrace.verticle.restore;

import io.millrace.bus.report.RestoreSteps;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TierImage;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import io.millrace.model.restore.KeptLog;
import io.millrace.model.restore.KeptTopic;
import io.millrace.model.restore.OffsetSpan;
import io.millrace.tier.MarkerRound;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.Catalog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The erasures of one topic since its backup, which a restore from the object store repeats. Their
 * markers are in the logs and the trash of the nodes, or in later uploads.
 *
 * <p>Threading: the restore's thread.
 */
final class BackupErasures {
  private static final Logger LOG = LoggerFactory.getLogger(BackupErasures.class);
  private static final String ENABLE = TopicSettings.ERASURE_ENABLE.name();

  private final Restore restore;
  private final ClusterImage image;
  private final ObjectStore store;
  private final Catalog backup;
  private final TopicImage old;
  private final Map<NodeId, KeptTopic> kept = new HashMap<>();
  private @Nullable NodeCalls nodes;
  private boolean isErasable;
  private boolean mayLackMarkers;

  BackupErasures(
      Restore restore, ClusterImage image, ObjectStore store, Catalog backup, TopicImage old) {
    this.restore = restore;
    this.image = image;
    this.store = store;
    this.backup = backup;
    this.old = old;
    this.isErasable =
        Stream.of(old, image.topic(old.id()).orElse(old))
            .anyMatch(topic -> topic.settings().given().containsKey(ENABLE));
  }

  /** Asks the nodes what they have of the topic. Those of a restored cluster have nothing. */
  BackupErasures survey(NodeCalls calls) {
    nodes = calls;
    String subject = new RestoreSteps.Subject(old.name(), image.version(), 0).encode();
    for (BrokerImage broker : image.brokers()) {
      if (broker.hasRegistered()) {
        try {
          RestoreSteps.topics(calls.ask(broker.id(), RestoreSteps.SURVEY, subject)).stream()
              .filter(topic -> topic.id().equals(old.id()))
              .forEach(topic -> kept.put(broker.id(), topic));
        } catch (StreamException e) {
          onUnsearched(e);
        }
      }
    }
    isErasable |=
        kept.values().stream()
            .flatMap(topic -> topic.layout().stream())
            .anyMatch(layout -> layout.settings().containsKey(ENABLE));
    return this;
  }

  private void onUnsearched(Exception cause) {
    LOG.warn(
        "cannot search everywhere for erasures since the backup: topic={} cause={}",
        old.name(),
        cause.getMessage());
    mayLackMarkers = true;
  }

  /**
   * Creates the topic, with the markers behind its records.
   *
   * @param catalog the backup, or one with the pointers to its copy
   */
  void restoreAs(TopicName name, Catalog catalog, SettingValues settings) throws IOException {
    TierImage tiers = catalog.image().tiers();
    boolean mayWrite =
        image.tierOwner().isPresent()
            || (image.tiers().owner().isRestoring() && !image.tiers().owner().isReadOnly());
    boolean hasMarkers = false;
    for (int number = 0; number < old.partitions().size(); number++) {
      PartitionId id = old.partitionId(number);
      TierPointer pointer =
          Restore.uploaded(backup, id).filter(TierPointer::hasRecords).orElse(null);
      MarkerRound round = pointer == null ? null : search(id, pointer);
      if (round != null && !round.isEmpty()) {
        isErasable = true;
        mayLackMarkers |= round.isOverfull() || !mayWrite;
        if (mayWrite) {
          tiers = tiers.with(id, round.upload(Restore.uploaded(catalog, id).orElseThrow()));
          hasMarkers = true;
        }
      }
    }
    // Only a replica with the whole log hides erased records.
    restore.topic(
        catalog.withTiers(tiers),
        old,
        name,
        hasMarkers ? settings.with(Map.of(ENABLE, "true")) : settings);
    if (hasMarkers) {
      restore.warn("topics in which the restore has repeated erasures from after the backup", name);
    }
    if (isErasable && mayLackMarkers) {
      restore.warn(
          "topics that may have records which were erased after the backup; erase them again",
          name);
    }
  }

  private MarkerRound search(PartitionId id, TierPointer pointer) {
    MarkerRound round = new MarkerRound(store, pointer);
    List<KeptLog> logs = new ArrayList<>();
    for (Map.Entry<NodeId, KeptTopic> node : kept.entrySet()) {
      for (KeptLog log : node.getValue().logs()) {
        if (log.partition() == id.partition()) {
          logs.add(log);
          LaterErasures.forEach(
              Objects.requireNonNull(nodes), node.getKey(), id, pointer.endOffset(), round::add);
        }
      }
    }
    mayLackMarkers |= !haveAllFrom(logs, pointer.endOffset());
    try {
      round.addUploaded(old.id());
    } catch (IOException e) {
      onUnsearched(e);
    }
    return round;
  }

  /** Whether the logs together have all committed records from an offset on. */
  private static boolean haveAllFrom(List<KeptLog> logs, long offset) {
    List<OffsetSpan> spans =
        OffsetSpan.joined(logs.stream().flatMap(log -> log.spans().stream()).toList());
    long end =
        LongStream.concat(
                logs.stream().mapToLong(KeptLog::highWatermark),
                spans.stream().mapToLong(OffsetSpan::end))
            .reduce(offset, Math::max);
    return spans.stream().anyMatch(span -> span.start() <= offset && span.end() >= end);
  }
}
