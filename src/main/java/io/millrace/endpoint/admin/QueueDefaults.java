package io.millrace.endpoint.admin;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.OwnGroupSettings;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.GroupImage;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The settings that a queue stores when one of Millrace's own interfaces creates it: {@link
 * OwnShareSettings#OF_NEW_QUEUES}. Kafka's requests do not come here, so their queues have Kafka's
 * defaults. The node stores them with its own permissions, since a worker may only read.
 *
 * <p>Threading: one event loop.
 */
public final class QueueDefaults {
  private final AdminServices services;

  public QueueDefaults(AdminServices services) {
    this.services = services;
  }

  /**
   * Stores the defaults unless the queue exists. The caller has checked that its client may read.
   *
   * @param startsAtEnd whether the first worker has asked for the end, so that no start is stored
   */
  public Future<Void> beforeWorker(String group, boolean startsAtEnd) {
    Map<String, String> missing = missing(group);
    if (startsAtEnd) {
      missing.remove(OwnShareSettings.AUTO_OFFSET_RESET.name());
    }
    return unlessExisting(group, missing).compose(defaults -> store(group, defaults));
  }

  /** These changes of a group's settings, with the defaults if the changes create a queue. */
  Future<Map<String, String>> withChanges(String group, Map<String, String> changes) {
    boolean createsQueue =
        changes.entrySet().stream()
                .anyMatch(each -> !each.getValue().isEmpty() && isOfQueue(each.getKey()))
            && !hasQueueSettings(services.image().group(group));
    return unlessExisting(group, createsQueue ? missing(group) : Map.of())
        .map(
            defaults -> {
              Map<String, String> all = new HashMap<>(defaults);
              all.putAll(changes);
              return all;
            });
  }

  /** Removes the settings of a deleted queue if they are the defaults and nothing else. */
  Future<Void> afterDeletion(String group) {
    Map<String, String> own = services.image().group(group).settings().given();
    Map<String, String> defaults = missing(new GroupImage(group, OwnGroupSettings.none()));
    Map<String, String> withoutStart = new HashMap<>(defaults);
    withoutStart.remove(OwnShareSettings.AUTO_OFFSET_RESET.name());
    return own.equals(defaults) || own.equals(withoutStart)
        ? store(group, own.keySet().stream().collect(Collectors.toMap(name -> name, name -> "")))
        : Future.succeededFuture();
  }

  static boolean hasQueueSettings(GroupImage group) {
    return group.settings().given().keySet().stream().anyMatch(QueueDefaults::isOfQueue);
  }

  private static boolean isOfQueue(String setting) {
    return setting.startsWith("share.") || setting.startsWith("errors.deadletterqueue.");
  }

  private Map<String, String> missing(String group) {
    return missing(services.image().group(group));
  }

  private Map<String, String> missing(GroupImage group) {
    return OwnShareSettings.missingOfNewQueues(services.settings().ofGroup(group));
  }

  /** The defaults if no group has this name, and otherwise none. */
  private Future<Map<String, String>> unlessExisting(String group, Map<String, String> defaults) {
    if (defaults.isEmpty()) {
      return Future.succeededFuture(defaults);
    }
    long deadlineNanos = services.requestDeadline();
    return GroupRequests.retryUntil(
            services,
            deadlineNanos,
            GroupRequests.COORDINATOR_UNAVAILABLE::contains,
            () ->
                services.clients().askGroup(new GroupRequest.Describe(group), () -> deadlineNanos))
        .<Map<String, String>>map(Map.of())
        .recover(
            cause ->
                StreamException.of(cause).code() == ErrorCode.GROUP_ID_NOT_FOUND
                    ? Future.succeededFuture(defaults)
                    : Future.failedFuture(cause));
  }

  private Future<Void> store(String group, Map<String, String> changes) {
    return changes.isEmpty()
        ? Future.succeededFuture()
        : services
            .clients()
            .metadata()
            .execute(new ControllerCommand.AlterGroup(group, changes))
            .mapEmpty();
  }
}
