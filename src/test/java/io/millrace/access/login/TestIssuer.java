package io.millrace.access.login;

import io.millrace.model.TimeSource;
import io.millrace.model.config.SettingValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.EllipticCurveJsonWebKey;
import org.jose4j.jwk.JsonWebKey.OutputControlLevel;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;

/** An issuer of tokens. */
public final class TestIssuer {
  public static final String NAME = "https://issuer.test";
  private static final String AUDIENCE = "millrace";

  private final String name;
  private final EllipticCurveJsonWebKey key;

  public TestIssuer(String keyId) {
    this(NAME, keyId);
  }

  public TestIssuer(String name, String keyId) {
    this.name = name;
    try {
      key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
      key.setKeyId(keyId);
    } catch (JoseException e) {
      throw new AssertionError(e);
    }
  }

  public String jwks() {
    return new JsonWebKeySet(key).toJson(OutputControlLevel.PUBLIC_ONLY);
  }

  /** The settings of a server that accepts the tokens, whose keys are at this URL. */
  public static String[] settings(String jwksUrl) {
    return new String[] {
      "sasl.oauthbearer.jwks.endpoint.url", jwksUrl,
      "sasl.oauthbearer.expected.issuer", NAME,
      "sasl.oauthbearer.expected.audience", AUDIENCE,
      "sasl.oauthbearer.clock.skew.seconds", "0"
    };
  }

  /** The settings of a server that reads the keys from a file in this folder. */
  public String[] settings(Path folder) {
    try {
      return settings(Files.writeString(folder.resolve("jwks.json"), jwks()).toUri().toString());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** The same of a server that enforces ACLs, and reads the claim {@code groups}. */
  public String[] settingsWithGroups(Path folder) {
    return Stream.concat(
            Stream.of(settings(folder)),
            Stream.of("security.mode", "enforce", "sasl.oauthbearer.groups.claim.names", "groups"))
        .toArray(String[]::new);
  }

  public String token(String user, long validMs) {
    return sign(claims(user, System.currentTimeMillis() + validMs));
  }

  /** A token with more claims, given as JSON. */
  public String token(String user, long validMs, String json) {
    JwtClaims claims = claims(user, System.currentTimeMillis() + validMs);
    try {
      JwtClaims.parse(json).getClaimsMap().forEach(claims::setClaim);
    } catch (InvalidJwtException e) {
      throw new AssertionError(e);
    }
    return sign(claims);
  }

  /** The issuers of a node that has none besides that in its settings. */
  public static TokenIssuers issuers(SettingValues settings, TimeSource time) {
    return new TokenIssuers(settings, List.of(), time);
  }

  JwtClaims claims(String user, long expiresAtMs) {
    JwtClaims claims = new JwtClaims();
    claims.setIssuer(name);
    claims.setAudience(AUDIENCE);
    claims.setSubject(user);
    claims.setExpirationTime(NumericDate.fromMilliseconds(expiresAtMs));
    return claims;
  }

  String sign(JwtClaims claims) {
    JsonWebSignature signature = new JsonWebSignature();
    signature.setAlgorithmHeaderValue(AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256);
    signature.setKeyIdHeaderValue(key.getKeyId());
    signature.setKey(key.getPrivateKey());
    signature.setPayload(claims.toJson());
    try {
      return signature.getCompactSerialization();
    } catch (JoseException e) {
      throw new AssertionError(e);
    }
  }
}
