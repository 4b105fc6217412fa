package io.millrace.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Refusals;
import io.millrace.endpoint.FailedHandshakes;
import io.millrace.endpoint.TestTls;
import io.millrace.model.StreamException;
import io.millrace.testing.LogLines;
import io.millrace.testing.LongRun;
import io.millrace.testing.Tools;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass
@ValueSource(strings = {"boringssl", "jdk"})
class HttpTlsIT {
  private static final String[] TLS = {
    "http.tls.enable", "true",
    "tls.certificate.file", TestTls.pem("server", "cert"),
    "tls.key.file", TestTls.pem("server", "key")
  };

  @Parameter private String engine;

  private HttpFixture server(String... more) {
    return HttpFixture.ready(
        Stream.of(List.of(TLS), List.of("tls.engine", engine), List.of(more))
            .flatMap(List::stream)
            .toArray(String[]::new));
  }

  private static HttpResponse<String> get(HttpFixture server, boolean withCertificate)
      throws IOException, InterruptedException {
    HttpClient client = HttpClient.newBuilder().sslContext(TestTls.client(withCertificate)).build();
    URI uri = URI.create("https://localhost:" + server.port() + "/v1/cluster");
    return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void shouldSpeakTls() throws Exception {
    // given
    try (HttpFixture server = server()) {
      // when
      HttpResponse<String> answer = get(server, false);

      // then
      assertThat(answer.statusCode()).isEqualTo(200);
      assertThat(answer.sslSession().orElseThrow().getProtocol()).isEqualTo("TLSv1.3");
    }
  }

  @Test
  void shouldSpeakNothingElse() {
    // given
    try (HttpFixture server = server();
        RawHttp plain = new RawHttp(server.port())) {
      // when
      String answer = plain.send("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n").readToEnd();

      // then
      assertThat(answer).doesNotContain("HTTP/1");
    }
  }

  @Test
  @LongRun
  void shouldAskForCertificatesOfClients() throws Exception {
    // given
    try (HttpFixture server =
        server("tls.client.auth", "required", "tls.client.ca.file", TestTls.pem("ca", "cert"))) {
      // when
      HttpResponse<String> known = get(server, true);

      // then
      assertThat(known.statusCode()).isEqualTo(200);
      assertThatThrownBy(() -> get(server, false)).isInstanceOf(IOException.class);
    }
  }

  @Test
  void shouldTakeACertificateForALogIn() throws Exception {
    // given
    try (HttpFixture server =
        server(
            "security.mode",
            "enforce",
            "tls.client.auth",
            "requested",
            "tls.client.ca.file",
            TestTls.pem("ca", "cert"),
            "ssl.principal.mapping.rules",
            "RULE:^CN=Millrace (\\w+) client.*$/$1/")) {
      // when
      HttpResponse<String> known = get(server, true);
      HttpResponse<String> unknown = get(server, false);

      // then
      assertThat(known.statusCode()).isEqualTo(403);
      assertThat(known.body()).contains("User:test may not");
      assertThat(unknown.statusCode()).isEqualTo(401);
    }
  }

  @Test
  void shouldSayWhyAClientGetsNoConnection() throws Exception {
    // given
    try (LogLines lines = new LogLines(FailedHandshakes.class);
        HttpFixture server = server();
        RawHttp plain = new RawHttp(server.port())) {
      // when
      plain.send("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n").readToEnd();

      // then
      HttpFixture.until(() -> !lines.all().isEmpty());
      assertThat(lines.all().get(0))
          .startsWith("a TLS handshake failed: listener=http others=0 cause=not an SSL/TLS record");
    }
  }

  @Test
  void shouldReportAClientThatDoesNotTrustTheCertificate() throws Exception {
    // given
    Tools.require("curl");
    try (HttpFixture server = server("node.id", "2")) {
      Refusals refusals = server.listener.logins().journal().refusals();
      new RawHttp(server.port()).close(); // A probe of the port.

      // when
      Process curl =
          new ProcessBuilder(
                  "curl", "-s", "-m", "20", "--noproxy", "*", "https://127.0.0.1:" + server.port())
              .start();

      // then
      assertThat(curl.waitFor()).isEqualTo(60);
      HttpFixture.until(() -> !refusals.problems("", user -> false).isEmpty());
      assertThat(refusals.problems("client 127.0.0.1", user -> false))
          .singleElement()
          .satisfies(
              problem -> {
                assertThat(problem.text()).isEqualTo("Client 127.0.0.1 fails the TLS handshake.");
                assertThat(problem.cause())
                    .startsWith("On the http port of node 2: ")
                    .containsAnyOf("rejects this node's certificate", "unknown_ca");
                assertThat(problem.evidence()).contains(new Evidence("requests", "1"));
              });
    }
  }

  @Test
  void shouldRefuseFilesThatAreMissingOrNotPem(@TempDir Path directory) throws IOException {
    // given
    Path other = Files.writeString(directory.resolve("other.pem"), "something else");

    // when // then
    assertThatThrownBy(() -> server("tls.key.file", ""))
        .isInstanceOf(StreamException.class)
        .hasMessageContaining("tls.key.file is not set");
    assertThatThrownBy(() -> server("tls.key.file", directory + "/none"))
        .hasMessageContaining("cannot be read");
    assertThatThrownBy(() -> server("tls.certificate.file", other.toString()))
        .hasMessageContaining("-----BEGIN CERTIFICATE-----");
    assertThatThrownBy(() -> server("tls.protocols", "SSLv3"))
        .hasMessageContaining("expected one or more of TLSv1.3, TLSv1.2");
  }
}
