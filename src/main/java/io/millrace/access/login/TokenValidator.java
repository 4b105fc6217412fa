package io.millrace.access.login;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.access.BearerToken;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Principal;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.group.OpaqueBytes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.lang.JoseException;

/**
 * A check of the tokens that one OAuth 2.0 server issues to clients: signed JWTs (RFC 7519).
 * Issuer, audience and the algorithms, none of which uses a shared secret, are fixed by settings.
 * Tokens that were right are kept until they expire, since HTTP clients send theirs with each
 * request.
 *
 * <p>Threading: thread-safe.
 */
public final class TokenValidator {
  private static final Set<String> ASYMMETRIC =
      Set.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512");

  /** The length of all tokens that are kept; their groups take a few times as much heap. */
  private static final int MAX_KEPT_CHARACTERS = 4_000_000;

  /** A token that expires later counts as one that never does: clients cannot count that far. */
  private static final long MAX_VALID_SECONDS = TimeUnit.DAYS.toSeconds(36_500);

  static final LoginReply NOT_SIGNED =
      refused("the token is not a JWT that its issuer has signed, with an expiration time");
  static final LoginReply ANOTHER_ISSUER = refused("the token is from another issuer");

  private final SettingValues settings;
  private final TokenClaims claims;
  private final TimeSource time;
  private volatile Keys keys = new Keys(List.of());

  /** The issuer's keys, and the tokens that were right with them. */
  private record Keys(List<JsonWebKey> all, Map<String, Identity> right, AtomicInteger characters) {
    Keys(List<JsonWebKey> all) {
      this(all, new ConcurrentHashMap<>(), new AtomicInteger());
    }

    void keep(String token, Identity identity) {
      if (characters.addAndGet(token.length()) > MAX_KEPT_CHARACTERS) {
        characters.set(token.length());
        right.clear();
      }
      right.put(token, identity);
    }
  }

