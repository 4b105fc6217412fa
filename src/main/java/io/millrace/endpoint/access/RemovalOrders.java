package io.millrace.endpoint.access;

import io.millrace.diagnosis.JournalEntry;
import io.millrace.diagnosis.RemovalHistory;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.control.ControllerCommand;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A client's orders that can remove records, as the journal of this node notes them. The shards
 * that carry them out know no client. Refused orders are left out.
 *
 * <p>Threading: the client's event loop.
 */
public final class RemovalOrders {
  private static final Pattern REMOVING_SETTING =
      Pattern.compile(
          "(topic\\.defaults\\.)?((local\\.)?retention\\.(ms|bytes)|cleanup\\.policy|remote\\.storage\\.enable|file\\.delete\\.delay\\.ms)|log\\.trash\\..*");
  private static final int MAX_WORDS_LENGTH = 500;

  private final ClientAccess access;
  private final AccessControl control;
  private final String client;
  private final long givenMs;

  RemovalOrders(ClientAccess access, AccessControl control) {
    this.access = access;
    this.control = control;
    this.client = access.identity().principal() + " at " + access.address();
    this.givenMs = control.time().wallClockMs();
  }

  /**
   * Notes a deletion of records once it is answered.
   *
   * @param start completes with the new log start offset
   */
  public Future<Long> noteDeletion(TopicName topic, int partition, Future<Long> start) {
    return start
        .transform(
            done ->
                access.audited(
                    "topic:" + topic,
                    "DeleteRecords[partition=%s, beforeOffset=%s]"
                        .formatted(partition, done.succeeded() ? done.result() : "unknown"),
                    start))
        .andThen(
            done -> {
              if (done.succeeded()) {
                JournalEntry.Event event =
                    JournalEntry.order(givenMs, topic.value(), "deleted the records", client)
                        .event();
                control
                    .journal()
                    .onOrder(
                        new JournalEntry(givenMs, givenMs, event, partition, 0, done.result()));
              } else {
                note(topic.value(), "deleted records", done);
              }
            });
  }

  /** Notes a command for the controller, if it can remove records. */
  void note(ControllerCommand<?> command, AsyncResult<?> done) {
    if (command instanceof ControllerCommand.DeleteTopic delete) {
      note(delete.name().value(), RemovalHistory.DELETED_TOPIC, done);
    } else if (command instanceof ControllerCommand.AlterTopic alter) {
      noteSettings(alter.name().value(), alter.changes(), done);
    } else if (command instanceof ControllerCommand.AlterBrokerSettings alter
        && !alter.validateOnly()) {
      noteSettings("", alter.changes(), done);
    } else if (command instanceof ControllerCommand.AlterReplicationFactor alter) {
      note(
          alter.name().value(), "set the replication factor to " + alter.replicationFactor(), done);
    } else if (command instanceof ControllerCommand.AcceptLoss accept && !accept.dryRun()) {
      note(accept.name().value(), "asked to accept a loss", done);
    } else if (command instanceof ControllerCommand.ElectLeaders elect && elect.unclean()) {
      note("", "asked for unclean elections in the cluster", done);
    }
  }

  /**
   * Notes an order that was carried out, or may have been.
   *
   * @param topic empty for all
   * @param words continue a sentence that begins with the client
   */
  public void note(String topic, String words, AsyncResult<?> done) {
    ErrorCode code = done.succeeded() ? ErrorCode.NONE : StreamException.of(done.cause()).code();
    boolean isUnknown = code == ErrorCode.REQUEST_TIMED_OUT || code == ErrorCode.UNKNOWN_OUTCOME;
    if (done.succeeded() || isUnknown) {
      String shown = words.substring(0, Math.min(words.length(), MAX_WORDS_LENGTH));
      control
          .journal()
          .onOrder(
              JournalEntry.order(givenMs, topic, isUnknown ? "may have " + shown : shown, client));
    }
  }

  private void noteSettings(String topic, Map<String, String> changes, AsyncResult<?> done) {
    String removing =
        changes.entrySet().stream()
            .filter(change -> REMOVING_SETTING.matcher(change.getKey()).matches())
            .map(
                change ->
                    change.getKey()
                        + (change.getValue().isEmpty()
                            ? " to its default"
                            : "=" + change.getValue()))
            .sorted()
            .collect(Collectors.joining(", "));
    if (!removing.isEmpty()) {
      note(topic, "set " + removing, done);
    }
  }
}
