package io.millrace.access.login;

import io.millrace.model.ErrorCode;
import io.millrace.model.access.ScramMechanism;
import io.millrace.model.access.ScramVerifier;
import io.millrace.model.group.OpaqueBytes;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFirstMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFirstMessage;
import org.jspecify.annotations.Nullable;

/**
 * The server's side of SCRAM (RFC 5802), on Kafka's parsers and hash functions. Kafka's own server
 * is not used, because it refuses librdkafka before 2.6.1, which sends its nonce twice.
 *
 * <pre>
 *   client first:  r=CLIENT
 *   server first:  r=CLIENT SERVER
 *   client final:  r=CLIENT SERVER, or r=CLIENT CLIENT SERVER
 * </pre>
 *
 * <p>Both forms end in the server's fresh nonce, and the proof signs all three messages as they
 * were sent. So a recorded exchange cannot be replayed.
 */
final class ScramExchange implements LoginExchange {
  private final ScramMechanism mechanism;
  private final Verifiers verifiers;
  private final ClaimedUser claimed;
  private final ScramFormatter hashes;
  private @Nullable Challenged challenged;
  private boolean isOver;

  /** The first two messages, and the verifier whose salt the client has got. */
  private record Challenged(
      ClientFirstMessage request, ServerFirstMessage challenge, ScramVerifier verifier) {
    boolean isAnsweredBy(String nonce) {
      return nonce.equals(challenge.nonce()) || nonce.equals(request.nonce() + challenge.nonce());
    }
  }

  ScramExchange(ScramMechanism mechanism, Verifiers verifiers, ClaimedUser claimed) {
    this.mechanism = mechanism;
    this.verifiers = verifiers;
    this.claimed = claimed;
    try {
      this.hashes =
          new ScramFormatter(
              org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
                  mechanism.mechanismName()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has " + mechanism, e);
    }
  }

  @Override
  public String mechanism() {
    return mechanism.mechanismName();
  }

  @Override
  public String user() {
    return claimed.name();
  }

  @Override
  public boolean isExpensive() {
    return false;
  }

  @Override
  public LoginReply evaluate(byte[] message) {
    LoginReply reply = isOver ? refusal("the SCRAM exchange is over") : replyTo(message);
    isOver = !(reply instanceof LoginReply.Challenge);
    return reply;
  }

  private LoginReply replyTo(byte[] message) {
    if (message.length > PasswordExchange.MAX_MESSAGE_BYTES) {
      return PasswordExchange.tooLong(message);
    }
    try {
      return challenged == null
          ? challenge(new ClientFirstMessage(message))
          : verify(challenged, new ClientFinalMessage(message));
    } catch (SaslException | InvalidKeyException | IllegalArgumentException e) {
      // The library's sentence would quote the message, and so its proof.
      return refusal("the client's SCRAM message is malformed");
    }
  }

  private LoginReply challenge(ClientFirstMessage request) {
    String name = ScramFormatter.username(request.saslName());
    claimed.name(name);
    if (request.extensions().tokenAuthenticated()) {
      return refusal("delegation tokens are not supported");
    } else if (!request.authorizationId().isEmpty() && !request.authorizationId().equals(name)) {
      return refusal("the authorization id must be empty, or the user's own name");
    }
    ScramVerifier verifier = verifiers.find(name, mechanism);
    ServerFirstMessage challenge =
        new ServerFirstMessage(
            request.nonce(),
            hashes.secureRandomString(),
            verifier.salt().array(),
            verifier.iterations());
    challenged = new Challenged(request, challenge, verifier);
    return new LoginReply.Challenge(OpaqueBytes.of(challenge.toBytes()));
  }

  private LoginReply verify(Challenged asked, ClientFinalMessage answer)
      throws InvalidKeyException {
    if (!asked.isAnsweredBy(answer.nonce())) {
      return refusal("the client's SCRAM message does not have the server's nonce");
    }
    byte[] storedKey = asked.verifier().storedKey().array();
    byte[] signature =
        hashes.clientSignature(storedKey, asked.request(), asked.challenge(), answer);
    if (!MessageDigest.isEqual(storedKey, hashes.storedKey(signature, answer.proof()))) {
      return PasswordExchange.WRONG;
    }
    byte[] ownSignature =
        hashes.serverSignature(
            asked.verifier().serverKey().array(), asked.request(), asked.challenge(), answer);
    return new LoginReply.LoggedIn(
        claimed.identity(), OpaqueBytes.of(new ServerFinalMessage(null, ownSignature).toBytes()));
  }

  /** A refusal that is the same whether or not the user exists. */
  private static LoginReply refusal(String reason) {
    return new LoginReply.Refused(ErrorCode.AUTHENTICATION_FAILED, reason);
  }
}
