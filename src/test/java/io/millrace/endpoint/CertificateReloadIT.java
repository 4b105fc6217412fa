package io.millrace.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.millrace.diagnosis.NodeCertificates;
import io.millrace.endpoint.http.HttpFixture;
import io.millrace.metrics.MicrometerMetrics;
import io.millrace.testing.LogLines;
import io.millrace.testing.ScrapedMetrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass
@ValueSource(strings = {"boringssl", "jdk"})
class CertificateReloadIT {
  @Parameter private String engine;

  @TempDir private Path files;

  private String put(String who, String what) throws IOException {
    return Files.copy(
            Path.of(TestTls.pem(who, what)),
            files.resolve(what),
            StandardCopyOption.REPLACE_EXISTING)
        .toString();
  }

  /** The owner of the certificate that a new connection gets. */
  private static String owner(HttpFixture server) {
    try (SSLSocket socket =
        (SSLSocket)
            TestTls.client(false).getSocketFactory().createSocket("127.0.0.1", server.port())) {
      return socket.getSession().getPeerPrincipal().getName();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static String series(String setting, String who) {
    return "millrace_certificate_expiry_days{listener=\"http\",setting=\"%s\",subject=\"CN=Millrace test %s (never trust)\"}"
        .formatted(setting, who);
  }

  @Test
  void shouldUseNewCertificatesOnceTheirKeyIsThere() throws IOException {
    // given
    try (MicrometerMetrics metrics = new MicrometerMetrics(1, 1_000);
        LogLines lines = new LogLines(CertificateReload.class);
        HttpFixture server =
            HttpFixture.ready(
                "tls.engine",
                engine,
                "http.tls.enable",
                "true",
                "tls.certificate.file",
                put("server", "cert"),
                "tls.client.auth",
                "requested",
                "tls.client.ca.file",
                TestTls.pem("ca", "cert"),
                "tls.key.file",
                put("server", "key"))) {
      CertificateReload<?> reload =
          CertificateReload.of(
              server.settings,
              "http",
              List.of(server.deployed),
              metrics,
              new NodeCertificates(server.time));
      String before = owner(server);

      // when
      put("client", "cert");
      reload.check();
      reload.check();
      String withoutKey = owner(server);
      Map<String, Double> measured = ScrapedMetrics.values(metrics.scrape());
      put("client", "key");
      reload.check();

      // then
      assertThat(withoutKey).isEqualTo(before).contains("server");
      HttpFixture.until(() -> owner(server).contains("client"));
      double days =
          Duration.between(Instant.now(), Instant.parse("2126-10-27T22:42:59Z")).toHours() / 24.0;
      assertThat(measured.get(series("tls.certificate.file", "server")))
          .isCloseTo(days, within(0.1));
      assertThat(measured).containsKey(series("tls.client.ca.file", "authority"));
      HttpFixture.until(() -> metrics.scrape().contains(series("tls.certificate.file", "client")));
      assertThat(metrics.scrape()).doesNotContain("test server");
      assertThat(lines.all())
          .filteredOn(line -> line.startsWith("keeping the old certificates"))
          .singleElement()
          .asString()
          .contains("does not belong to the first certificate");
    }
  }
}
