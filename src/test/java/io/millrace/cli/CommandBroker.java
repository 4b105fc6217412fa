package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.server.Server;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A broker, and commands that are told its address. */
public final class CommandBroker implements AutoCloseable {
  private final Server server;

  /**
   * @param more names and values of other settings
   */
  public CommandBroker(Path data, String... more) {
    // Deletions must not warn just because this machine's disk is nearly full.
    server =
        Server.open(
            BrokerSettings.of(
                SettingPairs.over(
                    SettingPairs.ofBroker(
                        data, "kafka.port", "-1", "log.trash.min.free.percent", "0"),
                    more)));
  }

  public String address() {
    return "127.0.0.1:" + server.port(Listener.TCP);
  }

  String kafka() {
    return "127.0.0.1:" + server.port(Listener.KAFKA);
  }

  Http web() {
    return Http.at(http());
  }

  public String http() {
    return "127.0.0.1:" + server.port(Listener.HTTP);
  }

  private String[] withAddress(String... words) {
    return Stream.concat(Stream.of(words), Stream.of("-b", address())).toArray(String[]::new);
  }

  /** Runs a command, however it ends. */
  public CommandResult talk(String... words) {
    return TerminalRun.result(withAddress(words));
  }

  CommandResult talk(byte[] input, String... words) {
    return TerminalRun.result(input, withAddress(words));
  }

  /** Runs a command that must succeed with this input. */
  public void pass(byte[] input, String... words) {
    talk(input, words).succeeded();
  }

  /** What a command prints that must succeed. */
  public String done(String... words) {
    return new String(talk(words).succeeded(), StandardCharsets.UTF_8);
  }

  /** Does the same for a command that may say on standard error what it deletes. */
  String deleting(String... words) {
    return talk(words).deleted();
  }

  /** Splits a topic, which must succeed, and say before how to repeat that. */
  String split(String topic, String... options) {
    CommandResult result =
        talk(
            Stream.concat(Stream.of("topic", "split", topic), Stream.of(options))
                .toArray(String[]::new));
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.err()).hasLineCount(1).startsWith("splitting " + topic).contains("--from ");
    return result.out();
  }

  /** The values of a topic's records, a line each. */
  public String values(String topic, String... options) {
    return done(
        Stream.concat(Stream.of("consume", topic, "--format", "raw"), Stream.of(options))
            .toArray(String[]::new));
  }

  /** Lines to send: n0, n1 and so on. */
  static String numbers(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> "n" + i + "\n").collect(Collectors.joining());
  }

  public static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    server.close();
  }
}
