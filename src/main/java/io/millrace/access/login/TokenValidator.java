package io.millrace.access.login;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Principal;
import io.millrace.model.access.User;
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
 * A check of the tokens that an OAuth 2.0 server issues to clients: signed JWTs (RFC 7519). Issuer,
 * audience and the algorithms, none of which uses a shared secret, are fixed by settings. Tokens
 * that were right are kept until they expire, since HTTP clients send theirs with each request.
 *
 * <p>Threading: thread-safe.
 */
public final class TokenValidator {
  private static final Set<String> ASYMMETRIC =
      Set.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512");
  private static final int MAX_KEPT = 10_000;

  /** A token that expires later counts as one that never does: clients cannot count that far. */
  private static final long MAX_VALID_SECONDS = TimeUnit.DAYS.toSeconds(36_500);

  private static final LoginReply NOT_SIGNED =
      refused("the token is not a JWT that its issuer has signed, with an expiration time");

  private final SettingValues settings;
  private final TimeSource time;
  private volatile Keys keys = new Keys(List.of(), Map.of());

  /** The issuer's keys, and the tokens that were right with them. */
  private record Keys(List<JsonWebKey> all, Map<String, Identity> right) {}

  /**
   * @throws StreamException INVALID_CONFIG if tokens are accepted, but not only from one issuer for
   *     one audience and with algorithms that are safe
   */
  public TokenValidator(SettingValues settings, TimeSource time) {
    this.settings = settings;
    this.time = time;
    if (!isConfigured()) {
      return;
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

  /** Whether this server accepts tokens. */
  public boolean isConfigured() {
    return !settings.get(SecuritySettings.OAUTH_JWKS_URL).isEmpty();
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
        keys = new Keys(read, new ConcurrentHashMap<>());
        return;
      }
    } catch (JoseException e) {
      throw new StreamException(ErrorCode.INVALID_CONFIG, "not a JSON Web Key Set", e);
    }
    throw new StreamException(ErrorCode.INVALID_CONFIG, "a JSON Web Key Set without keys");
  }

  /** Whether the token names a key that is not known. */
  public boolean lacksKeyOf(String token) {
    if (!isConfigured() || token.isEmpty() || Tickets.isTicket(token)) {
      return false;
    }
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
    if (!isConfigured()) {
      return refused("this server accepts no tokens (" + SecuritySettings.OAUTH_JWKS_URL + ")");
    }
    try {
      Identity identity = identity(claims(token, current.all(), nowMs), nowMs);
      if (User.isReserved(identity.principal().name())) {
        return refused("a token does not prove that its owner is " + identity.principal());
      }
      if (current.right().size() >= MAX_KEPT) {
        current.right().clear();
      }
      current.right().put(token, identity);
      return new LoginReply.LoggedIn(identity, OpaqueBytes.EMPTY);
    } catch (InvalidJwtException e) {
      // Its message has the token.
      return e.hasExpired()
          ? new LoginReply.Refused(ErrorCode.CREDENTIAL_EXPIRED, "the token has expired")
          : refusal(e);
    } catch (MalformedClaimException e) {
      return refused("the token names no user (" + SecuritySettings.OAUTH_SUBJECT_CLAIM + ")");
    }
  }

  private JwtClaims claims(String token, List<JsonWebKey> issuers, long nowMs)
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
        .setExpectedAudience(
            true, settings.get(SecuritySettings.OAUTH_AUDIENCE).toArray(String[]::new))
        .setRequireExpirationTime()
        .setEvaluationTime(NumericDate.fromMilliseconds(nowMs))
        .setAllowedClockSkewInSeconds(settings.get(SecuritySettings.OAUTH_CLOCK_SKEW_SECONDS))
        .build()
        .processToClaims(token);
  }

  private Identity identity(JwtClaims claims, long nowMs) throws MalformedClaimException {
    String claim = settings.get(SecuritySettings.OAUTH_SUBJECT_CLAIM);
    String name = claims.getStringClaimValue(claim);
    if (name == null || name.isBlank()) {
      throw new MalformedClaimException("no " + claim);
    }
    long skewMs =
        TimeUnit.SECONDS.toMillis(settings.get(SecuritySettings.OAUTH_CLOCK_SKEW_SECONDS));
    long expirySeconds = claims.getExpirationTime().getValue();
    long expiresAtMs =
        expirySeconds > TimeUnit.MILLISECONDS.toSeconds(nowMs) + MAX_VALID_SECONDS
            ? Identity.NEVER
            : TimeUnit.SECONDS.toMillis(expirySeconds) + skewMs;
    return new Identity(new Principal(name), expiresAtMs, null, null);
  }

  private static LoginReply refusal(InvalidJwtException e) {
    if (e.hasErrorCode(ErrorCodes.AUDIENCE_INVALID)
        || e.hasErrorCode(ErrorCodes.AUDIENCE_MISSING)) {
      return refused("the token is for another audience");
    } else if (e.hasErrorCode(ErrorCodes.ISSUER_INVALID)
        || e.hasErrorCode(ErrorCodes.ISSUER_MISSING)) {
      return refused("the token is from another issuer");
    } else if (e.hasErrorCode(ErrorCodes.NOT_YET_VALID)) {
      return refused(
          "the token is not valid yet (nbf); compare the clocks of issuer and broker, or raise "
              + SecuritySettings.OAUTH_CLOCK_SKEW_SECONDS);
    }
    return NOT_SIGNED;
  }

  private static LoginReply refused(String reason) {
    return new LoginReply.Refused(ErrorCode.AUTHENTICATION_FAILED, reason);
  }
}
