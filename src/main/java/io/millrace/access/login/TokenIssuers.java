package io.millrace.access.login;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SettingValues;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jose4j.json.JsonUtil;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.JoseException;

/**
 * The issuers whose tokens this node accepts. The claim {@code iss} of a token chooses one, and
 * only the keys and settings of that one check it.
 *
 * <p>Threading: thread-safe.
 */
public final class TokenIssuers {
  private final Map<String, TokenValidator> byName = new LinkedHashMap<>();
  private final TokenNames names;

  /**
   * @param settings the node's, which may have an issuer
   * @param others the settings of each further issuer
   * @throws StreamException INVALID_CONFIG if those of an issuer are not safe, or two are of the
   *     same
   */
  public TokenIssuers(SettingValues settings, List<SettingValues> others, TimeSource time) {
    List<SettingValues> all = new ArrayList<>(others);
    if (!settings.get(SecuritySettings.OAUTH_JWKS_URL).isEmpty()) {
      all.add(0, settings);
    } else if (!settings.get(SecuritySettings.OAUTH_GROUPS_CLAIMS).isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s is set, but %s is not; each issuer needs all its settings"
              .formatted(SecuritySettings.OAUTH_GROUPS_CLAIMS, SecuritySettings.OAUTH_JWKS_URL));
    }
    requireSameGroups(all);
    this.names = TokenNames.of(all);
    for (SettingValues issuer : all) {
      String name = issuer.get(SecuritySettings.OAUTH_ISSUER);
      if (byName.put(name, new TokenValidator(issuer, names, time)) != null) {
        throw new StreamException(
            ErrorCode.INVALID_CONFIG,
            "two issuers have the %s '%s'; keep one, with all audiences"
                .formatted(SecuritySettings.OAUTH_ISSUER, name));
      }
    }
  }

  /** Or a user could leave a group that ACLs deny by asking the other issuer for a token. */
  private static void requireSameGroups(List<SettingValues> issuers) {
    Map<String, TokenNames> byUserPrefix = new HashMap<>();
    for (SettingValues issuer : issuers) {
      String prefix = issuer.get(SecuritySettings.OAUTH_USER_PREFIX);
      TokenNames own = TokenNames.of(List.of(issuer));
      if (!byUserPrefix.computeIfAbsent(prefix, first -> own).equals(own)) {
        throw new StreamException(
            ErrorCode.INVALID_CONFIG,
            "two issuers share their users (%s is '%s'), but not their groups; give both %s and the same %s"
                .formatted(
                    SecuritySettings.OAUTH_USER_PREFIX,
                    prefix,
                    SecuritySettings.OAUTH_GROUPS_CLAIMS,
                    SecuritySettings.OAUTH_GROUPS_PREFIX));
      }
    }
  }

  /** Empty if this node accepts no tokens. */
  public Collection<TokenValidator> all() {
    return Collections.unmodifiableCollection(byName.values());
  }

  public TokenNames names() {
    return names;
  }

  /** The issuer that a token claims to be from; empty for others, and for tickets. */
  public Optional<TokenValidator> of(String token) {
    return Tickets.isTicket(token) ? Optional.empty() : claimedIssuer(token).map(byName::get);
  }

  /** "" if the token names none; empty if the text is no token. */
  private static Optional<String> claimedIssuer(String token) {
    try {
      JsonWebSignature unchecked = new JsonWebSignature();
      unchecked.setCompactSerialization(token);
      Object issuer = JsonUtil.parseJson(unchecked.getUnverifiedPayload()).get("iss");
      return Optional.of(issuer instanceof String name ? name : "");
    } catch (JoseException | ClassCastException e) {
      // The last one is for a header whose values are of other types.
      return Optional.empty();
    }
  }

  /** Whether this token was right before and still is; takes microseconds. */
  boolean wasRight(String token) {
    return checkedBy(token).isPresent();
  }

  private Optional<TokenValidator> checkedBy(String token) {
    return byName.values().stream().filter(issuer -> issuer.wasRight(token)).findFirst();
  }

  /** Who the token is for; takes up to a millisecond of CPU unless it was right before. */
  LoginReply check(String token) {
    return checkedBy(token)
        .or(() -> of(token))
        .map(issuer -> issuer.check(token))
        .orElseGet(() -> refusal(token));
  }

  private LoginReply refusal(String token) {
    if (byName.isEmpty()) {
      return TokenValidator.refused(
          "this server accepts no tokens (" + SecuritySettings.OAUTH_JWKS_URL + ")");
    }
    return claimedIssuer(token).isPresent()
        ? TokenValidator.ANOTHER_ISSUER
        : TokenValidator.NOT_SIGNED;
  }
}
