package io.millrace.access.login;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.access.Principal;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.Disconnects;
import io.millrace.testing.SettingPairs;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.consumer.InvalidJwtException;

/**
 * Any text as the header and the claims of a token, which a zero byte separates: it is refused,
 * whoever sends it.
 */
final class TokenFuzzTest {
  private static final TestIssuer ISSUER = new TestIssuer("k");

  private final SettingValues settings =
      BrokerSettings.of(SettingPairs.of(TestIssuer.settings("file:///keys")))
          .with(Map.of("sasl.oauthbearer.groups.claim.names", "groups,a.b.c"));
  private final TokenIssuers issuers = TestIssuer.issuers(settings, TimeSource.SYSTEM);
  private final Authenticator authenticator =
      new Authenticator(new TestUsers(), () -> Disconnects.NONE, issuers, TimeSource.SYSTEM);

  TokenFuzzTest() {
    issuers.all().forEach(issuer -> issuer.setKeys(ISSUER.jwks()));
  }

  @FuzzTest
  void shouldRefuseAnyToken(byte[] data) {
    String[] parts = new String(data, StandardCharsets.ISO_8859_1).split("\0", 2);
    String claims = encoded(parts[parts.length - 1]);
    for (String token :
        List.of(
            parts[0],
            encoded(parts[0]) + "." + claims + ".AA",
            encoded("{\"alg\":\"HS256\"}") + "." + claims + ".AA")) {
      issuers.of(token).ifPresent(issuer -> issuer.lacksKeyOf(token));
      if (authenticator.check(token) instanceof LoginReply.LoggedIn) {
        throw new AssertionError("somebody is logged in without a signature");
      }
    }
    readAsIfSigned(parts[parts.length - 1]);
  }

  private void readAsIfSigned(String json) {
    TokenClaims reader = new TokenClaims(settings, issuers.names());
    try {
      Map<String, Object> claims = JwtClaims.parse(json).getClaimsMap();
      reader.isForThisServer(claims);
      assertThat(reader.groups(claims)).allMatch(Principal::isGroup);
      assertThat(reader.user(claims).isGroup()).isFalse();
    } catch (InvalidJwtException | StreamException refused) {
      assertThat(refused.getMessage()).isNotBlank();
    }
  }

  private static String encoded(String text) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(text.getBytes(StandardCharsets.ISO_8859_1));
  }
}
