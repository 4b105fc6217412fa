package io.millrace.tls;

import static io.millrace.model.config.ListenerSettings.TLS_CERTIFICATE_FILE;
import static io.millrace.model.config.ListenerSettings.TLS_KEY_FILE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cluster.ClusterTls;
import io.millrace.endpoint.ListenerTls;
import io.millrace.endpoint.TestTls;
import io.millrace.model.StreamException;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SettingValues;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TlsFilesTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"leaf middle root", "leaf root middle", "leaf leaf middle root middle"})
  void shouldGiveVertxAChainInOrder(String owners) throws Exception {
    // given
    NetServerOptions options = new NetServerOptions();

    // when
    ListenerTls.apply(listener(joined(owners)), ListenerSettings.HTTP_TLS_ENABLE, options);

    // then
    KeyStore store = ((PemKeyCertOptions) options.getKeyCertOptions()).loadKeyStore(null);
    assertThat(store.getCertificateChain(store.aliases().nextElement()))
        .extracting(each -> ((X509Certificate) each).getSubjectX500Principal().getName())
        .containsExactly("CN=1", "CN=middle (never trust)", "CN=root (never trust)");
  }

  @Test
  void shouldTakeIndentedCertificatesBetweenOtherText() throws IOException {
    // given
    String plain = joined("leaf middle");
    String key = Files.readString(Path.of(TestTls.pem("leaf", "key")));
    String pasted = "subject=CN = 1\n" + plain.indent(4).replace("\n", "\r\n") + key;

    // when // then
    assertThat(TlsFiles.keyPair(listener(pasted), TLS_CERTIFICATE_FILE, TLS_KEY_FILE))
        .isEqualTo(TlsFiles.keyPair(listener(plain), TLS_CERTIFICATE_FILE, TLS_KEY_FILE));
  }

  @ParameterizedTest
  @ValueSource(strings = {"leaf root", "leaf middle ca", "middle leaf"})
  void shouldNameAFileWithACertificateOutsideTheChain(String owners) throws IOException {
    // given
    SettingValues settings = listener(joined(owners));

    // when // then
    assertThatThrownBy(
            () ->
                ListenerTls.apply(
                    settings, ListenerSettings.HTTP_TLS_ENABLE, new NetServerOptions()))
        .isInstanceOf(StreamException.class)
        .hasMessageContainingAll(
            "tls.certificate.file '" + folder.resolve("node.pem"), "is not in the chain");
  }

  @ParameterizedTest
  @CsvSource({
    "cluster.tls.ca, (?<=-\\n).*\\n",
    "cluster.tls.ca, -----END.*",
    "cluster.tls.ca, -----BEGIN.*",
    "cluster.tls.certificate, (?m)^[^-].*\\n(?=-----END)",
    "cluster.tls.certificate, (?s)(?<=-\\n.{70}).*"
  })
  void shouldNameAFileWhoseSecondCertificateHasLostALine(String setting, String lost)
      throws IOException {
    // given
    String text = joined("leaf") + joined("middle").replaceFirst(lost, "");
    Path file = Files.writeString(folder.resolve("pasted.pem"), text);
    SettingValues settings =
        BrokerSettings.of(
                Map.of(
                    "node.id", "1",
                    "cluster.tls.certificate", TestTls.pem("leaf", "cert"),
                    "cluster.tls.key", TestTls.pem("leaf", "key"),
                    "cluster.tls.ca", TestTls.pem("middle", "cert")))
            .with(Map.of(setting, file.toString()));

    // when // then
    assertThatThrownBy(() -> ClusterTls.of(settings))
        .isInstanceOf(StreamException.class)
        .hasMessageContaining("a certificate in %s '%s' is corrupt", setting, file);
  }

  @Test
  void shouldCheckAPairAgainOnlyIfAFileHasChanged() throws IOException {
    // given
    Path key = Files.copy(Path.of(TestTls.pem("leaf", "key")), folder.resolve("node.key"));
    SettingValues settings = listener(joined("leaf")).with(Map.of("tls.key.file", key.toString()));
    PemKeyPair first = TlsFiles.keyPair(settings, TLS_CERTIFICATE_FILE, TLS_KEY_FILE);
    assertThat(TlsFiles.keyPair(settings, TLS_CERTIFICATE_FILE, TLS_KEY_FILE)).isSameAs(first);

    // when
    Files.writeString(key, Files.readString(Path.of(TestTls.pem("server", "sec1"))));

    // then
    assertThatThrownBy(() -> TlsFiles.keyPair(settings, TLS_CERTIFICATE_FILE, TLS_KEY_FILE))
        .hasMessageContaining("does not belong");
  }

  private static String joined(String owners) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String owner : owners.split(" ")) {
      text.append(Files.readString(Path.of(TestTls.pem(owner, "cert"))));
    }
    return text.toString();
  }

  private SettingValues listener(String certificates) throws IOException {
    Path file = Files.writeString(folder.resolve("node.pem"), certificates);
    return BrokerSettings.of(
        Map.of(
            "http.tls.enable",
            "true",
            "tls.engine",
            "jdk",
            "tls.certificate.file",
            file.toString(),
            "tls.key.file",
            TestTls.pem("leaf", "key")));
  }
}
