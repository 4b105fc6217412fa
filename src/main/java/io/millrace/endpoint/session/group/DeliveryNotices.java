package io.millrace.endpoint.session.group;

import io.millrace.endpoint.admin.GroupRequests;
import io.millrace.model.PartitionId;
import io.millrace.model.group.GroupRequest.NoteDeliveries;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The notices to a coordinator that a member has got its first records of partitions that are new
 * to its group. They end the start at offset 0 for a group that never commits.
 *
 * <p>Threading: its session's.
 */
final class DeliveryNotices {
  private final GroupRequests requests;
  private final String group;
  private final Set<PartitionId> expected = new HashSet<>(2);
  private final List<PartitionId> pending = new ArrayList<>(0);
  private boolean isSending;

  DeliveryNotices(GroupRequests requests, String group) {
    this.requests = requests;
    this.group = group;
  }

  void expect(PartitionId partition) {
    expected.add(partition);
  }

  void forget(PartitionId partition) {
    expected.remove(partition);
  }

  void onDelivered(PartitionId partition) {
    if (!expected.isEmpty() && expected.remove(partition)) {
      pending.add(partition);
      send();
    }
  }

  /** A notice that fails is sent again with the partition's next records. */
  private void send() {
    if (isSending || pending.isEmpty()) {
      return;
    }
    List<PartitionId> partitions = List.copyOf(pending);
    pending.clear();
    isSending = true;
    requests
        .ask(new NoteDeliveries(group, partitions))
        .onFailure(cause -> expected.addAll(partitions))
        .onComplete(
            done -> {
              isSending = false;
              send();
            });
  }
}
