package io.millrace.client;

import io.millrace.model.ChangePreview;
import io.millrace.model.DeletionPreview;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.PreviewEntries;
import io.millrace.protocol.stream.message.ChangeConfirmed;
import io.millrace.protocol.stream.message.ChangePreviewed;
import io.millrace.protocol.stream.message.CheckUndo;
import io.millrace.protocol.stream.message.ConfirmChange;
import io.millrace.protocol.stream.message.DeletionsForecast;
import io.millrace.protocol.stream.message.ForecastDeletions;
import io.millrace.protocol.stream.message.NewOffset;
import io.millrace.protocol.stream.message.NewStart;
import io.millrace.protocol.stream.message.PreviewChange;
import io.millrace.protocol.stream.message.PreviewDeletion;
import io.millrace.protocol.stream.message.Previewed;
import io.millrace.protocol.stream.message.TopicPreview;
import io.millrace.protocol.stream.message.UndoChecked;
import io.vertx.core.Future;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * The requests of an {@link Admin} that estimate what a change would delete, and the one that
 * confirms a preview. Each estimate lists the topics that would lose something. They fail with
 * POLICY_VIOLATION for a protected topic.
 *
 * <p>Threading: as the admin client.
 */
public final class PreviewsAdmin {
  private final AdminRequests requests;

  PreviewsAdmin(AdminRequests requests) {
    this.requests = requests;
  }

  /**
   * Previews the deletion of records, or of their topic.
   *
   * @param beforeOffsets the new start by partition, or -1 for its end; empty for all records
   */
  public Future<List<DeletionPreview>> ofRecords(
      TopicName topic, Map<Integer, Long> beforeOffsets) {
    List<NewStart> starts =
        beforeOffsets.entrySet().stream()
            .map(each -> new NewStart(each.getKey(), each.getValue()))
            .toList();
    return requests.ask(
        id -> new PreviewDeletion(id, topic.value(), starts),
        true,
        Previewed.class,
        reply -> previews(reply.getTopics()));
  }

  /**
   * Finds the reasons why a deletion from a topic could not be undone from the trash, as sentences.
   */
  public Future<List<String>> undoWarnings(TopicName topic) {
    return requests.ask(
        id -> new CheckUndo(id, topic.value()),
        true,
        UndoChecked.class,
        reply -> List.copyOf(reply.getWarnings()));
  }

  /** Whether the broker knows {@link #ofChange} and {@link #confirm}, as it does from 0.12.0 on. */
  public Future<Boolean> canConfirm() {
    return requests.isSupported(Features.CONFIRMATIONS);
  }

  /**
   * Previews a destructive change, for {@link #confirm}.
   *
   * @param name the topic, or the group or queue
   * @param offsets those of a reset; or the new log start offsets, with -1 for the end and none for
   *     all records
   */
  public Future<ChangePreview> ofChange(
      ChangePreview.Action action, String name, Map<TopicPartition, Long> offsets) {
    List<NewOffset> named =
        offsets.entrySet().stream()
            .map(
                each ->
                    new NewOffset(
                        each.getKey().topic().value(), each.getKey().partition(), each.getValue()))
            .toList();
    return requests.ask(
        id -> new PreviewChange(id, action.name(), name, named),
        true,
        ChangePreviewed.class,
        reply ->
            new ChangePreview(
                action,
                name,
                PreviewEntries.toSeen(reply.getPartitions()),
                previews(reply.getTopics()),
                reply.getWarnings()));
  }

  /**
   * Makes a previewed change; fails with PREVIEW_OUTDATED if it would do more than the preview
   * said.
   *
   * @param evenIfWritten whether a topic is deleted with the records that it has got since
   * @return after a deletion of records, the log start offset of each partition of the preview
   */
  public Future<List<Long>> confirm(ChangePreview preview, boolean evenIfWritten) {
    return requests.ask(
        id ->
            new ConfirmChange(
                id,
                preview.action().name(),
                preview.name(),
                PreviewEntries.of(preview.partitions()),
                evenIfWritten),
        preview.action() == ChangePreview.Action.DELETE_RECORDS,
        ChangeConfirmed.class,
        reply -> List.copyOf(reply.getStartOffsets()));
  }

  /** Previews {@link Admin#alterTopic}. */
  public Future<List<DeletionPreview>> ofTopicSettings(
      TopicName topic, Map<String, String> changes) {
    return ofSettings(topic.value(), Map.copyOf(changes));
  }

  /** Previews {@link SettingsAdmin#alter} for the whole cluster. */
  public Future<List<DeletionPreview>> ofClusterSettings(Map<String, String> changes) {
    return ofSettings("", Map.copyOf(changes));
  }

  private Future<List<DeletionPreview>> ofSettings(String topic, Map<String, String> changes) {
    return requests.ask(
        id -> new ForecastDeletions(id, topic, changes),
        true,
        DeletionsForecast.class,
        PreviewsAdmin::forecast);
  }

  private static List<DeletionPreview> forecast(DeletionsForecast reply) {
    Iterator<Long> later = reply.getLaterRecords().iterator();
    return previews(reply.getTopics()).stream()
        .map(each -> each.withLaterRecords(later.next()))
        .toList();
  }

  private static List<DeletionPreview> previews(List<TopicPreview> topics) {
    return topics.stream()
        .map(
            each ->
                new DeletionPreview(
                    each.getTopic(),
                    each.getRecords(),
                    each.getLocalBytes(),
                    each.getStoredBytes(),
                    each.getCompacts(),
                    each.getUncountedPartitions()))
        .toList();
  }
}
