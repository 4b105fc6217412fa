package io.millrace.model.status;

import io.millrace.model.NodeId;

/**
 * A node's notice that its disk hangs.
 *
 * @param ageMs the time since the hang began
 * @param isOver whether the disk responds again, while the node waits to see that it lasts
 */
public record DiskHang(NodeId node, long ageMs, boolean isOver) {}
