package io.millrace.pairs;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.endpoint.Listener;
import io.millrace.server.Server;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A user at one node of the cluster.
 *
 * @param ticket for HTTP, in place of the password, which is hashed for each request; may be empty
 */
record Login(String user, String password, String ticket, Server node) {
  String address(Listener listener) {
    return "127.0.0.1:" + node.port(listener);
  }

  /** The header {@code Authorization}. */
  String authorization() {
    byte[] both = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
    return ticket.isEmpty()
        ? "Basic " + Base64.getEncoder().encodeToString(both)
        : "Bearer " + ticket;
  }

  String transactionalId() {
    return user + "-transactions";
  }

  Http http() {
    return Http.at(address(Listener.HTTP))
        .as(authorization())
        .within(Await.LIMIT)
        .repeatingThrottled();
  }

  /** The settings of a client of Kafka's or Millrace's, with these names and values. */
  Map<String, String> settings(Listener listener, String... more) {
    String jaas =
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";";
    Map<String, String> settings = SettingPairs.of(more);
    settings.put("bootstrap.servers", address(listener));
    settings.put("client.id", user + "-client");
    settings.put("sasl.mechanism", "PLAIN");
    settings.put("sasl.jaas.config", jaas.formatted(user, password));
    if (listener == Listener.KAFKA) {
      settings.put("security.protocol", "SASL_PLAINTEXT");
      settings.put("retry.backoff.ms", "20");
      settings.put("metric.reporters", "");
      settings.put("enable.metrics.push", "false");
    }
    return settings;
  }

  Map<String, Object> kafka(String... more) {
    return new HashMap<>(settings(Listener.KAFKA, more));
  }

  /** Runs a command, whose words are separated by spaces; it must succeed. */
  String run(String command, String... more) throws IOException {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.addAll(List.of(more));
    settings(Listener.TCP)
        .forEach((name, value) -> words.addAll(List.of("--property", name + "=" + value)));
    CommandResult result = TerminalRun.result(words.toArray(String[]::new));
    if (result.exitCode() != 0) {
      throw new IOException(command + ": " + result.err());
    }
    return result.out();
  }
}
