package io.millrace.access.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.login.LoginReply.Challenge;
import io.millrace.access.login.LoginReply.LoggedIn;
import io.millrace.access.login.LoginReply.Refused;
import io.millrace.model.TimeSource;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.ScramVerifier;
import io.millrace.model.access.User;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.image.Disconnects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFirstMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFirstMessage;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Log-ins by the client side of kafka-clients. */
class AuthenticatorTest {
  private static final String PLAIN = "PLAIN";

  private final TestUsers users = new TestUsers();
  private final Authenticator authenticator = authenticator(users);

  static Authenticator authenticator(TestUsers users) {
    return new Authenticator(
        users,
        () -> Disconnects.NONE,
        TestIssuer.issuers(BrokerSettings.of(Map.of()), TimeSource.SYSTEM),
        TimeSource.SYSTEM);
  }

  private LoginReply logIn(String mechanism, String user, String password) throws Exception {
    LoginExchange exchange = authenticator.begin(mechanism);
    if (mechanism.equals(PLAIN)) {
      return exchange.evaluate(bytes("\0" + user + "\0" + password));
    }
    SaslClient client = client(mechanism, user, password);
    LoginReply reply = exchange.evaluate(client.evaluateChallenge(new byte[0]));
    while (reply instanceof Challenge challenge) {
      reply = exchange.evaluate(client.evaluateChallenge(challenge.data().array()));
    }
    if (reply instanceof LoggedIn done) {
      client.evaluateChallenge(done.data().array());
      assertThat(client.isComplete()).as("the server has proved itself, too").isTrue();
    }
    return reply;
  }

