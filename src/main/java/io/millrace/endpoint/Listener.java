package io.millrace.endpoint;

import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SchemaSettings;
import io.millrace.model.config.Setting;
import io.vertx.core.net.SocketAddress;

/** The listeners of a node, each with the settings for its address. */
public enum Listener {
  TCP("tcp", 1),
  HTTP("http", 2),
  KAFKA("kafka", 3),
  /** The routes of the schema registry alone; where the HTTP listener is, and as protected. */
  SCHEMA_REGISTRY("schema registry", 4);

  private final String title;
  private final int freePortId;

  Listener(String title, int freePortId) {
    this.title = title;
    this.freePortId = freePortId;
  }

  /** The name for people, logs and metrics. */
  public String title() {
    return title;
  }

  public Setting<String> host() {
    return switch (this) {
      case TCP -> ListenerSettings.TCP_HOST;
      case HTTP, SCHEMA_REGISTRY -> ListenerSettings.HTTP_HOST;
      case KAFKA -> ListenerSettings.KAFKA_HOST;
    };
  }

  public Setting<Integer> port() {
    return switch (this) {
      case TCP -> ListenerSettings.TCP_PORT;
      case HTTP -> ListenerSettings.HTTP_PORT;
      case KAFKA -> ListenerSettings.KAFKA_PORT;
      case SCHEMA_REGISTRY -> SchemaSettings.SCHEMA_REGISTRY_PORT;
    };
  }

  public Setting<Boolean> tlsEnable() {
    return switch (this) {
      case TCP -> ListenerSettings.TCP_TLS_ENABLE;
      case HTTP, SCHEMA_REGISTRY -> ListenerSettings.HTTP_TLS_ENABLE;
      case KAFKA -> ListenerSettings.KAFKA_TLS_ENABLE;
    };
  }

  /**
   * The address to listen on. If the port is 0, all servers of this listener share the port that
   * the first of them binds.
   *
   * @param index tells the listeners of one kind apart, from 0
   */
  public SocketAddress address(String host, int port, int index) {
    return port == 0
        ? SocketAddress.sharedRandomPort(freePortId + index * values().length, host)
        : SocketAddress.inetSocketAddress(port, host);
  }
}
