package io.millrace.endpoint.kafka.listener;

import io.millrace.access.login.LoginExchange;
import io.millrace.access.login.LoginReply;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the messages of a log-in. Clients give up after SASL_AUTHENTICATION_FAILED, so it is
 * returned only if the same log-in can never succeed; if it cannot be checked, the connection is
 * closed and clients try again.
 */
final class SaslAuthenticateHandler extends ApiHandler<SaslAuthenticateRequestData> {
  private static final Logger LOG = LoggerFactory.getLogger(SaslAuthenticateHandler.class);

  SaslAuthenticateHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.SASL_AUTHENTICATE,
        SaslAuthenticateRequestData::new,
        0,
        2,
        Needs.NOTHING);
  }

  @Override
  protected void handle(SaslAuthenticateRequestData request, KafkaCall call) {
    LoginExchange exchange = call.connection().login().exchange();
    if (exchange == null) {
      refuse(call, Errors.ILLEGAL_SASL_STATE, "no SaslHandshake request was sent before");
      return;
    }
    loop.logins()
        .evaluate(exchange, request.authBytes(), call.connection().peer())
        .onSuccess(reply -> call.guarded(() -> answer(call, reply)))
        .onFailure(cause -> call.close("cannot verify credentials: " + cause));
  }

  private void answer(KafkaCall call, LoginReply reply) {
    switch (reply) {
      case LoginReply.Challenge challenge ->
          call.answer(new SaslAuthenticateResponseData().setAuthBytes(challenge.data().array()));
      case LoginReply.LoggedIn done -> {
        if (call.connection().onLoggedIn(done.identity())) {
          call.answer(
              new SaslAuthenticateResponseData()
                  .setAuthBytes(done.data().array())
                  .setSessionLifetimeMs(call.connection().login().validForMs()));
        } else {
          refuse(call, Errors.SASL_AUTHENTICATION_FAILED, ClientLogins.ANOTHER_USER);
        }
      }
      case LoginReply.Refused refused ->
          refuse(call, Errors.SASL_AUTHENTICATION_FAILED, refused.reason());
    }
  }

  private static void refuse(KafkaCall call, Errors error, String reason) {
    LOG.info(
        "authentication failed: listener=kafka peer={} cause={}", call.connection().peer(), reason);
    call.answer(
        new SaslAuthenticateResponseData().setErrorCode(error.code()).setErrorMessage(reason));
    call.connection().end();
  }
}
