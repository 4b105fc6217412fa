package io.millrace.model.access;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A client as the broker knows it.
 *
 * @param user its name in ACLs; {@code ANONYMOUS} if it has not logged in
 * @param groups as ACLs name them, such as {@code Group:ops}, in order
 * @param superUser whether the user is an admin, or it or a group is in {@code super.users}
 * @param ticket whether a ticket limits the client to some rights of the user
 * @param expiresInMs time until the log-in expires; 0 for never
 */
public record LoginDetails(
    String user, List<String> groups, boolean superUser, boolean ticket, long expiresInMs) {
  public LoginDetails {
    groups = List.copyOf(groups);
  }

  /** The components by name, as JSON has them: 64-bit numbers are strings. */
  public Map<String, Object> members() {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("user", user);
    members.put("groups", groups);
    members.put("superUser", superUser);
    members.put("ticket", ticket);
    members.put("expiresInMs", Long.toString(expiresInMs));
    return members;
  }
}
