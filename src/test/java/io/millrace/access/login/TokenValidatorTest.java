package io.millrace.access.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.access.login.LoginReply.LoggedIn;
import io.millrace.access.login.LoginReply.Refused;
import io.millrace.log.ManualTime;
import io.millrace.model.ErrorCode;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Principal;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.SettingPairs;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jose4j.jwt.JwtClaims;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class TokenValidatorTest {
  private static final long HOUR_MS = 3_600_000;

  private final ManualTime time = new ManualTime();
  private final TestIssuer issuer = new TestIssuer("first");
  private final TokenValidator tokens = validator();

  private TokenValidator validator(String... more) {
    Map<String, String> settings = SettingPairs.of(TestIssuer.settings("file:/jwks"));
    settings.putAll(SettingPairs.of(more));
    TokenValidator validator =
        new TokenValidator(BrokerSettings.of(settings), TokenNames.NONE, time);
    validator.setKeys(issuer.jwks());
    return validator;
  }

  private JwtClaims claims(String user) {
    return issuer.claims(user, time.wallClockMs() + HOUR_MS);
  }

  private static String encoded(String text) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(UTF_8));
  }

  @Test
  void shouldKnowWhoATokenIsForUntilItExpires() {
    // given
    String token = issuer.sign(claims("alice"));

    // when
    LoginReply reply = tokens.check(token);
    boolean known = tokens.wasRight(token);
    time.advanceMs(HOUR_MS);

    // then
    assertThat(reply)
        .isInstanceOfSatisfying(
            LoggedIn.class,
            done ->
                assertThat(done.identity())
                    .isEqualTo(
                        new Identity(new Principal("alice"), time.wallClockMs(), null, null)));
    assertThat(known).isTrue();
    assertThat(tokens.wasRight(token)).isFalse();
    assertThat(tokens.check(token))
        .isEqualTo(new Refused(ErrorCode.CREDENTIAL_EXPIRED, "the token has expired"));
  }

  static Stream<Arguments> wrongClaims() {
    return Stream.of(
        Arguments.of("another audience", (Consumer<JwtClaims>) c -> c.setAudience("other")),
        Arguments.of("another audience", (Consumer<JwtClaims>) c -> c.unsetClaim("aud")),
        Arguments.of("another issuer", (Consumer<JwtClaims>) c -> c.setIssuer("https://other")),
        Arguments.of("another issuer", (Consumer<JwtClaims>) c -> c.unsetClaim("iss")),
        Arguments.of("not a JWT", (Consumer<JwtClaims>) c -> c.unsetClaim("exp")),
        Arguments.of(
            "not valid yet",
            (Consumer<JwtClaims>) c -> c.setClaim("nbf", (Long) c.getClaimValue("exp") - 60)),
        Arguments.of("names no user", (Consumer<JwtClaims>) c -> c.unsetClaim("sub")),
        Arguments.of("User:admin", (Consumer<JwtClaims>) c -> c.setSubject("admin")));
  }

  @ParameterizedTest
  @MethodSource("wrongClaims")
  void shouldRefuseATokenThatIsNotForThisServer(String reason, Consumer<JwtClaims> change) {
    // given
    JwtClaims claims = claims("alice");
    change.accept(claims);

    // when
    LoginReply reply = tokens.check(issuer.sign(claims));

    // then
    assertThat(reply)
        .isInstanceOfSatisfying(
            Refused.class, refused -> assertThat(refused.reason()).contains(reason));
  }

  @Test
  void shouldRefuseTokensThatTheIssuerHasNotSigned() {
    // given
    String body = claims("alice").toJson();
    String right = issuer.sign(claims("alice"));
    String unsigned = encoded("{\"alg\":\"none\",\"kid\":\"first\"}") + '.' + encoded(body) + '.';
    String other = new TestIssuer("first").sign(claims("alice"));
    String changed = right.replaceFirst("\\..*\\.", "." + encoded(body + " ") + ".");

    // when // then
    assertThat(Stream.of(unsigned, other, changed, right + "x", "x", "").map(tokens::check))
        .allSatisfy(
            reply ->
                assertThat(reply)
                    .isInstanceOfSatisfying(
                        Refused.class,
                        refused -> assertThat(refused.reason()).contains("not a JWT")));
  }

  @Test
  void shouldForgetTokensWithTheKeysThatHaveSignedThem() {
    // given
    String token = issuer.sign(claims("alice"));
    LoginReply before = tokens.check(token);

    // when
    tokens.setKeys(new TestIssuer("second").jwks());

    // then
    assertThat(before).isInstanceOf(LoggedIn.class);
    assertThat(tokens.lacksKeyOf(token)).isTrue();
    assertThat(tokens.check(token)).isInstanceOf(Refused.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sasl.oauthbearer.expected.issuer=",
        "sasl.oauthbearer.expected.audience=",
        "sasl.oauthbearer.jwks.endpoint.ca.file=ca.pem",
        "sasl.oauthbearer.jwks.endpoint.token.file=token",
        "sasl.oauthbearer.user.prefix=Group:",
        "sasl.oauthbearer.expected.algorithms=none",
        "sasl.oauthbearer.expected.algorithms=RS256,HS256"
      })
  void shouldNotAcceptTokensOfAnybody(String setting) {
    assertThatThrownBy(() -> validator(setting.split("=", 2)))
        .hasMessageContaining(setting.split("=", 2)[0]);
  }

  @Test
  void shouldTakeTheLargestExpirationTimeForNever() {
    // given
    JwtClaims claims = claims("alice");
    claims.setClaim("exp", Long.MAX_VALUE);

    // when
    LoginReply reply = tokens.check(issuer.sign(claims));

    // then
    assertThat(((LoggedIn) reply).identity().expiresAtMs()).isEqualTo(Identity.NEVER);
  }

  @Test
  void shouldTryEachKeyForATokenThatNamesNone() {
    // given
    List<TestIssuer> issuers = List.of(new TestIssuer(null), new TestIssuer(null));
    tokens.setKeys(
        issuers.get(0).jwks().replace("]}", ",")
            + issuers.get(1).jwks().replace("{\"keys\":[", ""));

    // when // then
    assertThat(issuers)
        .map(each -> tokens.check(each.sign(claims("alice"))))
        .hasOnlyElementsOfType(LoggedIn.class);
  }
}