  /**
   * @param names of all issuers of this node
   * @throws StreamException INVALID_CONFIG unless the settings accept tokens only from one issuer
   *     for one audience and with algorithms that are safe
   */
  TokenValidator(SettingValues settings, TokenNames names, TimeSource time) {
    this.settings = settings;
    this.claims = new TokenClaims(settings, names);
    this.time = time;
    String url = settings.get(SecuritySettings.OAUTH_JWKS_URL);
    requireUrl(SecuritySettings.OAUTH_JWKS_CA_FILE, url.regionMatches(true, 0, "https:", 0, 6));
    requireUrl(SecuritySettings.OAUTH_JWKS_TOKEN_FILE, BearerToken.isSafeFor(url));
    String prefix = settings.get(SecuritySettings.OAUTH_USER_PREFIX);
    if (prefix.startsWith("User:") || new Principal(prefix).isGroup()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s is '%s', which has a meaning in ACLs; use one such as sso:"
              .formatted(SecuritySettings.OAUTH_USER_PREFIX, prefix));
    }
    require(SecuritySettings.OAUTH_ISSUER, !settings.get(SecuritySettings.OAUTH_ISSUER).isBlank());
    require(
        SecuritySettings.OAUTH_AUDIENCE, !settings.get(SecuritySettings.OAUTH_AUDIENCE).isEmpty());
    List<String> algorithms = settings.get(SecuritySettings.OAUTH_ALGORITHMS);
    if (algorithms.isEmpty() || !ASYMMETRIC.containsAll(algorithms)) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s is '%s', expected one or more of %s"
              .formatted(
                  SecuritySettings.OAUTH_ALGORITHMS,
                  String.join(",", algorithms),
                  String.join(", ", ASYMMETRIC.stream().sorted().toList())));
    }
  }

  private static void require(Setting<?> setting, boolean isSet) {
    if (!isSet) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s is not set, but %s is; without it tokens for other services would be accepted"
              .formatted(setting, SecuritySettings.OAUTH_JWKS_URL));
    }
  }

  private void requireUrl(Setting<String> file, boolean isProtected) {
    if (!settings.get(file).isEmpty() && !isProtected) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s is set, so %s must begin with https://"
              .formatted(file, SecuritySettings.OAUTH_JWKS_URL));
    }
  }

  /** The settings of this issuer. */
  public SettingValues settings() {
    return settings;
  }

  /** Whether the issuer's keys are known. */
  public boolean hasKeys() {
    return !keys.all().isEmpty();
  }

  /**
   * Replaces the issuer's keys.
   *
   * @param jwks a JSON Web Key Set (RFC 7517)
   * @throws StreamException INVALID_CONFIG if it has no keys or cannot be read
   */
  public void setKeys(String jwks) {
    try {
      List<JsonWebKey> read = new JsonWebKeySet(jwks).getJsonWebKeys();
      if (!read.isEmpty()) {
        keys = new Keys(read);
        return;
      }
    } catch (JoseException e) {
      throw new StreamException(ErrorCode.INVALID_CONFIG, "not a JSON Web Key Set", e);
    }
    throw new StreamException(ErrorCode.INVALID_CONFIG, "a JSON Web Key Set without keys");
  }

  /** Whether the token names a key that is not known. */
  public boolean lacksKeyOf(String token) {

    return keyId(token)
        .filter(
            id ->
                id.isEmpty()
                    ? !hasKeys()
                    : keys.all().stream().noneMatch(key -> id.equals(key.getKeyId())))
        .isPresent();
  }

  /**
   * Whether a token got this reply perhaps only because the key, which it does not name, is new.
   */
  public boolean mayHaveNewKey(String token, LoginReply reply) {
    return reply.equals(NOT_SIGNED) && keyId(token).filter(String::isEmpty).isPresent();
  }

  /** The key that a token names, "" if it names none; empty if the text is no token. */
  private static Optional<String> keyId(String token) {
    try {
      JsonWebSignature signature = new JsonWebSignature();
      signature.setCompactSerialization(token);
      return Optional.of(Objects.requireNonNullElse(signature.getKeyIdHeaderValue(), ""));
    } catch (JoseException | ClassCastException e) {
      // The last one is for a name that is a number.
      return Optional.empty();
    }
  }

  /** Whether this token was right before and still is; takes microseconds. */
  public boolean wasRight(String token) {
    Identity identity = keys.right().get(token);
    return identity != null && !identity.isExpired(time.wallClockMs());
  }

  /** Who the token is for; takes up to a millisecond of CPU unless it was right before. */
  public LoginReply check(String token) {
    long nowMs = time.wallClockMs();
    Keys current = keys;
    Identity known = current.right().get(token);
    if (known != null && !known.isExpired(nowMs)) {
      return new LoginReply.LoggedIn(known, OpaqueBytes.EMPTY);
    }
    try {
      Identity identity = identity(verified(token, current.all(), nowMs), nowMs);
      current.keep(token, identity);
      return new LoginReply.LoggedIn(identity, OpaqueBytes.EMPTY);
    } catch (InvalidJwtException e) {
      // Its message has the token.
      return e.hasExpired()
          ? new LoginReply.Refused(ErrorCode.CREDENTIAL_EXPIRED, "the token has expired")
          : refusal(e);
    } catch (MalformedClaimException e) {
      return NOT_SIGNED;
    } catch (StreamException e) {
      return refused(String.valueOf(e.getMessage()));
    }
  }

  private JwtClaims verified(String token, List<JsonWebKey> issuers, long nowMs)
      throws InvalidJwtException {
    JwksVerificationKeyResolver resolver = new JwksVerificationKeyResolver(issuers);
    // A token that names no key may be of any.
    resolver.setDisambiguateWithVerifySignature(true);
    return new JwtConsumerBuilder()
        .setJwsAlgorithmConstraints(
            ConstraintType.PERMIT,
            settings.get(SecuritySettings.OAUTH_ALGORITHMS).toArray(String[]::new))
        .setVerificationKeyResolver(resolver)
        .setExpectedIssuer(true, settings.get(SecuritySettings.OAUTH_ISSUER))
        // The audience may be in another claim than aud.
        .setSkipDefaultAudienceValidation()
        .setRequireExpirationTime()
        .setEvaluationTime(NumericDate.fromMilliseconds(nowMs))
        .setAllowedClockSkewInSeconds(settings.get(SecuritySettings.OAUTH_CLOCK_SKEW_SECONDS))
        .build()
        .processToClaims(token);
  }

  private Identity identity(JwtClaims signed, long nowMs) throws MalformedClaimException {
    Map<String, Object> all = signed.getClaimsMap();
    if (!claims.isForThisServer(all)) {
      throw new StreamException(
          ErrorCode.AUTHENTICATION_FAILED, "the token is for another audience");
    }
    long skewMs =
        TimeUnit.SECONDS.toMillis(settings.get(SecuritySettings.OAUTH_CLOCK_SKEW_SECONDS));
    long expirySeconds = signed.getExpirationTime().getValue();
    long expiresAtMs =
        expirySeconds > TimeUnit.MILLISECONDS.toSeconds(nowMs) + MAX_VALID_SECONDS
            ? Identity.NEVER
            : TimeUnit.SECONDS.toMillis(expirySeconds) + skewMs;
    return new Identity(claims.user(all), expiresAtMs, null, null, null, claims.groups(all));
  }

  private static LoginReply refusal(InvalidJwtException e) {
    if (e.hasErrorCode(ErrorCodes.ISSUER_INVALID) || e.hasErrorCode(ErrorCodes.ISSUER_MISSING)) {
      return ANOTHER_ISSUER;
    } else if (e.hasErrorCode(ErrorCodes.NOT_YET_VALID)) {
      return refused(
          "the token is not valid yet (nbf); compare the clocks of issuer and broker, or raise "
              + SecuritySettings.OAUTH_CLOCK_SKEW_SECONDS);
    }
    return NOT_SIGNED;
  }

  static LoginReply refused(String reason) {
    return new LoginReply.Refused(ErrorCode.AUTHENTICATION_FAILED, reason);
  }
}
