package io.millrace.endpoint.kafka.listener;

import io.millrace.access.login.Authenticator;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaConnection;
import io.millrace.endpoint.kafka.KafkaLoop;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Begins a log-in by the mechanism that the client chooses. After version 0 the messages of the
 * log-in come without headers.
 */
final class SaslHandshakeHandler extends ApiHandler<SaslHandshakeRequestData> {
  SaslHandshakeHandler(KafkaLoop loop) {
    super(loop, ApiMessageType.SASL_HANDSHAKE, SaslHandshakeRequestData::new, 0, 1, Needs.NOTHING);
  }

  @Override
  protected void handle(SaslHandshakeRequestData request, KafkaCall call) {
    loop.logins()
        .awaitReady(request.mechanism())
        .onSuccess(ready -> call.guarded(() -> begin(request, call)))
        // Clients try again after a closed connection, while they take an error for final.
        .onFailure(cause -> call.close("cannot verify credentials: " + cause));
  }

  private void begin(SaslHandshakeRequestData request, KafkaCall call) {
    KafkaConnection connection = call.connection();
    // Who writes SASL_PLAINTEXT has chosen to send passwords without TLS, as with Kafka.
    boolean isChosen = loop.listener().isNamed() && loop.listener().protocol().requiresLogin();
    List<String> mechanisms = Authenticator.mechanisms(isChosen || connection.isConfidential());
    SaslHandshakeResponseData response = new SaslHandshakeResponseData().setMechanisms(mechanisms);
    if (mechanisms.contains(request.mechanism())) {
      connection.login().begin(loop.logins().begin(request.mechanism()), call.version() == 0);
      call.answer(response);
    } else {
      call.answer(response.setErrorCode(Errors.UNSUPPORTED_SASL_MECHANISM.code()));
      connection.end();
    }
  }
}