  private static SaslClient client(String mechanism, String user, String password)
      throws Exception {
    return new ScramSaslClient(
        ScramMechanism.forMechanismName(mechanism),
        callbacks -> {
          for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
              name.setName(user);
            } else if (callback instanceof PasswordCallback secret) {
              secret.setPassword(password.toCharArray());
            }
          }
        });
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512", PLAIN})
  void shouldLogInWithTheRightPasswordOnly(String mechanism) throws Exception {
    // given
    users.set("al=ice,", "pässword");

    // when
    LoginReply right = logIn(mechanism, "al=ice,", "pässword");
    LoginReply wrong = logIn(mechanism, "al=ice,", "password");
    LoginReply unknown = logIn(mechanism, "bob", "pässword");

    // then
    assertThat(right)
        .isInstanceOfSatisfying(
            LoggedIn.class,
            done -> assertThat(done.identity().principal()).hasToString("User:al=ice,"));
    assertThat(wrong).isInstanceOf(Refused.class).isEqualTo(unknown);
  }

  @Test
  void shouldAskUnknownUsersAsIfTheyExisted() throws Exception {
    // given
    users.set("admin", "secret");
    Authenticator otherBroker = authenticator(users);

    // when
    ServerFirstMessage known = challenge(authenticator, "admin");
    ServerFirstMessage unknown = challenge(authenticator, "bob");
    ServerFirstMessage elsewhere = challenge(otherBroker, "bob");

    // then
    assertThat(unknown.iterations()).isEqualTo(known.iterations());
    assertThat(new String(unknown.salt(), StandardCharsets.UTF_8)).matches("[0-9a-z]{20,26}");
    assertThat(new String(known.salt(), StandardCharsets.UTF_8)).matches("[0-9a-z]{20,26}");
    assertThat(elsewhere.salt()).isEqualTo(unknown.salt());
    assertThat(challenge(authenticator, "carol").salt()).isNotEqualTo(unknown.salt());

    // when
    users.set("admin", "another");

    // then
    assertThat(challenge(authenticator, "bob").salt()).isEqualTo(unknown.salt());
  }

  private static ServerFirstMessage challenge(Authenticator authenticator, String user)
      throws Exception {
    LoginReply reply =
        authenticator.begin("SCRAM-SHA-256").evaluate(bytes("n,,n=" + user + ",r=nonce"));
    return new ServerFirstMessage(((Challenge) reply).data().array());
  }

  /** In a nonce, C is the client's part and S the server's. */
  @ParameterizedTest
  @CsvSource({
    "CS, secret, ''",
    "CCS, secret, ''",
    "CCS, guess, wrong user name or password",
    "CCCS, secret, nonce",
    "xCS, secret, nonce",
    "CSS, secret, nonce",
    "CC, secret, nonce",
    "S, secret, nonce"
  })
  void shouldAcceptTheRepeatedNonceOfOldLibrdkafkaAndNoOther(
      String form, String password, String refusal) throws Exception {
    // given
    users.set("ship", "secret");
    ClientFirstMessage first = new ClientFirstMessage("ship", "mine", Map.of());
    LoginExchange exchange = authenticator.begin("SCRAM-SHA-512");
    ServerFirstMessage challenge =
        new ServerFirstMessage(((Challenge) exchange.evaluate(first.toBytes())).data().array());
    ClientFinalMessage answer =
        new ClientFinalMessage(
            bytes("n,,"),
            form.replace("C", "mine").replace("S", challenge.nonce().substring("mine".length())));
    ScramFormatter hashes = new ScramFormatter(ScramMechanism.SCRAM_SHA_512);
    byte[] salted = hashes.saltedPassword(password, challenge.salt(), challenge.iterations());
    answer.proof(hashes.clientProof(salted, first, challenge, answer));
    LoginExchange replay = authenticator.begin("SCRAM-SHA-512");
    replay.evaluate(first.toBytes());

    // when
    LoginReply reply = exchange.evaluate(answer.toBytes());

    // then
    if (refusal.isEmpty()) {
      assertThat(reply).isInstanceOf(LoggedIn.class);
    } else {
      assertThat(((Refused) reply).reason()).contains(refusal);
    }
    assertThat(replay.evaluate(answer.toBytes())).isInstanceOf(Refused.class);
    assertThat(exchange.evaluate(answer.toBytes())).isInstanceOf(Refused.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "n,a=admin,n=ship,r=nonce | authorization id",
        "n,,n=ship,r=nonce,tokenauth=true | delegation tokens",
        "ship | malformed"
      })
  void shouldNotBlameThePasswordForAnotherFault(String message, String cause) {
    // given
    users.set("ship", "secret");

    // when
    LoginReply reply = authenticator.begin("SCRAM-SHA-256").evaluate(bytes(message));

    // then
    assertThat(((Refused) reply).reason()).contains(cause).doesNotContain("password");
  }

  /** By this, whoever knows the old password only is noticed after the log-in. */
  @Test
  void shouldSayWhichPasswordALogInHasProved() throws Exception {
    // given
    users.set("alice", "old");
    User before = users.get().user("alice").orElseThrow();
    LoginExchange exchange = authenticator.begin("SCRAM-SHA-256");
    SaslClient client = client("SCRAM-SHA-256", "alice", "old");
    LoginReply challenge = exchange.evaluate(client.evaluateChallenge(new byte[0]));

    // when
    users.set("alice", "new");
    LoginReply reply =
        exchange.evaluate(client.evaluateChallenge(((Challenge) challenge).data().array()));

    // then
    assertThat(((LoggedIn) reply).identity().user()).isEqualTo(before);
  }

  @Test
  void shouldRememberARightPasswordUntilItChanges() {
    // given
    users.set("alice", "old");
    boolean before = authenticator.wasRight("alice", "old");
    boolean checked = authenticator.isRight("alice", "old");
    boolean after = authenticator.wasRight("alice", "old");

    // when
    users.set("alice", "new");

    // then
    assertThat(before).isFalse();
    assertThat(checked).isTrue();
    assertThat(after).isTrue();
    assertThat(authenticator.wasRight("alice", "old")).isFalse();
    assertThat(authenticator.isRight("alice", "old")).isFalse();
    assertThat(authenticator.isRight("alice", "new")).isTrue();
  }

  @Test
  void shouldRefuseAMessageThatIsTooLongForANameAndAPassword() {
    // when
    LoginReply longest = evaluate(PasswordExchange.MAX_MESSAGE_BYTES);
    LoginReply longer = evaluate(PasswordExchange.MAX_MESSAGE_BYTES + 1);

    // then
    assertThat(longest).isInstanceOf(Challenge.class);
    assertThat(longer).isInstanceOf(Refused.class);
  }

  private LoginReply evaluate(int messageBytes) {
    String rest = "n,,n=,r=nonce";
    String name = "a".repeat(messageBytes - rest.length());
    return authenticator.begin("SCRAM-SHA-512").evaluate(bytes("n,,n=" + name + ",r=nonce"));
  }

  @Test
  void shouldTakeThePasswordOfEachMechanismAsText() {
    // given
    List<ScramVerifier> verifiers =
        Arrays.stream(io.millrace.model.access.ScramMechanism.values())
            .map(each -> ScramVerifier.of(each, each.mechanismName(), new byte[] {1}, 4_096))
            .toList();
    AccessImage image = AccessImage.EMPTY.withUser(new User("bob", false, verifiers));
    Authenticator ofBob =
        new Authenticator(
            () -> image,
            () -> Disconnects.NONE,
            TestIssuer.issuers(BrokerSettings.of(Map.of()), TimeSource.SYSTEM),
            TimeSource.SYSTEM);

    // when // then
    assertThat(ofBob.isRight("bob", "SCRAM-SHA-256")).isTrue();
    assertThat(ofBob.isRight("bob", "SCRAM-SHA-512")).isTrue();
    assertThat(ofBob.wasRight("bob", "SCRAM-SHA-512")).isTrue();
    assertThat(ofBob.isRight("bob", "other")).isFalse();
  }

  @Test
  void shouldSayThatATokenIsTooLong() {
    // when
    LoginReply reply = authenticator.begin("OAUTHBEARER").evaluate(new byte[18_000]);

    // then
    assertThat(((Refused) reply).reason()).contains("18000 bytes, expected at most 16384");
  }
}
