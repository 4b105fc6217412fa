package io.millrace.pairs;

import io.millrace.endpoint.Listener;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The ways to write and to read records, and what each can do beside reading. */
enum Way {
  KAFKA(Listener.KAFKA, KafkaClient::new, Can.WRITE, Can.COMMIT, Can.JOIN),
  TCP(Listener.TCP, TcpClient::new, Can.values()),
  WEBSOCKET(Listener.HTTP, WebSocketClient::new, Can.values()),
  SERVER_SENT_EVENTS(Listener.HTTP, EventClient::new, Can.READ_LAST, Can.FILTER, Can.READ_TABLE),
  HTTP(Listener.HTTP, RequestClient::new, Can.WRITE, Can.COMMIT, Can.FILTER),
  COMMANDS(
      Listener.TCP,
      CommandClient::new,
      Can.WRITE,
      Can.JOIN,
      Can.READ_LAST,
      Can.FILTER,
      Can.READ_TABLE);

  enum Can {
    WRITE,
    COMMIT,
    JOIN,
    READ_LAST,
    FILTER,
    READ_TABLE
  }

  private final Listener listener;
  private final BiFunction<Trial, Login, Client> client;
  private final Set<Can> abilities;

  Way(Listener listener, BiFunction<Trial, Login, Client> client, Can... abilities) {
    this.listener = listener;
    this.client = client;
    this.abilities = Set.of(abilities);
  }

  static List<Way> writers() {
    return Stream.of(values()).filter(way -> way.can(Can.WRITE)).toList();
  }

  Listener listener() {
    return listener;
  }

  boolean can(Can ability) {
    return abilities.contains(ability);
  }

  Client open(Trial trial, Login login) {
    return client.apply(trial, login);
  }
}
