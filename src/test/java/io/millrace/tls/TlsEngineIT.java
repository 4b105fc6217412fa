package io.millrace.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.endpoint.FailedHandshakes;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.ListenerTls;
import io.millrace.endpoint.TestTls;
import io.millrace.endpoint.http.HttpFixture;
import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.testing.LogLines;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestLoop;
import io.netty.handler.ssl.OpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Vertx;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** BoringSSL behind the options of a listener, and the cases in which it gives way to the JDK. */
@EnabledOnOs(OS.LINUX)
class TlsEngineIT {
  private final Vertx vertx = Vertx.vertx();

  /** The server's side of each connection. */
  private final List<SSLEngine> accepted = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    TestLoop.get(vertx.close());
  }

  private static SettingValues settings(String authority, String... more) {
    Map<String, String> mutual =
        Map.of(
            "tls.engine",
            "boringssl",
            "tcp.tls.enable",
            "true",
            "tls.certificate.file",
            TestTls.pem("server", "cert"),
            "tls.key.file",
            TestTls.pem("server", "key"),
            "tls.client.auth",
            "required",
            "tls.client.ca.file",
            TestTls.pem(authority, "cert"));
    return BrokerSettings.of(SettingPairs.over(mutual, more));
  }

  /** Starts a server that sends each client a byte and closes; returns its port. */
  private int listen(SettingValues settings) {
    NetServerOptions options = new NetServerOptions();
    ListenerTls.apply(settings, ListenerSettings.TCP_TLS_ENABLE, options);
    return TestLoop.get(
            vertx
                .createNetServer(options)
                .connectHandler(this::greet)
                .exceptionHandler(new FailedHandshakes(Listener.TCP, TimeSource.SYSTEM)::onFailed)
                .listen(0, "127.0.0.1"))
        .actualPort();
  }

  private void greet(NetSocket socket) {
    accepted.add(
        ((NetSocketInternal) socket)
            .channelHandlerContext()
            .pipeline()
            .get(SslHandler.class)
            .engine());
    socket.write("x").onComplete(written -> socket.close());
  }

  private static SSLSession connect(SSLContext client, int port, String protocol)
      throws IOException {
    try (SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", port)) {
      socket.setSoTimeout(20_000);
      socket.setEnabledProtocols(new String[] {protocol});
      assertThat(socket.getInputStream().read()).isEqualTo('x');
      return socket.getSession();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "auto, none, true",
    "auto, requested, false",
    "boringssl, required, true",
    "jdk, none, false"
  })
  void shouldUseTheEngineThatIsAskedFor(String engine, String clientAuth, boolean isBoringSsl)
      throws IOException {
    // given
    SettingValues settings = settings("ca", "tls.engine", engine, "tls.client.auth", clientAuth);

    // when
    connect(TestTls.client(true), listen(settings), "TLSv1.3");

    // then
    assertThat(accepted.get(0) instanceof OpenSslEngine).isEqualTo(isBoringSsl);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
  void shouldKnowAClientThatResumesItsSession(String protocol) throws IOException {
    // given
    int port = listen(settings("ca"));
    SSLContext client = TestTls.client(true);
    SSLSession first = connect(client, port, protocol);

    // when
    SSLSession second = connect(client, port, protocol);

    // then
    assertThat(second.getCreationTime()).as("resumed").isEqualTo(first.getCreationTime());
    assertThat(accepted.get(1).getSession().getPeerPrincipal())
        .isEqualTo(first.getLocalPrincipal());
  }

  @Test
  void shouldFreeTheNativeMemoryOfAClosedConnection() throws IOException {
    // when
    connect(TestTls.client(true), listen(settings("ca")), "TLSv1.3");

    // then
    HttpFixture.until(() -> ((OpenSslEngine) accepted.get(0)).refCnt() == 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"p521", "ed25519"})
  void shouldAcceptClientsWithKeysThatOnlyTheJdkVerifies(String who) throws IOException {
    // when
    SSLSession session =
        connect(TestTls.client(who), listen(settings(who, "tls.engine", "auto")), "TLSv1.3");

    // then
    assertThat(accepted.get(0).getSession().getPeerPrincipal())
        .isEqualTo(session.getLocalPrincipal());
  }

  @Test
  void shouldSayWhyBoringSslCannotBeHad() {
    assertThatThrownBy(() -> listen(settings("p521", "tls.engine", "boringssl")))
        .hasMessageContaining(
            "tls.engine is boringssl, but BoringSSL verifies only RSA, P-256 and P-384 keys, and"
                + " the certificate of 'CN=Millrace test P-521 (never trust)' has another");
  }

  @Test
  void shouldRefuseRenewedCertificatesThatNeedTheOtherEngine() throws IOException {
    // given
    TlsEngine running = ListenerTls.engine(settings("ca"));
    String renewed = Files.readString(Path.of(TestTls.pem("p521", "cert")));

    // when // then
    assertThatThrownBy(() -> running.applyTo(new NetServerOptions(), renewed))
        .hasMessageEndingWith("restart the node with tls.engine=jdk");
  }

  /** The cause that is logged when this client connects by TLS 1.2. */
  private String causeOfFailure(SSLContext client, SettingValues settings) {
    try (LogLines lines = new LogLines(FailedHandshakes.class)) {
      int port = listen(settings);
      assertThatThrownBy(() -> connect(client, port, "TLSv1.2")).isInstanceOf(IOException.class);
      HttpFixture.until(() -> !lines.all().isEmpty());
      return lines.all().get(0).replaceFirst(".*? cause=", "");
    }
  }

  @Test
  void shouldSayThatAClientHasNoCertificate() {
    assertThat(causeOfFailure(TestTls.client(false), settings("ca")))
        .isEqualTo(
            "the client sent no certificate; keys other than RSA, P-256 and P-384 need"
                + " tls.engine=jdk");
  }

  @Test
  void shouldSayThatAClientsProtocolIsNotEnabled() {
    assertThat(causeOfFailure(TestTls.client(true), settings("ca", "tls.protocols", "TLSv1.3")))
        .isEqualTo("unsupported protocol");
  }

  @Test
  void shouldSayThatAClientDoesNotTrustTheServer() {
    // given
    SettingValues selfSigned =
        settings(
            "ca",
            "tls.certificate.file",
            TestTls.pem("rsa", "cert"),
            "tls.key.file",
            TestTls.pem("rsa", "pkcs1"));

    // when // then
    assertThat(causeOfFailure(TestTls.client(true), selfSigned))
        .isEqualTo("Received fatal alert: certificate_unknown");
  }

  @Test
  void shouldSayWhatIsWrongWithAClientsCertificate() {
    assertThat(causeOfFailure(TestTls.client("forged"), settings("ca")))
        .startsWith("PKIX path validation failed");
  }
}
