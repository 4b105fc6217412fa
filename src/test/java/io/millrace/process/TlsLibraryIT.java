package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.endpoint.TestTls;
import io.millrace.testing.LongRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** BoringSSL in the jar that ships, in JVMs with other temporary folders and security settings. */
@EnabledOnOs(OS.LINUX)
class TlsLibraryIT {
  private static final String CBC = "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA";
  private static final String GCM = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
  private static final String CHACHA = "TLS_CHACHA20_POLY1305_SHA256";

  @TempDir private Path folder;

  private BrokerProcess start(String javaOption) throws Exception {
    return BrokerProcess.start(
        Map.of("JDK_JAVA_OPTIONS", javaOption),
        folder.resolve("data"),
        "tcp.tls.enable=true",
        "http.tls.enable=true",
        "tls.certificate.file=" + TestTls.pem("server", "cert"),
        "tls.key.file=" + TestTls.pem("server", "key"));
  }

  private BrokerProcess startWithout(String algorithm) throws Exception {
    Path file = folder.resolve("java.security");
    Files.writeString(file, "jdk.tls.disabledAlgorithms=" + algorithm);
    return start("-Djava.security.properties=" + file);
  }

  private static void handshake(BrokerProcess broker, String suite) throws IOException {
    try (SSLSocket socket =
        (SSLSocket)
            TestTls.client(false).getSocketFactory().createSocket("127.0.0.1", broker.tcpPort())) {
      socket.setEnabledCipherSuites(new String[] {suite});
      socket.startHandshake();
    }
  }

  private static boolean hasLoaded(BrokerProcess broker) throws IOException {
    return Files.readString(Path.of("/proc/" + broker.pid() + "/maps")).contains("tcnative");
  }

  @Test
  void shouldLeaveOutTheCipherSuitesThatTheJvmDisables() throws Exception {
    // when
    try (BrokerProcess broker = startWithout(CBC)) {
      // then
      assertThat(broker.output()).containsOnlyOnce("TLS for clients uses BoringSSL");
      assertThat(hasLoaded(broker)).isTrue();
      handshake(broker, GCM);
      assertThatThrownBy(() -> handshake(broker, CBC)).isInstanceOf(SSLHandshakeException.class);
    }
  }

  @Test
  @LongRun
  void shouldUseTheJdkIfBoringSslCannotLeaveOneOut() throws Exception {
    // when
    try (BrokerProcess broker = startWithout(CHACHA)) {
      // then
      handshake(broker, GCM);
      assertThatThrownBy(() -> handshake(broker, CHACHA)).isInstanceOf(SSLHandshakeException.class);
    }
  }

  @Test
  @LongRun
  void shouldUseTheJdkIfTheLibraryCannotBeUnpacked() throws Exception {
    // when: not even root can create files there
    try (BrokerProcess broker = start("-Djava.io.tmpdir=/proc")) {
      // then
      assertThat(broker.output()).contains("uses the JDK's engine, since BoringSSL does not load");
      handshake(broker, GCM);
    }
  }

  @Test
  @LongRun
  void shouldNotLoadTheLibraryWithoutTls() throws Exception {
    // when
    try (BrokerProcess broker = BrokerProcess.start(folder.resolve("data"))) {
      // then
      assertThat(hasLoaded(broker)).isFalse();
    }
  }
}
