package io.millrace.endpoint.kafka;

import io.millrace.access.login.LoginExchange;
import io.millrace.access.login.LoginReply;
import io.millrace.endpoint.FrameSocket;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.model.group.OpaqueBytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

/**
 * The messages of a log-in after SaslHandshake 0, as kafka-python 2.0 sends them: each is a frame
 * without a header, and so is its reply. There is no way to tell an error, so a refused client is
 * disconnected.
 *
 * <p>Threading: the connection's event loop.
 */
final class HeaderlessLogin {
  private final KafkaConnection connection;
  private final FrameSocket socket;
  private boolean isChecking;

  HeaderlessLogin(KafkaConnection connection, FrameSocket socket) {
    this.connection = connection;
    this.socket = socket;
  }

  /** Takes the next message, and ownership of its frame. */
  void onFrame(LoginExchange exchange, ByteBuf frame) {
    byte[] message = ByteBufUtil.getBytes(frame);
    frame.release();
    if (isChecking) {
      connection.close("an authentication message arrived before the reply to the previous one");
      return;
    }
    isChecking = true;
    connection
        .loop()
        .logins()
        .evaluate(exchange, message, connection.peer())
        .onSuccess(this::onReply)
        .onFailure(cause -> connection.close("cannot verify credentials: " + cause));
  }

  private void onReply(LoginReply reply) {
    isChecking = false;
    if (connection.isClosed()) {
      return;
    }
    switch (reply) {
      case LoginReply.Challenge challenge -> send(challenge.data());
      case LoginReply.Refused refused ->
          connection.close("authentication failed: " + refused.reason());
      case LoginReply.LoggedIn done when connection.onLoggedIn(done.identity()) ->
          send(done.data());
      default -> connection.close(ClientLogins.ANOTHER_USER);
    }
  }

  private void send(OpaqueBytes data) {
    byte[] bytes = data.array();
    socket.write(socket.newFrame(bytes.length).writeBytes(bytes));
  }
}
