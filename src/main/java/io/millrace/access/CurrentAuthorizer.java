package io.millrace.access;

import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Principal;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SettingValues;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The {@link Authorizer} of the newest users and ACLs, made anew only when one of them changes.
 *
 * <p>Threading: thread-safe.
 */
public final class CurrentAuthorizer {
  private final Set<Principal> superUsers;
  private final boolean allowedWithoutAcl;
  private volatile Authorizer current;

  public CurrentAuthorizer(SettingValues settings) {
    this.superUsers = superUsers(settings.get(SecuritySettings.SUPER_USERS));
    this.allowedWithoutAcl = settings.get(SecuritySettings.ALLOW_EVERYONE_IF_NO_ACL_FOUND);
    this.current = new Authorizer(AccessImage.EMPTY, superUsers, allowedWithoutAcl);
  }

  /** The principals in a text such as {@code User:alice;Group:ops}; names may have commas. */
  private static Set<Principal> superUsers(String text) {
    return Arrays.stream(text.split(";"))
        .map(String::trim)
        .filter(one -> !one.isEmpty())
        .map(one -> new Principal(one.replaceFirst("^User:", "")))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** The rules of these users and ACLs. */
  public Authorizer of(AccessImage newest) {
    Authorizer known = current;
    if (!known.isOf(newest)) {
      known = new Authorizer(newest, superUsers, allowedWithoutAcl);
      current = known;
    }
    return known;
  }
}
