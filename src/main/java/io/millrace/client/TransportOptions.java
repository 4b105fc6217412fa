package io.millrace.client;

import io.millrace.model.config.SettingValues;
import io.vertx.core.Vertx;
import io.vertx.core.net.ClientOptionsBase;

/** Applies the socket settings, and TLS with PEM files, to the options of either transport. */
final class TransportOptions {
  private TransportOptions() {}

  /**
   * Sets what both transports have in common.
   *
   * @throws io.millrace.model.StreamException INVALID_CONFIG if a file cannot be read
   */
  static void apply(Vertx vertx, SettingValues settings, ClientOptionsBase options) {
    options.setConnectTimeout(settings.get(ClientSettings.CONNECTION_SETUP_TIMEOUT_MS));
    options.setTcpNoDelay(true);
    int sendBytes = settings.get(ClientSettings.SEND_BUFFER_BYTES);
    if (sendBytes > 0) {
      options.setSendBufferSize(sendBytes);
    }
    int receiveBytes = settings.get(ClientSettings.RECEIVE_BUFFER_BYTES);
    if (receiveBytes > 0) {
      options.setReceiveBufferSize(receiveBytes);
    }
    if (!settings.get(ClientSettings.TLS_ENABLED)) {
      return;
    }
    options.setSsl(true);
    String trust = settings.get(ClientSettings.TLS_TRUST_PEM);
    if (!trust.isEmpty()) {
      options.setTrustOptions(PemFiles.trust(vertx, trust));
    }
    String certificate = settings.get(ClientSettings.TLS_CERTIFICATE_PEM);
    if (!certificate.isEmpty()) {
      options.setKeyCertOptions(
          PemFiles.identity(vertx, certificate, settings.get(ClientSettings.TLS_KEY_PEM)));
    }
  }
}
