package io.millrace.access.login;

import io.millrace.model.ErrorCode;
import io.millrace.model.TimeSource;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.access.Identity;
import io.millrace.model.access.KeyPurpose;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.Scope;
import io.millrace.model.access.TicketHolder;
import io.millrace.model.access.User;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.Disconnects;
import io.millrace.model.image.Disconnects.Disconnect;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.ReservedClaimNames;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.HmacKey;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/**
 * The tickets of this cluster: tokens by which somebody without a log-in of its own, such as a web
 * page, uses some rights of the user who has issued them, for a short time. They are signed with a
 * key that all brokers know and no client, so each broker checks them alone.
 *
 * <p>Threading: thread-safe.
 */
public final class Tickets {
  /** The reason for refusing a ticket that is valid except for its age. */
  public static final String EXPIRED = "the ticket has expired";

  /** The header {@code {"alg":"HS256"}}, which no token of another issuer may have. */
  private static final String HEADER = "eyJhbGciOiJIUzI1NiJ9.";

  private static final String HASH = "HmacSHA256";
  private static final String TOPICS = "topics";
  private static final String OPERATIONS = "operations";
  private static final String KEYS = "keys";
  private static final String WHERE = "where";
  private static final String SELECT = "select";
  private static final String WRITE_KEYS = "writeKeys";
  private static final String STORED = "stored";
  private static final String PASSWORD = "password";
  private static final String ISSUED = "issuedMs";
  private static final String LABEL = "label";
  private static final String GROUPS = "groups";
  private static final int ID_BYTES = 9;

  /**
   * The audience of tickets that limit writes or fields. Releases that would ignore these limits
   * refuse every ticket that has an audience.
   */
  private static final String AUDIENCE = "v8";

  private final Supplier<AccessImage> access;
  private final Supplier<Disconnects> storedDisconnects;
  private final boolean readsGroups;
  private final TimeSource time;

  /** The disconnects that this node was told of. The cluster stores them later, or cannot. */
  private volatile Disconnects ownDisconnects = Disconnects.NONE;

  /**
   * @param access the newest image
   * @param storedDisconnects those of the newest image
   * @param readsGroups whether this node reads groups from tokens
   */
  public Tickets(
      Supplier<AccessImage> access,
      Supplier<Disconnects> storedDisconnects,
      boolean readsGroups,
      TimeSource time) {
    this.storedDisconnects = storedDisconnects;
    this.readsGroups = readsGroups;
    this.access = access;
    this.time = time;
  }

  static boolean isTicket(String token) {
    return token.startsWith(HEADER);
  }

  /**
   * A new ticket, which outlasts neither the issuer's log-in nor its password; empty while the
   * cluster has no key.
   *
   * @param label what the ticket is for
   */
  public Optional<String> issue(Identity issuer, Scope scope, long validMs, String label) {
    return issue(issuer, scope, TicketHolder.NONE, validMs, label);
  }

  /** The same for a person. */
  public Optional<String> issue(
      Identity issuer, Scope scope, TicketHolder holder, long validMs, String label) {
    String user = issuer.principal().name();
    long expiresAtMs = Math.min(time.wallClockMs() + validMs, issuer.expiresAtMs());
    JwtClaims claims = new JwtClaims();
    claims.setSubject(user);
    claims.setExpirationTime(NumericDate.fromMilliseconds(expiresAtMs));
    if (holder.isNamed() || scope.needsPersonalTickets()) {
      PersonalClaims.write(claims, scope, holder);
      claims.setClaim(ISSUED, time.wallClockMs());
    } else {
      writeScope(claims, scope);
    }
    claims.setGeneratedJwtId(ID_BYTES);
    claims.setIssuedAt(NumericDate.fromMilliseconds(time.wallClockMs()));
    claims.setClaim(LABEL, label);
    // Without the claim the groups are unknown. Who has logged in with a password has none.
    if (readsGroups || issuer.user() != null) {
      claims.setStringListClaim(GROUPS, issuer.groupNames());
    }
    Optional<User> stored = Optional.ofNullable(issuer.user()).or(() -> access.get().user(user));
    claims.setClaim(STORED, stored.isPresent());
    return access.get().keys(KeyPurpose.TICKETS).stream()
        .findFirst()
        .map(
            key -> {
              stored.ifPresent(one -> claims.setClaim(PASSWORD, fingerprint(one, key)));
              return sign(claims, key.value());
            });
  }

