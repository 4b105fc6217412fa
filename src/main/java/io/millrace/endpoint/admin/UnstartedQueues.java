package io.millrace.endpoint.admin;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.access.Operation;
import io.millrace.model.image.GroupImage;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The queues that have only their settings, and so are in no list of groups. */
public final class UnstartedQueues {
  private UnstartedQueues() {}

  /** The names of those that the client may describe, in order. */
  public static Future<List<String>> list(AdminServices services, ClientAccess access) {
    return new GroupAdmin(services, access)
        .list(Set.of(), Set.of())
        .map(
            groups -> {
              Set<String> started =
                  groups.stream().map(group -> group.groupId()).collect(Collectors.toSet());
              return access.groups(Operation.DESCRIBE).stream()
                  .filter(QueueDefaults::hasQueueSettings)
                  .map(GroupImage::groupId)
                  .filter(name -> !started.contains(name))
                  .toList();
            });
  }
}
