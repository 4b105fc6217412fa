package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Authenticate;
import io.millrace.protocol.stream.message.Authentication;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log-in of one connection with a bearer token (RFC 7628). A token's file is read again each
 * time that half of the remaining validity is over, and a new token renews the log-in.
 *
 * <p>Threading: the loop, which reads the file.
 */
final class TokenLogin implements ClientLogin {
  private static final Logger LOG = LoggerFactory.getLogger(TokenLogin.class);
  private static final String MECHANISM = "OAUTHBEARER";

  private final SettingValues settings;
  private String sent = "";
  private boolean done;
  private boolean expires;
  private long expiryNanos;
  private long lookNanos;

  TokenLogin(SettingValues settings) {
    this.settings = settings;
  }

  @Override
  public @Nullable Authenticate reply(Authentication message, long nowNanos) {
    if (message.getDone()) {
      done = true;
      expires = message.getExpiresInMs() > 0;
      expiryNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(message.getExpiresInMs());
      lookLater(nowNanos);
      return null;
    } else if (!message.getMechanisms().contains(MECHANISM)) {
      throw new StreamException(
          ErrorCode.AUTHENTICATION_FAILED,
          "the broker takes tokens from other machines only over TLS (tls.enabled)");
    }
    return message(ClientSettings.token(settings).orElseThrow());
  }

  private void lookLater(long nowNanos) {
    lookNanos = nowNanos + (expiryNanos - nowNanos) / 2;
  }

  private Authenticate message(String token) {
    sent = token;
    String text = "n,,\u0001auth=Bearer " + token + "\u0001\u0001";
    return new Authenticate(MECHANISM, ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)));
  }

  @Override
  public boolean isDone() {
    return done;
  }

  @Override
  public @Nullable Authenticate renewal(long nowNanos) {
    if (!expires || nowNanos - lookNanos < 0) {
      return null;
    }
    lookLater(nowNanos);
    try {
      String token = ClientSettings.token(settings).orElseThrow();
      if (token.equals(sent)) {
        return null;
      }
      expires = false; // Until the broker has answered.
      return message(token);
    } catch (StreamException e) {
      LOG.warn("Cannot re-authenticate yet: {}", e.getMessage());
      return null;
    }
  }
}
