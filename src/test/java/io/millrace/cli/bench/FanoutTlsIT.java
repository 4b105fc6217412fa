package io.millrace.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandBroker;
import io.millrace.cli.CommandResult;
import io.millrace.endpoint.TestTls;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The consumers of {@code bench fanout} at an HTTPS listener. */
@Timeout(120)
class FanoutTlsIT {
  @Test
  void shouldReadFramesOfSeveralTlsRecordsFromATrustedBrokerOnly(@TempDir Path data) {
    // given
    try (CommandBroker broker =
        new CommandBroker(
            data,
            "http.tls.enable",
            "true",
            "tls.certificate.file",
            TestTls.pem("server", "cert"),
            "tls.key.file",
            TestTls.pem("server", "key"))) {
      // when
      CommandResult trusted = fanout(broker, TestTls.pem("ca", "cert"));
      CommandResult untrusted = fanout(broker, TestTls.pem("client", "cert"));
      CommandResult missing = fanout(broker, data.resolve("missing.pem").toString());

      // then
      assertThat(trusted.out()).as(trusted.err()).contains("15 deliveries", "lost 0, repeated 0");
      untrusted.assertFailed(4, "the TLS handshake with");
      assertThat(missing.err()).contains("--http-trust cannot be used", "missing.pem");
    }
  }

  private static CommandResult fanout(CommandBroker broker, String trust) {
    String load = "bench fanout --consumers 3 --rate 5 --seconds 1 --warm-up 0 --size 300000";
    Stream<String> target = Stream.of("--http", broker.http(), "--http-trust", trust);
    return broker.talk(
        Stream.concat(Stream.of(load.split(" ", -1)), target).toArray(String[]::new));
  }
}
