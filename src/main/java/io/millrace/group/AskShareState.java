package io.millrace.group;

import io.millrace.coordinator.Effect;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;

/**
 * A group coordinator's request to the coordinator of a share group's state. The answer goes to
 * {@link GroupCoordinator#onShareState}.
 *
 * @param requestId of the client's request, which waits for it
 * @param deletesGroup whether the group is deleted after its state
 */
public record AskShareState(
    long requestId, ShareStateRequest<ShareStateReply.Offsets> request, boolean deletesGroup)
    implements Effect {}
