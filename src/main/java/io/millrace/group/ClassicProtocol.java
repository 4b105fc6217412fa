package io.millrace.group;

import io.millrace.model.group.GroupRequest;

/** The requests of the classic protocol, for the types of groups that can have such members. */
interface ClassicProtocol {
  void join(GroupBatch batch, long requestId, GroupRequest.Join request);

  void sync(GroupBatch batch, long requestId, GroupRequest.Sync request);

  void heartbeat(GroupBatch batch, long requestId, GroupRequest.Heartbeat request);

  void leave(GroupBatch batch, long requestId, GroupRequest.Leave request);
}
