package io.millrace.endpoint.admin;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.AutomaticSettings;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.GroupImage;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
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
    String start = OwnShareSettings.AUTO_OFFSET_RESET.name();
    Map<String, String> changes = missing(group);
    if (startsAtEnd) {
      changes.remove(start);
      if (automatic(group).contains(start)) {
        changes.put(start, "");
      }
    }
    return unlessExisting(group, changes).compose(due -> store(group, marked(group, due)));
  }

  /** These changes of a group's settings, with the defaults if they create a queue, as none do. */
  Future<Map<String, String>> withChanges(String group, Map<String, String> changes) {
    boolean isOfQueue =
        changes.isEmpty()
            || changes.entrySet().stream()
                .anyMatch(each -> !each.getValue().isEmpty() && isOfQueue(each.getKey()));
    Map<String, String> missing =
        isOfQueue && !hasQueueSettings(services.image().group(group))
            ? missing(group)
            : new HashMap<>();
    missing.keySet().removeAll(changes.keySet());
    return unlessExisting(group, missing)
        .map(
            defaults -> {
              Map<String, String> all = marked(group, defaults);
              all.putAll(changes);
              return all;
            });
  }

  /** Removes the settings that a deleted queue had stored itself. */
  Future<Void> afterDeletion(String group) {
    return store(
        group,
        automatic(group).stream()
            .filter(OwnShareSettings.OF_NEW_QUEUES::containsKey)
            .collect(Collectors.toMap(name -> name, name -> "")));
  }

  private Set<String> automatic(String group) {
    return AutomaticSettings.OF_QUEUES.names(services.image().group(group).settings().given());
  }

  private Map<String, String> marked(String group, Map<String, String> changes) {
    return AutomaticSettings.OF_QUEUES.marked(services.image().group(group).settings(), changes);
  }

  static boolean hasQueueSettings(GroupImage group) {
    return group.settings().given().keySet().stream().anyMatch(QueueDefaults::isOfQueue);
  }

  private static boolean isOfQueue(String setting) {
    return setting.startsWith("share.") || setting.startsWith("errors.deadletterqueue.");
  }

  private Map<String, String> missing(String group) {
    SettingValues inForce = services.settings().ofGroup(services.image().group(group));
    return OwnShareSettings.missingOfNewQueues(inForce);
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
