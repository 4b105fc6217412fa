package io.millrace.access.login;

import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SettingValues;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The prefixes that keep the users and groups of each issuer apart. A name belongs to the longest
 * prefix that it begins with, so nobody can take a name of another issuer by spelling it out.
 * Issuers with the same prefix share their names; without one, with passwords and certificates.
 *
 * @param groupPrefixes those of the issuers whose tokens have groups
 */
public record TokenNames(Set<String> userPrefixes, Set<String> groupPrefixes) {
  /** Of a node that accepts no tokens. */
  public static final TokenNames NONE = of(List.of());

  /** The names of the issuers with these settings. */
  static TokenNames of(List<SettingValues> issuers) {
    return new TokenNames(
        issuers.stream()
            .map(issuer -> issuer.get(SecuritySettings.OAUTH_USER_PREFIX))
            .collect(Collectors.toUnmodifiableSet()),
        issuers.stream()
            .filter(issuer -> !issuer.get(SecuritySettings.OAUTH_GROUPS_CLAIMS).isEmpty())
            .map(issuer -> issuer.get(SecuritySettings.OAUTH_GROUPS_PREFIX))
            .collect(Collectors.toUnmodifiableSet()));
  }

  /** Whether this node reads groups from any tokens. */
  public boolean hasGroups() {
    return !groupPrefixes.isEmpty();
  }

  /** Whether no password and no certificate may prove this user. */
  public boolean isOnlyForTokens(String user) {
    return !prefixOfUser(user).isEmpty();
  }

  String prefixOfUser(String user) {
    return longest(userPrefixes, user);
  }

  String prefixOfGroup(String group) {
    return longest(groupPrefixes, group);
  }

  private static String longest(Set<String> prefixes, String name) {
    return prefixes.stream()
        .filter(name::startsWith)
        .max(Comparator.comparingInt(String::length))
        .orElse("");
  }
}
