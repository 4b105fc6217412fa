package io.millrace.access.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.Disconnects;
import io.millrace.testing.SettingPairs;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenIssuersTest {
  private static final long HOUR_MS = 3_600_000;
  private static final String PARTNERS = "https://partners.test";

  private final TestIssuer staff = new TestIssuer("key");
  private final TestIssuer partners = new TestIssuer(PARTNERS, "key");

  /** The settings of an issuer, with more of them as {@code name=value} without their area. */
  private static SettingValues settings(String... more) {
    Map<String, String> given = SettingPairs.of(TestIssuer.settings("file:/jwks"));
    for (String pair : more) {
      given.put("sasl.oauthbearer." + pair.split("=", 2)[0], pair.split("=", 2)[1]);
    }
    return BrokerSettings.of(given);
  }

  private TokenIssuers issuers(SettingValues first, SettingValues... others) {
    TokenIssuers issuers = new TokenIssuers(first, List.of(others), TimeSource.SYSTEM);
    for (TestIssuer issuer : List.of(staff, partners)) {
      issuers.of(issuer.token("ann", HOUR_MS)).ifPresent(its -> its.setKeys(issuer.jwks()));
    }
    return issuers;
  }

  private TokenIssuers both() {
    return issuers(
        settings("groups.claim.names=groups"),
        settings(
            "expected.issuer=" + PARTNERS,
            "expected.audience=streams",
            "user.prefix=partners:",
            "groups.prefix=partners:",
            "groups.claim.names=roles"));
  }

  /** The user and its groups, or why the token is refused. */
  private static String outcome(
      TokenIssuers issuers, TestIssuer issuer, String user, String claims) {
    LoginReply reply = issuers.check(issuer.token(user, HOUR_MS, claims.replace('\'', '"')));
    return reply instanceof LoginReply.LoggedIn done
        ? done.identity().principal().name() + " " + done.identity().groupNames()
        : ((LoginReply.Refused) reply).reason();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          # Keycloak
          realm_access.roles | {'realm_access':{'roles':['ops','dev']}} | [Group:dev, Group:ops]
          resource_access.my.app.roles | {'resource_access':{'my':{},'my.app':{'roles':['ops']}}} | [Group:ops]
          groups,realm_access.roles | {'groups':['/eu/ops'],'realm_access':{'roles':['a']}} | [Group:/eu/ops, Group:a]
          # Entra ID, Okta
          groups,roles | {'roles':['Streams.Read']} | [Group:Streams.Read]
          groups | {'groups':['Domain Admins','Domain Admins','']} | [Group:Domain Admins]
          groups | {'groups':'CN=Ops Team,OU=eu'} | [Group:CN=Ops Team,OU=eu]
          # Auth0
          https://example.org/roles | {'https://example.org/roles':['ops']} | [Group:ops]
          https://example.org/app.roles | {'https://example.org/app':{'roles':['ops']}} | [Group:ops]
          # Cognito, Kubernetes
          cognito:groups | {'cognito:groups':['ops']} | [Group:ops]
          kubernetes.io.namespace | {'kubernetes.io':{'namespace':'shop'}} | [Group:shop]
          # None
          groups | {'groups':null,'roles':['ops']} | []
          realm_access.roles | {'realm_access':'roles'} | []
          """)
  void shouldReadGroupsAsProvidersIssueThem(String names, String claims, String groups) {
    assertThat(outcome(issuers(settings("groups.claim.names=" + names)), staff, "ann", claims))
        .isEqualTo("ann " + groups);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          groups.claim.separator=comma | {'groups':'a b, c'} | ann [Group:a b, Group:c]
          groups.claim.separator=space | {'groups':'a,b  c'} | ann [Group:a,b, Group:c]
          groups.claim.separator=space | {'groups':['a b']} | ann [Group:a b]
          groups.max=2 | {'groups':['a','b']} | ann [Group:a, Group:b]
          groups.max=2 | {'groups':['a','b','c']} | has 3 groups, expected at most 2
          groups.max=2 | {'groups':['a',7]} | neither a string nor a list of strings
          groups.max=2 | {'groups':{'a':true}} | neither a string nor a list of strings
          groups.max=2 | {'_claim_names':{'groups':'src1'}} | has left the claim 'groups' out
          groups.max=2 | {'hasgroups':true} | has left the claim 'groups' out
          groups.claim.required=true | {} | has no claim 'groups'
          groups.claim.required=true | {'groups':[]} | ann []
          aud.claim.name=client_id | {'aud':null,'client_id':'millrace'} | ann []
          aud.claim.name=client_id | {'client_id':'other'} | another audience
          aud.claim.name=aud | {'aud':['other','millrace']} | ann []
          sub.claim.name=profile.email | {'profile':{'email':'a@b.org'}} | a@b.org []
          user.prefix=sso: | {'sub':'admin','groups':['ops']} | sso:admin [Group:ops]
          user.prefix= | {'sub':'Group:ops'} | does not prove that its owner is Group:ops
          """)
  void shouldFollowTheSettingsOfTheIssuer(String setting, String claims, String expected) {
    assertThat(
            outcome(issuers(settings("groups.claim.names=groups", setting)), staff, "ann", claims))
        .contains(expected);
  }

  @Test
  void shouldRefuseAGroupWithALongName() {
    assertThat(outcome(both(), staff, "ann", "{'groups':['" + "g".repeat(256) + "']}"))
        .contains("256 characters");
  }

  @Test
  void shouldKeepTheSameNamesOfTwoIssuersApart() {
    // given
    TokenIssuers issuers = both();
    String claims = "{'aud':['millrace','streams'],'groups':['ops'],'roles':['dev']}";

    // when // then
    assertThat(outcome(issuers, staff, "ann", claims)).isEqualTo("ann [Group:ops]");
    assertThat(outcome(issuers, partners, "ann", claims))
        .isEqualTo("partners:ann [Group:partners:dev]");
    assertThat(outcome(issuers, staff, "partners:ann", "{}")).contains("does not prove");
    assertThat(outcome(issuers, staff, "ann", "{'groups':['partners:dev']}"))
        .contains("does not prove");
  }

  @Test
  void shouldCheckATokenOnlyByTheKeysAndAudienceOfItsIssuer() {
    // given
    TokenIssuers issuers = both();

    // when // then
    assertThat(outcome(issuers, partners, "ann", "{'iss':'" + TestIssuer.NAME + "'}"))
        .contains("not a JWT that its issuer has signed");
    assertThat(outcome(issuers, partners, "ann", "{}")).contains("another audience");
    assertThat(outcome(issuers, staff, "ann", "{'iss':'https://other'}"))
        .contains("another issuer");
    assertThat(outcome(issuers, staff, "ann", "{'iss':7}")).contains("another issuer");
  }

  @Test
  void shouldLetIssuersShareUsersOnlyTogetherWithGroups() {
    // given
    SettingValues first = settings("groups.claim.names=groups");
    String second = "expected.issuer=" + PARTNERS;

    // when
    TokenIssuers shared = issuers(first, settings(second, "groups.claim.names=roles"));

    // then
    assertThat(outcome(shared, partners, "ann", "{'roles':['ops']}")).isEqualTo("ann [Group:ops]");
    assertThatThrownBy(() -> issuers(first, settings(second)))
        .hasMessageContaining("not their groups");
    assertThatThrownBy(() -> issuers(first, settings("user.prefix=b:")))
        .hasMessageContaining("two issuers have the");
  }

  @Test
  void shouldAcceptAClientThatNamesItselfWithoutThePrefix() {
    // given
    Authenticator logins =
        new Authenticator(
            new TestUsers(),
            () -> Disconnects.NONE,
            issuers(settings("user.prefix=sso:")),
            TimeSource.SYSTEM);
    String message = "n,a=%s,\u0001auth=Bearer " + staff.token("ann", HOUR_MS) + "\u0001\u0001";

    // when // then
    assertThat(List.of("ann", "sso:ann", "nn"))
        .map(
            user ->
                logins
                        .begin("OAUTHBEARER")
                        .evaluate(message.replace("%s", user).getBytes(StandardCharsets.UTF_8))
                    instanceof LoginReply.LoggedIn)
        .containsExactly(true, true, false);
  }
}
