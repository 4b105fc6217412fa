package io.millrace.model.group;

import java.util.List;

/**
 * A group member that ACLs bind: a pattern matches only those topics for it that it may read.
 *
 * @param user the name of the user that it is logged in as
 * @param groups those of the user's groups that rules name, such as {@code Group:ops}, in order
 * @param address the client's, numeric
 */
public record Reader(String user, List<String> groups, String address) {
  public Reader {
    groups = List.copyOf(groups);
  }
}
