package io.millrace.server;

import io.millrace.access.login.TokenNames;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.User;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The warnings about stored rules that do not hold as they read. New ones are refused, but an
 * earlier release stores them, and a node may start with other settings than they were made for.
 *
 * <p>Threading: one event loop.
 */
final class AccessWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(AccessWarnings.class);

  private final TokenNames names;
  private AccessImage seen = AccessImage.EMPTY;
  private List<String> logged = List.of();

  AccessWarnings(TokenNames names) {
    this.names = names;
  }

  /** Logs the warnings that are new with this image. */
  void onImage(ClusterImage image) {
    if (image.access() != seen) {
      seen = image.access();
      List<String> now = warnings(seen);
      now.stream().filter(one -> !logged.contains(one)).forEach(LOG::warn);
      logged = now;
    }
  }

  List<String> warnings(AccessImage access) {
    List<Acl> denying =
        access.acls().stream().filter(acl -> acl.permission() == Permission.DENY).toList();
    List<String> warnings = new ArrayList<>();
    long groups = denying.stream().filter(acl -> acl.principal().isGroup()).count();
    if (groups > 0 && !names.hasGroups()) {
      warnings.add(
          "ACLs that deny a group stop no token at this node, since %s is not set: acls=%s"
              .formatted(SecuritySettings.OAUTH_GROUPS_CLAIMS, groups));
    }
    List<String> users =
        access.users().stream()
            .map(User::name)
            .filter(name -> names.isOnlyForTokens(name) || new Principal(name).isGroup())
            .toList();
    if (!users.isEmpty()) {
      warnings.add(
          "users with passwords share their permissions with groups or tokens of the same name;"
              + " see 'millrace user list': users="
              + users.size());
    }
    return warnings;
  }
}
