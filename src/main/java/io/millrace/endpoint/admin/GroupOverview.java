package io.millrace.endpoint.admin;

import io.millrace.model.NodeId;
import io.millrace.model.group.GroupReply.Listed;
import java.util.List;
import java.util.Map;

/**
 * All groups that a client may describe, with the figures that the nodes of their coordinators
 * report.
 *
 * @param figures by group id, of the topics that the client may describe; without the groups that
 *     were not examined
 * @param missing the nodes that did not answer, or did not examine one of the groups
 */
public record GroupOverview(
    List<Listed> groups, Map<String, Figures> figures, List<NodeId> missing) {
  /**
   * The members and the lag of a group.
   *
   * @param behindMs the age of the oldest unread record; 0 if there is none, or it is not known
   * @param hasHiddenTopics whether it also reads topics that the client may not describe
   */
  public record Figures(
      int memberCount,
      List<String> topics,
      long lag,
      long behindMs,
      long behindTransaction,
      boolean hasHiddenTopics) {}
}
