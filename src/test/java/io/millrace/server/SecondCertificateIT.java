package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.testing.TestNodes;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecondCertificateIT {
  private static final String FILES = "src/test/resources/tls/";
  @TempDir private Path folder;

  private static Certificate read(String file) throws Exception {
    try (InputStream in = Files.newInputStream(Path.of(FILES, file))) {
      return CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  /** Completes a handshake in which only this certificate is trusted. */
  private static void assertGets(String file, int port, String... names) throws Exception {
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    trusted.setCertificateEntry("only", read(file));
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    try (SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setServerNames(Stream.of(names).<SNIServerName>map(SNIHostName::new).toList());
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      assertThat(socket.getSession().getPeerCertificates()[0]).isEqualTo(read(file));
    }
  }

  @Test
  void shouldChooseTheCertificateByTheNameThatAClientAsksFor() throws Exception {
    // given
    Map<String, String> settings =
        Map.of(
            "tcp.tls.enable",
            "true",
            "http.tls.enable",
            "true",
            "kafka.tls.enable",
            "true",
            "tls.certificate.file",
            FILES + "rsa-test-only.cert.pem",
            "tls.key.file",
            FILES + "rsa-test-only.pkcs1.pem",
            "tls.sni.certificate.file",
            FILES + "server-test-only.cert.pem",
            "tls.sni.key.file",
            FILES + "server-test-only.key.pem");
    try (TestNodes nodes = TestNodes.start(folder, 1, settings)) {
      for (Listener listener : List.of(Listener.TCP, Listener.HTTP, Listener.KAFKA)) {
        // when // then
        assertGets("server-test-only.cert.pem", nodes.port(1, listener), "localhost");
        assertGets("rsa-test-only.cert.pem", nodes.port(1, listener), "other.test");
        assertGets("rsa-test-only.cert.pem", nodes.port(1, listener));
      }
    }
  }
}
