package io.millrace.access.login;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Principal;
import io.millrace.model.access.User;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SettingValues;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The reader of the user and the groups in the claims of one issuer's tokens. A token whose groups
 * cannot all be read is refused, because an ACL may deny one that is missing.
 *
 * <p>Threading: thread-safe.
 */
final class TokenClaims {
  private static final int MAX_GROUP_LENGTH = 255;

  private final SettingValues settings;
  private final TokenNames names;

  TokenClaims(SettingValues settings, TokenNames names) {
    this.settings = settings;
    this.names = names;
  }

  /**
   * The value of a claim; null if there is none. Dots lead into nested objects, but are also part
   * of names such as {@code https://example.org/roles}, so the longest name is tried first.
   */
  static @Nullable Object find(Map<?, ?> claims, String path) {
    Object value = claims.get(path);
    for (int dot = path.lastIndexOf('.');
        value == null && dot > 0;
        dot = path.lastIndexOf('.', dot - 1)) {
      if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
        value = find(nested, path.substring(dot + 1));
      }
    }
    return value;
  }

  /** Whether the token is for one of the expected audiences. */
  boolean isForThisServer(Map<String, Object> claims) {
    Object found = find(claims, settings.get(SecuritySettings.OAUTH_AUDIENCE_CLAIM));
    return settings.get(SecuritySettings.OAUTH_AUDIENCE).stream()
        .anyMatch(own -> found instanceof List<?> all ? all.contains(own) : own.equals(found));
  }

  /**
   * @throws StreamException AUTHENTICATION_FAILED if there is none, or it is not this issuer's
   */
  Principal user(Map<String, Object> claims) {
    if (!(find(claims, settings.get(SecuritySettings.OAUTH_SUBJECT_CLAIM))
            instanceof String subject)
        || subject.isBlank()) {
      throw refusal("the token names no user (%s)".formatted(SecuritySettings.OAUTH_SUBJECT_CLAIM));
    }
    String prefix = settings.get(SecuritySettings.OAUTH_USER_PREFIX);
    String name = prefix + subject;
    if (User.isReserved(name) || !names.prefixOfUser(name).equals(prefix)) {
      throw refusal(
          "a token of this issuer does not prove that its owner is " + new Principal(name));
    }
    return new Principal(name);
  }

  /**
   * @throws StreamException AUTHENTICATION_FAILED if some are missing, too many, or not this
   *     issuer's
   */
  Set<Principal> groups(Map<String, Object> claims) {
    Set<Principal> groups =
        settings.get(SecuritySettings.OAUTH_GROUPS_CLAIMS).stream()
            .flatMap(claim -> groupsIn(claims, claim))
            .filter(name -> !name.isEmpty())
            .map(this::group)
            .collect(Collectors.toUnmodifiableSet());
    int max = settings.get(SecuritySettings.OAUTH_GROUPS_MAX);
    if (groups.size() > max) {
      throw refusal(
          "the token has %s groups, expected at most %s (%s); let the issuer send only those that ACLs need"
              .formatted(groups.size(), max, SecuritySettings.OAUTH_GROUPS_MAX));
    }
    return groups;
  }

  private Stream<String> groupsIn(Map<String, Object> claims, String claim) {
    Object value = find(claims, claim);
    if (value instanceof String text) {
      return switch (settings.get(SecuritySettings.OAUTH_GROUPS_SEPARATOR)) {
        case NONE -> Stream.of(text);
        case COMMA -> Arrays.stream(text.split(",")).map(String::strip);
        case SPACE -> Arrays.stream(text.split(" "));
      };
    } else if (value instanceof List<?> list && list.stream().allMatch(String.class::isInstance)) {
      return list.stream().map(String.class::cast);
    } else if (value != null) {
      throw refusal(
          "the claim '%s' of the token is neither a string nor a list of strings (%s)"
              .formatted(claim, SecuritySettings.OAUTH_GROUPS_CLAIMS));
    } else if (isLeftOut(claims, claim)) {
      throw refusal(
          "the issuer has left the claim '%s' out of the token, as it does for users with too many groups; let it send only those that ACLs need"
              .formatted(claim));
    } else if (settings.get(SecuritySettings.OAUTH_GROUPS_REQUIRED)) {
      throw refusal(
          "the token has no claim '%s' (%s)"
              .formatted(claim, SecuritySettings.OAUTH_GROUPS_REQUIRED));
    }
    return Stream.empty();
  }

  /** A distributed claim (OpenID Connect Core, 5.6.2), or Entra ID's short form of one. */
  private static boolean isLeftOut(Map<String, Object> claims, String claim) {
    return (claims.get("_claim_names") instanceof Map<?, ?> elsewhere
            && elsewhere.containsKey(claim))
        || (claim.equals("groups") && String.valueOf(claims.get("hasgroups")).equals("true"));
  }

  private Principal group(String claimed) {
    if (claimed.length() > MAX_GROUP_LENGTH) {
      throw refusal(
          "a group in the token has %s characters, expected at most %s"
              .formatted(claimed.length(), MAX_GROUP_LENGTH));
    }
    String prefix = settings.get(SecuritySettings.OAUTH_GROUPS_PREFIX);
    Principal group = Principal.group(prefix + claimed);
    if (!names.prefixOfGroup(prefix + claimed).equals(prefix)) {
      throw refusal("a token of this issuer does not prove that its owner is in " + group);
    }
    return group;
  }

  private static StreamException refusal(String reason) {
    return new StreamException(ErrorCode.AUTHENTICATION_FAILED, reason);
  }
}
