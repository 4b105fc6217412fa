package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.ConfirmedChanges;
import io.millrace.endpoint.admin.PreviewAdmin;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.handler.AdminHandler.Call;
import io.millrace.model.ChangePreview.Action;
import io.millrace.model.DeletionPreview;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.Operation;
import io.millrace.protocol.stream.AclEntries;
import io.millrace.protocol.stream.PreviewEntries;
import io.millrace.protocol.stream.message.ChangeConfirmed;
import io.millrace.protocol.stream.message.ChangePreviewed;
import io.millrace.protocol.stream.message.CheckUndo;
import io.millrace.protocol.stream.message.ConfirmChange;
import io.millrace.protocol.stream.message.DeletionsForecast;
import io.millrace.protocol.stream.message.ForecastDeletions;
import io.millrace.protocol.stream.message.NewOffset;
import io.millrace.protocol.stream.message.PreviewChange;
import io.millrace.protocol.stream.message.PreviewDeletion;
import io.millrace.protocol.stream.message.PreviewSettings;
import io.millrace.protocol.stream.message.Previewed;
import io.millrace.protocol.stream.message.TopicPreview;
import io.millrace.protocol.stream.message.UndoChecked;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The handlers of requests for what a change would delete, and of their confirmations. */
final class PreviewHandlers {
  private PreviewHandlers() {}

  static Call<?> deletion(SessionLoop loop, PreviewDeletion message, ClientAccess access) {
    Map<Integer, Long> starts = new HashMap<>();
    message.getStarts().forEach(start -> starts.put(start.getPartition(), start.getOffset()));
    return new Call<>(
        () -> admin(loop, access).ofRecords(message.getTopic(), starts),
        previews -> new Previewed(message.getRequestId(), topics(previews)));
  }

  static Call<?> settings(SessionLoop loop, PreviewSettings message, ClientAccess access) {
    return new Call<>(
        () -> ofSettings(admin(loop, access), message.getTopic(), message.getSettings()),
        previews -> new Previewed(message.getRequestId(), topics(previews)));
  }

  static Call<?> forecast(SessionLoop loop, ForecastDeletions message, ClientAccess access) {
    return new Call<>(
        () -> ofSettings(admin(loop, access), message.getTopic(), message.getSettings()),
        previews ->
            new DeletionsForecast(
                message.getRequestId(),
                topics(previews),
                previews.stream().map(DeletionPreview::laterRecords).toList()));
  }

  private static Future<List<DeletionPreview>> ofSettings(
      PreviewAdmin admin, String topic, Map<String, String> settings) {
    return topic.isEmpty()
        ? admin.ofClusterSettings(settings)
        : admin.ofTopicSettings(topic, settings);
  }

  static Call<?> undo(SessionLoop loop, CheckUndo message, ClientAccess access) {
    return new Call<>(
        () -> admin(loop, access).undoWarnings(message.getTopic(), Operation.DESCRIBE),
        warnings -> new UndoChecked(message.getRequestId(), warnings));
  }

  static Call<?> change(SessionLoop loop, PreviewChange message, ClientAccess access) {
    Action action = AclEntries.constant(Action.class, message.getAction());
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
    for (NewOffset each : message.getOffsets()) {
      offsets.put(TopicPartition.of(each.getTopic(), each.getPartition()), each.getOffset());
    }
    return new Call<>(
        () -> changes(loop, access).preview(action, message.getName(), offsets),
        preview ->
            new ChangePreviewed(
                message.getRequestId(),
                PreviewEntries.of(preview.partitions()),
                topics(preview.deletes()),
                preview.warnings()));
  }

  static Call<?> confirm(SessionLoop loop, ConfirmChange message, ClientAccess access) {
    Action action = AclEntries.constant(Action.class, message.getAction());
    return new Call<>(
        () ->
            changes(loop, access)
                .confirm(
                    action,
                    message.getName(),
                    PreviewEntries.toSeen(message.getPartitions()),
                    message.getEvenIfWritten()),
        starts -> new ChangeConfirmed(message.getRequestId(), starts));
  }

  private static ConfirmedChanges changes(SessionLoop loop, ClientAccess access) {
    return new ConfirmedChanges(loop.admin(), loop.settings(), access);
  }

  private static PreviewAdmin admin(SessionLoop loop, ClientAccess access) {
    return new PreviewAdmin(loop.admin(), loop.settings(), access);
  }

  private static List<TopicPreview> topics(List<DeletionPreview> previews) {
    return previews.stream()
        .map(
            each ->
                new TopicPreview(
                    each.topic(),
                    each.records(),
                    each.localBytes(),
                    each.storedBytes(),
                    each.compacts(),
                    each.uncountedPartitions()))
        .toList();
  }
}
