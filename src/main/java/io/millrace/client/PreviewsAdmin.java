package io.millrace.client;

import io.millrace.model.DeletionPreview;
import io.millrace.model.TopicName;
import io.millrace.protocol.stream.message.CheckUndo;
import io.millrace.protocol.stream.message.DeletionsForecast;
import io.millrace.protocol.stream.message.ForecastDeletions;
import io.millrace.protocol.stream.message.NewStart;
import io.millrace.protocol.stream.message.PreviewDeletion;
import io.millrace.protocol.stream.message.Previewed;
import io.millrace.protocol.stream.message.TopicPreview;
import io.millrace.protocol.stream.message.UndoChecked;
import io.vertx.core.Future;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * The requests of an {@link Admin} that estimate what a change would delete, and change nothing.
 * Each lists the topics that would lose something. They fail with POLICY_VIOLATION for a protected
 * topic.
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
