package io.millrace.model.access;

import java.util.List;

/**
 * The ACLs that clients lack, of all that the nodes have reported since they started with {@code
 * security.mode=report}.
 *
 * @param missingNodes the nodes that did not answer, are in another mode, or run a release without
 *     this report
 * @param isTruncated whether a node has reached its limit of such ACLs, and has dropped others
 */
public record MissingAcls(List<Acl> acls, List<Integer> missingNodes, boolean isTruncated) {
  public MissingAcls {
    acls = List.copyOf(acls);
    missingNodes = List.copyOf(missingNodes);
  }
}