  private static void writeScope(JwtClaims claims, Scope scope) {
    claims.setStringListClaim(TOPICS, List.copyOf(scope.topics()));
    claims.setStringListClaim(OPERATIONS, scope.operations().stream().map(Enum::name).toList());
    claims.setStringListClaim(KEYS, List.copyOf(scope.keyPrefixes()));
    if (!scope.where().isEmpty()) {
      claims.setClaim(WHERE, scope.where());
    }
    if (scope.limitsWritesOrFields()) {
      claims.setAudience(AUDIENCE);
      claims.setClaim(SELECT, scope.select());
      claims.setStringListClaim(WRITE_KEYS, List.copyOf(scope.writeKeyPrefixes()));
    }
  }

  /**
   * A text that changes with the user's password. It is keyed, since the owner of a ticket can read
   * it and must not be able to try passwords against it.
   */
  private static String fingerprint(User user, ClusterKey key) {
    try {
      Mac mac = Mac.getInstance(HASH);
      mac.init(new SecretKeySpec(key.value().array(), HASH));
      // No signed text begins so: this is never the signature of a ticket.
      mac.update((PASSWORD + '\0').getBytes(StandardCharsets.UTF_8));
      user.verifiers().forEach(verifier -> mac.update(verifier.storedKey().array()));
      return Base64.getUrlEncoder().withoutPadding().encodeToString(mac.doFinal());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + HASH, e);
    }
  }

  private static String sign(JwtClaims claims, OpaqueBytes key) {
    JsonWebSignature signature = new JsonWebSignature();
    signature.setAlgorithmHeaderValue(AlgorithmIdentifiers.HMAC_SHA256);
    signature.setKey(new HmacKey(key.array()));
    signature.setPayload(claims.toJson());
    try {
      return signature.getCompactSerialization();
    } catch (JoseException e) {
      throw new IllegalStateException("every JDK has HMAC-SHA-256", e);
    }
  }

  /** The newest key, and for some time the one before it. */
  private List<ClusterKey> keys() {
    AccessImage now = access.get();
    return now.keys(KeyPurpose.TICKETS).stream()
        .filter(key -> time.wallClockMs() < now.ticketKeyEndMs(key))
        .toList();
  }

  /**
   * Lets the tickets that a subject has got so far expire on this node, until it restarts.
   *
   * @param issuer null for those of every issuer
   */
  public synchronized void expire(@Nullable String issuer, String subject) {
    String whose = Objects.requireNonNullElse(issuer, Disconnects.ANY_ISSUER);
    ownDisconnects =
        ownDisconnects.with(List.of(new Disconnect(whose, subject, time.wallClockMs())));
  }

  /** Lets one ticket expire on this node, until it restarts. */
  public void expireTicket(String user, String ticketId) {
    expire(Disconnects.issuerOfTicket(user), ticketId);
  }

  /** A ticket of release 0.10.0 has no id, and is known by its content. */
  private static String idOf(JwtClaims claims) throws MalformedClaimException {
    return claims.hasClaim(ReservedClaimNames.JWT_ID)
        ? claims.getJwtId()
        : UUID.nameUUIDFromBytes(claims.getRawJson().getBytes(StandardCharsets.UTF_8)).toString();
  }

  private boolean isEnded(JwtClaims claims) throws MalformedClaimException {
    String user = claims.getSubject();
    String id = idOf(claims);
    NumericDate issued = claims.getIssuedAt();
    long issuedMs = issued == null ? 0 : issued.getValueInMillis();
    return ownDisconnects.endsTicket(user, id, issuedMs)
        || storedDisconnects.get().endsTicket(user, id, issuedMs);
  }

  private boolean isExpiredEarly(JwtClaims claims) throws MalformedClaimException {
    if (!(claims.getClaimValue(ISSUED) instanceof Number issuedMs)) {
      return false;
    }
    String issuer = claims.getSubject();
    String subject = PersonalClaims.holder(claims).subject();
    return ownDisconnects.ends(issuer, subject, issuedMs.longValue())
        || storedDisconnects.get().ends(issuer, subject, issuedMs.longValue());
  }

  /** Who the ticket is from, and what it allows. */
  LoginReply check(String ticket) {
    for (ClusterKey key : keys()) {
      try {
        JwtClaims claims = claims(ticket, key.value());
        if (isEnded(claims) || isExpiredEarly(claims)) {
          return new LoginReply.Refused(ErrorCode.CREDENTIAL_EXPIRED, EXPIRED);
        }
        return readsGroups && !claims.hasClaim(GROUPS)
            ? new LoginReply.Refused(
                ErrorCode.CREDENTIAL_EXPIRED,
                "the ticket is from a node that did not read its user's groups; get a new one")
            : new LoginReply.LoggedIn(identity(claims, key), OpaqueBytes.EMPTY);
      } catch (InvalidJwtException e) {
        if (e.hasExpired()) {
          return new LoginReply.Refused(ErrorCode.CREDENTIAL_EXPIRED, EXPIRED);
        }
      } catch (MalformedClaimException e) {
        break;
      }
    }
    return new LoginReply.Refused(
        ErrorCode.AUTHENTICATION_FAILED,
        "the ticket is not of this cluster, or its user is gone or has another password");
  }

  private JwtClaims claims(String ticket, OpaqueBytes key) throws InvalidJwtException {
    return new JwtConsumerBuilder()
        .setJwsAlgorithmConstraints(ConstraintType.PERMIT, AlgorithmIdentifiers.HMAC_SHA256)
        .setVerificationKey(new HmacKey(key.array()))
        .setRequireExpirationTime()
        .setExpectedAudience(false, AUDIENCE, PersonalClaims.AUDIENCE)
        .setEvaluationTime(NumericDate.fromMilliseconds(time.wallClockMs()))
        .build()
        .processToClaims(ticket);
  }

  private Identity identity(JwtClaims claims, ClusterKey key) throws MalformedClaimException {
    String name = claims.getSubject();
    User issuer = access.get().user(name).orElse(null);
    if (claims.getClaimValue(STORED, Boolean.class) && issuer == null) {
      throw new MalformedClaimException("the user was deleted");
    }
    // Tickets of release 0.2.0 do not have this claim.
    String password = claims.getStringClaimValue(PASSWORD);
    if (password != null && issuer != null && !password.equals(fingerprint(issuer, key))) {
      throw new MalformedClaimException("the user has another password");
    }
    boolean isPersonal = claims.getAudience().contains(PersonalClaims.AUDIENCE);
    Scope scope =
        isPersonal
            ? PersonalClaims.scope(claims)
            : new Scope(
                Set.copyOf(claims.getStringListClaimValue(TOPICS)),
                claims.getStringListClaimValue(OPERATIONS).stream()
                    .map(Operation::valueOf)
                    .collect(Collectors.toSet()),
                Set.copyOf(claims.getStringListClaimValue(KEYS)),
                Objects.requireNonNullElse(claims.getStringClaimValue(WHERE), ""),
                Objects.requireNonNullElse(claims.getStringClaimValue(SELECT), ""),
                Set.copyOf(claims.getStringListClaimValue(WRITE_KEYS)));
    return new Identity(
        new Principal(name),
        claims.getExpirationTime().getValueInMillis(),
        scope,
        issuer,
        key,
        claims.getStringListClaimValue(GROUPS).stream()
            .map(Principal::new)
            .collect(Collectors.toUnmodifiableSet()),
        isPersonal ? PersonalClaims.holder(claims) : TicketHolder.NONE,
        idOf(claims));
  }
}
